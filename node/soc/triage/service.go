package triage

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/blocking/orders"
)

// ErrUnknown means that this site has no alert of the group. A group holds the alerts of one rule between one source
// and one target, raised at one site on one day.
var ErrUnknown = errors.New("there is no such group of alerts at this site")

// Alerts provides the alerts of a site and its subtree. ReadNew and Stored pass groups of alerts to a callback, which takes
// ownership of them. These groups have no ID and no status yet.
type Alerts interface {
	// ReadNew reports each alert that was committed after the last call and not before since. If there are too many, it
	// skips the oldest, and returns in missed the time up to which it skipped. If since is earlier than in the last
	// call, it starts over. Calls are never concurrent.
	ReadNew(ctx context.Context, since time.Time, visit func(*Group)) (missed time.Time, err error)
	// CountUnread returns how many alerts were committed after those of the last ReadNew that has returned. It may be
	// called at any time.
	CountUnread() uint64
	// Stored reports up to limit of the newest groups of a selection.
	Stored(ctx context.Context, selection Selection, from, to time.Time, limit int, visit func(*Group)) error
}

// Config holds the dependencies of a Service. Log stores the acts, which are the actions that analysts take on groups
// of alerts. A field is required unless its comment explains the zero value.
type Config struct {
	Site   identity.Site
	Tree   *topology.Lineage // nil derives the tree from the site codes alone
	Logger *slog.Logger
	// Mask hides personal data in a note or a reason, which other sites read. It may be nil.
	Mask   func(string) string
	Log    actlog.Log
	Alerts Alerts
	// CountStored returns how many groups have alerts in the event store from a time on, and before another unless that
	// is zero. If it is nil, lists count only the groups that they have read.
	CountStored func(ctx context.Context, scope Scope, from, to time.Time) (int, error)
	// WaitApplied waits until this node has applied all commits.
	WaitApplied func(ctx context.Context)
	// Blockable returns an error if the address must not be blocked, even with a confirmation.
	Blockable func(at identity.Site, address string) error
	// FindProtected says why a block of the address needs a confirmation. It returns "" if the block needs none.
	FindProtected func(at identity.Site, address string) string
	// Owner returns the asset at an address, and whether the site owns the address. If it is nil, neither is known.
	Owner func(at identity.Site, address string) (asset string, own bool)
	// IsRelay reports whether the site has declared the address as a relay: a proxy, load balancer or DNS forwarder.
	// If it is nil, only the relays that are recorded in the alerts themselves are known.
	IsRelay func(at identity.Site, address string) bool
	// HasIsolationFailed reports whether the isolation of an address has failed at a node, agent or device. It may be nil.
	HasIsolationFailed func(at identity.Site, address string) bool
	// BeginAdmission starts checking the orders of one decision. If it is nil, all orders fit.
	BeginAdmission func(context.Context) (Admission, error)
	// RecordOrders is [orders.Store.Record]. It may be nil.
	RecordOrders func(context.Context, []orders.Order) error
	// People lists the users at this site to whom a group may be handed.
	People func() ([]Person, error)
	// Clocks returns how far the clocks of other sites are ahead of this site's. If it is nil, all clocks are correct.
	Clocks func() ClockOffsets

	// Systems returns a function that maps a site's addresses to their business systems. If it is nil, no system is
	// known.
	Systems func(at identity.Site) func(netip.Addr) string
	// FindSites returns the codes of the sites that have a name, in any case. It may be nil.
	FindSites func(name string) []string
	// MatchHost returns a test for the groups of the host that an ID, an address or a name refers to. Filter.Host needs it.
	MatchHost func(reference string) (func(*Group) bool, error)

	// History is the expiring part of Log, whose positions may be stored. If it is nil, Log has no other part.
	History actlog.Log
	// FollowUnbundled is like Log.Follow, but skips bulk actions, which hold no orders. It may be nil.
	FollowUnbundled func(after uint64, wanted func(topic string) bool, each func(actlog.Act)) (uint64, error)

	GroupsMax   int // limit on recent groups in memory; 0: groupsMax
	StoredBytes int // memory for the groups that are read from the event store; 0: enough for storedPartsMax
}

// Service lists groups and applies decisions. It is safe for concurrent use.
type Service struct {
	cfg    Config
	recent recentGroups // the groups of the last days, held in memory
	older  storeCache   // reads older groups from the event store, and caches them briefly
	closed closedGroups // tracks which of this site's own groups are closed

	narrowMarks narrowMarks

	mu       sync.Mutex
	statuses map[ID]*Status // cache for groups that were read; nil for those without acts
	// statusByIndex holds the same statuses by Group.listIndex, a group's index in the list of recent groups. It is
	// faster than the map when a full list is read. An entry is valid only if its id matches the group's.
	statusByIndex []cachedStatus
	logPosition   uint64 // the caches are valid up to this position in the log
}

type cachedStatus struct {
	id     ID
	status *Status
}

