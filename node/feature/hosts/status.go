package hosts

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"time"

	"fengsui/analyze/vuln"
	"fengsui/node/feature/agent/integrity"
	"fengsui/node/feature/agent/protocol"
)

const (
	maxStoredChanges       = 300 // per host
	isolationAnswerTimeout = 3 * time.Minute

	// Severities of alerts; 1 is the highest.
	severityIsolationLost  = 1
	severityVulnerablePort = 2
	severityFileChanged    = 2
)

// Status is the summary of a host's state. Its times are by the site's clock.
//
// The host's agent checks in regularly with a report. A report may include findings: the results of the agent's
// inventory and checks. In return the agent gets orders, such as to isolate the host, and it reports the outcome of
// each. Condition is the state of the agent itself.
//
// The embedded evaluation holds the conclusions from the findings, such as the missing updates and the failed checks.
type Status struct {
	Enrolled      time.Time `json:"enrolled"`
	LastSeen      time.Time `json:"seen"`
	SavedAt       time.Time `json:"written"`
	RemoteAddress string    `json:"from"`
	// Address equals RemoteAddress if the host reports that address as its own. It is empty otherwise, as for a host
	// behind NAT.
	Address         string             `json:"address,omitempty"`
	Condition       protocol.Condition `json:"condition"`
	Outcomes        []protocol.Outcome `json:"outcomes,omitempty"`
	UnansweredSince time.Time          `json:"ordered,omitzero"` // since when an isolation order has gone unanswered
	// Machines holds those that have used the host's key lately, in the sequence of their last check-ins.
	Machines []machine `json:"machines,omitempty"`
	// total file changes that are not due to a software package
	Changes int     `json:"changes,omitempty"`
	Trend   []Point `json:"trend,omitempty"`

	FindingsDigest string `json:"findings,omitempty"` // digest of the findings
	// EvaluatedRevision is the revision of the site's policy (checks and updates) that the findings were evaluated
	// against.
	EvaluatedRevision string `json:"judged,omitempty"`
	// SurveyDigest is the digest of the data that was last passed on to the vulnerability list (Config.AddSurvey) and
	// the asset inventory (Config.AddSightings).
	SurveyDigest string `json:"surveyed,omitempty"`
	evaluation
}

func (s *Status) isSilent() bool { return time.Since(s.LastSeen) > silentAfter }

func (s *Status) ignoresIsolation() bool {
	return !s.UnansweredSince.IsZero() && s.LastSeen.Sub(s.UnansweredSince) > isolationAnswerTimeout
}

func (s *Status) outcome(order string) *protocol.Outcome {
	if i := slices.IndexFunc(s.Outcomes, func(o protocol.Outcome) bool { return o.Order == order }); i >= 0 {
		return &s.Outcomes[i]
	}
	return nil
}

// missingUpdate returns the entry of s.MissingUpdates for the given update, or nil if the host does not lack that
// update.
func (s *Status) missingUpdate(update string) *MissingUpdate {
	if i := slices.IndexFunc(s.MissingUpdates, func(g MissingUpdate) bool { return g.Update == update }); i >= 0 {
		return &s.MissingUpdates[i]
	}
	return nil
}

