package triage

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
	"unique"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/triage/guidance"
)

// ClockOffsets maps each site whose clock is off to how far it is ahead of this site's clock.
type ClockOffsets map[identity.Site]time.Duration

func (svc *Service) clockOffsets() ClockOffsets {
	if svc.cfg.Clocks == nil {
		return nil
	}
	return svc.cfg.Clocks()
}

// lastAlertTime returns the time of a group's newest alert by this site's clock, capped at the time when the alert was
// received. A group aggregates the similar alerts of one site (g.Origin) and one day.
func (c ClockOffsets) lastAlertTime(g *Group) int64 {
	at := g.Last.UnixNano() - int64(c[g.Origin])
	if !g.Received.IsZero() {
		return min(at, g.Received.UnixNano())
	}
	return at
}

// sortKey is the value of the sorted column. Keys compare by high, then low, then text. An unsigned number, such as a
// count, is stored directly in high. An IP address takes both high and low.
type sortKey struct {
	missing   bool // sorts last in both directions
	high, low uint64
	text      string
}

// numberKey flips the sign bit, so that signed numbers sort correctly as unsigned ones.
func numberKey(n int64) sortKey { return sortKey{high: uint64(n) ^ 1<<63} }

func textKey(s string) sortKey { return sortKey{missing: s == "", text: s} }

// addressKey sorts IP addresses numerically, and names after them.
func addressKey(s string) sortKey {
	if s == "" {
		return sortKey{missing: true}
	}
	a, err := netip.ParseAddr(s)
	if err != nil {
		return sortKey{high: math.MaxUint64, text: s}
	}
	b := a.As16()
	return sortKey{high: binary.BigEndian.Uint64(b[:8]), low: binary.BigEndian.Uint64(b[8:])}
}

// levelKey negates the level, because level 1 is the most severe and must be the greatest key.
func levelKey(l int) sortKey { return numberKey(-int64(l)) }

func outcomeKey(o alert.Outcome) sortKey {
	rank := slices.Index([]alert.Outcome{alert.OutcomeFailed, alert.OutcomeAttempt, alert.OutcomeSucceeded}, o)
	return sortKey{missing: rank < 0, high: uint64(rank + 1)}
}

// position is the place of a row or a bucket in a sorted list. Positions compare by key, then by the time of the last
// alert (newest first), then by id.
//
// A row shows one alert group, or several groups that are folded together because their newest alerts come from one
// request. A bucket sums up the groups that share a rule, an attacker, a victim or an asset.
type position struct {
	sortKey
	lastAlertAt int64
	id          string
}

// order holds the sort order of a query and the position at which its page begins.
type order struct {
	cursorTag    string // identifies the order in a paging cursor
	by           string // the attribute by which groups are put into buckets; "" for a list of rows
	column       string // the sorted column
	descending   bool
	clockOffsets ClockOffsets
	after        *position // the page begins after this position; nil for the first page
}

var (
	rowSorts = []string{
		"time", "level", "count", "outcome", "title", "title_zh",
		"rule", "attacker", "victim", "asset", "site", "state", "urgency",
	}
	bucketSorts         = []string{"time", "level", "count", "outcome", "name", "name_zh", "groups", "open"}
	descendingByDefault = []string{"time", "level", "count", "outcome", "urgency", "groups", "open"}

	// StateHanded means that a group was handed over to someone, and StateTaken that someone has taken it on.
	stateOrder = []State{StateOpen, StateHanded, StateTaken, StateDone, StateFalsePositive}
)

// newOrder validates the sorting parameters of a query. q.Sort names the column, and q.Order the direction. q.By asks
// for buckets instead of rows, and q.Fold for folded rows. q.After is the paging cursor.
func newOrder(q *Query, offsets ClockOffsets) (o *order, err error) {
	o = &order{by: q.By, column: cmp.Or(string(q.Sort), "time"), clockOffsets: offsets}
	sorts := rowSorts
	if q.By != "" {
		sorts = bucketSorts
		o.column = cmp.Or(string(q.Sort), "level")
	}
	switch {
	case q.By != "" && groupings[q.By] == nil:
		return nil, fmt.Errorf("%w: by must be rule, attacker, victim or asset", ErrInvalid)
	case q.By != "" && q.Fold:
		return nil, fmt.Errorf("%w: fold and by exclude each other", ErrInvalid)
	case !slices.Contains(sorts, o.column):
		return nil, fmt.Errorf("%w: this list sorts by one of %s", ErrInvalid, strings.Join(sorts, ", "))
	}
	o.descending = q.Order == "desc"
	if q.Order == "" {
		o.descending = slices.Contains(descendingByDefault, o.column)
	}
	o.cursorTag = q.By + "-" + o.column + "-asc"
	if o.descending {
		o.cursorTag = q.By + "-" + o.column + "-desc"
	}
	if q.After != "" {
		o.after, err = o.readCursor(q.After)
	}
	return o, err
}

func (o *order) compare(a, b *position) int {
	if a.missing != b.missing {
		if a.missing {
			return 1
		}
		return -1
	}
	c := cmp.Or(cmp.Compare(a.high, b.high), cmp.Compare(a.low, b.low), strings.Compare(a.text, b.text))
	switch {
	case c != 0 && o.descending:
		return -c
	case c != 0:
		return c
	case a.lastAlertAt != b.lastAlertAt:
		return cmp.Compare(b.lastAlertAt, a.lastAlertAt)
	}
	return strings.Compare(a.id, b.id)
}

