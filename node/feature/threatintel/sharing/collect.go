package sharing

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// RuleForged is the rule of the alert about a record that its origin has not signed.
const RuleForged = "intel-report-forged"

const collectBatchSize = 16 // records read at a time

// report is the newest version of an item that a site below has shared. An item is an indicator, or a lesson from an
// incident. The report's ID is origin/item, where the origin is the site that shared the item.
type report struct {
	docstore.Head
	Origin identity.Site `json:"origin"`
	Item   item          `json:"item"`
	// when the item first arrived; reset if it is withdrawn and then shared again
	Received time.Time `json:"received"`
}

// RefusedReports counts the refused records and items from one direct child and the sites below it.
type RefusedReports struct {
	Child   identity.Site `json:"child"`
	Forged  int           `json:"forged" doc:"records that their origin has not signed"`
	Invalid int           `json:"invalid" doc:"signed items that break a rule"`
	Full    int           `json:"full" doc:"items over the limit"`
}

// responsibleChildren returns childOf, a function that maps a site to the direct child that is responsible for it. It
// also returns the list of direct children. childOf maps this site to itself, and a site that the tree does not place
// below this one to "".
//
// Site codes are hierarchical: a site's code begins with the code of its original parent. A child can issue
// certificates for, and so sign in the name of, any site whose code begins with the child's own. Such a child is
// therefore responsible for the site, even if the site has since been moved below another child. Otherwise the
// responsible child is the one that has the site below it in the tree.
func (s *Service) responsibleChildren() (func(identity.Site) identity.Site, []identity.Site, error) {
	children, err := s.cfg.Children()
	// Put shorter code prefixes first. If the codes of several children cover a site, the broadest one is then chosen.
	slices.SortFunc(children, func(a, b identity.Site) int {
		return cmp.Or(len(a.Prefix())-len(b.Prefix()), cmp.Compare(a, b))
	})
	cache := map[identity.Site]identity.Site{s.cfg.Site: s.cfg.Site}
	return func(origin identity.Site) identity.Site {
		responsible, cached := cache[origin]
		if cached {
			return responsible
		}
		isAncestorInTree := func(child identity.Site) bool { return s.cfg.Tree.Contains(child, origin) }
		isAncestorByCode := func(child identity.Site) bool { return child.Contains(origin) }
		inTree := slices.IndexFunc(children, isAncestorInTree)
		byCode := slices.IndexFunc(children, isAncestorByCode)
		switch {
		case inTree < 0:
			responsible = "" // the site is not below this one
		case byCode >= 0:
			responsible = children[byCode]
		default:
			responsible = children[inTree]
		}
		cache[origin] = responsible
		return responsible
	}, children, err
}

// collect reads the new records from the sites below, and stores the items in them as reports. The records come from
// the ledger, the site's replicated database. k selects either indicators or lessons. Only the site's Raft leader runs
// collect.
func (l *leader) collect(ctx context.Context, k kind) error {
	bookmarkID := "read " + k.class.Word() // Word returns the name of the record class
	for {
		progress, err := l.bookmark(bookmarkID)
		if err != nil {
			return err
		}
		type record struct {
			origin identity.Site
			body   []byte
		}
		var records []record
		// The bookmark is a stored document that holds the read position as of the last commit. l.positions is kept in
		// memory. It is further ahead if all records since that commit were this site's own, which need no commit.
		from := max(progress.Position, l.positions[bookmarkID], 1)
		next, err := l.cfg.Ledger.Read(ctx, k.class, from, collectBatchSize, func(origin identity.Site, body []byte) {
			if origin != l.cfg.Site {
				records = append(records, record{origin, slices.Clone(body)})
			}
		})
		if err != nil || next == from {
			return err
		}
		if len(records) > 0 {
			in, err := l.newIntake(k, progress.Refused)
			if err != nil {
				return err
			}
			for _, r := range records {
				in.addRecord(r.origin, r.body)
			}
			progress.Position = next
			progress.Refused = in.refused
			in.raiseForgeryAlerts() // before the commit: a duplicate alert is better than a lost one
			const auditObject, auditAction = "reports from below", "collected"
			changes := append(in.changes(), l.bookmarks.Put(&progress))
			if err := l.commit(ctx, auditObject, auditAction, changes); err != nil {
				return err
			}
		}
		l.positions[bookmarkID] = next
	}
}

// intake accumulates the changes that a batch of records makes to the reports.
type intake struct {
	service *Service
	kind    kind
	now     time.Time
	childOf func(identity.Site) identity.Site
	// stored holds the committed reports and pending the changes to them, both by ID.
	stored, pending map[string]*report // in pending, nil means removed
	used            map[quotaKey]int
	evictable       map[quotaKey][]*report // withdrawn or expired, the oldest first
	refused         []RefusedReports
	forged          map[identity.Site]string // reason of the last forgery, by child
}

// quotaKey identifies a quota on the number of stored reports: that of one county below a child or, if county is "",
// that of the whole child. A county is the first six digits of a site code.
type quotaKey struct{ child, county identity.Site }

func (s *Service) newIntake(k kind, refused []RefusedReports) (*intake, error) {
	in := &intake{
		service: s,
		kind:    k,
		now:     time.Now().UTC(),
		pending: map[string]*report{},
		refused: slices.Clone(refused),
		forged:  map[identity.Site]string{},
	}
	var treeErr, reportsErr error
	in.childOf, _, treeErr = s.responsibleChildren()
	in.stored, reportsErr = s.reports.All()
	return in, errors.Join(treeErr, reportsErr)
}

