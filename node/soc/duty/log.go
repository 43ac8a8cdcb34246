package duty

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/node/storage/docstore"
)

const (
	notesMax = 20_000 // at this number, each new note replaces the oldest note that is not open
	openMax  = 100    // limit on open notes, which are handover notes that are not done yet
)

// Kinds of notes.
const (
	KindLog      = "log"
	KindHandover = "handover" // shown to every shift until it is done
	KindTakeover = "takeover" // a person has read the handover notes and taken over the shift
)

// Note is an entry of the duty log. Its text is never changed.
type Note struct {
	docstore.Head
	Kind    string    `json:"kind" enum:"log,handover,takeover"`
	Text    string    `json:"text,omitempty"`
	By      string    `json:"by"`
	At      time.Time `json:"at"`
	Done    time.Time `json:"done,omitzero"`
	DoneBy  string    `json:"done_by,omitempty"`
	Outcome string    `json:"outcome,omitempty"`
}

func (n *Note) isOpen() bool { return n.Kind == KindHandover && n.Done.IsZero() }

// sortedNotes returns all notes, the newest first.
func (svc *Service) sortedNotes() ([]*Note, error) {
	all, err := svc.notes.All()
	return slices.SortedFunc(maps.Values(all), func(a, b *Note) int { return b.At.Compare(a.At) }), err
}

// Write adds a note by the named author.
func (svc *Service) Write(ctx context.Context, by, kind, text string) error {
	n := &Note{
		Head: docstore.Head{ID: docstore.NewID()},
		Kind: kind,
		Text: strings.TrimSpace(text),
		By:   by,
		At:   time.Now().UTC(),
	}
	if n.Text == "" && kind != KindTakeover {
		return docstore.Invalidf("a note needs a text")
	}
	// Retry runs the function again if the commit conflicts with a concurrent change.
	return docstore.Retry(func() error {
		all, err := svc.sortedNotes()
		if err != nil {
			return err
		}
		var changes []docstore.Change
		closed := slices.DeleteFunc(slices.Clone(all), (*Note).isOpen)
		if n.isOpen() && len(all)-len(closed) >= openMax {
			return docstore.Invalidf("there are already %d handover items: mark some as done", openMax)
		}
		if len(all) >= notesMax {
			changes = append(changes, svc.notes.Remove(closed[len(closed)-1]))
		}
		// The two strings name the object and the action for the audit trail.
		return svc.store.Commit(ctx, "duty note "+n.ID, "written: "+kind, append(changes, svc.notes.Put(n))...)
	})
}

// Finish marks a handover note as done.
func (svc *Service) Finish(ctx context.Context, by, id, outcome string) error {
	old, err := svc.notes.Get(id)
	if err != nil {
		return err
	}
	if !old.isOpen() {
		return docstore.Invalidf("the note %s is done already, or was not handed over", id)
	}
	n := *old
	n.Done = time.Now().UTC()
	n.DoneBy = by
	n.Outcome = strings.TrimSpace(outcome)
	return svc.store.Commit(ctx, "duty note "+id, "done", svc.notes.Put(&n))
}

// Notes lists the notes that were written or marked done in [from, to), and all open handover notes, the newest first.
func (svc *Service) Notes(from, to time.Time) ([]*Note, error) {
	all, err := svc.sortedNotes()
	within := func(t time.Time) bool { return !t.Before(from) && t.Before(to) }
	return append([]*Note{},
		slices.DeleteFunc(all, func(n *Note) bool { return !n.isOpen() && !within(n.At) && !within(n.Done) })...), err
}