// processReport applies a report from an enrolled host, and returns the host's new status. from is the address that the
// report came from.
func (svc *Service) processReport(
	ctx context.Context, hostPolicy *policy, host *Member, r *protocol.Report, from netip.Addr,
) (*Status, error) {
	old, now := svc.statusOf(host), time.Now()
	s := new(*old)
	s.RemoteAddress, s.Condition = from.String(), r.Condition
	// Evaluate the findings again if there are new ones, or if any of these has changed: the site's policy, the host's
	// address, or the actions that the host's owner allows (Condition.Allows).
	if r.Findings != nil || s.EvaluatedRevision != hostPolicy.revision || s.RemoteAddress != old.RemoteAddress ||
		!slices.Equal(s.Condition.Allows, old.Condition.Allows) {
		if err := svc.processFindings(ctx, hostPolicy, host, s, r, from); err != nil {
			return nil, err
		}
	}
	if err := svc.processChanges(host, s, r, now); err != nil {
		return nil, err
	}
	// A sample is a program that has appeared on the host. Pass it on for analysis.
	if r.Sample != nil && svc.cfg.Sample != nil && len(r.Sample.Content) <= protocol.SampleMax {
		svc.cfg.Sample(host.ID, r.Sample)
	}
	if s.FindingsDigest != "" {
		// A host gets a score once it has sent findings. The score is 100 minus the penalties (costs) for its problems.
		// Trend is the history of that score.
		s.Trend = extendTrend(s.Trend, now, s.costs(host).score())
	}
	s.noteMachine(old, r.Run, CheckInInterval(len(hostPolicy.members)))
	// Record a new outcome, and drop the outcomes of orders that no longer apply.
	if o := r.Outcome; o != nil && s.outcome(o.Order) == nil {
		s.Outcomes = slices.Concat(s.Outcomes, []protocol.Outcome{{Order: o.Order, Error: o.Error, At: now}})
		s.Outcomes = slices.DeleteFunc(s.Outcomes, func(o protocol.Outcome) bool {
			return !hostPolicy.isCurrentOrder(host, s, o.Order)
		})
	}
	machines := s.listMachines()
	wanted := hostPolicy.orders.findIsolation(host, machines[len(machines)-1])
	s.noteIsolation(r.Isolation, wanted)
	s.UnansweredSince = time.Time{}
	if wanted.isActive() && s.outcome(wanted.orderID()) == nil {
		s.UnansweredSince = cmp.Or(old.UnansweredSince, now)
	}
	// Save the status if it has changed, or has not been saved for a while. A trial host gets an update before the
	// other hosts do. Save it at every check-in, because the site's leader waits for it and may be another node. Other
	// nodes likewise wait for the first check-in after a release.
	needsSave := !reflect.DeepEqual(s, old) || now.Sub(s.SavedAt) >= idleWriteInterval ||
		hostPolicy.isTrialHost(host.ID) || wanted != nil && s.SavedAt.Before(wanted.Since)
	s.LastSeen = now
	svc.raiseAlerts(hostPolicy, host, old, s)
	svc.mu.Lock()
	defer svc.mu.Unlock()
	svc.statusCache[host.ID] = s
	if needsSave {
		s.SavedAt = now
		svc.unsavedStatuses[host.ID] = s
		svc.wake() // Service.Run saves the statuses in the background
	}
	return s, nil
}

// raiseAlerts raises alerts for conditions that have worsened since the previous check-in. After the host and its
// status, svc.raise takes the rule's name, an optional subject, the severity, and the text in English and Chinese.
func (svc *Service) raiseAlerts(hostPolicy *policy, host *Member, old, s *Status) {
	// IsolationLost means that the host has answered an active isolation order but is not isolated. The order therefore
	// has an outcome.
	state := hostPolicy.orders.stateOf(host, s)
	if state.name == IsolationLost && hostPolicy.orders.stateOf(host, old).name != IsolationLost {
		svc.raise(host.ID, s, "isolation-lost", "", severityIsolationLost,
			"should be isolated and is not: "+
				cmp.Or(s.outcome(state.wanted.orderID()).Error, "the isolation was ended at the host"),
			"应被隔离，但隔离未生效或已在本机解除")
	}
	if s.ignoresIsolation() && !old.ignoresIsolation() {
		svc.raise(host.ID, s, "isolation-lost", "", severityIsolationLost,
			"should be isolated, and keeps reporting without an answer to that order", "应被隔离，但持续上报却不回应隔离指令")
	}
	// Raise an alert if software that lacks an update of high severity has begun to listen on a port.
	for _, missing := range s.MissingUpdates {
		update, wasMissing := hostPolicy.updates[missing.Update], old.missingUpdate(missing.Update)
		wasListening := wasMissing != nil && len(wasMissing.Ports) > 0
		startedListening := len(missing.Ports) > 0 && !wasListening
		if update != nil && startedListening && parseSeverity(update.Severity) >= vuln.High {
			svc.raise(host.ID, s, "weakness-in-use", update.Name, severityVulnerablePort,
				fmt.Sprintf("%s older than %s serves port %d", update.Name, update.TargetVersion,
					missing.Ports[0].Number),
				fmt.Sprintf("低于 %s 的 %s 正在端口 %d 上提供服务", update.TargetVersion, update.Name, missing.Ports[0].Number))
		}
	}
}