// quotaKeys returns the keys of the two quotas that a report from origin counts against.
func (in *intake) quotaKeys(origin identity.Site) (countyKey, childKey quotaKey) {
	child := in.childOf(origin)
	if child == "" {
		// No child is responsible for the site. That happens if its records are routed through this site although it is
		// not under this site's authority. Count it under its city, whose code is the first four digits of the site's
		// code, padded with zeros.
		const cityDigits = 4
		child = origin[:min(len(origin), cityDigits)] + "00"
	}
	return quotaKey{child: child, county: triage.County(origin)}, quotaKey{child: child}
}

func (in *intake) refusalsFor(origin identity.Site) *RefusedReports {
	_, key := in.quotaKeys(origin)
	i := slices.IndexFunc(in.refused, func(r RefusedReports) bool { return r.Child == key.child })
	if i < 0 {
		i = len(in.refused)
		in.refused = append(in.refused, RefusedReports{Child: key.child})
	}
	return &in.refused[i]
}

func (in *intake) addRecord(origin identity.Site, record []byte) {
	items, err := unpack(origin, in.service.cfg.Trust, record)
	if err != nil {
		refused := in.refusalsFor(origin)
		refused.Forged++
		in.service.Forged.Add(1)
		in.forged[refused.Child] = fmt.Sprintf("a report in the name of %s was refused: %.300s", origin, err)
		return
	}
	for _, text := range items {
		var it item
		switch {
		case json.Unmarshal(text, &it) != nil || it.check(in.kind, origin) != nil:
			in.refusalsFor(origin).Invalid++
			in.service.Refused.Add(1)
		case !in.addItem(origin, it):
			in.refusalsFor(origin).Full++
			in.service.Refused.Add(1)
		}
	}
}

// addItem keeps an item if it is the newest version from its origin. It returns false if the quota is full.
func (in *intake) addItem(origin identity.Site, it item) bool {
	r := &report{Head: docstore.Head{ID: origin.String() + "/" + it.ID}, Origin: origin, Item: it, Received: in.now}
	old, changed := in.pending[r.ID]
	if !changed {
		old = in.stored[r.ID]
	}
	switch {
	case old == nil:
		// Only a new item needs a slot in the quotas.
		if !in.reserveSlot(origin) {
			return false
		}
	case old.Item.Version >= it.Version:
		return true // this version is not newer, so it is ignored
	case !old.Item.Withdrawn:
		r.Received = old.Received
	}
	// Keep the stored header. The document store accepts an update only if it carries the stored revision.
	if stored := in.stored[r.ID]; stored != nil {
		r.Head = stored.Head
	}
	if c := it.Indicator; c != nil && c.Seen.After(in.now) { // with a future time, the indicator would not age
		c.Seen = in.now
	}
	in.pending[r.ID] = r
	return true
}

// reserveSlot takes one slot from the quotas of a county and of its child. It evicts a withdrawn or expired report if
// necessary.
func (in *intake) reserveSlot(origin identity.Site) bool {
	if in.used == nil {
		in.countUsage()
	}
	county, child := in.quotaKeys(origin)
	if !in.ensureSlot(county, in.kind.perCounty) {
		return false
	}
	if !in.ensureSlot(child, in.kind.perChild) {
		return false
	}
	in.used[county]++
	in.used[child]++
	return true
}

// ensureSlot reports whether a quota has a free slot. If the quota has reached limit, it tries to evict a report.
func (in *intake) ensureSlot(key quotaKey, limit int) bool {
	if in.used[key] < limit {
		return true
	}
	return in.evict(key)
}

func (in *intake) countUsage() {
	in.used = map[quotaKey]int{}
	in.evictable = map[quotaKey][]*report{}
	for _, r := range in.stored {
		if !in.kind.ownsID(r.Item.ID) {
			continue
		}
		county, child := in.quotaKeys(r.Origin)
		in.used[county]++
		in.used[child]++
		if !r.Item.isLive(in.service.cfg.Docs.Clock.Now()) {
			in.evictable[county], in.evictable[child] = append(in.evictable[county], r), append(in.evictable[child], r)
		}
	}
	for _, list := range in.evictable {
		slices.SortFunc(list, func(a, b *report) int { return a.Changed.Compare(b.Changed) })
	}
}

// evict removes the oldest withdrawn or expired report under a quota, skipping those that this batch has changed. It
// reports whether it removed one.
func (in *intake) evict(key quotaKey) bool {
	for len(in.evictable[key]) > 0 {
		r := in.evictable[key][0]
		in.evictable[key] = in.evictable[key][1:]
		if _, changed := in.pending[r.ID]; !changed {
			county, child := in.quotaKeys(r.Origin)
			in.pending[r.ID] = nil
			in.used[county]--
			in.used[child]--
			return true
		}
	}
	return false
}

func (in *intake) changes() (list []docstore.Change) {
	for _, id := range slices.Sorted(maps.Keys(in.pending)) {
		if r := in.pending[id]; r != nil {
			list = append(list, in.service.reports.Put(r))
		} else {
			list = append(list, in.service.reports.Remove(in.stored[id]))
		}
	}
	return list
}

func (in *intake) raiseForgeryAlerts() {
	for child, reason := range in.forged {
		in.service.cfg.Logger.Warn("shared intelligence is forged or altered", "child", child, "reason", reason)
		in.service.cfg.Raise(&alert.Alert{
			Detector: alert.Collection,
			Rule:     RuleForged,
			Class:    "Intelligence report forged",
			Severity: 1, // the highest
			Entity:   "site:" + child.String(),
			Msg:      "forged or altered intelligence has come through " + child.String(),
			Metadata: map[string][]string{"title_zh": {"经 " + child.String() + " 上报的情报被伪造或篡改"}, "error": {reason}},
		})
	}
}
