package sharing

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"net/netip"
	"slices"
	"sync"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/feature/threatintel"
	"fengsui/node/storage/docstore"
)

// A candidate is an indicator or a lesson (advice from a closed incident) that sites below have reported. Adopting it
// puts it into force here and passes it to the sites below.
//
// These constants name the rules by which a candidate is adopted automatically: enough independent sites report it, or
// a trusted site does.
const (
	RuleSites   = "sites"
	RuleTrusted = "trusted"
)

const (
	rejectedMax  = 10_000 // beyond this, only adoptions can be rejected
	decisionsMax = 2 * rejectedMax
)

// adoptionLimits returns the limits on a site's adoptions of one kind, indicators or lessons. total limits all
// adoptions, and byRules limits the automatic ones. byOneChild limits those that come from trusted sites in the subtree
// of one direct child.
func (k kind) adoptionLimits() (total, byRules, byOneChild int) {
	if k == lessonKind {
		return 500, 400, 100 // total, by rules, by one child
	}
	return 5000, 4000, 1000
}

// SharingRules configures automatic sharing and adoption at a site.
type SharingRules struct {
	// Sites is the number of independent sites that must report an indicator before it is adopted. Sites below the same
	// direct child count as one. It must be at least 2, or 0 to turn this rule off.
	Sites int `json:"sites" minimum:"0" maximum:"100" doc:"adopt what so many independent sites report: at least 2, or 0 for never"`
	// Trusted lists the sites whose report alone is enough for an adoption. Alerts on an indicator that was adopted in
	// this way trigger no automatic response.
	Trusted []string `json:"trusted,omitempty" maxItems:"200" doc:"adopt what one of these sites reports; its alerts trigger no automatic response"` //nolint:lll // a tag cannot be wrapped
	// Withhold lists the kinds of this site's own findings that are not shared automatically.
	Withhold []string `json:"withhold,omitempty" maxItems:"3" doc:"findings that are not shared automatically: alert, honeypot, file"`
}

type storedRules struct {
	docstore.Head
	SharingRules
}

// Rules returns the sharing rules in force.
func (s *Service) Rules() (SharingRules, error) {
	all, err := s.rules.All()
	return cmp.Or(all["rules"], &storedRules{}).SharingRules, err
}

// SetRules replaces the sharing rules. Adoptions that the old rules made and the new ones would not are withdrawn.
func (s *Service) SetRules(ctx context.Context, r SharingRules) error {
	if r.Sites == 1 || r.Sites < 0 {
		return docstore.Invalidf(
			"at least 2 independent sites are required; to adopt what one site reports, name it as trusted")
	}
	for _, code := range r.Trusted {
		if site, err := identity.ParseSite(code); err != nil || !s.cfg.Tree.Above(s.cfg.Site, site) {
			return docstore.Invalidf("%.20q is not a site below %s", code, s.cfg.Site)
		}
	}
	for _, basis := range r.Withhold {
		if !slices.Contains([]string{BasisAlert, BasisHoneypot, BasisFile}, basis) {
			return docstore.Invalidf("%.20q cannot be withheld: want alert, honeypot or file", basis)
		}
	}
	return docstore.Retry(func() error {
		all, err := s.rules.All()
		if err != nil {
			return err
		}
		next := &storedRules{Head: docstore.Head{ID: "rules"}, SharingRules: r}
		if old := all["rules"]; old != nil {
			next.Head = old.Head
		}
		return s.cfg.Docs.Commit(ctx,
			"rules of sharing",
			fmt.Sprintf("set: sites %d, trusted %.300s, withheld %v", r.Sites, fmt.Sprint(r.Trusted), r.Withhold),
			s.rules.Put(next))
	})
}

// decision is the adoption or rejection of a candidate. It is stored under the candidate's ID. By names the user who
// decided. For an automatic adoption, Rule names the rule instead.
type decision struct {
	docstore.Head
	Rejected bool   `json:"rejected,omitempty"`
	By       string `json:"by,omitempty"`
	Rule     string `json:"rule,omitempty"`
	// for RuleTrusted, the direct child whose subtree has the trusted site
	Via       identity.Site `json:"via,omitempty"`
	Origin    identity.Site `json:"origin,omitempty"` // for a lesson, the site that reported it
	Indicator *claim.Claim  `json:"indicator,omitempty"`
	Lesson    *Lesson       `json:"lesson,omitempty"`
	// Added is the time of the decision, and is strictly increasing across decisions. A node searches its stored events
	// only for indicators that were added after the newest one that it knows, so it would miss an indicator with an
	// equal or earlier time.
	Added time.Time `json:"added"`
	// TakenBack is when the adoption came back from a policy that this site had lost.
	TakenBack time.Time `json:"taken_back,omitzero"`
}

