package docstore

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/node/infra/clockguard"
)

// These errors mean that nothing was changed. Services that store documents wrap them.
var (
	ErrChanged = errors.New("somebody has changed it meanwhile")
	ErrFull    = errors.New("the limit has been reached")
	ErrUnknown = errors.New("not found")
	ErrInvalid = errors.New("it cannot be saved")
)

// Invalidf returns an error that wraps ErrInvalid with a formatted reason.
func Invalidf(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrInvalid, fmt.Sprintf(format, args...))
}

// Head is the header that every document embeds. Version provides optimistic locking: a write is refused with
// ErrChanged unless it carries the stored version. It is 0 for a new document.
type Head struct {
	ID      string    `json:"id,omitempty" maxLength:"64" doc:"never changes"`
	Version uint32    `json:"version,omitempty" doc:"to change something, send the version you have read; none: it is new"`
	Changed time.Time `json:"changed,omitzero"`
}

// Heading returns the document's header. It implements Document.
func (h *Head) Heading() *Head { return h }

// Document is a pointer to a struct that embeds Head. It is stored as JSON, so fields may only be added.
type Document interface{ Heading() *Head }

// NewID returns a random document ID.
func NewID() string { return strings.ToLower(rand.Text()[:12]) }

// Store holds a site's documents in the ledger, the site's replicated database. Sealer encrypts them.
type Store struct {
	Ledger      *ledger.Handle
	Sealer      *gmcrypto.Sealer
	WaitApplied func(context.Context) // blocks until this node has applied everything committed
	// Clock is the clock by which callers expire documents. The store itself expires none.
	Clock *clockguard.Guard
	// Registry, if set, learns of each collection that is opened.
	Registry *Registry
}

// Change is a pending write, to be passed to Commit.
type Change struct {
	write
	doc Document // nil for a removal
}

// sealContext returns the additional authenticated data that binds an encrypted document to its collection and ID.
// keyDoc separates the two, as in the document's storage key. The text is part of the storage format.
func sealContext(collection, id string) []byte {
	return []byte("fengsui card v1 " + collection + keyDoc + id)
}

// Commit applies changes atomically, on behalf of the user that ctx identifies. object names the thing that is changed,
// and action says how. Both go to the audit trail in plaintext.
func (s *Store) Commit(ctx context.Context, object, action string, changes ...Change) error {
	if len(changes) == 0 {
		return nil
	}
	cmd, err := s.buildCommand(object, action, changes)
	if err != nil {
		return err
	}
	_, err = s.Ledger.ProposeJSON(ctx, KindChange, cmd)
	switch {
	case errors.Is(err, &ledger.Refusal{Code: codeFull}):
		s.Registry.countRefusal(err, cmd.Writes)
		return fmt.Errorf("%w: %w", ErrFull, err)
	case errors.Is(err, &ledger.Refusal{Code: codeChanged}):
		err = &conflictError{refusal: err, isNew: len(cmd.Writes) == 1 && cmd.Writes[0].isCreation()}
	case err != nil:
		return err
	}
	s.WaitApplied(ctx) // also after a conflict, so that a retry reads the new version
	return err
}

// conflictError says in a user's words why the version of a document did not match. It is an ErrChanged.
type conflictError struct {
	refusal error
	isNew   bool
}

var errNameTaken = errors.New("that name is taken: choose another, or change the entry that has it")

func (e *conflictError) Error() string {
	if e.isNew {
		return errNameTaken.Error()
	}
	return ErrChanged.Error()
}

func (e *conflictError) Unwrap() []error { return []error{ErrChanged, e.refusal} }

func (w write) isCreation() bool { return w.FromVersion == 0 && w.Sealed != nil }

func (s *Store) buildCommand(object, action string, changes []Change) (command, error) {
	cmd := command{Object: object, Action: action}
	for _, c := range changes {
		if c.doc != nil {
			plain, err := json.Marshal(c.doc)
			if err != nil {
				return cmd, Invalidf("%v", err)
			}
			c.Sealed = s.Sealer.Seal(nil, plain, sealContext(c.Collection, c.ID))
		}
		cmd.Writes = append(cmd.Writes, c.write)
	}
	return cmd, nil
}

// Encode returns changes as the body of a KindChange command, without proposing it to the ledger. It is used while the
// site is not running, and needs only the Sealer. object and action are as for Commit.
func (s *Store) Encode(object, action string, changes ...Change) ([]byte, error) {
	cmd, err := s.buildCommand(object, action, changes)
	if err != nil {
		return nil, err
	}
	return json.Marshal(cmd)
}

// Retry calls f until it returns anything other than ErrChanged, at most 20 times. f must read the documents anew and
// then commit.
func Retry(f func() error) (err error) {
	const tries = 20
	for range tries {
		if err = f(); !errors.Is(err, ErrChanged) {
			break
		}
	}
	return err
}
