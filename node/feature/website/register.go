package website

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"fengsui/node/storage/docstore"
)

// Register is the name of the document that new websites are entered in.
const Register = "register"

// Documents are those of kind websites that this site has issued.
type Documents interface {
	// Read returns the newest version; 0 when there is none.
	Read(name string) (body []byte, version uint64, err error)
	// Write issues the next one, or returns docstore.ErrChanged.
	Write(ctx context.Context, name string, body []byte, replaces uint64) error
}

// Save enters websites, all or none. One whose ID is there is replaced.
func (w *Watcher) Save(ctx context.Context, entries []Entry) error {
	if len(entries) == 0 || len(entries) > entriesMax {
		return docstore.Invalidf("enter from 1 to %d websites", entriesMax)
	}
	sites, err := w.Sites()
	if err != nil {
		return err
	}
	name := w.documentOf(entries[0].ID)
	for _, e := range entries {
		if other := w.documentOf(e.ID); other != name {
			return docstore.Invalidf("these websites belong to two documents, %s and %s: enter them apart", name, other)
		}
		for _, from := range e.From {
			if !slices.Contains(sites, from) {
				return docstore.Invalidf("%.20q cannot look at %.64q: it is neither this site nor one below", from, e.ID)
			}
		}
	}
	return w.edit(ctx, name, func(d *document) error {
		for _, e := range entries {
			if i := d.index(e.ID); i >= 0 {
				e.Asked, e.Accepted = d.Websites[i].Asked, d.Websites[i].Accepted
				d.Websites[i] = e
			} else {
				e.Asked, e.Accepted = 0, nil
				d.Websites = append(d.Websites, e)
			}
		}
		return nil
	})
}

// Remove ends the watch over a website. Its evidence stays.
func (w *Watcher) Remove(ctx context.Context, id string) error {
	return w.editEntry(ctx, id, func(d *document, i int) { d.Websites = slices.Delete(d.Websites, i, i+1) })
}

// Recheck has every probe site look at once, in every way.
func (w *Watcher) Recheck(ctx context.Context, id string) error {
	return w.editEntry(ctx, id, func(d *document, i int) { d.Websites[i].Asked++ })
}

// Accept calls findings harmless: from now on the page is expected to be so. They are named, so that nothing is accepted that came after the person looked.
func (w *Watcher) Accept(ctx context.Context, id string, findings []string) error {
	row, err := w.Website(Key{w.Site, id})
	if err != nil {
		return err
	}
	open := slices.DeleteFunc(row.AcceptableFindings(), func(f string) bool { return !slices.Contains(findings, f) })
	if len(open) == 0 {
		return docstore.Invalidf("%s has no such finding about its content: there is nothing to accept", id)
	}
	return w.editEntry(ctx, id, func(d *document, i int) { d.Websites[i].Accepted = open })
}

func (d document) index(id string) int {
	return slices.IndexFunc(d.Websites, func(e Entry) bool { return e.ID == id })
}

func (w *Watcher) documentOf(id string) string {
	if e := w.policies.Load().entries[Key{w.Site, id}]; e != nil {
		return e.document
	}
	return Register
}

func (w *Watcher) editEntry(ctx context.Context, id string, change func(d *document, i int)) error {
	return w.edit(ctx, w.documentOf(id), func(d *document) error {
		i := d.index(id)
		if i < 0 {
			return fmt.Errorf("%w: %s has entered no website %.64q", docstore.ErrUnknown, w.Site, id)
		}
		change(d, i)
		return nil
	})
}

func (w *Watcher) edit(ctx context.Context, name string, change func(*document) error) error {
	before := w.policies.Load()
	err := docstore.Retry(func() error {
		body, version, err := w.Documents.Read(name)
		if err != nil {
			return err
		}
		d, err := readDocument(body)
		if err != nil {
			return docstore.Invalidf("the policy websites/%s must be mended first: %v", name, err)
		}
		if err := change(&d); err != nil {
			return err
		}
		body = d.marshal()
		if _, err := readDocument(body); err != nil {
			return docstore.Invalidf("%v", err)
		}
		return w.Documents.Write(ctx, name, body, version)
	})
	if err == nil { // who asks next should see it
		select {
		case <-before.replaced:
		case <-ctx.Done():
		case <-time.After(5 * time.Second):
		}
	}
	return err
}

// marshal has a line for each website, so that versions can be compared. JSON is YAML.
func (d document) marshal() (out []byte) {
	line := func(lead string, v any) {
		text, _ := json.Marshal(v) // strings and numbers
		out = fmt.Appendf(out, "%s %s\n", lead, text)
	}
	line("lexicon:", d.Lexicon)
	line("exposures:", d.Exposures)
	out = append(out, "websites:\n"...)
	for _, e := range d.Websites {
		line("-", e)
	}
	return out
}
