package cases

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

const (
	pageDefault            = 50
	maxArchiveRowsPerPage  = 2000 // archived rows that one page decodes in a text search
	maxCasesWithViolations = 20
)

func sortKeyAt(t time.Time) string { return fmt.Sprintf("%016x", max(0, t.UnixNano())) }

func (r *Row) sortKey() string { return sortKeyAt(r.Opened) + r.Number }

// tags returns the keys by which the archive finds a row without decoding it. A Row summarizes one case, such as an
// incident or a warning. Current cases are in the ledger, the site's replicated state. Closed ones move to the archive,
// Engine.Vault.
func (r *Row) tags() []string {
	tags := []string{
		"kind " + string(r.Kind),
		"drill " + strconv.FormatBool(r.Drill),
		"unit " + r.Unit.ID,
		"class " + r.Class.EN,
		"site " + r.Site.String()[:6], // the county's part of the site code
	}
	for _, id := range r.Groups {
		tags = append(tags, "group "+id)
	}
	return tags
}

// tags returns the tags that an archived row must have in order to match the filter. A unit is a monitored
// organisation. A caller who is not staff sees only the cases of the caller's own units.
func (f *Filter) tags(who Caller) []string {
	tags := []string{
		"group " + f.Group,
		"unit " + f.Unit,
		"class " + f.Class,
		"kind " + string(f.Kind),
		"drill " + strconv.FormatBool(f.Drill),
	}
	// Broadcast cases are warnings and key periods (times of heightened protection, or exercises). They concern all
	// sites and units below their issuer, so their site and unit tags cannot narrow the search.
	if f.Kind != "" && !f.Kind.isBroadcast() {
		// A row's site tag names only its county, the lowest tier, which is the first six digits of a site code. The
		// tag can therefore narrow the search only if the scope is a county or smaller, or is a single site (a trailing
		// "!"). A city's counties cannot be listed instead, because they may change.
		if strings.HasSuffix(f.Scope, "!") || depth(identity.Site(f.Scope)) >= countyDepth {
			tags = append(tags, fmt.Sprintf("site %.6s", f.Scope))
		}
		if !who.Staff && len(who.Units) == 1 {
			tags = append(tags, "unit "+who.Units[0])
		}
	}
	// A tag that ends in a space has no value, so its filter is not set.
	return slices.DeleteFunc(tags, func(tag string) bool { return strings.HasSuffix(tag, " ") })
}

// matches reports whether a row passes every filter that is set. The Drill filter always applies, so drills and real
// cases are never listed together.
func (f *Filter) matches(r *Row, tree *topology.Lineage) bool {
	kindMatches := f.Kind == "" || f.Kind == r.Kind
	unitMatches := f.Unit == "" || f.Unit == r.Unit.ID
	classMatches := f.Class == "" || f.Class == r.Class.EN
	if r.Drill != f.Drill || !kindMatches || !unitMatches || !classMatches {
		return false
	}
	isOpen := r.Closed.IsZero()
	wantsOpen := f.State == "open"
	stateMatches := f.State == "" || isOpen == wantsOpen
	if !stateMatches || !f.matchesScope(r, tree) {
		return false
	}
	inTimeRange := !r.Opened.Before(f.From) && (f.To.IsZero() || r.Opened.Before(f.To))
	if !inTimeRange {
		return false
	}
	groupMatches := f.Group == "" || slices.Contains(r.Groups, f.Group)
	levelMatches := f.Level == 0 || f.Level == r.Level.Rank
	if !groupMatches || !levelMatches || !f.matchesAttackPath(r) {
		return false
	}
	return f.Text == "" || containsIgnoringCase(r.Number+" "+r.Title+" "+r.Unit.Name+" "+r.Address, f.Text)
}

// matchesAttackPath reports whether a row passes the filters on the attack's source, target and asset.
func (f *Filter) matchesAttackPath(r *Row) bool {
	if !containsAny(f.Source, r.SourceIPs) {
		return false
	}
	targetMatches := containsAny(f.Target, r.TargetIPs) || containsAny(f.Target, []string{r.Address})
	if !targetMatches {
		return false
	}
	return f.Asset == "" || f.Asset == r.Address || containsIgnoringCase(strings.Join(r.AssetNames, "\n"), f.Asset)
}

