package node

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/console"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/storagemod"
	"fengsui/node/site/tree"
)

// nodeStatusAPI implements api.Node, which serves the node's status and health.
type nodeStatusAPI struct{ *Node }

// Status returns the node's status. While the disk is down, it leaves out the parts that would hang with it.
func (s nodeStatusAPI) Status(ctx context.Context) (api.Status, error) {
	var whole api.Status
	err := s.mesh.Disk.Await(func() {
		whole = s.describeCore()
		s.addStores(ctx, &whole)
	})
	if err != nil {
		partial := s.describeCore()
		partial.Partial = true
		return partial, nil //nolint:nilerr // the status names the disk
	}
	return whole, nil
}

// addStores adds the parts of the status whose owners read the disk, or hold a lock while they write to it.
func (s nodeStatusAPI) addStores(ctx context.Context, out *api.Status) {
	out.Inputs = s.collector.InputsStatus()
	out.Pipeline.Spooled += s.storage.OldSpool.Waiting() // the records that an earlier release left on disk
	out.Evidence = s.sensor.EvidenceStatus()             // the store of the packets behind alerts
	out.History = s.storage.HistoryStatus()
	out.Events = s.events.EventsStatus()
	out.Events.BackedUp, out.Events.BackupMissing = s.backups.EventStatus()
	out.Forwarding = s.forward.ShareStatus()
	out.BlindSpots = s.doctor.BlindSpots(ctx) // the reasons why this node may miss attacks
	out.Limits = s.limitsStatus()
	out.Memory = s.describeMemory()
	out.Damage = s.damage.Losses() // damaged or missing files in the data directory
	out.HaltedStreams = s.mesh.Halted()
}

// describeCore returns the parts of the status that need no disk.
func (s nodeStatusAPI) describeCore() api.Status {
	cert := s.Cred.Certificate()
	intake := s.Intake.Stats()
	out := api.Status{
		Version:   s.Version,
		Site:      s.Site.String(),
		SiteName:  s.SiteName(),
		Node:      s.Config.Node,
		State:     "running",
		Started:   s.Started,
		PID:       os.Getpid(),
		Listen:    s.mesh.Link.Addr().String(),
		Advertise: s.mesh.Link.Advertise(),
		Cluster:   s.mesh.Status(),
		Parent:    s.tree.ParentStatus(),
		Capture:   s.sensor.Service.Sources(),
		Inputs:    []api.InputStatus{},
		Detection: s.detection.Status(),
		Pipeline: api.PipelineStatus{
			Queued:     intake.Queued,
			Spooled:    intake.Spooled,
			MemoryOnly: intake.Unspooled, // not on disk, because the disk is full or failing
			Committed:  intake.Committed,
			Shed:       intake.Shed,
		},
		Certificate: api.Certificate{
			Fingerprint: cert.Fingerprint().String(),
			NotBefore:   cert.NotBefore(),
			NotAfter:    cert.NotAfter(),
			RenewAt:     s.Cred.RenewAt(),
		},
		Roots:      tree.RootsStatus(s.Cred.Roots()),
		Forwarding: []api.ForwardingStatus{},
		BlindSpots: []api.BlindSpot{},
	}
	if server := s.console.Load(); server != nil {
		out.Console = server.URL()
		if !console.Built() {
			out.ConsoleNote = console.NotBuilt
		}
	}
	out.Load = s.sensor.LoadStatus()
	out.Load.UploadedBytes = s.tree.Bandwidth.Taken()
	out.Load.UploadWaitSeconds = s.tree.Bandwidth.Waited().Seconds()
	out.Pipeline.Alerts, out.Pipeline.Records = s.alerting.Service.Counts()
	// Aggregated counts the alerts that were merged into another alert's record.
	out.Pipeline.Aggregated = out.Pipeline.Alerts - min(out.Pipeline.Alerts, out.Pipeline.Records)
	// Without a quorum the node accepts no writes. That is normal for a short time at every start and change of leader,
	// so out.ReadOnly, which holds the reason for the read-only state, stays empty.
	if !out.Cluster.Quorum {
		out.State = "read-only"
	}
	if reason := storagemod.DescribeReadOnly(s.storage.Refusal(), intake); reason != "" {
		out.State = "read-only"
		out.ReadOnly = reason
	}
	out.Restarts = s.restarts()
	out.FailingJobs = s.listFailingJobs()
	out.KeyProblem = s.tree.Keys.LastError()
	// Revoked describes the last time that a site rejected this node as revoked, and By is that site. Report the
	// rejection only if it came from this node's own site or from the parent site.
	if r := s.mesh.Link.Revoked(); r != nil && (r.By == s.Site || r.By.String() == s.Parent().GetSite()) {
		out.Revoked = fmt.Sprintf("%s does not let this node in since %s", r.By, beijing.Stamp(r.At))
	}
	out.ClockProblem = s.Clock.Status().Problem()
	if err := s.tree.CheckReleasesBelow(); err != nil {
		out.OldRelease = err.Error()
	}
	return out
}

// Health runs all health checks.
func (s nodeStatusAPI) Health(ctx context.Context) (api.Health, error) {
	stateNames := map[telemetry.State]string{
		telemetry.OK:       "ok",
		telemetry.Degraded: "degraded",
		telemetry.Failing:  "failing",
	}
	r := s.Host.Health.Report(ctx)
	out := api.Health{Status: stateNames[r.State], Checks: []api.HealthCheck{}, BlindSpots: []api.BlindSpot{}}
	var blindSpots []api.BlindSpot
	if s.mesh.Disk.Await(func() { blindSpots = s.doctor.BlindSpots(ctx) }) == nil {
		out.BlindSpots = blindSpots
	}
	for _, f := range r.Findings {
		check := api.HealthCheck{Name: f.Name, Status: stateNames[f.State], Detail: f.Detail}
		for _, p := range f.Problems {
			check.Problems = append(check.Problems, api.HealthCode{Code: p.Code, Args: p.Args})
		}
		out.Checks = append(out.Checks, check)
	}
	return out, nil
}

// restarts lists the services that have failed since the start. Handlers of peer sessions and of log senders count as
// services too.
func (n *Node) restarts() (list []api.Restart) {
	for name, p := range n.Lifecycle.Restarts() {
		list = append(list, api.Restart{Service: name, Times: p.Count, Errors: p.Count - p.Panics, Last: p.Last, Reason: p.LastError})
	}
	if times := n.mesh.Link.Stats().HandlerPanics; times > 0 {
		list = append(list, api.Restart{Service: "sessions", Times: times, Reason: "see the log"})
	}
	slices.SortFunc(list, func(a, b api.Restart) int { return strings.Compare(a.Service, b.Service) })
	return list
}

func (n *Node) registerRestartMetrics() {
	n.AddFamily(telemetry.Family{
		Name:   "fengsui_part_panics_total",
		Help:   "Panics of a part of the node; it was started again.",
		Kind:   telemetry.Counter,
		Labels: []string{"part"},
		Read: func(emit func(float64, ...string)) {
			for _, p := range n.restarts() {
				emit(float64(p.Times-p.Errors), p.Service)
			}
		},
	})
	n.AddFamily(telemetry.Family{
		Name:   "fengsui_part_errors_total",
		Help:   "Errors that ended a part of the node; it was started again.",
		Kind:   telemetry.Counter,
		Labels: []string{"part"},
		Read: func(emit func(float64, ...string)) {
			for _, p := range n.restarts() {
				emit(float64(p.Errors), p.Service)
			}
		},
	})
}
