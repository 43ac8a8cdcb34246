package website

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"fengsui/node/storage/docstore"
)

// DefaultPolicyName is the name of the policy that new websites are added to. A policy of the kind "websites" is a
// versioned document that lists websites to monitor. In this package, a site is an installation of the product, and
// never a website.
const DefaultPolicyName = "register"

const maxAcceptedSigns = 1000 // of one website

// Documents gives access to the policies of kind websites that this site has issued.
type Documents interface {
	// Read returns the newest version of a policy. version is 0 if the policy does not exist.
	Read(name string) (body []byte, version uint64, err error)
	// Write issues the next version of a policy. It returns docstore.ErrChanged if replaces is no longer the newest
	// version.
	Write(ctx context.Context, name string, body []byte, replaces uint64) error
}

// Save adds websites atomically. An entry whose ID already exists replaces the existing one.
func (w *Watcher) Save(ctx context.Context, entries []Entry) error {
	if len(entries) == 0 || len(entries) > entriesMax {
		return docstore.Invalidf("enter from 1 to %d websites", entriesMax)
	}
	sites, err := w.Sites()
	if err != nil {
		return err
	}
	policyName := w.policyOf(entries[0].ID)
	for _, e := range entries {
		if other := w.policyOf(e.ID); other != policyName {
			return docstore.Invalidf("these websites belong to two documents, %s and %s: enter them separately",
				policyName,
				other)
		}
		for _, probeSite := range e.ProbeFrom {
			if !slices.Contains(sites, probeSite) {
				return docstore.Invalidf("%.20q cannot monitor %.64q: it is neither this site nor one below", probeSite,
					e.ID)
			}
		}
	}
	return w.edit(ctx, policyName, func(d *document) error {
		for _, e := range entries {
			// The caller cannot set RecheckCount and Accepted. Only Recheck and Accept change them.
			if i := d.index(e.ID); i >= 0 {
				e.RecheckCount = d.Websites[i].RecheckCount
				e.Accepted = d.Websites[i].Accepted
				d.Websites[i] = e
			} else {
				e.RecheckCount = 0
				e.Accepted = nil
				d.Websites = append(d.Websites, e)
			}
		}
		return nil
	})
}

// Remove stops monitoring a website. Its evidence is kept.
func (w *Watcher) Remove(ctx context.Context, id string) error {
	return w.editEntry(ctx, id, func(d *document, i int) { d.Websites = slices.Delete(d.Websites, i, i+1) })
}

// Recheck makes every probe site (a site that monitors the website) run all checks at once. The probe sites notice that
// RecheckCount has changed.
func (w *Watcher) Recheck(ctx context.Context, id string) error {
	return w.editEntry(ctx, id, func(d *document, i int) { d.Websites[i].RecheckCount++ })
}

// Accept marks findings about a website's content as harmless, so that they become part of the baseline, the content
// that is considered normal. The new list replaces the entry's previous Accepted list. The caller names each finding by
// ID, so that a finding that appeared after the user's review is not accepted unseen.
func (w *Watcher) Accept(ctx context.Context, id string, findings []string) error {
	row, err := w.Website(Key{w.Site, id})
	if err != nil {
		return err
	}
	accepted := slices.DeleteFunc(row.AcceptableFindings(), func(f string) bool {
		return !slices.Contains(findings, f)
	})
	if len(accepted) == 0 {
		return docstore.Invalidf("%s has no such finding about its content: there is nothing to accept", id)
	}
	base, _, err := w.baselineStore.Get(w.Site, Key{w.Site, id}.String())
	if err != nil {
		return err
	}
	if len(base.Accepted)+len(accepted) > maxAcceptedSigns {
		return fmt.Errorf("%w: a website has at most %d accepted findings; remove it and register it again to start anew",
			docstore.ErrFull, maxAcceptedSigns)
	}
	return w.editEntry(ctx, id, func(d *document, i int) { d.Websites[i].Accepted = accepted })
}

func (d document) index(id string) int {
	return slices.IndexFunc(d.Websites, func(e Entry) bool { return e.ID == id })
}

// policyOf returns the name of the policy that holds a website of this site, or DefaultPolicyName for a new website.
func (w *Watcher) policyOf(id string) string {
	if e := w.policies.Load().entries[Key{w.Site, id}]; e != nil {
		return e.policyName
	}
	return DefaultPolicyName
}

func (w *Watcher) editEntry(ctx context.Context, id string, change func(d *document, i int)) error {
	return w.edit(ctx, w.policyOf(id), func(d *document) error {
		i := d.index(id)
		if i < 0 {
			return fmt.Errorf("%w: %s has entered no website %.64q", docstore.ErrUnknown, w.Site, id)
		}
		change(d, i)
		return nil
	})
}

// edit applies change to the newest version of the named policy and issues the result. It retries after a concurrent
// change.
func (w *Watcher) edit(ctx context.Context, name string, change func(*document) error) error {
	before := w.policies.Load()
	err := docstore.Retry(func() error {
		body, version, err := w.Documents.Read(name)
		if err != nil {
			return err
		}
		d, err := readDocument(body)
		if err != nil {
			return docstore.Invalidf("the policy websites/%s must be fixed first: %v", name, err)
		}
		if err := change(&d); err != nil {
			return err
		}
		body = d.marshal()
		// Validate the changed policy by parsing it again.
		if _, err := readDocument(body); err != nil {
			return docstore.Invalidf("%v", err)
		}
		return w.Documents.Write(ctx, name, body, version)
	})
	if err == nil { // wait briefly until the loaded policies have been replaced, so that the next read sees the change
		select {
		case <-before.replaced:
		case <-ctx.Done():
		case <-time.After(5 * time.Second):
		}
	}
	return err
}

// marshal encodes the policy as YAML, with one line per website so that versions are easy to compare. Each value is
// written as JSON, which is valid YAML.
func (d document) marshal() (out []byte) {
	line := func(prefix string, v any) {
		text, _ := json.Marshal(v) // only strings and numbers, so it cannot fail
		out = fmt.Appendf(out, "%s %s\n", prefix, text)
	}
	// Lexicon adds words and trusted domains for the analysis of pages. Each of Exposures is a vulnerability that is
	// present if a path returns matching content.
	line("lexicon:", d.Lexicon)
	line("exposures:", d.Exposures)
	out = append(out, "websites:\n"...)
	for _, e := range d.Websites {
		line("-", e)
	}
	return out
}
