package savedsearch

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
)

// Search is a saved search.
type Search struct {
	ID      string // 32 hex digits; "" makes Save create a new search
	Name    string
	Body    []byte // the query, in a form that the owner's client defines
	Shared  bool   // visible to every user of the site who may search
	Owner   uint32 // number of the owner's account; 0 if it was saved from the command line
	Changed time.Time
}

// Limits of one search.
const (
	nameMax = 100 // characters
	bodyMax = 24 << 10
)

// These errors are returned by a Service. Other errors from the ledger (the site's replicated store) mean that it is
// currently unavailable.
var (
	ErrUnknown = errors.New("there is no such saved search of yours")
	ErrFull    = fmt.Errorf("the limit of %d saved searches is reached: remove one", maxPerOwner)
)

// Service stores saved searches.
type Service struct {
	Ledger      *ledger.Handle
	Sealer      *gmcrypto.Sealer
	WaitApplied func(ctx context.Context) // waits until this node has applied committed writes; nil: no wait is needed
}

const sealContext = "fengsui saved search v1"

// content is the encrypted part of a saved search.
type content struct {
	Name string `json:"name"`
	Body []byte `json:"body"`
}

// Save creates or updates a search on behalf of the user that ctx identifies, and returns the search's ID.
func (svc *Service) Save(ctx context.Context, s Search) (string, error) {
	s.Name = strings.TrimSpace(s.Name)
	if s.Name == "" || utf8.RuneCountInString(s.Name) > nameMax || len(s.Body) > bodyMax {
		return "", fmt.Errorf("a saved search has a name of at most %d letters, and at most %d bytes", nameMax, bodyMax)
	}
	id := make([]byte, idBytes)
	if s.ID == "" {
		if _, err := rand.Read(id); err != nil {
			return "", fmt.Errorf("generate the ID of a saved search: %w", err)
		}
	} else if known, err := hex.DecodeString(s.ID); err != nil || len(known) != idBytes {
		return "", ErrUnknown
	} else {
		id = known
	}
	plain, err := json.Marshal(content{s.Name, s.Body})
	if err != nil {
		return "", fmt.Errorf("write a saved search: %w", err)
	}
	err = svc.propose(ctx, command{
		ID:     id,
		IsNew:  s.ID == "",
		Shared: s.Shared,
		Sealed: svc.Sealer.Seal(nil, plain, []byte(sealContext)),
	})
	return hex.EncodeToString(id), err
}

// Remove deletes a search that belongs to the user that ctx identifies.
func (svc *Service) Remove(ctx context.Context, id string) error {
	known, err := hex.DecodeString(id)
	if err != nil || len(known) != idBytes {
		return ErrUnknown
	}
	// A command without encrypted content deletes the search.
	return svc.propose(ctx, command{ID: known})
}

func (svc *Service) propose(ctx context.Context, c command) error {
	_, err := svc.Ledger.ProposeJSON(ctx, KindSaved, c)
	var refused *ledger.Refusal
	if errors.As(err, &refused) {
		switch refused.Code {
		case codeUnknown:
			return ErrUnknown
		case codeFull:
			return ErrFull
		}
	}
	if err == nil && svc.WaitApplied != nil {
		svc.WaitApplied(ctx)
	}
	return err
}