// derivedKeys holds the values from a group's newest alert that sorting and folding need. They are computed once rather
// than for each list.
type derivedKeys struct {
	title, titleZH string // without the vendor's prefix, as the list shows them, and in lower case
	specificity    int    // how informative the title is
	connection     uint64 // hash of the alert's network connection
	pair           uint64 // hash of the site, attacker and victim
}

func keysOf(g *Group) derivedKeys {
	name := func(title string) string {
		// Intern the title, because many groups share it.
		return unique.Make(strings.ToLower(guidance.ShortTitle(title))).Value()
	}
	k := derivedKeys{title: name(g.Msg), specificity: g.specificity(), connection: g.connectionHash()}
	k.pair = maphash.Comparable(hashSeed, g.pair())
	k.titleZH = k.title
	if g.TitleZH != "" {
		k.titleZH = name(g.TitleZH)
	}
	return k
}

func (g *Group) titleKey(chinese bool) sortKey {
	if chinese {
		return textKey(g.keys.titleZH)
	}
	return textKey(g.keys.title)
}

// rowPosition returns the position of a row, given the groups that are folded into it. It uses the first group, except
// that the outcome is the most severe one of all groups.
func (o *order) rowPosition(foldedGroups []row) position {
	g := foldedGroups[0].group
	p := position{lastAlertAt: o.clockOffsets.lastAlertTime(g), id: string(g.ID)}
	switch o.column {
	case "time":
		p.sortKey = numberKey(p.lastAlertAt)
	case "level":
		p.sortKey = levelKey(g.Level)
	case "count":
		p.high = g.Count
	case "outcome":
		p.sortKey = outcomeKey(mostSevereOutcome(foldedGroups))
	case "urgency":
		p.sortKey = urgencyKey(foldedGroups)
	case "title", "title_zh":
		p.sortKey = g.titleKey(o.column == "title_zh")
	case "rule":
		p.sortKey = ruleKey(g)
	case "attacker":
		// Parties returns the source and the target if the attacker and the victim are unknown. Such rows count as
		// missing: they sort last, and by that address among themselves.
		attacker, _ := g.Parties()
		p.sortKey = addressKey(attacker)
		p.missing = g.Attacker == ""
	case "victim":
		// Entity is a host or user that is not identified by an address.
		_, victim := g.Parties()
		p.sortKey = addressKey(cmp.Or(victim, g.Entity))
		p.missing = g.victim() == ""
	case "asset":
		p.sortKey = textKey(g.Asset)
	case "site":
		p.sortKey = textKey(string(g.Origin))
	case "state":
		p.high = uint64(slices.Index(stateOrder, foldedGroups[0].state))
	}
	return p
}

func mostSevereOutcome(rows []row) alert.Outcome {
	outcome := rows[0].group.Outcome
	for _, r := range rows[1:] {
		outcome = outcome.Graver(r.group.Outcome)
	}
	return outcome
}

// urgencyKey is greatest for the row to handle first. Open rows come before those in progress, and closed ones last.
// The level decides next, and then whether the attack has likely succeeded.
func urgencyKey(foldedGroups []row) sortKey {
	var key sortKey
	switch foldedGroups[0].state {
	case StateOpen:
		key.high = 2
	case StateHanded, StateTaken:
		key.high = 1
	case StateDone, StateFalsePositive:
		key.high = 0
	}
	// Levels run from 1 (critical) to alert.Low. Doubling leaves the lowest bit for the outcome.
	key.low = 2 * uint64(int(alert.Low)-foldedGroups[0].group.Level)
	if mostSevereOutcome(foldedGroups) == alert.OutcomeSucceeded {
		key.low++
	}
	return key
}

// ruleKey sorts numeric signature IDs (sids) by value. Named rules come after them, because their high is above every
// 32-bit sid.
func ruleKey(g *Group) sortKey {
	if sid, err := strconv.ParseUint(g.Rule, 10, 32); err == nil {
		return sortKey{high: sid}
	}
	return sortKey{missing: g.Rule == "", high: 1 << 32, text: g.Rule}
}

func (o *order) bucketPosition(b *bucketTotals) position {
	// A bucket's value, such as an address or a rule, is unique within its scope: a site, a detector, or "" for global.
	p := position{lastAlertAt: b.newestAt, id: b.key.scope + ":" + b.key.value}
	switch o.column {
	case "time":
		p.sortKey = numberKey(b.newestAt)
	case "level": // within a level, sort by the number of groups
		p.sortKey = levelKey(b.level)
		p.low = uint64(b.groups)
	case "count":
		p.high = b.alerts
	case "groups":
		p.high = uint64(b.groups)
	case "open":
		p.high = uint64(b.open)
	case "outcome":
		p.sortKey = outcomeKey(b.outcome)
	default:
		// The sort is "name" or "name_zh".
		switch o.by {
		case "rule":
			p.sortKey = b.newest.group.titleKey(o.column == "name_zh")
		case "asset":
			p.sortKey = textKey(b.key.value)
		default:
			p.sortKey = addressKey(b.key.value)
		}
	}
	return p
}
