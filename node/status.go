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

// status implements api.Node.
type status struct{ *Node }

// Status says what the node says about itself.
func (n status) Status(ctx context.Context) (api.Status, error) {
	c := n.Cred.Certificate()
	in := n.Intake.Stats()
	out := api.Status{
		Version: n.Version, Site: n.Site.String(), SiteName: n.SiteName(), Node: n.Config.Node, State: "running", Started: n.Started, PID: os.Getpid(),
		Listen: n.mesh.Link.Addr().String(), Advertise: n.mesh.Link.Advertise(), Cluster: n.mesh.Status(), Parent: n.tree.ParentStatus(),
		Capture: n.sensor.Service.Sources(), Inputs: n.collector.InputsStatus(), Detection: n.detection.Status(),
		Pipeline: api.PipelineStatus{Queued: in.Queued, Spooled: in.Spooled + n.storage.OldSpool.Waiting(), Exposed: in.Exposed, Committed: in.Committed, Shed: in.Shed},
		Certificate: api.Certificate{
			Fingerprint: c.Fingerprint().String(), NotBefore: c.NotBefore(), NotAfter: c.NotAfter(), RenewAt: n.Cred.RenewAt(),
		},
		Roots: tree.RootsStatus(n.Cred.Roots()),
	}
	if n.console != nil {
		out.Console = n.console.URL()
		if !console.Built() {
			out.ConsoleNote = console.NotBuilt
		}
	}
	out.Load, out.Evidence, out.History, out.Events = n.sensor.LoadStatus(), n.sensor.EvidenceStatus(), n.storage.HistoryStatus(), n.events.EventsStatus()
	out.Share, out.BlindSpots = n.forward.ShareStatus(), n.doctor.BlindSpots(ctx)
	out.Pipeline.Alerts, out.Pipeline.Records = n.sensor.Service.Counts()
	out.Pipeline.Folded = out.Pipeline.Alerts - min(out.Pipeline.Alerts, out.Pipeline.Records)
	if !out.Cluster.Quorum { // for a moment at every start and change of leader; if it lasts, there is a reason
		out.State = "read-only"
	}
	if why := storagemod.ReadOnly(n.storage.Refusal(), in); why != "" {
		out.State, out.ReadOnly = "read-only", why
	}
	out.Restarts, out.Limits = n.restarts(), n.limitsStatus()
	out.Damage = n.damage.Losses()
	out.Keys, out.Halted = n.tree.Keys.Fault(), n.mesh.Halted()
	if r := n.mesh.Link.Revoked(); r != nil && (r.By == n.Site || r.By.String() == n.Parent().GetSite()) {
		out.Revoked = fmt.Sprintf("%s does not let this node in since %s", r.By, beijing.Stamp(r.At))
	}
	out.Clock = n.Clock.Status().Problem()
	return out, nil
}

// Health asks all parts how they are.
func (n status) Health(ctx context.Context) (api.Health, error) {
	words := map[telemetry.State]string{telemetry.OK: "ok", telemetry.Degraded: "degraded", telemetry.Failing: "failing"}
	r := n.Host.Health.Report(ctx)
	out := api.Health{Status: words[r.State], Checks: []api.HealthCheck{}, BlindSpots: n.doctor.BlindSpots(ctx)}
	for _, f := range r.Findings {
		out.Checks = append(out.Checks, api.HealthCheck{Name: f.Name, Status: words[f.State], Detail: f.Detail})
	}
	return out, nil
}

// restarts lists the parts that have panicked since the start. Sessions with others and log senders are parts, too.
func (n *Node) restarts() (list []api.Restart) {
	for name, p := range n.Lifecycle.Restarts() {
		list = append(list, api.Restart{Part: name, Times: p.Times, Last: p.Last, Why: p.Why})
	}
	if times := n.mesh.Link.Stats().HandlerPanics; times > 0 {
		list = append(list, api.Restart{Part: "sessions", Times: times, Why: "see the log"})
	}
	slices.SortFunc(list, func(a, b api.Restart) int { return strings.Compare(a.Part, b.Part) })
	return list
}

func (n *Node) checkParts(context.Context) (telemetry.State, string) {
	var words []string
	for _, p := range n.restarts() {
		words = append(words, fmt.Sprintf("%s %d times (%s)", p.Part, p.Times, p.Why))
	}
	if len(words) == 0 {
		return telemetry.OK, ""
	}
	return telemetry.Degraded, "panicked and went on: " + strings.Join(words, ", ") + ": report it with this node's log"
}

// Bounds beyond which a node is not well.
const (
	diskWarnBytes = 1 << 30   // free on the disk of the data directory
	diskFailBytes = 256 << 20 // below which the ledger takes nothing, unless limits.free_disk says otherwise
)

func (n *Node) checkDisk(context.Context) (telemetry.State, string) {
	free, err := durable.FreeSpace(n.Config.Data)
	least := cmp.Or(uint64(n.Config.Limits.FreeBytes), diskFailBytes)
	switch {
	case err != nil:
		return telemetry.Degraded, err.Error()
	case free < least:
		return telemetry.Failing, fmt.Sprintf("%d MiB free: the ledger takes nothing more; %d MiB are missing", free>>20, max(least, diskWarnBytes)>>20-free>>20)
	case free < diskWarnBytes:
		return telemetry.Degraded, fmt.Sprintf("%d MiB free; %d MiB are missing", free>>20, diskWarnBytes>>20-free>>20)
	}
	return telemetry.OK, ""
}

func (n *Node) countPanics() {
	n.AddFamily(telemetry.Family{
		Name: "fengsui_part_panics_total", Help: "Panics of a part of the node; it was started again.", Kind: telemetry.Counter, Labels: []string{"part"},
		Read: func(emit func(float64, ...string)) {
			for _, p := range n.restarts() {
				emit(float64(p.Times), p.Part)
			}
		},
	})
}