// New returns a Service. It reads nothing until it is queried.
func New(cfg Config) *Service {
	maxParts := storedPartsMax
	if cfg.StoredBytes > 0 {
		maxParts = min(maxParts, cfg.StoredBytes/bytesPerStoredPart)
	}
	return &Service{
		cfg: cfg,
		recent: recentGroups{
			alerts:    cfg.Alerts,
			maxGroups: cmp.Or(cfg.GroupsMax, groupsMax),
			loader:    newLoader(),
			groups:    map[ID]*Group{},
			derived:   map[ID]bool{},
		},
		older: storeCache{alerts: cfg.Alerts, countStored: cfg.CountStored, maxParts: maxParts, loader: newLoader()},
	}
}

// Run loads the groups that queries have not waited for, until ctx ends.
func (svc *Service) Run(ctx context.Context) error {
	task.Each(ctx, []loader{svc.recent.loader, svc.older.loader}, func(ctx context.Context, l loader) { l.run(ctx) })
	return nil
}

// People lists the users at this site to whom a group may be handed.
func (svc *Service) People() ([]Person, error) { return svc.cfg.People() }

// Group returns a group and its acts (analysts' actions), the oldest first.
func (svc *Service) Group(ctx context.Context, id ID) (Group, []Act, error) {
	found, err := svc.find(ctx, id)
	if err != nil {
		return Group{}, nil, err
	}
	// Another group between the same attacker and victim may show that this attempt succeeded. upgradeOutcomes then
	// replaces the group with one whose outcome says so. possibleProofs returns the groups that might show it.
	if found.CanStillSucceed() {
		single := []*Group{found} // upgradeOutcomes returns its result by replacing slice elements
		candidates, err := svc.possibleProofs(ctx, found)
		if err == nil {
			err = svc.upgradeOutcomes(single, candidates)
		}
		if err != nil {
			return Group{}, nil, err
		}
		found = single[0]
	}
	// The log files acts by case, and each group is one case. Read returns one list of acts per requested case.
	read, err := svc.cfg.Log.Read(id.asCase())
	if err != nil {
		return Group{}, nil, err
	}
	g, hist := *found, deriveHistory(read[0])
	// hist.status is nil for a group without acts. current then returns the open state.
	g.Status = hist.status.current(time.Now(), found)
	return g, append([]Act{}, hist.acts...), nil
}

func (svc *Service) find(ctx context.Context, id ID) (*Group, error) {
	from, ok := id.dayStart()
	if !ok {
		return nil, ErrUnknown
	}
	// The groups in memory may lack alerts from before horizon. In that case, also query the event store for the
	// group's day.
	g, horizon, err := svc.recent.find(ctx, id)
	if err == nil && from.Before(horizon) {
		var stored *Group
		stored, err = svc.older.findGroup(ctx, id, from)
		g = mergeWithStored(g, stored)
	}
	switch {
	case g != nil:
		return g, nil
	case err != nil && !errors.Is(err, ErrNoStore): // ErrNoStore means that this node keeps no event store
		return nil, err
	}
	return nil, ErrUnknown
}

// statusesOf returns the status of each group, or nil for a group without acts. It reads the log of acts only for
// groups that are not cached or have a new act.
func (svc *Service) statusesOf(groups []*Group) (list []*Status, err error) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if err := svc.invalidateChanged(); err != nil {
		return nil, err
	}
	list = make([]*Status, len(groups))
	var uncached []int
	var cases []actlog.Case
	for i, g := range groups {
		if g.listIndex < len(svc.statusByIndex) && svc.statusByIndex[g.listIndex].id == g.ID {
			list[i] = svc.statusByIndex[g.listIndex].status
		} else if s, known := svc.statuses[g.ID]; known {
			list[i] = svc.cacheStatus(g, s)
		} else {
			uncached = append(uncached, i)
			cases = append(cases, g.ID.asCase())
		}
	}
	read, err := svc.cfg.Log.Read(cases...)
	if err != nil {
		return nil, err
	}
	for n, i := range uncached {
		list[i] = svc.cacheStatus(groups[i], deriveHistory(read[n]).status)
		svc.statuses[groups[i].ID] = list[i]
	}
	return list, nil
}

func (svc *Service) cacheStatus(g *Group, s *Status) *Status {
	for len(svc.statusByIndex) <= g.listIndex {
		svc.statusByIndex = append(svc.statusByIndex, cachedStatus{})
	}
	svc.statusByIndex[g.listIndex] = cachedStatus{g.ID, s}
	return s
}

// invalidateChanged drops the cached status of each group that has a new act since the last call.
func (svc *Service) invalidateChanged() (err error) {
	// If the cache is empty or too large, start afresh from the end of the log.
	if len(svc.statuses) == 0 || len(svc.statuses) > 3*cmp.Or(svc.cfg.GroupsMax, groupsMax) {
		svc.statuses = map[ID]*Status{}
		svc.statusByIndex = nil
		svc.logPosition, err = svc.cfg.Log.End()
		return err
	}
	changed := map[ID]bool{}
	svc.logPosition, err = svc.cfg.Log.Changes(svc.logPosition, func(c actlog.Case, _ identity.Site) {
		delete(svc.statuses, idOf(c))
		changed[idOf(c)] = true
	})
	if len(changed) == 0 {
		return err
	}
	for i := range svc.statusByIndex {
		if changed[svc.statusByIndex[i].id] {
			svc.statusByIndex[i] = cachedStatus{}
		}
	}
	return err
}