// matchesScope reports whether a case lies within the filter's scope, which is a site code. An empty scope matches
// every case. Otherwise the scope matches the cases of that site, the cases of the sites below it, and the broadcast
// cases of the sites above it. A trailing "!" excludes the cases of the sites below.
func (f *Filter) matchesScope(r *Row, tree *topology.Lineage) bool {
	code, withoutSubtree := strings.CutSuffix(f.Scope, "!")
	scope := identity.Site(code)
	if scope == "" || scope == r.Site {
		return true
	}
	if !withoutSubtree && tree.EverCarried(scope, r.Site) {
		return true
	}
	return r.Kind.isBroadcast() && tree.Contains(r.Site, scope)
}

func containsIgnoringCase(text, part string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(part))
}

// addEndpoints adds an attack step's addresses and asset to the row, without duplicates.
func (r *Row) addEndpoints(hop Hop) {
	add := func(list []string, v string) []string {
		if v == "" || slices.Contains(list, v) {
			return list
		}
		return append(list, v)
	}
	r.SourceIPs = add(r.SourceIPs, hop.Source)
	r.TargetIPs = add(r.TargetIPs, hop.Target)
	r.AssetNames = add(r.AssetNames, hop.Asset)
}

// containsAny reports whether a network contains one of the addresses. An empty network matches everything.
func containsAny(network string, addresses []string) bool {
	if network == "" {
		return true
	}
	parsed, _ := uservalue.ParseNetwork(network) // Filter.check has read it
	return slices.ContainsFunc(addresses, func(text string) bool {
		a, err := netip.ParseAddr(text)
		return err == nil && parsed.Contains(a)
	})
}

// check refuses a malformed filter. It also refuses a filter on the attack path unless the caller is staff of the
// site's centre. A user of a unit (a monitored organisation) may not see attack paths, and the results would reveal
// them.
func (f *Filter) check(who Caller) error {
	filtersByAttackPath := f.Source != "" || f.Target != "" || f.Asset != ""
	if !who.Staff && filtersByAttackPath {
		return staffOnly()
	}
	for _, end := range []struct{ name, network string }{{"source", f.Source}, {"target", f.Target}} {
		if _, err := uservalue.ParseNetwork(end.network); err != nil && end.network != "" {
			return invalidf("%s: %q is no address or network", end.name, end.network)
		}
	}
	return nil
}

// walk calls yield for the matching rows of the ledger and the archive, the newest first. It returns the number of open
// cases and, if it stopped after decoding maxArchiveRows, the sort key at which it stopped.
func (e *Engine) walk(
	ctx context.Context, who Caller, f Filter, maxArchiveRows int, yield func(*Row) bool,
) (open int, stoppedAt string, err error) {
	if err := f.check(who); err != nil {
		return 0, "", err
	}
	// The walk covers the sort keys in [from, before). f.After is the cursor of the previous page, and "~" sorts after
	// every sort key.
	from, before := "", cmp.Or(f.After, "~")
	if !f.From.IsZero() {
		from = sortKeyAt(f.From)
	}
	if !f.To.IsZero() {
		before = min(before, sortKeyAt(f.To))
	}
	// Registers, the lists of records that the emergency plan requires a site to keep, are stored as cases but are not
	// listed here.
	wanted := func(r *Row) bool {
		return r != nil && r.Kind != KindRegister && e.canSee(who, r) && f.matches(r, e.Lineage)
	}
	type listed struct {
		key string
		row *Row
	}
	var ledgerRows []listed
	if err := e.withFreshIndex(ctx, func(i *index) {
		for _, entry := range i.entries {
			if !wanted(entry.row) {
				continue
			}
			if entry.row.Closed.IsZero() {
				open++
			}
			if entry.sortKey < before {
				ledgerRows = append(ledgerRows, listed{key: entry.sortKey, row: entry.row})
			}
		}
	}); err != nil {
		return 0, "", err
	}
	slices.SortFunc(ledgerRows, func(a, b listed) int { return cmp.Compare(b.key, a.key) })
	// Merge the ledger's rows into the archive scan, newest first. Before each archived row, emit the ledger's rows
	// that are at least as new. A case that is in both is listed once, from the ledger.
	keepGoing := true // false once the walk must stop
	lastLedgerKey := ""
	emitLedgerRowsDownTo := func(key string) {
		for keepGoing && len(ledgerRows) > 0 && ledgerRows[0].key >= key {
			keepGoing = yield(new(ledgerRows[0].row.redactFor(who)))
			lastLedgerKey = ledgerRows[0].key
			ledgerRows = ledgerRows[1:]
		}
	}
	var readErr error
	if f.State != "open" {
		err = e.Vault.ScanSummaries(from, before, f.tags(who), func(encoded []byte) bool {
			var r Row
			readErr = cmp.Or(json.Unmarshal(encoded, &r), ctx.Err())
			if readErr != nil {
				return false
			}
			key := r.sortKey()
			emitLedgerRowsDownTo(key)
			if keepGoing && key != lastLedgerKey && wanted(&r) {
				keepGoing = yield(new(r.redactFor(who)))
			}
			maxArchiveRows--
			if keepGoing && maxArchiveRows == 0 {
				keepGoing, stoppedAt = false, key
			}
			return keepGoing
		})
	}
	// Emit the remaining rows of the ledger.
	emitLedgerRowsDownTo("")
	return open, stoppedAt, errors.Join(err, readErr)
}

