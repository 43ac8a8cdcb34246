package node

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"fengsui/federation/durable"
	"fengsui/node/api"
	"fengsui/node/console"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/storagemod"
	"fengsui/node/site/tree"
)

// nodeStatusAPI implements api.Node, which serves the node's status and health.
type nodeStatusAPI struct{ *Node }

// Status returns the node's status.
func (s nodeStatusAPI) Status(ctx context.Context) (api.Status, error) {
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
		Inputs:    s.collector.InputsStatus(),
		Detection: s.detection.Status(),
		Pipeline: api.PipelineStatus{
			Queued: intake.Queued,
			// OldSpool holds the records that an earlier release left on disk.
			Spooled:    intake.Spooled + s.storage.OldSpool.Waiting(),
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
		Roots: tree.RootsStatus(s.Cred.Roots()),
	}
	if s.console != nil {
		out.Console = s.console.URL()
		if !console.Built() {
			out.ConsoleNote = console.NotBuilt
		}
	}
	out.Load = s.sensor.LoadStatus()
	out.Load.UploadedBytes = s.tree.Bandwidth.Taken()
	out.Load.UploadWaitSeconds = s.tree.Bandwidth.Waited().Seconds()
	out.Evidence = s.sensor.EvidenceStatus() // the store of the packets behind alerts
	out.History = s.storage.HistoryStatus()
	out.Events = s.events.EventsStatus()
	out.Events.BackedUp, out.Events.BackupMissing = s.backups.EventStatus()
	out.Forwarding = s.forward.ShareStatus()
	out.BlindSpots = s.doctor.BlindSpots(ctx) // the reasons why this node may miss attacks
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
	out.Limits = s.limitsStatus()
	out.Memory = s.describeMemory()
	out.Damage = s.damage.Losses() // damaged or missing files in the data directory
	out.KeyProblem = s.tree.Keys.LastError()
	out.HaltedStreams = s.mesh.Halted()
	// Revoked describes the last time that a site rejected this node as revoked, and By is that site. Report the
	// rejection only if it came from this node's own site or from the parent site.
	if r := s.mesh.Link.Revoked(); r != nil && (r.By == s.Site || r.By.String() == s.Parent().GetSite()) {
		out.Revoked = fmt.Sprintf("%s does not let this node in since %s", r.By, beijing.Stamp(r.At))
	}
	out.ClockProblem = s.Clock.Status().Problem()
	return out, nil
}

// Health runs all health checks.
func (s nodeStatusAPI) Health(ctx context.Context) (api.Health, error) {
	stateNames := map[telemetry.State]string{
		telemetry.OK:       "ok",
		telemetry.Degraded: "degraded",
		telemetry.Failing:  "failing",
	}
	r := s.Host.Health.Report(ctx)
	out := api.Health{Status: stateNames[r.State], Checks: []api.HealthCheck{}, BlindSpots: s.doctor.BlindSpots(ctx)}
	for _, f := range r.Findings {
		check := api.HealthCheck{Name: f.Name, Status: stateNames[f.State], Detail: f.Detail}
		for _, p := range f.Problems {
			check.Problems = append(check.Problems, api.HealthCode{Code: p.Code, Args: p.Args})
		}
		out.Checks = append(out.Checks, check)
	}
	return out, nil
}

// restarts lists the services that have panicked since the start. Handlers of peer sessions and of log senders count as
// services too.
func (n *Node) restarts() (list []api.Restart) {
	for name, p := range n.Lifecycle.Restarts() {
		list = append(list, api.Restart{Service: name, Times: p.Count, Last: p.Last, Reason: p.LastError})
	}
	if times := n.mesh.Link.Stats().HandlerPanics; times > 0 {
		list = append(list, api.Restart{Service: "sessions", Times: times, Reason: "see the log"})
	}
	slices.SortFunc(list, func(a, b api.Restart) int { return strings.Compare(a.Service, b.Service) })
	return list
}

// checkServicePanics reports a degraded state if any service has panicked.
func (n *Node) checkServicePanics(context.Context) (telemetry.State, string) {
	var panics []string
	for _, p := range n.restarts() {
		panics = append(panics, fmt.Sprintf("%s %d times (%s)", p.Service, p.Times, p.Reason))
	}
	if len(panics) == 0 {
		return telemetry.OK, ""
	}
	return telemetry.Degraded, "panicked and went on: " + strings.Join(panics, ", ") +
		": report it with this node's log"
}

// Thresholds of the disk health check.
const (
	diskWarnBytes = 1 << 30   // free on the disk of the data directory
	diskFailBytes = 256 << 20 // below this the ledger accepts no writes, unless limits.free_disk overrides it
)

// checkDisk checks the free disk space. Its message says how many MiB must be freed for the check to pass.
func (n *Node) checkDisk(context.Context) (telemetry.State, string) {
	free, err := durable.FreeSpace(n.Config.Data)
	const mib = 1 << 20
	freeMiB := free / mib
	minFree := cmp.Or(uint64(n.Config.Limits.FreeBytes), diskFailBytes)
	switch {
	case err != nil:
		return telemetry.Degraded, err.Error()
	case free < minFree:
		neededMiB := max(minFree, diskWarnBytes) / mib
		return telemetry.Failing, fmt.Sprintf("%d MiB free: the ledger takes nothing more; %d MiB are missing",
			freeMiB, neededMiB-freeMiB)
	case free < diskWarnBytes:
		return telemetry.Degraded, fmt.Sprintf("%d MiB free; %d MiB are missing", freeMiB, diskWarnBytes/mib-freeMiB)
	}
	return telemetry.OK, ""
}

func (n *Node) registerPanicMetric() {
	n.AddFamily(telemetry.Family{
		Name:   "fengsui_part_panics_total",
		Help:   "Panics of a part of the node; it was started again.",
		Kind:   telemetry.Counter,
		Labels: []string{"part"},
		Read: func(emit func(float64, ...string)) {
			for _, p := range n.restarts() {
				emit(float64(p.Times), p.Service)
			}
		},
	})
}
