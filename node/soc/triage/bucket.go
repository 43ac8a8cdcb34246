package triage

import (
	"cmp"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
)

// Bucket aggregates the alert groups of one rule, attacker, victim or asset. An alert group combines similar alerts.
//
// ID can be passed as the query parameter "bucket" to list the bucket's groups. Value is the rule, address or name that
// they share. Site is set if Value is unique only within one site, as an asset, a name or a private address is. Open
// counts the groups that no analyst has claimed. Level and Outcome are the most severe ones among the groups.
type Bucket struct {
	ID      string        `json:"id" doc:"as the parameter bucket, it lists these groups"`
	Value   string        `json:"value" doc:"the rule, address or name; empty for the groups that have none"`
	Site    identity.Site `json:"site,omitempty" doc:"of an asset, a name or a private address, which mean something at one site only"`
	Groups  int           `json:"groups"`
	Open    int           `json:"open" doc:"groups that nobody has"`
	Alerts  uint64        `json:"alerts"`
	Level   int           `json:"level" doc:"the gravest"`
	Outcome alert.Outcome `json:"outcome,omitempty" enum:"attempt,failed,likely_succeeded" doc:"the gravest"`
	Newest  Group         `json:"newest"`
}

// bucketKey is a value and the scope in which it is unique: a site, a detector, or "" for global.
type bucketKey struct{ scope, value string }

// groupings maps each value of Query.By to the function that returns a group's bucket key.
var groupings = map[string]func(*Group) bucketKey{
	"rule":     func(g *Group) bucketKey { return bucketKey{g.Detector, cmp.Or(g.Rule, g.Indicator, g.Msg)} },
	"attacker": func(g *Group) bucketKey { return g.keyOfHost(g.Attacker) },
	"victim":   func(g *Group) bucketKey { return g.keyOfHost(g.victim()) },
	"asset":    func(g *Group) bucketKey { return g.keyAtSite(g.Asset) },
}

// victim returns the victim's address, or else the host or user that the group is about.
func (g *Group) victim() string { return cmp.Or(g.Victim, g.Entity) }

func (g *Group) keyAtSite(value string) bucketKey {
	if value == "" {
		return bucketKey{}
	}
	return bucketKey{string(g.Origin), value}
}

// keyOfHost returns the key of a host. A public address is global, whereas a private address or a name is scoped to the
// group's site.
func (g *Group) keyOfHost(host string) bucketKey {
	if host == "" {
		return bucketKey{}
	}
	if a, err := netip.ParseAddr(host); err == nil && a.IsGlobalUnicast() && !a.IsPrivate() {
		return bucketKey{value: host}
	}
	return g.keyAtSite(host)
}

// bucketPredicate returns a function that reports whether a group is in a bucket. The id has the form BY:SCOPE:VALUE.
func bucketPredicate(id string) (func(*Group) bool, error) {
	by, rest, _ := strings.Cut(id, ":")
	keyOf := groupings[by]
	if keyOf == nil || !strings.Contains(rest, ":") {
		return nil, fmt.Errorf("%w: %.64q is not the id of a bucket", ErrInvalid, id)
	}
	return func(g *Group) bool {
		k := keyOf(g)
		// Compare rest with SCOPE:VALUE without building that string.
		value, ok := strings.CutPrefix(rest, k.scope)
		return ok && strings.HasPrefix(value, ":") && value[1:] == k.value
	}, nil
}

// bucketTotals accumulates a Bucket. It is kept small, because there may be one for every group.
type bucketTotals struct {
	key                 bucketKey
	groups, open, level int
	alerts              uint64
	outcome             alert.Outcome
	newest              *row
	newestAt            int64 // time of the newest group
}

// add counts a row, which is a group together with its triage status. lastAlertAt is the time of the group's newest
// alert. Of two groups with the same time, the one with the lower ID counts as the newest.
func (b *bucketTotals) add(r *row, lastAlertAt int64) {
	g := r.group
	if b.newest == nil || lastAlertAt > b.newestAt || (lastAlertAt == b.newestAt && g.ID < b.newest.group.ID) {
		b.newest = r
		b.newestAt = lastAlertAt
	}
	if r.state == StateOpen {
		b.open++
	}
	b.groups++
	b.alerts += g.Count
	// A lower level is more severe.
	b.level = min(b.level, g.Level)
	// Graver returns the more severe of two outcomes.
	b.outcome = b.outcome.Graver(g.Outcome)
}

// fillBuckets fills the listing with one page of buckets. It leaves l.Groups empty, and sets l.Rows to the number of
// buckets on all pages.
func (l *Listing) fillBuckets(rows []row, q *Query, o *order, now time.Time) {
	keyOf := groupings[q.By]
	byKey := make(map[bucketKey]*bucketTotals, len(rows)/2)
	var buckets []*bucketTotals // in allocation order, for memory locality
	for i := range rows {
		g := rows[i].group
		key := keyOf(g)
		b := byKey[key]
		if b == nil {
			b = &bucketTotals{key: key, level: g.Level}
			byKey[key] = b
			buckets = append(buckets, b)
		}
		// A group may come from another site. lastAlertTime converts its time to this site's clock.
		b.add(&rows[i], o.clockOffsets.lastAlertTime(g))
	}
	// Offer every bucket with its sort position. The page keeps those that belong on it.
	page := newPage[*bucketTotals](o, q.Limit)
	for _, b := range buckets {
		page.offer(o.bucketPosition(b), b)
	}
	// finish ends a page early if its items hold too many groups. A bucket shows only its newest group.
	groupsShown := func(*bucketTotals) int { return 1 }
	shown, next := page.finish(groupsShown)
	l.Groups = []Group{}
	l.Next = next
	l.Rows = len(buckets)
	for _, b := range shown {
		out := Bucket{
			ID:      q.By + ":" + b.key.scope + ":" + b.key.value,
			Value:   b.key.value,
			Groups:  b.groups,
			Open:    b.open,
			Alerts:  b.alerts,
			Level:   b.level,
			Outcome: b.outcome,
			Newest:  b.newest.groupWithStatus(now),
		}
		// The scope of a rule is a detector. Every other scope is a site, or empty.
		if q.By != "rule" {
			out.Site = identity.Site(b.key.scope)
		}
		l.Buckets = append(l.Buckets, out)
	}
}