// ListRecentlyClosed returns those of this site's closed cases that are wanted and not archived yet, the newest first.
// They are not redacted for any caller.
func (e *Engine) ListRecentlyClosed(ctx context.Context, isWanted func(*Row) bool) (rows []Row, err error) {
	err = e.withFreshIndex(ctx, func(i *index) {
		for _, entry := range i.entries {
			if r := entry.row; r != nil && !r.Closed.IsZero() && r.Site == e.Log.Site && !r.Drill && isWanted(r) {
				rows = append(rows, *r)
			}
		}
	})
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Compare(b.sortKey(), a.sortKey()) })
	return rows, err
}

// updateArchiveIndex brings the archive's index up to date, unless f selects only open cases, which are never archived.
func (e *Engine) updateArchiveIndex(ctx context.Context, f Filter) error {
	if f.State == "open" {
		return nil
	}
	return e.Vault.Update(ctx)
}

// Each calls each for all matching rows, the newest first, until it returns false. each must not call the engine.
func (e *Engine) Each(ctx context.Context, who Caller, f Filter, each func(*Row) bool) error {
	if err := e.updateArchiveIndex(ctx, f); err != nil {
		return err
	}
	_, _, err := e.walk(ctx, who, f, math.MaxInt, each)
	return err
}

// List returns one page of cases. A page of an archive search may be short even though another page follows.
func (e *Engine) List(ctx context.Context, who Caller, f Filter) (Listing, error) {
	out := Listing{Rows: []Row{}}
	if err := e.updateArchiveIndex(ctx, f); err != nil {
		return out, err
	}
	open, stoppedAt, err := e.walk(ctx, who, f, maxArchiveRowsPerPage, func(r *Row) bool {
		if n := len(out.Rows); n == cmp.Or(f.Limit, pageDefault) {
			out.Next = out.Rows[n-1].sortKey()
			return false
		}
		out.Rows = append(out.Rows, *r)
		return true
	})
	out.Open = open
	out.Next = cmp.Or(out.Next, stoppedAt)
	return out, err
}

// WarningsFor returns the newest warnings in force that are addressed to site, which is below this site. It reads them
// as the zero Caller, who is not staff, and so gets the view that a unit would.
func (e *Engine) WarningsFor(ctx context.Context, site identity.Site, limit int) (list []View, err error) {
	var numbers []string
	if err := e.Each(ctx, Caller{}, Filter{Kind: KindWarning, State: "open"}, func(r *Row) bool {
		numbers = append(numbers, r.Number)
		return true
	}); err != nil {
		return nil, err
	}
	for _, number := range numbers {
		c, err := e.load(ctx, Caller{}, number)
		if err != nil {
			return nil, err
		}
		if c.isAddressedTo(site) {
			list = append(list, c.show(Caller{}, nil))
		}
		if len(list) == limit {
			break
		}
	}
	return list, nil
}

