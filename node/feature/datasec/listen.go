package datasec

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/apiwatch"
	"fengsui/analyze/vuln"
)

const (
	endpointsMax      = 5000 // default limit on the number of endpoints; see handleCall
	endpointFieldsMax = 100
	refreshInterval   = time.Hour // an unchanged endpoint is written at this interval, to update its Seen time
	vulnerabilityTTL  = 30 * day  // a vulnerability that an active endpoint has not shown for this long counts as fixed
	endpointTTL       = 90 * day
)

// listener turns the API calls that this node sees in traffic into endpoints, vulnerabilities and alerts. It receives
// the calls from a tap, a detector that queues them. Each Source of kind API names one API to watch.
type listener struct {
	*Catalog
	evaluator   apiwatch.Evaluator
	tap         *apiwatch.Tap
	targets     []apiwatch.Target
	sourcesByID map[string]*Source

	pending  map[string]Asset
	findings []vuln.Finding
}

func (l *listener) run(ctx context.Context) {
	defer l.cfg.SetDetector(nil)
	l.pending = map[string]Asset{}
	var flushTimer <-chan time.Time
	sourcesChanged := l.updateTap(ctx)
	for {
		select {
		// While no API is watched, tap is nil and this case never fires.
		case call := <-l.tap.Calls():
			l.handleCall(call)
		case <-sourcesChanged:
			sourcesChanged = l.updateTap(ctx)
		case <-flushTimer:
			l.logFailure(ctx, "keep the endpoints of APIs", l.flush(ctx))
			flushTimer = nil
		case <-ctx.Done():
			return
		}
		if flushTimer == nil && len(l.pending) > 0 {
			flushTimer = time.After(time.Second)
		}
	}
}

// updateTap installs a tap for the current sources in the detection engine. It returns a channel that signals their
// next change.
func (l *listener) updateTap(ctx context.Context) <-chan struct{} {
	changed := l.sources.Watch()
	sources, err := l.sources.All()
	l.logFailure(ctx, "read the sources", err)
	l.recountEndpoints()
	var targets []apiwatch.Target
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		if t, err := apiwatch.ParseTarget(name, sources[name].Address); err == nil && sources[name].Kind == API {
			targets = append(targets, t)
		}
	}
	l.sourcesByID = sources
	if slices.Equal(targets, l.targets) {
		return changed
	}
	var tap *apiwatch.Tap
	if len(targets) > 0 {
		// Missed counts the calls that do not fit in the tap's queue.
		tap = apiwatch.NewTap(targets, &l.Missed)
		l.cfg.SetDetector(tap)
	} else {
		l.cfg.SetDetector(nil)
	}
	// Drain the calls that are still queued in the old tap.
	for range len(l.tap.Calls()) {
		l.handleCall(<-l.tap.Calls())
	}
	l.tap = tap
	l.targets = targets
	return changed
}

// Endpoints returns the number of endpoints in the catalog (listed), and the number of calls to endpoints that were
// left out because the catalog was at its limit (unlisted).
func (c *Catalog) Endpoints() (listed int64, unlisted uint64) {
	return c.endpoints.Load(), c.Unlisted.Load()
}

func (l *listener) recountEndpoints() {
	l.endpoints.Store(int64(len(l.storedWhere(func(a *Asset) bool { return a.Kind == Endpoint }))))
}

func (l *listener) flush(ctx context.Context) error {
	err := errors.Join(l.assets.PutAll(l.pending), l.submitFindings(ctx, l.findings))
	l.pending = map[string]Asset{}
	l.findings = nil
	l.recountEndpoints()
	return err
}

