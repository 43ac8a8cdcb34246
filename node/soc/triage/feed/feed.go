package feed

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/device"
	"fengsui/capture/event"
	"fengsui/capture/zone"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/records"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/grouping"
	"fengsui/node/storage/victorialogs"
)

const (
	// backlogMax is the default limit on alerts read at once, so that the first query after a flood takes seconds
	// rather than minutes.
	backlogMax = 300_000
	// countedMax limits how many alerts of each journal are examined when the backlog is measured. A journal is an
	// append-only log of alerts in the ledger, the site's replicated state. Older alerts are skipped unread, and are
	// not included in the statistics of Backlog.
	countedMax = 3_000_000
)

// Feed implements triage.Alerts. It supplies triage with new alerts from the ledger, and with older ones from the event
// store.
type Feed struct {
	Tree    *topology.Lineage
	Records *records.Reader
	Store   *victorialogs.Store // nil without an event store
	Node    string              // this node's name in the store, as site/node
	Unseal  func(string) string // decrypts a value that the store keeps encrypted

	BacklogMax int // alerts that ReadNew reads at once; 0: the default
	// SkipOrigin selects sites whose alerts ReadNew passes over without decoding them. It may be nil.
	SkipOrigin func(identity.Site) bool

	// readPosition is where the next call of ReadNew continues. lastSince is the since argument of the previous call.
	readPosition records.Position
	lastSince    time.Time

	alertsBeingRead atomic.Int64
	alertsSkipped   atomic.Uint64
}

// quotaKey identifies a sender, which gets its own share of the backlog. A sender is one county's alerts in one
// journal. The county is the administrative region given by the first six digits of a site's code. All sites of a
// county share the quota, so that a county gains nothing by adding sites.
type quotaKey struct {
	county identity.Site
	class  wire.Class
}

// quotaKeyOf returns the sender of a journal entry. An entry is a batch of e.Records alerts from one site.
func quotaKeyOf(e *journal.Entry) quotaKey { return quotaKey{triage.County(e.Origin), e.Class} }

// fairShare returns the max-min fair limit per sender at which the total fits into capacity. Capacity that one sender
// leaves unused goes to the others.
func fairShare(waiting map[quotaKey]int, capacity int) int {
	for i, n := range slices.Sorted(maps.Values(waiting)) {
		if share := capacity / (len(waiting) - i); n > share {
			return share
		}
		capacity -= n
	}
	return math.MaxInt
}

// skipExcess advances the read position until at most countedMax alerts remain in each journal. skippedUntil is the
// arrival time up to which it skipped alerts, or zero if it skipped none.
func (f *Feed) skipExcess(ctx context.Context, end records.Position) (skippedUntil time.Time, err error) {
	// A Position holds one position in the journal of urgent alerts, and one in that of the rest. Both start at 1.
	for journalIndex := range end {
		f.readPosition[journalIndex] = max(f.readPosition[journalIndex], 1)
		if end[journalIndex] <= f.readPosition[journalIndex]+countedMax {
			continue
		}
		// An alert's number is its position shifted left by one, with the index of its journal in the lowest bit.
		position := end[journalIndex] - countedMax
		first, err := f.Records.ByNumber(ctx, position<<1|uint64(journalIndex))
		if err != nil {
			return skippedUntil, err
		}
		f.readPosition[journalIndex] = position
		if first != nil && first.Received.After(skippedUntil) {
			skippedUntil = first.Received
		}
	}
	return skippedUntil, nil
}

