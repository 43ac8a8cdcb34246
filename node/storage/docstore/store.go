package docstore

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/node/infra/clockguard"
)

// Errors after which nothing was changed. Those who keep documents wrap them.
var (
	ErrChanged = errors.New("somebody has changed it meanwhile")
	ErrFull    = errors.New("there is no more room")
	ErrUnknown = errors.New("not found")
	ErrInvalid = errors.New("that cannot be kept")
)

// Invalidf says what is wrong with a document.
func Invalidf(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrInvalid, fmt.Sprintf(format, args...))
}

// Head is embedded by every document.
type Head struct {
	ID      string    `json:"id,omitempty" maxLength:"64" doc:"never changes"`
	Version uint32    `json:"version,omitempty" doc:"to change something, send the version you have read; none: it is new"`
	Changed time.Time `json:"changed,omitzero"`
}

// Heading implements Document.
func (h *Head) Heading() *Head { return h }

// Document is a pointer to a struct that embeds Head. It is kept as JSON: fields are only ever added.
type Document interface{ Heading() *Head }

// NewID draws an ID.
func NewID() string { return strings.ToLower(rand.Text()[:12]) }

// Store is a site's documents.
type Store struct {
	Ledger *ledger.Handle
	Sealer *gmcrypto.Sealer
	Settle func(context.Context) // waits until this node holds what was committed
	// Clock decides when documents expire. The store itself expires none.
	Clock *clockguard.Guard
}

// Collection holds the documents of one type.
type Collection[T Document] struct {
	store   *Store
	name    string
	maxDocs int

	mu         sync.Mutex
	docs       map[string]T
	lastChange uint64
}

// Open returns the collection of a name, which is a file format and the plural in errors. It holds at most so many documents.
func Open[T Document](s *Store, name string, maxDocs int) *Collection[T] {
	return &Collection[T]{store: s, name: name, maxDocs: maxDocs}
}

// Watch returns a channel that is closed at the collection's next change.
func (co *Collection[T]) Watch() <-chan struct{} { return co.store.Ledger.WatchTopic(co.name) }

// Change waits to be committed.
type Change struct {
	write
	doc Document // nil: it is removed
}

// Put replaces the version that the document names.
func (co *Collection[T]) Put(doc T) Change {
	c := co.Remove(doc)
	c.doc = doc
	return c
}

// Remove removes the version that the document names.
func (co *Collection[T]) Remove(doc T) Change {
	h := doc.Heading()
	return Change{write: write{Collection: co.name, MaxDocs: uint64(co.maxDocs), ID: h.ID, From: h.Version}}
}

func sealContext(collection, id string) []byte {
	return []byte("fengsui card v1 " + collection + keyDoc + id)
}

// Commit makes changes, all or none, in the name of the actor of ctx. object and what are for the audit, which keeps them in clear.
func (s *Store) Commit(ctx context.Context, object, action string, changes ...Change) error {
	if len(changes) == 0 {
		return nil
	}
	all, err := s.buildCommand(object, action, changes)
	if err != nil {
		return err
	}
	_, err = s.Ledger.ProposeJSON(ctx, KindChange, all)
	switch {
	case errors.Is(err, &ledger.Refusal{Code: codeFull}):
		return fmt.Errorf("%w: %w", ErrFull, err)
	case errors.Is(err, &ledger.Refusal{Code: codeChanged}):
		err = fmt.Errorf("%w: %w", ErrChanged, err)
	case err != nil:
		return err
	}
	s.Settle(ctx) // also for who was too late, and will read again
	return err
}

func (s *Store) buildCommand(object, action string, changes []Change) (command, error) {
	all := command{Object: object, What: action}
	for _, c := range changes {
		if c.doc != nil {
			plain, err := json.Marshal(c.doc)
			if err != nil {
				return all, Invalidf("%v", err)
			}
			c.Sealed = s.Sealer.Seal(nil, plain, sealContext(c.Collection, c.ID))
		}
		all.Writes = append(all.Writes, c.write)
	}
	return all, nil
}

// Encode returns changes as the body of KindChange, for a site that does not run. It needs only the Sealer.
func (s *Store) Encode(object, action string, changes ...Change) ([]byte, error) {
	all, err := s.buildCommand(object, action, changes)
	if err != nil {
		return nil, err
	}
	return json.Marshal(all)
}

// Retry runs f, which reads and commits, until nobody comes between the two.
func Retry(f func() error) (err error) {
	const tries = 20
	for range tries {
		if err = f(); !errors.Is(err, ErrChanged) {
			break
		}
	}
	return err
}