// handleCall evaluates one API call and raises its alerts. If the call changes its endpoint, the endpoint is added to
// l.pending for the next flush.
func (l *listener) handleCall(call *apiwatch.Call) {
	// Count the call as evaluated, but only after it has been handled.
	defer l.Judged.Add(1)
	defer l.tap.Done(call) // releases the call's space in the tap's queue
	// The scheme defines the classes of sensitive data and their grades.
	verdict := l.evaluator.Call(l.Scheme(), call)
	source := l.sourcesByID[call.Source]
	if source == nil || source.excludes(verdict.Path) {
		return
	}
	id := hashID(source.ID, verdict.Endpoint)
	// An endpoint is notable if it is vulnerable or returns classified data (Labels). Notable endpoints may fill
	// twice the limit.
	notable := len(verdict.Flaws) > 0 || len(verdict.Labels) > 0
	// before is the endpoint's state before this call: the version that awaits a flush, or else the stored one.
	before, known := l.pending[id]
	if old := l.storedAsset(id); !known && old != nil {
		before, known = *old, true
	}
	if !known {
		// Do not list an ordinary URL that shows no sign of being an API.
		if !verdict.IsAPI && !notable {
			return
		}
		before = Asset{ID: id, Source: source.ID, Kind: Endpoint, Name: verdict.Endpoint, Server: call.Server.String()}
	}
	after, changed := before.applyVerdict(verdict, l.cfg.Docs.Clock.Now())
	l.raiseCallAlerts(call, verdict, &before, &after)
	if !known {
		limit := cmp.Or(l.cfg.EndpointsMax, endpointsMax)
		if notable {
			limit *= 2
		}
		if int(l.endpoints.Load()) >= limit {
			l.Unlisted.Add(1)
			return
		}
		l.endpoints.Add(1)
	}
	if changed {
		l.pending[id] = after
		l.findings = append(l.findings, vulnFindings(&before, &after)...)
	}
}

func (a *Asset) findVulnerability(kind string) *Vulnerability {
	if i := slices.IndexFunc(a.Vulnerabilities, func(vulnerability Vulnerability) bool {
		return vulnerability.Type == kind
	}); i >= 0 {
		return &a.Vulnerabilities[i]
	}
	return nil
}

// applyVerdict returns an endpoint's state after one more call, and whether the change is worth storing. verdict.Flaws
// maps each type of vulnerability that the call showed to the affected parameter.
func (a *Asset) applyVerdict(verdict apiwatch.Verdict, now time.Time) (after Asset, changed bool) {
	after = *a
	after.Seen = now
	// Clip the slice, so that appending to after.Fields does not write into the array of a.Fields.
	after.Fields = slices.Clip(a.Fields)
	// Drop the vulnerabilities that have expired. Also drop the vulnerability NoLogin if this call showed that the
	// endpoint requires a login (verdict.Guarded).
	after.Vulnerabilities = slices.DeleteFunc(slices.Clone(a.Vulnerabilities), func(vulnerability Vulnerability) bool {
		expired := now.Sub(vulnerability.Seen) > vulnerabilityTTL
		nowRequiresLogin := vulnerability.Type == apiwatch.NoLogin && verdict.Guarded
		return expired || nowRequiresLogin
	})
	changed = now.Sub(a.Seen) > refreshInterval || len(after.Vulnerabilities) < len(a.Vulnerabilities)
	for _, kind := range slices.Sorted(maps.Keys(verdict.Flaws)) {
		if existing := after.findVulnerability(kind); existing == nil {
			after.Vulnerabilities = append(after.Vulnerabilities, Vulnerability{
				Type:      kind,
				Parameter: verdict.Flaws[kind],
				Level:     int(alertTypes[kind].level),
				Since:     now,
				Seen:      now,
			})
			changed = true
		} else if now.Sub(existing.Seen) > refreshInterval {
			existing.Seen = now
			changed = true
		}
	}
	for _, label := range verdict.Labels {
		if len(after.Fields) < endpointFieldsMax &&
			!slices.ContainsFunc(after.Fields, func(element Element) bool { return element.Name == label.Name }) {
			after.Fields = append(after.Fields, Element{Label: label})
			changed = true
		}
	}
	return after, changed
}
