package activity

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/federation/task"
)

const (
	probeTimeout  = 3 * time.Second
	probeInterval = 15 * time.Minute
)

// ErrNotHeard means that the audit subsystem did not report the start of a process.
var ErrNotHeard = errors.New("the audit subsystem did not report a test process; load `fengsui agent rules`, " +
	"and remove `-a never,task` from /etc/audit/rules.d")

// ErrNoAuditCopy means that the kernel is too old to send its audit records to a reader other than auditd.
var ErrNoAuditCopy = errors.New("this kernel gives its audit records only to auditd, and Linux 3.16 or later also to " +
	"the agent; run the agent with --hear off --files /var/log/audit/audit.log")

// Probe tests whether a source of host activity, such as the Linux audit subsystem, reports process starts. An open
// audit socket does not prove that: the rules may be missing, or a rule such as "-a never,task" may exempt all new
// processes.
type Probe struct {
	marker  string        // random argument that identifies the test process
	heard   chan struct{} // signals that the source has reported the test process
	timeout time.Duration
	passed  time.Time // when the last check succeeded
	start   func(ctx context.Context, argument string) error
}

// NewProbe returns a probe. The caller passes every activity of the source to Observe.
func NewProbe() *Probe {
	return &Probe{
		marker:  "fengsui-probe-" + rand.Text(),
		heard:   make(chan struct{}, 1),
		timeout: probeTimeout,
		start: func(ctx context.Context, argument string) error {
			return exec.CommandContext(ctx, "/bin/true", argument).Run()
		},
	}
}

// Observe signals Check if activity a is the start of the test process. It never blocks.
func (p *Probe) Observe(a Activity) {
	if !strings.HasSuffix(a.Command, p.marker) {
		return
	}
	task.Signal(p.heard)
}

// Check starts a test process, and returns ErrNotHeard if the source does not report it in time. After a success
// it does nothing for probeInterval, because each test process becomes an event.
func (p *Probe) Check(ctx context.Context) error {
	if time.Since(p.passed) < probeInterval {
		return nil
	}
	select {
	case <-p.heard: // discard a late report of the previous test process
	default:
	}
	if err := p.start(ctx, p.marker); err != nil {
		return fmt.Errorf("start a test process: %w", err)
	}
	select {
	case <-p.heard:
		p.passed = time.Now()
		return nil
	case <-time.After(p.timeout):
		// The capability CAP_AUDIT_READ came with the multicast copy. It is tested only now, because a vendor may have
		// added the copy without it.
		if errors.Is(unix.Prctl(unix.PR_CAPBSET_READ, unix.CAP_AUDIT_READ, 0, 0, 0), unix.EINVAL) {
			return ErrNoAuditCopy
		}
		return ErrNotHeard
	case <-ctx.Done():
		return ctx.Err()
	}
}
