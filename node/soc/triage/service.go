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
	Fresh(ctx context.Context, since time.Time, show func(*Group)) (missed time.Time, err error)
	// Stored shows the newest groups of whole days, at most so many, that were raised within a scope.
	Stored(ctx context.Context, scope Scope, from, to time.Time, most int, show func(*Group)) error
}

// Config is what a Service needs; all of it is required, unless it says what nil means.
type Config struct {
	Log       *acts.Log
	Alerts    Alerts
	Settle    func(ctx context.Context)                                       // waits until this node holds what was committed
	Blockable func(at identity.Site, address string) error                    // says why an address must not be blocked
	Owner     func(at identity.Site, address string) (asset string, own bool) // what this site knows of an address of a site; nil: nothing
	People    func() ([]Person, error)                                        // who at this site may be handed a group
	Clocks    func() Clocks                                                   // nil: all are right

	Systems func(at identity.Site) func(netip.Addr) string // the business systems of a site's addresses; nil: none is known

	GroupsMax int // of the last days, in memory; 0: 120 000
}

// Service shows groups and takes decisions. Any goroutine may use it.
type Service struct {
	cfg    Config
	recent recent
	older  older
	closed closedGroups

	mu        sync.Mutex
	standings map[ID]*Standing // of groups that were looked at; nil for those without acts
	byPlace   []knownStanding  // the same by Group.place: a list of all then walks memory in order
	read      uint64           // the place in the log up to which that holds
}

type knownStanding struct {
	id       ID
	standing *Standing
}

// New returns a Service. It reads nothing before it is asked.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, recent: recent{alerts: cfg.Alerts, most: cmp.Or(cfg.GroupsMax, groupsMax), groups: map[ID]*Group{}}, older: older{alerts: cfg.Alerts}}
}

// People lists who at this site may be handed a group.
func (d *Service) People() ([]Person, error) { return d.cfg.People() }

// Group returns a group and its acts, the oldest first.
func (d *Service) Group(ctx context.Context, id ID) (Group, []Act, error) {
	found, err := d.find(ctx, id)
	if err != nil {
		return Group{}, nil, err
	}
	if one := []*Group{found}; found.undecided() {
		among, err := d.around(ctx, found)
		if err == nil {
			err = d.followUp(one, among)
		}
		if err != nil {
			return Group{}, nil, err
		}
		found = one[0]
	}
	read, err := d.cfg.Log.Read(id.asCase())
	if err != nil {
		return Group{}, nil, err
	}
	g, c := *found, derive(read[0])
	g.Standing = c.standing.at(time.Now(), found)
	return g, append([]Act{}, c.acts...), nil
}

func (d *Service) find(ctx context.Context, id ID) (*Group, error) {
	from, ok := id.day()
	if !ok {
		return nil, ErrUnknown
	}
	g, horizon, err := d.recent.find(ctx, id)
	if err == nil && from.Before(horizon) {
		var stored map[ID]*Group
		stored, _, err = d.older.gather(ctx, Scope(id.asCase().Home+"!"), from, from)
		g = fuller(g, stored[id])
	}
	switch {
	case g != nil:
		return g, nil
	case err != nil && !errors.Is(err, ErrNoStore):
		return nil, err
	}
	return nil, ErrUnknown
}

// standingsOf returns how each group stands. Only those that are new, or have got an act, are read from the ledger.
func (d *Service) standingsOf(groups []*Group) (list []*Standing, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := d.forgetChanged(); err != nil {
		return nil, err
	}
	list = make([]*Standing, len(groups))
	var places []int
	var cases []acts.Case
	for i, g := range groups {
		if g.place < len(d.byPlace) && d.byPlace[g.place].id == g.ID {
			list[i] = d.byPlace[g.place].standing
		} else if s, known := d.standings[g.ID]; known {
			list[i] = d.remember(g, s)
		} else {
			places, cases = append(places, i), append(cases, g.ID.asCase())
		}
	}
	read, err := d.cfg.Log.Read(cases...)
	if err != nil {
		return nil, err
	}
	for n, i := range places {
		list[i] = d.remember(groups[i], derive(read[n]).standing)
		d.standings[groups[i].ID] = list[i]
	}
	return list, nil
}

func (d *Service) remember(g *Group, s *Standing) *Standing {
	for len(d.byPlace) <= g.place {
		d.byPlace = append(d.byPlace, knownStanding{})
	}
	d.byPlace[g.place] = knownStanding{g.ID, s}
	return s
}

// forgetChanged drops the standings of groups that have got an act since it was last called.
func (d *Service) forgetChanged() (err error) {
	if len(d.standings) == 0 || len(d.standings) > 3*cmp.Or(d.cfg.GroupsMax, groupsMax) {
		d.standings, d.byPlace = map[ID]*Standing{}, nil
		d.read, err = d.cfg.Log.End()
		return err
	}
	changed := map[ID]bool{}
	d.read, err = d.cfg.Log.Changes(d.read, func(c acts.Case, _ identity.Site) {
		delete(d.standings, idOf(c))
		changed[idOf(c)] = true
	})
	for i := 0; len(changed) > 0 && i < len(d.byPlace); i++ {
		if changed[d.byPlace[i].id] {
			d.byPlace[i] = knownStanding{}
		}
	}
	return err
}
