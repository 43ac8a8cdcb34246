package triage

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"sync"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
)

// ErrUnknown says that this site has no alert of a group.
var ErrUnknown = errors.New("there is no such group of alerts at this site")

// Alerts is where the alerts of a site and its subtree lie. Both methods show parts of groups without ID and standing, which the callee keeps.
type Alerts interface {
	// Fresh shows each alert that was committed since the last call, and not before since. Where those are too many it leaves out the oldest, and returns up to
	// when. When since goes back, it begins anew. One call runs at a time.
	Fresh(ctx context.Context, since time.Time, visit func(*Group)) (missed time.Time, err error)
	// Stored shows the newest groups of whole days, at most so many, that were raised within a scope.
	Stored(ctx context.Context, scope Scope, from, to time.Time, limit int, visit func(*Group)) error
}

// Config is what a Service needs; all of it is required, unless it says what nil means.
type Config struct {
	Log         *acts.Log
	Alerts      Alerts
	WaitApplied func(ctx context.Context)                                       // waits until this node holds what was committed
	Blockable   func(at identity.Site, address string) error                    // says why an address must not be blocked
	Owner       func(at identity.Site, address string) (asset string, own bool) // what this site knows of an address of a site; nil: nothing
	People      func() ([]Person, error)                                        // who at this site may be handed a group
	Clocks      func() ClockOffsets                                             // nil: all are right

	Systems func(at identity.Site) func(netip.Addr) string // the business systems of a site's addresses; nil: none is known

	GroupsMax int // of the last days, in memory; 0: 120 000
}

// Service shows groups and takes decisions. Any goroutine may use it.
type Service struct {
	cfg    Config
	recent recentGroups
	older  storeCache
	closed closedGroups

	mu          sync.Mutex
	statuses    map[ID]*Status // of groups that were looked at; nil for those without acts
	byPlace     []cachedStatus // the same by Group.place: a list of all then walks memory in order
	logPosition uint64         // the place in the log up to which that holds
}

type cachedStatus struct {
	id     ID
	status *Status
}

// New returns a Service. It reads nothing before it is asked.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, recent: recentGroups{alerts: cfg.Alerts, maxGroups: cmp.Or(cfg.GroupsMax, groupsMax), groups: map[ID]*Group{}}, older: storeCache{alerts: cfg.Alerts}}
}

// People lists who at this site may be handed a group.
func (svc *Service) People() ([]Person, error) { return svc.cfg.People() }

// Group returns a group and its acts, the oldest first.
func (svc *Service) Group(ctx context.Context, id ID) (Group, []Act, error) {
	found, err := svc.find(ctx, id)
	if err != nil {
		return Group{}, nil, err
	}
	if one := []*Group{found}; found.canStillSucceed() {
		among, err := svc.possibleProofs(ctx, found)
		if err == nil {
			err = svc.upgradeOutcomes(one, among)
		}
		if err != nil {
			return Group{}, nil, err
		}
		found = one[0]
	}
	read, err := svc.cfg.Log.Read(id.asCase())
	if err != nil {
		return Group{}, nil, err
	}
	g, c := *found, deriveHistory(read[0])
	g.Status = c.status.current(time.Now(), found)
	return g, append([]Act{}, c.acts...), nil
}

func (svc *Service) find(ctx context.Context, id ID) (*Group, error) {
	from, ok := id.dayStart()
	if !ok {
		return nil, ErrUnknown
	}
	g, horizon, err := svc.recent.find(ctx, id)
	if err == nil && from.Before(horizon) {
		var stored map[ID]*Group
		stored, _, err = svc.older.gather(ctx, Scope(id.asCase().Home+"!"), from, from)
		g = mergeWithStored(g, stored[id])
	}
	switch {
	case g != nil:
		return g, nil
	case err != nil && !errors.Is(err, ErrNoStore):
		return nil, err
	}
	return nil, ErrUnknown
}

// statusesOf returns how each group stands. Only those that are new, or have got an act, are read from the ledger.
func (svc *Service) statusesOf(groups []*Group) (list []*Status, err error) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if err := svc.invalidateChanged(); err != nil {
		return nil, err
	}
	list = make([]*Status, len(groups))
	var places []int
	var cases []acts.Case
	for i, g := range groups {
		if g.place < len(svc.byPlace) && svc.byPlace[g.place].id == g.ID {
			list[i] = svc.byPlace[g.place].status
		} else if s, known := svc.statuses[g.ID]; known {
			list[i] = svc.cacheStatus(g, s)
		} else {
			places, cases = append(places, i), append(cases, g.ID.asCase())
		}
	}
	read, err := svc.cfg.Log.Read(cases...)
	if err != nil {
		return nil, err
	}
	for n, i := range places {
		list[i] = svc.cacheStatus(groups[i], deriveHistory(read[n]).status)
		svc.statuses[groups[i].ID] = list[i]
	}
	return list, nil
}

func (svc *Service) cacheStatus(g *Group, s *Status) *Status {
	for len(svc.byPlace) <= g.place {
		svc.byPlace = append(svc.byPlace, cachedStatus{})
	}
	svc.byPlace[g.place] = cachedStatus{g.ID, s}
	return s
}

// invalidateChanged drops the standings of groups that have got an act since it was last called.
func (svc *Service) invalidateChanged() (err error) {
	if len(svc.statuses) == 0 || len(svc.statuses) > 3*cmp.Or(svc.cfg.GroupsMax, groupsMax) {
		svc.statuses, svc.byPlace = map[ID]*Status{}, nil
		svc.logPosition, err = svc.cfg.Log.End()
		return err
	}
	changed := map[ID]bool{}
	svc.logPosition, err = svc.cfg.Log.Changes(svc.logPosition, func(c acts.Case, _ identity.Site) {
		delete(svc.statuses, idOf(c))
		changed[idOf(c)] = true
	})
	for i := 0; len(changed) > 0 && i < len(svc.byPlace); i++ {
		if changed[svc.byPlace[i].id] {
			svc.byPlace[i] = cachedStatus{}
		}
	}
	return err
}