// ReadNew implements triage.Alerts. It calls emit for each alert that has arrived after the last call and not before
// since. If there are too many, it skips some and returns the arrival time up to which it skipped.
//
// It counts the backlog before decoding any of it, so that a flood drops only the oldest alerts of the sender that
// floods.
func (f *Feed) ReadNew(
	ctx context.Context, since time.Time, emit func(*triage.Group),
) (skippedUntil time.Time, err error) {
	// The caller now wants older alerts too, so start over.
	if since.Before(f.lastSince) {
		f.readPosition = records.Position{}
	}
	f.lastSince = since
	end, err := f.Records.EndPosition()
	if err != nil || end == f.readPosition {
		return skippedUntil, err
	}
	skippedUntil, err = f.skipExcess(ctx, end)
	if err != nil {
		return skippedUntil, err
	}
	// The first pass only counts: it declines every batch, so nothing is decoded.
	waiting := map[quotaKey]int{}
	if _, err := f.Records.Each(ctx, f.readPosition, func(e *journal.Entry) bool {
		if e.Received >= since.UnixNano() {
			waiting[quotaKeyOf(e)] += e.Records
		}
		return false
	}, nil); err != nil {
		return skippedUntil, err
	}
	limit := cmp.Or(f.BacklogMax, backlogMax)
	total := 0
	for _, n := range waiting {
		total += n
	}
	f.alertsBeingRead.Store(int64(min(total, limit)))
	defer f.alertsBeingRead.Store(0)
	share := fairShare(waiting, limit)
	// The second pass skips a batch if the same sender has enough newer alerts to fill its share. After the
	// subtraction, waiting holds the number of those newer alerts.
	wanted := func(e *journal.Entry) bool {
		if e.Received < since.UnixNano() {
			return false
		}
		waiting[quotaKeyOf(e)] -= e.Records
		if f.SkipOrigin != nil && f.SkipOrigin(e.Origin) {
			return false
		}
		exceedsShare := waiting[quotaKeyOf(e)] >= share
		if exceedsShare {
			f.alertsSkipped.Add(uint64(e.Records))
			if e.ReceivedTime().After(skippedUntil) {
				skippedUntil = e.ReceivedTime().UTC()
			}
		}
		return !exceedsShare
	}
	f.readPosition, err = f.Records.Each(ctx, f.readPosition, wanted,
		func(w *wire.Alert, entry *journal.Entry, number uint64) {
			a := alertcodec.ToAPI(w, entry.Origin.String(), nil)
			a.Received = entry.ReceivedTime().UTC()
			if a.Detected.IsZero() {
				a.Detected = entry.IngestTime().UTC()
			}
			g := grouping.FromAlert(&a)
			g.Newest = number
			emit(g)
		})
	return skippedUntil, err
}

// Backlog returns how many alerts ReadNew is reading, and how many it has skipped and left to the event store. It is
// safe for concurrent use.
func (f *Feed) Backlog() (reading int64, skipped uint64) {
	return f.alertsBeingRead.Load(), f.alertsSkipped.Load()
}

// groupingQuery aggregates alerts by group key, outcome and day, and keeps the fields of each group's newest alert. Its
// arguments are the UTC offset at which days begin, the name of the entity field, and the maximum number of groups.
const groupingQuery = `| math floor((_time + %s) / 1d) as day
| stats by (fengsui.site, rule.ruleset, rule.id, threat.indicator.name, %s, source.ip, destination.ip, rule.metadata.fengsui_outcome, day)
	sum(event.count) matches, min(_time) oldest, max(_time) latest,
	row_max(_time, _msg, event.sequence, event.severity, event.ingested, rule.category, source.port, destination.port, network.transport, network.protocol,
		rule.metadata.fengsui_*, rule.metadata.title_zh, rule.metadata.attack_stage, rule.metadata.mitre_*,
		rule.metadata.cve, rule.metadata.confidence,
		rule.metadata.attack_target, rule.metadata.outcome, rule.metadata.source_zone, rule.metadata.destination_zone) newest
| sort by (latest desc) limit %d`

