package process

import (
	"slices"
	"time"

	"fengsui/analyze/program"
)

const (
	// maxBoots is how many boots of a host are remembered. Earlier ones matter only to events that come late.
	maxBoots = 4
	// minReuseTime is the silence after which weaker signs show that a process ID has been given out again.
	minReuseTime = 10 * time.Minute
	// maxPIDGap is how far apart the IDs may be of Linux processes that were created one after the other.
	maxPIDGap = 32
)

// hostState holds what is known of a host apart from its processes and sessions.
type hostState struct {
	role   Role
	boots  [maxBoots]int64
	latest *process // the Linux process that was started last, or nil
}

func (s *shard) findHost(id uint64) *hostState {
	host, ok := s.hosts.Get(id)
	if !ok {
		host = &hostState{}
		s.hosts.Add(id, host)
	}
	return host
}

func (h *hostState) addBoot(at int64) {
	if !slices.Contains(h.boots[:], at) {
		copy(h.boots[1:], h.boots[:])
		h.boots[0] = at
	}
}

// hasBootedBetween reports whether the host has booted between two times, which may come in either order.
func (h *hostState) hasBootedBetween(a, b int64) bool {
	return slices.ContainsFunc(h.boots[:], func(boot int64) bool { return (a < boot) != (b < boot) })
}

// hasEnded reports whether a record shows that p has ended, so that id names another process with the same ID.
func (p *process) hasEnded(r *record, id *identity) bool {
	switch {
	case p.guid != 0 && p.guid == id.guid:
		return false
	case r.hostState.hasBootedBetween(p.started, r.time), p.hasExit && r.time > p.seen+int64(maxStartSkew):
		return true
	case p.startsUnrelatedTrees(), p.kind == program.Person:
		return false // these start processes in any session
	case id.executable != "" && id.executable == p.executable && p.kind != program.Shell:
		return false
	case r.isWindows:
		// A server that runs as a service starts nothing on somebody's desktop.
		isOfServer := isServer(p.kind) || isServer(p.origin)
		return id.executable == "" && isOfServer && p.hasStart && !p.isOnDesktop && r.isOnDesktop
	case p.login != 0 && r.login != 0 && p.login != r.login:
		return true
	case !p.hasStart || r.time-p.seen < int64(minReuseTime):
		return false
	}
	// Only root starts processes under another account.
	hasOtherAccount := p.privilege == unprivileged && isKnownToDiffer(p.userID, r.numericUserID)
	return hasOtherAccount || r.hasNewParent()
}

func isKnownToDiffer(a, b uint32) bool { return a != unknownUserID && b != unknownUserID && a != b }

// hasNewParent reports whether the kernel, which gives out IDs in order, has just passed that of a record's parent.
func (r *record) hasNewParent() bool {
	latest := r.hostState.latest
	return latest != nil && r.followsPID(latest.pid)
}

// followsPID reports whether the parent of a record's process, and then that process, were created soon after pid.
func (r *record) followsPID(pid uint32) bool {
	return pid < r.parent.pid && r.parent.pid < r.self.pid && r.self.pid-pid <= maxPIDGap
}

// endProcess notes the exit of a process. Its entry stays, because its descendants name it as their ancestor.
func (s *shard) endProcess(r *record) *process {
	p, ok := s.processes.Peek(key{r.host, uint64(r.self.pid)})
	if !ok || p.started > r.time || !p.matches(&r.self, r.time, r.isWindows) || p.hasEnded(r, &r.self) {
		return nil
	}
	p.hasExit = true
	p.seen = r.time
	return p
}