func (d *decision) state() string {
	if d.Rejected {
		return StateRejected
	}
	return StateAdopted
}

// Decisions holds a site's adoptions and rejections. It is opened before the intelligence service, which reads it.
type Decisions struct {
	all *docstore.Collection[*decision]

	mu             sync.Mutex
	cachedRevision uint64
	adopted        []threatintel.Adopted
}

// OpenDecisions opens the decisions of a site.
func OpenDecisions(docs *docstore.Store) *Decisions {
	return &Decisions{all: docstore.Open[*decision](docs, "decisions on candidates", decisionsMax)}
}

// Watch implements threatintel.Adoptions.
func (d *Decisions) Watch() <-chan struct{} { return d.all.Watch() }

// Indicators implements threatintel.Adoptions. It returns the adopted indicators, oldest first, and the revision of the
// decisions. The list is cached until that revision changes.
func (d *Decisions) Indicators() ([]threatintel.Adopted, uint64, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	all, revision, err := d.all.Read()
	if revision != d.cachedRevision {
		d.cachedRevision = revision
		d.adopted = nil
		for _, adoption := range slices.SortedFunc(maps.Values(all), oldestFirst) {
			if adoption.Indicator != nil {
				d.adopted = append(d.adopted, threatintel.Adopted{
					Claim:     *adoption.Indicator,
					Added:     adoption.Added,
					AlertOnly: adoption.Rule == RuleTrusted,
				})
			}
		}
	}
	return d.adopted, revision, err
}

func oldestFirst(a, b *decision) int {
	return cmp.Or(a.Added.Compare(b.Added), cmp.Compare(a.ID, b.ID))
}

// mergeReports merges the reports about one indicator into one claim, which is the indicator with attributes such as
// its confidence and expiry. A snapshot holds the site's reports and decisions at one point in time.
//
// Reports are grouped by branch, which is a direct child with all sites below it. For each metric, such as the
// confidence, mergeReports first takes the highest value within each branch. rank then selects among the branches: 1
// takes the highest value, and 2 the second highest. With rank 2, no single branch can raise the result.
func (s *snapshot) mergeReports(reports []*report, rank int) *claim.Claim {
	selectByRank := func(metric func(*claim.Claim) int64) int64 {
		best := map[identity.Site]int64{}
		for _, r := range reports {
			branch, value := s.childOf(r.Origin), metric(r.Item.Indicator)
			if old, known := best[branch]; !known || value > old {
				best[branch] = value
			}
		}
		ascending := slices.Sorted(maps.Values(best))
		return ascending[len(ascending)-rank]
	}
	c := *reports[0].Item.Indicator
	c.Confidence = int(selectByRank(func(c *claim.Claim) int64 { return int64(c.Confidence) }))
	// A smaller severity is more severe, so rank the negated values. An unset severity counts as 2.
	c.Severity = int(-selectByRank(func(c *claim.Claim) int64 { return -int64(cmp.Or(c.Severity, 2)) }))
	// Round to whole days. Otherwise an ongoing finding would change the catalogue, the policy that distributes this
	// site's indicators, every hour.
	c.Seen = time.Unix(selectByRank(func(c *claim.Claim) int64 { return c.Seen.Unix() }), 0).UTC().Truncate(claim.Day)
	c.Until = time.Time{}
	// MaxInt64 stands for a claim that never expires.
	expiry := selectByRank(func(c *claim.Claim) int64 {
		if c.Expires().IsZero() {
			return math.MaxInt64
		}
		return c.Expires().Unix()
	})
	if expiry != math.MaxInt64 {
		// Limit the expiry to ten years after the claim was seen, and move it to the end of its day.
		expiry = min(expiry, c.Seen.AddDate(10, 0, 0).Unix())
		c.Until = time.Unix(expiry, 0).UTC().Truncate(claim.Day).Add(claim.Day)
	}
	// Combine the TLP labels of all reports, and tag the claim with its first three origins. A claim.WeightedClaim is
	// one source's claim, and serves here only to pass the labels to claim.Join.
	labels := make([]claim.WeightedClaim, len(reports))
	c.Tags = slices.Clone(c.Tags)
	for i, r := range reports {
		labels[i].TLP = r.Item.Indicator.TLP
		if i < 3 {
			c.Tags = append(c.Tags, "from:"+r.Origin.String())
		}
	}
	c.TLP = claim.Join(labels).TLP
	return &c
}

// isWideNetwork reports whether c is a network that is too large for a rule to adopt.
func isWideNetwork(c *claim.Claim) bool {
	p, err := netip.ParsePrefix(c.Value)
	if err != nil {
		return false
	}
	if p.Addr().Is6() {
		return p.Bits() < 48
	}
	return p.Bits() < 24
}

