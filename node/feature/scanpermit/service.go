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

	mu            sync.Mutex
	parsedPermits []parsedPermit
	lastChange    uint64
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

// List returns all authorisations, the one that ends last first.
func (s *Service) List() ([]*Permit, error) {
	parsed, err := s.loadParsedPermits()
	list := make([]*Permit, len(parsed))
	for i, g := range parsed {
		list[i] = g.Permit
	}
	return list, err
}

// loadParsedPermits returns the parsed authorisations, the one that ends last first. It parses them again only if the
// store has changed.
func (s *Service) loadParsedPermits() ([]parsedPermit, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	docs, change, err := s.permits.Read()
	if err != nil || change == s.lastChange {
		return s.parsedPermits, err
	}
	s.parsedPermits = nil
	s.lastChange = change
	for _, p := range docs {
		s.parsedPermits = append(s.parsedPermits, parsedPermit{p, parseTargets(p.Targets), parseTargets(p.Exclude)})
	}
	slices.SortFunc(s.parsedPermits, func(a, b parsedPermit) int {
		return cmp.Or(b.Until.Compare(a.Until), cmp.Compare(a.ID, b.ID))
	})
	return s.parsedPermits, nil
}

func parseTargets(list []string) []target {
	out := make([]target, len(list))
	for i, text := range list {
		out[i], _ = parseTarget(text) // validated when it was saved
	}
	return out
}

// Allows returns the authorisation under which a target may be probed for a purpose at the given time. The target is an
// address, a whole network, or a host name without a port. If several authorisations apply, Allows returns the one with
// the lowest limit on the rate of probes.
//
// A network is allowed even if parts of it are excluded, so callers must also check each address. A caller that
// resolves a name must check the address too, and stop at ErrExcluded.
func (s *Service) Allows(purpose, targetText string, at time.Time) (*Permit, error) {
	t, err := parseTarget(targetText)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	parsed, err := s.loadParsedPermits()
	if err != nil {
		return nil, err
	}
	coversTarget := func(outer target) bool { return outer.covers(t) }
	var allowed, allowedLater, ended *Permit
	for _, permit := range parsed {
		switch {
		case slices.ContainsFunc(permit.exclude, coversTarget):
			// An exclusion applies even after its authorisation has ended, because a fragile device stays fragile.
			return nil, fmt.Errorf("%w: %s, by %s", ErrExcluded, t, permit.Reference)
		case !slices.Contains(permit.Purposes, purpose) || !slices.ContainsFunc(permit.targets, coversTarget):
			continue // this authorisation is for another purpose or for other targets
		case !at.Before(permit.Until):
			ended = cmp.Or(ended, permit.Permit)
		// The authorisation has not begun yet, or the time is outside its daily hours.
		case at.Before(permit.From) || !permit.inHours(at):
			allowedLater = permit.Permit
		case allowed == nil || permit.Rate < allowed.Rate:
			allowed = permit.Permit
		}
	}
	switch {
	case allowed != nil:
		return allowed, nil
	case allowedLater != nil && at.Before(allowedLater.From):
		return nil, fmt.Errorf("%w: %s allows %s from %s", ErrNotNow, allowedLater.Reference, t,
			beijing.Format(allowedLater.From, time.DateOnly))
	case allowedLater != nil:
		return nil, fmt.Errorf("%w: %s allows %s during %s", ErrNotNow, allowedLater.Reference, t, allowedLater.Hours)
	case ended != nil:
		return nil, fmt.Errorf("%w: %s for %s ended on %s: have it renewed", ErrRefused, ended.Reference, t,
			beijing.Format(ended.Until, time.DateOnly))
	}
	return nil, fmt.Errorf(
		"%w: no authorisation on file covers %s for %s: get its owner's, then run: fengsui asset authorise",
		ErrRefused, t, purpose)
}