// Due returns the open clocks with the earliest deadlines. A clock tracks the deadline of one obligation in a case.
func (e *Engine) Due(ctx context.Context, who Caller, f Filter) ([]Due, error) {
	if err := f.check(who); err != nil {
		return nil, err
	}
	var rows []*Row
	if err := e.withFreshIndex(ctx, func(i *index) {
		for _, entry := range i.entries {
			r := entry.row
			mayHaveDeadline := r != nil && (r.NextDeadline != nil || r.Active)
			if mayHaveDeadline && e.canSee(who, r) && f.matches(r, e.Lineage) {
				rows = append(rows, r)
			}
		}
	}); err != nil {
		return nil, err
	}
	// A warning or key period that is in force may have no NextDeadline, although a unit still has to confirm it. Such
	// a row is sorted as if it had an empty clock, which places it after the rows with an open clock.
	placeholder := &Clock{}
	slices.SortFunc(rows, func(a, b *Row) int {
		return cmp.Or(bySoonest(cmp.Or(a.NextDeadline, placeholder), cmp.Or(b.NextDeadline, placeholder)),
			cmp.Compare(a.Number, b.Number))
	})
	list := []Due{}
	limit := cmp.Or(f.Limit, pageDefault)
	for _, r := range rows[:min(len(rows), limit)] {
		c, err := e.load(ctx, who, r.Number)
		if err != nil {
			return nil, err
		}
		// clocksOf keeps only the clocks that the caller may see. An optional clock is for an action that is allowed
		// but not required.
		for _, clock := range c.clocksOf(who, c.allDeadlines()) {
			if clock.isOpen() && !clock.Optional {
				list = append(list, Due{Case: r.redactFor(who), Clock: clock.Clock})
			}
		}
	}
	slices.SortStableFunc(list, func(a, b Due) int { return bySoonest(&a.Clock, &b.Clock) })
	return list[:min(len(list), limit)], nil
}

// violations counts the reports that were sent late, were never sent, were false or were concealed. A Delayed report is
// no violation, because it was sent in time and only arrived late.
func (s *ReportingStats) violations() int { return s.Late + s.Missing + s.False + s.Withheld }

// ReportingStats summarizes how government bodies and units have reported the matching incidents, ordered by most
// violations first.
func (e *Engine) ReportingStats(ctx context.Context, who Caller, f Filter) ([]ReportingStats, error) {
	list := []ReportingStats{}
	indexOf := map[receiverKey]int{}
	f.Kind = KindIncident
	err := e.Each(ctx, who, f, func(r *Row) bool {
		for _, counts := range r.ReportingStats {
			key := receiverKey{site: counts.Site, unit: counts.Who.EN}
			if _, ok := indexOf[key]; !ok {
				indexOf[key] = len(list)
				list = append(list, ReportingStats{Site: counts.Site, Who: counts.Who})
			}
			sum := &list[indexOf[key]]
			sum.OnTime = sum.OnTime + counts.OnTime
			sum.Delayed = sum.Delayed + counts.Delayed
			sum.Late = sum.Late + counts.Late
			sum.Missing = sum.Missing + counts.Missing
			sum.False = sum.False + counts.False
			sum.Withheld = sum.Withheld + counts.Withheld
			sum.Waived = sum.Waived + counts.Waived
			if counts.violations() > 0 && len(sum.Cases) < maxCasesWithViolations {
				sum.Cases = append(sum.Cases, r.Number)
			}
		}
		return true
	})
	slices.SortFunc(list, func(a, b ReportingStats) int {
		return cmp.Or(cmp.Compare(b.violations(), a.violations()), cmp.Compare(a.Site, b.Site),
			cmp.Compare(a.Who.EN, b.Who.EN))
	})
	return list, err
}

// ListCampaignIncidents returns this site's open incidents about intrusions across sites, the oldest first.
func (e *Engine) ListCampaignIncidents(ctx context.Context) (list []Row, err error) {
	err = e.Each(ctx, systemCaller, Filter{Kind: KindIncident, State: "open", Scope: e.Log.Site.String() + "!"}, func(r *Row) bool {
		if len(r.CampaignHosts) > 0 {
			list = append(list, *r)
		}
		return true
	})
	slices.Reverse(list)
	return list, err
}