// decideByRules returns the adoption that the rules call for, or nil. All reports concern the same candidate. Reports
// of an indicator with less than medium confidence are ignored.
func (s *snapshot) decideByRules(rules SharingRules, reports []*report) *decision {
	reports = slices.DeleteFunc(reports, func(r *report) bool {
		return r.Item.Indicator != nil && r.Item.Indicator.Confidence < claim.Medium
	})
	trustedIndex := slices.IndexFunc(reports, func(r *report) bool {
		return slices.Contains(rules.Trusted, r.Origin.String())
	})
	var d *decision
	switch {
	// Only indicators, not lessons, are adopted by the number of independent reports.
	case rules.Sites >= 2 && s.countIndependent(reports) >= rules.Sites && reports[0].Item.Indicator != nil:
		const secondHighest = 2
		d = &decision{Rule: RuleSites, Indicator: s.mergeReports(reports, secondHighest)}
	case trustedIndex < 0:
		return nil
	case reports[trustedIndex].Item.Lesson != nil:
		return &decision{
			Rule:   RuleTrusted,
			Via:    s.childOf(reports[trustedIndex].Origin),
			Origin: reports[trustedIndex].Origin,
			Lesson: reports[trustedIndex].Item.Lesson,
		}
	default:
		d = &decision{
			Rule:      RuleTrusted,
			Via:       s.childOf(reports[trustedIndex].Origin),
			Indicator: s.mergeReports(reports[trustedIndex:trustedIndex+1], 1 /* rank */),
		}
	}
	// guard returns the reason why an indicator must not be used, for example because it is the site's own address.
	if isWideNetwork(d.Indicator) || s.guard(d.Indicator) != "" {
		return nil
	}
	// Platform lists affected products. It is cleared, because it would trigger a notice to every organization that
	// runs one of them.
	d.Indicator.Platform = ""
	return d
}

// quota counts adoptions against their limits. used holds the counters; see count for their keys. latestAdded is the
// time after which the next decision is dated.
type quota struct {
	used        map[string]int
	latestAdded time.Time

	decisions, rejections int
}

func (s *snapshot) quota() *quota {
	q := &quota{used: map[string]int{}, latestAdded: s.now.Truncate(time.Microsecond)}
	for _, d := range s.decisions {
		q.count(d, 1)
		q.latestAdded = timeutil.Later(q.latestAdded, d.Added)
	}
	return q
}

// count adds n to the counters of a decision, which may be nil.
//
// Each counter's key begins with the prefix of the adoption's kind, which is the first character of its ID. The prefix
// alone counts all adoptions. With " rules" it counts the automatic ones, and with " via CHILD" the automatic ones from
// one child.
func (q *quota) count(d *decision, n int) {
	if d == nil {
		return
	}
	q.decisions += n
	if d.Rejected {
		q.rejections += n
	} else {
		q.used[d.ID[:1]] += n
		if d.Rule != "" {
			q.used[d.ID[:1]+" rules"] += n
			q.used[d.ID[:1]+" via "+d.Via.String()] += n
		}
	}
}

// replace counts d instead of old, which may be nil, and sets d.Added. It returns false, and changes nothing, if d
// would exceed a limit.
func (q *quota) replace(k kind, old, d *decision) bool {
	q.count(old, -1)
	total, byRules, byOneChild := k.adoptionLimits()
	// An adoption must fit the total limit and, where they apply, the limits for rules and for one child. A rejection
	// uses no quota.
	totalFull := q.used[k.idPrefix] >= total || q.decisions >= decisionsMax
	rulesFull := d.Rule != "" && q.used[k.idPrefix+" rules"] >= byRules
	childFull := d.Via != "" && q.used[k.idPrefix+" via "+d.Via.String()] >= byOneChild
	if !d.Rejected && (totalFull || rulesFull || childFull) {
		q.count(old, 1)
		return false
	}
	q.count(d, 1)
	q.latestAdded = q.latestAdded.Add(time.Microsecond)
	d.Added = q.latestAdded
	return true
}

// applyRules makes the adoptions that the rules call for, and ends those that no longer have reports. It runs on the
// site's Raft leader.
func (l *leader) applyRules(ctx context.Context) error {
	rules, err := l.Rules()
	if err != nil {
		return err
	}
	// This channel is replaced whenever the intelligence store changes. It is only compared, not waited on.
	changed := l.cfg.Intel.Changed()
	snap, err := l.takeSnapshot()
	// byID holds the reports by the ID of their candidate.
	if err != nil || len(snap.byID)+len(snap.decisions) == 0 {
		return err
	}
	// The array holds a value for each input of the rules, and runIfChanged skips the function if none has changed.
	// snap.changes counts the changes to the reports and to this site's own shared items, and snap.decisionsChange
	// those to the decisions. The last element changes at regular intervals, so that expired reports are noticed.
	return l.runIfChanged("rules", [...]any{
		snap.changes, snap.decisionsChange, changed,
		l.cfg.Tree.Document(), fmt.Sprint(rules, snap.children, snap.revoked), expiryCheckTick(),
	}, func() error {
		return l.commit(ctx, "candidates", "decided by rule", snap.ruleChanges(rules))
	})
}

