package mesh

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/diskwatch"
	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
)

// handOverInterval is the time between attempts of a leader with a slow disk to pass on the lead.
const handOverInterval = 5 * time.Second

// diskReport is what a node says about its disk.
type diskReport struct {
	state  diskwatch.State
	code   string
	args   []string
	detail string
}

// describeState returns the state's name, or "" for a healthy disk.
func (r diskReport) describeState() string {
	if r.state == diskwatch.Healthy {
		return ""
	}
	return r.state.String()
}

var diskStates = map[sitehealth.Code]diskwatch.State{
	sitehealth.DiskSlow:   diskwatch.Slow,
	sitehealth.DiskHung:   diskwatch.Hung,
	sitehealth.DiskFailed: diskwatch.Failed,
}

func newDiskReport(code string, args []string, detail string) diskReport {
	return diskReport{state: diskStates[sitehealth.Code(code)], code: code, args: args, detail: detail}
}

// peerDisks holds the reports of the other nodes that answered when they were last asked.
type peerDisks struct {
	mu      sync.Mutex
	reports map[string]diskReport // replaced, and never modified
}

func (p *peerDisks) get() map[string]diskReport {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.reports
}

// RecordPeerHealth takes the state of the other nodes' disks from their health reports.
func (m *Mesh) RecordPeerHealth(nodes []string, health []*wire.SiteHealth) {
	reports := map[string]diskReport{}
	for i, node := range nodes {
		reports[node] = diskReport{}
		for _, p := range health[i].GetProblems() {
			switch p.Id {
			case sitehealth.DiskWrites:
				reports[node] = newDiskReport(p.Code, p.Args, p.Detail)
			case sitehealth.NodeDown, sitehealth.NodeSilent:
				delete(reports, node)
			}
		}
	}
	m.peerDisks.mu.Lock()
	defer m.peerDisks.mu.Unlock()
	m.peerDisks.reports = reports
}

// diskOf returns what is known of the disk of a node of this site.
func (m *Mesh) diskOf(node string) diskReport {
	if node != m.Cred.Member.Node {
		return m.peerDisks.get()[node]
	}
	for _, p := range m.ListDiskProblems() {
		return newDiskReport(p.Code, p.Args, p.Detail)
	}
	return diskReport{}
}

// IsWorking reports whether a node of this site is alive, and not known to have a disk that is down.
func (m *Mesh) IsWorking(node string) bool { return m.Alive(node) && !m.diskOf(node).state.IsDown() }

// ListDiskProblems returns the problem of this node's disk, if it has one. It does not touch the disk.
func (m *Mesh) ListDiskProblems() []telemetry.Problem {
	node, dir := m.Cred.Member.Node, m.Disk.Dir()
	switch disk := m.Disk.Status(); disk.State {
	case diskwatch.Slow:
		return sitehealth.DiskSlow.Degraded(node, dir)
	case diskwatch.Hung:
		return sitehealth.DiskHung.Failing(node, dir)
	case diskwatch.Failed:
		cause := disk.Err
		if pathErr, ok := errors.AsType[*fs.PathError](cause); ok {
			cause = pathErr.Err // the name of the probe would only confuse
		}
		return sitehealth.DiskFailed.Failing(node, dir, cause)
	case diskwatch.Healthy:
	}
	return nil
}

func (m *Mesh) checkOwnDisk(context.Context) []telemetry.Problem { return m.ListDiskProblems() }

func (m *Mesh) checkPeerDisks(context.Context) (problems []telemetry.Problem) {
	reports := m.peerDisks.get()
	for _, node := range slices.Sorted(maps.Keys(reports)) {
		if r := reports[node]; r.state != diskwatch.Healthy {
			problems = append(problems,
				telemetry.Problem{State: telemetry.Degraded, Code: r.code, Args: r.args, Detail: r.detail})
		}
	}
	return problems
}

// ListFitPeers lists the other voters that are alive and have reported a healthy disk.
func (m *Mesh) ListFitPeers() []string {
	reports := m.peerDisks.get()
	return slices.DeleteFunc(m.Voters(), func(node string) bool {
		report, hasAnswered := reports[node]
		return !hasAnswered || report.state != diskwatch.Healthy || !m.Alive(node)
	})
}

// listSuccessors lists the fit peers if they are a majority without this node. Otherwise they would wait for its disk
// anyway, and an election might not even succeed.
func (m *Mesh) listSuccessors() []string {
	if fit := m.ListFitPeers(); len(fit) > len(m.Voters())/2 {
		return fit
	}
	return nil
}

// stepAsideWhileUnfit leaves this node's work to the others while its disk is down, or slow beside healthy ones. The
// cluster itself leaves Raft while the disk is down.
func (m *Mesh) stepAsideWhileUnfit(ctx context.Context) {
	logged := diskwatch.Healthy
	for attempt := 0; ctx.Err() == nil; attempt++ {
		changed := m.Disk.Watch()
		state := m.Disk.Status().State
		var successors []string
		var retry <-chan time.Time
		if state == diskwatch.Slow {
			successors = m.listSuccessors()
			retry = time.After(handOverInterval)
		}
		isAside := state.IsDown() || len(successors) > 0
		if wasAside := m.isAside.Swap(isAside); isAside && !wasAside {
			m.Link.Readmit()
		}
		if state != logged {
			m.Log.Warn("the state of the disk has changed", "part", "disk", "state", state.String(), "dir", m.Disk.Dir())
			logged = state
		}
		if len(successors) > 0 && m.Cluster.IsLeader() {
			m.HandOver(ctx, successors[attempt%len(successors)], "its disk is very slow")
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-retry:
		}
	}
}

// HandOver tries once to pass the lead to another node, and logs the outcome.
func (m *Mesh) HandOver(ctx context.Context, node, reason string) {
	ctx, cancel := context.WithTimeout(ctx, handOverInterval)
	defer cancel()
	if err := m.Cluster.HandOver(ctx, node); err != nil {
		m.Log.Warn("this node could not hand over the lead", "reason", reason, "error", err)
		return
	}
	m.Log.Warn("this node has handed over the lead", "node", node, "reason", reason)
}

// admit is the authorizer's decision, except that a node that has stepped aside sends away whoever can use another node,
// and that a release that is too old gets no stream for data.
func (m *Mesh) admit(p identity.Peer, kind link.Kind) error {
	if m.isAside.Load() {
		isBelow := p.Role == identity.RoleNode && p.Site != m.Site && m.Lineage.EverCarried(m.Site, p.Site)
		if isBelow || kind == link.KindHost && m.Disk.IsDown() {
			return fmt.Errorf("%s: %w", p, link.ErrNotReady)
		}
	}
	if p.Role == identity.RoleNode && p.Site == m.Site {
		if err := m.checkNodeRelease(p.Node, kind); err != nil {
			return err
		}
	}
	if err := m.Auth.Admit(p, kind); err != nil {
		return err
	}
	return m.checkChildRelease(p, kind)
}