// Stored implements triage.Alerts. It calls emit for up to limit of the newest alert groups that the event store holds
// for a scope and a period.
func (f *Feed) Stored(
	ctx context.Context, scope triage.Scope, from, to time.Time, limit int, emit func(*triage.Group),
) error {
	if f.Store == nil {
		return triage.ErrNoStore
	}
	query := fmt.Sprintf("{event.dataset=%q,%s=%q} ", alertcodec.KindAlert, event.Node, f.Node)
	if site, excludesSubtree := scope.Site(); excludesSubtree {
		query += fmt.Sprintf("%s:=%q ", event.Site, site)
	} else if site != "" {
		query += fmt.Sprintf("(%s:=%q*", event.Site, site.Prefix())
		// A site's code normally begins with the code prefix of its ancestors. Also include the sites that are attached
		// below this one although their codes do not.
		for _, adopted := range f.Tree.Document().CarriedOutsideCode(site) {
			query += fmt.Sprintf(" OR %s:=%q*", event.Site, adopted.Prefix())
		}
		query += ") "
	}
	query += fmt.Sprintf(groupingQuery, triage.DayOffset, event.AlertEntity, limit)
	return f.Store.Query(ctx, event.ClassAlert, victorialogs.Query{Query: query, Start: from, End: to},
		func(r victorialogs.Row) error {
			row := storedRow{}
			// The column "newest" holds the fields of the group's newest alert, as JSON. The other columns are merged
			// over them.
			if err := json.Unmarshal([]byte(r.Get("newest")), &row); err != nil {
				return fmt.Errorf("read a group from the event store: %w", err)
			}
			for _, v := range r {
				row[v.Name] = strings.Clone(v.Text)
			}
			for name, text := range row {
				row[name] = f.Unseal(text)
			}
			emit(row.partialGroup())
			return nil
		})
}

// storedRow is a result row of the event store. Missing fields read as zero values.
type storedRow map[string]string

func (s storedRow) number(name string) uint64 {
	n, _ := strconv.ParseUint(s[name], 10, 64)
	return n
}

func (s storedRow) time(name string) time.Time {
	t, _ := time.Parse(time.RFC3339Nano, s[name])
	return t
}

func (s storedRow) labels(name string) (values []string) {
	_ = json.Unmarshal([]byte(s["rule.metadata."+name]), &values)
	return values
}

func (s storedRow) label(name string) string { return strings.Join(s.labels(name), " ") }

func (s storedRow) partialGroup() *triage.Group {
	a := api.Alert{
		Origin:    s["fengsui.site"],
		Detector:  s["rule.ruleset"],
		Rule:      s["rule.id"],
		Indicator: s["threat.indicator.name"],
		Entity:    s[event.AlertEntity.String()],
		SrcIP:     s["source.ip"],
		DestIP:    s["destination.ip"],
		DestPort:  uint16(s.number("destination.port")),
		Msg:       s["_msg"],
		Category:  s["rule.category"],
		// Severity rises from 1 to 4, whereas level 1 is the most severe.
		Level:    5 - int(s.number("event.severity")),
		Count:    s.number("matches"),
		Time:     s.time("latest"),
		Detected: s.time("event.ingested"),
		Zone:     s.label("fengsui_zone"),
		Asset:    s.label("fengsui_asset"),
		SrcPort:  uint16(s.number("source.port")),
		Metadata: map[string][]string{},
	}
	for _, name := range []string{correlate.LabelStage, correlate.LabelTactic, correlate.LabelTechnique, device.LabelCVE} {
		a.Metadata[name] = strings.Fields(s.label(name))
	}
	ruleLabels := []string{correlate.LabelTarget, alert.LabelOutcome, zone.LabelSource, zone.LabelDestination}
	for _, name := range slices.Concat(alertcodec.RoleLabels(), alertcodec.DetailLabels(), ruleLabels) {
		a.Metadata[name] = s.labels(name)
	}
	a.Metadata[alert.LabelConfidence] = s.labels(alert.LabelConfidence)
	a.Proto = strings.ToUpper(s["network.transport"])
	a.AppProto = s["network.protocol"]
	alertcodec.SetRoles(&a)
	if a.Detected.IsZero() { // the store omits the detection time if it equals the alert's own time
		a.Detected = a.Time
	}
	g := grouping.FromAlert(&a)
	g.Newest, g.TitleZH = s.number("event.sequence"), s.label("title_zh")
	// If grouping.FromAlert has trusted the newest alert's own time, trust that of the oldest alert too.
	if g.Last.Equal(a.Time) {
		g.First = s.time("oldest")
	}
	return g
}