// ruleChanges returns the changes that bring the decisions in line with the rules. It first removes the adoptions that
// have lost their reports or their rule. It then adds or updates automatic adoptions.
func (s *snapshot) ruleChanges(rules SharingRules) (changes []docstore.Change) {
	quotas, store := s.quota(), s.service.decisions
	for id, old := range s.decisions {
		if old.Rejected {
			continue
		}
		if s.awaitsReports(old) {
			continue
		}
		// An adoption ends when it has no active reports left or, if a rule made it, when no rule calls for it any
		// more. A report is active while it is valid and its site is still in this site's subtree.
		reports := s.activeReports(id)
		madeByRule := old.Rule != ""
		if reports == nil || (madeByRule && s.decideByRules(rules, reports) == nil) {
			quotas.count(old, -1)
			changes = append(changes, store.Remove(old))
		}
	}
	if rules.Sites == 0 && len(rules.Trusted) == 0 {
		return changes
	}
	for _, id := range slices.Sorted(maps.Keys(s.byID)) {
		old, k := s.decisions[id], indicatorKind
		d := s.decideByRules(rules, s.activeReports(id))
		// A decision without a rule was made by a user, and no rule overrides it.
		decidedByUser := old != nil && old.Rule == ""
		if d == nil || decidedByUser {
			continue
		}
		d.ID = id
		if old != nil {
			d.Head = old.Head
			d.Added = old.Added
		}
		if lessonKind.ownsID(id) {
			k = lessonKind
		}
		if old != nil && sameJSON(d, old) {
			continue
		}
		// An update under the same rule and child keeps its quota slot. Any other needs a new one.
		hasSlot := old != nil && old.Rule == d.Rule && old.Via == d.Via
		if !hasSlot {
			hasSlot = quotas.replace(k, old, d)
		}
		switch {
		case hasSlot:
			changes = append(changes, store.Put(d))
		case old != nil: // its original rule no longer applies, and the other rule's quota is full
			quotas.count(old, -1)
			changes = append(changes, store.Remove(old))
		}
	}
	return changes
}

// Decide records a user's adoption or rejection of a candidate, and returns the candidate's key. No rule overrides a
// user's decision. An adoption ends once none of its reports is active any more.
func (s *Service) Decide(ctx context.Context, value string, adopt bool, by string) (string, error) {
	c, err := threatintel.ParseValue(value)
	if err != nil {
		return "", docstore.Invalidf("%v", err)
	}
	return c.Key(), s.decide(ctx, indicatorKind, "indicator", c.Key(), adopt, by)
}

func (s *Service) decide(ctx context.Context, k kind, noun, key string, adopt bool, by string) error {
	return docstore.Retry(func() error {
		snap, err := s.takeSnapshot()
		if err != nil {
			return err
		}
		id, action := k.id(key), "rejected"
		reports := snap.activeReports(id)
		old := snap.decisions[id]
		d := &decision{Head: docstore.Head{ID: id}, By: by, Rejected: !adopt}
		if reports == nil {
			return fmt.Errorf("%w: no site below reports %.200s", docstore.ErrUnknown, key)
		}
		if old != nil {
			d.Head = old.Head
		}
		switch {
		case !adopt: // a rejection stores no content
		case k == lessonKind:
			action = "adopted"
			d.Origin = reports[0].Origin
			d.Lesson = reports[0].Item.Lesson
		default:
			action = "adopted"
			// Rank 1 takes the highest reported values. A user's adoption also confirms the indicator as of now.
			d.Indicator = snap.mergeReports(reports, 1)
			d.Indicator.Confidence = max(d.Indicator.Confidence, claim.High)
			d.Indicator.Seen = snap.now
			if reason := snap.guard(d.Indicator); reason != "" {
				return docstore.Invalidf("%.200s is %s", d.Indicator.Value, reason)
			}
		}
		quotas := snap.quota()
		if !adopt && old == nil && quotas.rejections >= rejectedMax {
			return fmt.Errorf("%w: a site rejects at most %d candidates; dismiss the value as harmless instead",
				docstore.ErrFull, rejectedMax)
		}
		if !quotas.replace(k, old, d) {
			totalLimit, _, _ := k.adoptionLimits()
			return fmt.Errorf("%w: a site adopts at most %d of these; reject some", docstore.ErrFull, totalLimit)
		}
		return s.cfg.Docs.Commit(ctx, fmt.Sprintf("%s %.200s", noun, key), action, s.decisions.Put(d))
	})
}