// processFindings evaluates the findings in the report or, if it has none, re-evaluates the stored ones.
func (svc *Service) processFindings(
	ctx context.Context, hostPolicy *policy, host *Member, s *Status, r *protocol.Report, from netip.Addr,
) (err error) {
	found := r.Findings
	if found != nil {
		err = svc.findings.Put(host.ID, found)
		s.FindingsDigest = r.Digest
	} else if s.FindingsDigest != "" {
		found, _, err = svc.findings.Get(svc.cfg.Site, host.ID)
	}
	if err != nil || found == nil {
		s.FindingsDigest = "" // the host will resend them at its next check-in
		return err
	}
	s.Address = ""
	if slices.Contains(found.Inventory.Addresses, s.RemoteAddress) {
		s.Address = s.RemoteAddress
	}
	s.evaluation = hostPolicy.evaluate(found, s.Condition.Allows)
	s.EvaluatedRevision = hostPolicy.revision

	survey := hostPolicy.buildSurvey(host.ID, s, found)
	// Pass the findings on to the vulnerability list and the asset inventory, unless they are unchanged.
	digest := protocol.Digest([]any{survey, s.Ports})
	if digest == s.SurveyDigest {
		return nil
	}
	if svc.cfg.AddSurvey != nil {
		err = svc.cfg.AddSurvey(ctx, survey)
	}
	if err == nil && svc.cfg.AddSightings != nil && s.Address != "" {
		err = svc.cfg.AddSightings(buildSighting(host.ID, from, &found.Inventory))
	}
	if err != nil { // the host must still get its orders
		svc.cfg.Logger.Warn("a host's findings were not forwarded; will retry when they change",
			"host", host.ID, "error", err)
	} else {
		s.SurveyDigest = digest
	}
	return nil
}

// processChanges stores the file changes in a report. A change is explained if it is due to a software package, which
// c.Package then names. processChanges raises an alert for the unexplained changes.
func (svc *Service) processChanges(host *Member, s *Status, r *protocol.Report, now time.Time) error {
	if len(r.Changes) == 0 {
		return nil
	}
	stored, _, err := svc.fileChanges.Get(svc.cfg.Site, host.ID)
	if err != nil {
		return err
	}
	var unexplained []integrity.Change
	for _, c := range r.Changes {
		c.At = c.At.UTC()
		// Replace an implausible time from the host's clock.
		if c.At.After(now.Add(day)) || c.At.Before(host.Enrolled.Add(-day)) {
			c.At = now.UTC()
		}
		if slices.Contains(stored, c) { // resent because the host missed the acknowledgement
			continue
		}
		stored = append(stored, c)
		if c.Package == "" {
			unexplained = append(unexplained, c)
		}
	}
	// Drop the oldest explained change first, so that a large upgrade cannot displace unexplained ones. If there is
	// none, drop the oldest change.
	for len(stored) > maxStoredChanges {
		i := max(0, slices.IndexFunc(stored, func(c integrity.Change) bool { return c.Package != "" }))
		stored = slices.Delete(stored, i, i+1)
	}
	if err := svc.fileChanges.Put(host.ID, stored); err != nil || len(unexplained) == 0 {
		return err
	}
	// OmittedChanges counts further changes that the host did not list in the report.
	count := len(unexplained) + int(r.OmittedChanges)
	text := fmt.Sprintf("%s has changed (%s)", unexplained[0].Path, unexplained[0].What)
	if count > 1 {
		text += fmt.Sprintf(", and %d more", count-1)
	}
	// host.Reviewed is the number of changes that a user has accepted, and only the excess of s.Changes over it shows
	// as unreviewed. Start from at least that number, so that the new changes are all in the excess.
	s.Changes = max(s.Changes, host.Reviewed) + count
	svc.raise(host.ID, s, "file-changed", "", severityFileChanged, text,
		fmt.Sprintf("%d 处文件改动，如 %s", count, unexplained[0].Path))
	return nil
}
