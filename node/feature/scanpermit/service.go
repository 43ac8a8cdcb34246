package scanpermit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/node/infra/beijing"
	"fengsui/node/storage/docstore"
)

// ErrRefused is wrapped by every refusal, including ErrExcluded and ErrNotNow.
var (
	ErrRefused  = errors.New("not authorised")
	ErrExcluded = fmt.Errorf("%w: excluded", ErrRefused)
	ErrNotNow   = fmt.Errorf("%w at this time", ErrRefused) // allowed later, so the caller should wait
)

const permitsMax = 1000

// Service manages a site's authorisations. An authorisation (Permit) is an owner's permission to probe certain networks
// or hosts.
type Service struct {
	store   *docstore.Store
	permits *docstore.Collection[*Permit]

	mu         sync.Mutex
	grants     []parsedPermit
	lastChange uint64
}

// parsedPermit is an authorisation with its targets parsed.
type parsedPermit struct {
	*Permit
	targets, exclude []target
}

// New returns a Service, which reads the store lazily. Any number of Services may share one document store.
func New(store *docstore.Store) *Service {
	return &Service{store: store, permits: docstore.Open[*Permit](store, "authorisations", permitsMax)}
}

// Save stores an authorisation or a new version of one, and returns it as stored.
func (s *Service) Save(ctx context.Context, p Permit) (*Permit, error) {
	if err := p.normalize(time.Now()); err != nil {
		return nil, err
	}
	p.ID = cmp.Or(p.ID, docstore.NewID())
	auditText := fmt.Sprintf("filed for %s until %s: %.300s", strings.Join(p.Purposes, ", "),
		beijing.Format(p.Until, time.DateOnly), strings.Join(p.Targets, " "))
	if err := s.store.Commit(ctx, "authorisation "+p.ID, auditText, s.permits.Put(&p)); err != nil {
		return nil, err
	}
	return s.permits.Get(p.ID)
}

// Withdraw removes an authorisation, with its exclusions.
func (s *Service) Withdraw(ctx context.Context, id string) error {
	p, err := s.permits.Get(id)
	if err != nil {
		return err
	}
	return s.store.Commit(ctx, "authorisation "+id, "withdrawn", s.permits.Remove(p))
}

// List returns all authorisations, ordered by latest end first.
func (s *Service) List() ([]*Permit, error) {
	grants, err := s.loadGrants()
	list := make([]*Permit, len(grants))
	for i, g := range grants {
		list[i] = g.Permit
	}
	return list, err
}

// loadGrants returns the parsed authorisations, latest end first. It parses them again only if the store has changed.
func (s *Service) loadGrants() ([]parsedPermit, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	docs, change, err := s.permits.Read()
	if err != nil || change == s.lastChange {
		return s.grants, err
	}
	s.grants = nil
	s.lastChange = change
	for _, p := range docs {
		s.grants = append(s.grants, parsedPermit{p, parseTargets(p.Targets), parseTargets(p.Exclude)})
	}
	slices.SortFunc(s.grants, func(a, b parsedPermit) int {
		return cmp.Or(b.Until.Compare(a.Until), cmp.Compare(a.ID, b.ID))
	})
	return s.grants, nil
}

func parseTargets(list []string) []target {
	out := make([]target, len(list))
	for i, text := range list {
		out[i], _ = parseTarget(text) // validated when it was saved
	}
	return out
}

// Allows returns the authorisation under which an address, a whole network or a host name (without a port) may be
// probed at the given time. If several apply, it returns the one with the lowest rate. A network is allowed even if
// parts of it are excluded, so callers must also check each address. A caller that resolves a name must check the
// address too, and stop at ErrExcluded.
func (s *Service) Allows(purpose, targetText string, at time.Time) (*Permit, error) {
	t, err := parseTarget(targetText)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	grants, err := s.loadGrants()
	if err != nil {
		return nil, err
	}
	covers := func(outer target) bool { return outer.covers(t) }
	var allowed, notYetValid, ended *Permit
	for _, g := range grants {
		switch {
		case slices.ContainsFunc(g.exclude, covers):
			// An exclusion applies even after its authorisation has ended, because a fragile device stays fragile.
			return nil, fmt.Errorf("%w: %s, by %s", ErrExcluded, t, g.Reference)
		case !slices.Contains(g.Purposes, purpose) || !slices.ContainsFunc(g.targets, covers):
			continue // this authorisation is for another purpose or for other targets
		case !at.Before(g.Until):
			ended = cmp.Or(ended, g.Permit)
		// The authorisation has not begun yet, or the time is outside its daily hours.
		case at.Before(g.From) || !g.inHours(at):
			notYetValid = g.Permit
		case allowed == nil || g.Rate < allowed.Rate:
			allowed = g.Permit
		}
	}
	switch {
	case allowed != nil:
		return allowed, nil
	case notYetValid != nil && at.Before(notYetValid.From):
		return nil, fmt.Errorf("%w: %s allows %s from %s", ErrNotNow, notYetValid.Reference, t,
			beijing.Format(notYetValid.From, time.DateOnly))
	case notYetValid != nil:
		return nil, fmt.Errorf("%w: %s allows %s during %s", ErrNotNow, notYetValid.Reference, t, notYetValid.Hours)
	case ended != nil:
		return nil, fmt.Errorf("%w: %s for %s ended on %s: have it renewed", ErrRefused, ended.Reference, t,
			beijing.Format(ended.Until, time.DateOnly))
	}
	return nil, fmt.Errorf(
		"%w: no authorisation on file covers %s for %s: get its owner's, then run: fengsui asset authorise",
		ErrRefused, t, purpose)
}
