package agent

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	random "math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"fengsui/capture/event"
	"fengsui/federation/durable"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/node/feature/agent/activity"
	"fengsui/node/feature/agent/inventory"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/agent/software"
	"fengsui/node/feature/agent/spool"
	"fengsui/node/siem/collector"
)

// Options are the settings chosen by the host's owner. The site cannot change them.
type Options struct {
	Data    string
	RootDir string // root directory of the host's file system
	// Allow lists the kinds of order (signed command) that the site may send. It may also hold protocol.Samples, which
	// permits the upload of programs that newly appear on the host.
	Allow          []string
	Libraries      string          // directory in which signature libraries are installed
	Patches        software.Origin // which package files may be installed
	Watch          []string        // glob patterns of files to monitor
	ActivitySource string          // activity.Auto, Audit, EBPF or Off
	ScanInterval   time.Duration   // time between scans of the host
	Rate           int             // bytes per second for transfers of events and files; 0 = no limit
	Inputs         []collector.Input

	Version   string
	Dial      Dial
	Firewall  Firewall
	AfterScan func() // called after each scan, a good time to release memory; may be nil
	Logger    *slog.Logger
}

// Check validates the options. Its errors refer to the command-line flags.
func (o *Options) Check() error {
	permissions := []string{protocol.DoIsolate, protocol.DoPatch, protocol.DoLibrary, protocol.Samples}
	for _, permission := range o.Allow {
		if !slices.Contains(permissions, permission) {
			return fmt.Errorf("--allow takes isolate, patch, library and samples, not %q", permission)
		}
	}
	for _, path := range append([]string{o.RootDir}, o.Watch...) {
		_, patternErr := filepath.Match(path, "") // only checks the syntax of the pattern
		if patternErr != nil || !filepath.IsAbs(path) || path != filepath.Clean(path) {
			return fmt.Errorf("%q is not an absolute path: use a form such as /var/www, without a trailing slash", path)
		}
	}
	switch {
	case slices.Contains(o.Allow, protocol.DoLibrary) != (o.Libraries != ""):
		return errors.New("--allow library and --libraries go together")
	case o.Patches != (software.Origin{}) && !slices.Contains(o.Allow, protocol.DoPatch):
		return errors.New("--patch-signed and --patch-pins need --allow patch")
	case !slices.Contains([]string{activity.Auto, activity.Audit, activity.EBPF, activity.Off}, o.ActivitySource):
		return errors.New("--hear is auto, audit, ebpf or off")
	case o.ScanInterval < time.Second:
		return errors.New("--every must be at least one second")
	}
	return o.Patches.Check()
}

const (
	spoolBytes         = 256 << 20
	maxEventUploadTime = 20 * time.Second // per check-in, so that orders do not wait behind a backlog
	maxCheckInInterval = 5 * time.Minute
)

// enrolledAgent is the running agent of a host that has enrolled at a site. One goroutine does three things in turn: it
// scans the host, checks in (reports to a node of the site), and executes the orders that it receives. The other
// goroutines only fill the spool (the on-disk queue of events) and maintain the host's network isolation.
type enrolledAgent struct {
	Options
	run            string // see protocol.Report
	state          state
	key            *gmcrypto.PrivateKey
	spool          *spool.Spool
	kernelSource   activity.Source // nil if kernel activity is not monitored
	auditProbe     *activity.Probe // starts a test process to check that Linux audit reports process starts
	taskErrors     map[string]string
	node           string   // the address to call; the next one is selected after a failure
	givenNodes     []string // the content of addressFile
	failedCalls    int      // since the last check-in that succeeded
	limiter        *rate.Limiter
	isolation      *isolationManager
	pendingOutcome *protocol.Outcome // result of the last order, until the site has accepted it

	collector inventory.Collector
	files     fileState
	// findings is the result of the last scan of the host.
	findings       protocol.Findings
	findingsDigest string
	lastScan       time.Time
}

// RunEnrolled monitors the host and checks in at its site until ctx ends.
func RunEnrolled(ctx context.Context, opts Options) error {
	agent := &enrolledAgent{
		Options:    opts,
		run:        rand.Text(),
		auditProbe: activity.NewProbe(),
		taskErrors: map[string]string{},
		limiter:    newLimiter(opts.Rate),
		collector:  inventory.Collector{Root: opts.RootDir, Proc: "/proc"},
	}
	agent.isolation = newIsolationManager(opts)
	agent.state.Libraries = map[string]string{} // the version of each installed signature file, by name
	err := loadJSON(agent.path(stateFile), &agent.state)
	hasNoNodes := err == nil && len(agent.state.Nodes) == 0
	if errors.Is(err, os.ErrNotExist) || hasNoNodes {
		return fmt.Errorf("%s belongs to no site: run `fengsui agent enrol` first", agent.Data)
	}
	if err != nil {
		return err
	}
	unlock, err := durable.LockDir(agent.Data)
	if err != nil {
		return err
	}
	defer func() { _ = unlock() }() // the lock is released at process exit anyway
	agent.key, err = gmcrypto.LoadKey(agent.path(keyFile), nil /* passphrase */)
	if err != nil {
		return err
	}
	agent.spool, err = spool.Open(agent.path("spool"), spoolBytes)
	if err != nil {
		return err
	}
	if err := loadJSON(agent.path(fileStateFile), &agent.files); !errors.Is(err, os.ErrNotExist) {
		agent.recordTaskResult("remember files", err)
	}
	if agent.ActivitySource != activity.Off {
		agent.kernelSource, err = activity.Open(agent.ActivitySource)
		// If the kernel's activity cannot be monitored, the agent runs without it and reports the error to the site.
		agent.recordTaskResult("hear the kernel", err)
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		agent.isolation.run(ctx)
		return nil
	})
	if agent.kernelSource != nil {
		var kernelEvent event.Event
		var accounts activity.AccountNames
		group.Go(func() error {
			return agent.kernelSource.Run(ctx, func(a activity.Activity) {
				agent.auditProbe.Observe(a)
				now := time.Now()
				a.UserName = accounts.Lookup(a.UID, now)
				a.Event(&kernelEvent, now)
				agent.spool.Add(&kernelEvent)
			})
		})
	}
	if len(agent.Inputs) > 0 {
		group.Go(func() error { return forwardInputs(ctx, agent.Inputs, agent.spool, agent.Data, agent.Logger) })
	}
	agent.Logger.Info("the agent has started", "host", agent.state.Name, "site", agent.state.Site,
		"hears", agent.selfStatus().ActivitySource,
		"allows", agent.Allow)
	agent.checkInLoop(ctx)
	return errors.Join(group.Wait(), agent.spool.Close())
}

func (e *enrolledAgent) path(name string) string { return filepath.Join(e.Data, name) }

// recordTaskResult stores the latest error of a task for the next report, or clears it on success. It logs the error
// when it changes.
func (e *enrolledAgent) recordTaskResult(taskName string, err error) {
	if err == nil || errors.Is(err, context.Canceled) {
		delete(e.taskErrors, taskName)
	} else if text := taskName + ": " + err.Error(); e.taskErrors[taskName] != text {
		e.taskErrors[taskName] = text
		e.Logger.Warn("the agent cannot "+taskName, "error", err)
	}
}

func (e *enrolledAgent) checkInLoop(ctx context.Context) {
	retry := task.Backoff{First: minRetryDelay, Max: maxRetryDelay}
	status := e.beginStatus()
	e.resumeAddresses()
	for ctx.Err() == nil {
		e.reloadAddresses()
		e.recordTaskResult("keep the isolation", e.isolation.reconcile())
		e.recordTaskResult("let the isolated host reach its site", e.isolation.allowNodes(e.knownAddresses()))
		if time.Since(e.lastScan) >= e.ScanInterval {
			e.recordTaskResult("look at the host", e.scanHost(ctx))
			if e.kernelSource != nil && e.kernelSource.Name() == activity.Audit {
				e.recordTaskResult("hear the kernel", e.auditProbe.Check(ctx))
			}
		}
		pause, err := e.checkIn(ctx)
		e.saveStatus(ctx, status, err)
		switch {
		case err == nil:
			retry.Reset()
			e.recordTaskResult("remember the node's address", e.rememberNode())
			task.Sleep(ctx, addJitter(pause))
		case ctx.Err() != nil:
			return
		case e.selectNextNode(err):
			e.Logger.Debug("trying the site's next address", "error", err)
		default:
			pause = retry.Next()
			if pause < maxRetryDelay { // stop logging at the maximum delay, so that a long outage logs only a few lines
				e.Logger.Warn("the site was not reached and will be tried again; "+
					"if it has moved, run fengsui agent address", "error", err)
			}
			e.waitForRetry(ctx, addJitter(pause))
		}
	}
}

// addJitter returns between 75% and 125% of pause, so that hosts that started together do not check in together.
func addJitter(pause time.Duration) time.Duration { return pause*3/4 + random.N(pause/2+1) }

// call connects to the currently selected node of the site, sends hello and runs exchange.
func (e *enrolledAgent) call(
	ctx context.Context, hello protocol.Hello, exchange func(net.Conn, protocol.Welcome) error,
) error {
	hello.Host = e.state.Name
	// Home identifies the site that the host belongs to, by its code and root certificate.
	return e.Dial.call(ctx, e.state.Home, e.key, e.selectNode(), hello, exchange)
}

// checkIn reports to the site once and acts on its answer. It returns the delay until the next check-in.
func (e *enrolledAgent) checkIn(ctx context.Context) (time.Duration, error) {
	var answer protocol.Answer
	// An order in the answer must repeat the report's nonce, so that an old order cannot be replayed.
	nonce := rand.Text()
	err := e.call(ctx, protocol.Hello{}, func(conn net.Conn, welcome protocol.Welcome) error {
		if err := protocol.Write(conn, e.buildReport(nonce, welcome)); err != nil {
			return err
		}
		if err := protocol.Read(conn, protocol.FrameMax, &answer); err != nil {
			return err
		}
		e.recordTaskResult("keep what the site says", e.applyAnswer(&answer))
		// Upload events only if the node wants them, has accepted the report, and has sent no order to execute first.
		if welcome.Events && answer.Accepted && answer.Order == nil {
			e.recordTaskResult("hand over events", e.uploadEvents(ctx, conn))
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	wasIsolated := len(e.isolation.current().Nodes) > 0
	if answer.Order != nil {
		e.recordTaskResult("carry out an order", e.handleOrder(ctx, answer.Order, nonce))
	}
	isReleased := wasIsolated && len(e.isolation.current().Nodes) == 0
	// Check in again at once if there is an order's outcome or a release to report, if a rescan was requested by clearing
	// lastScan, or if the key has changed.
	if e.pendingOutcome != nil || isReleased || e.lastScan.IsZero() || answer.Renewed {
		return minRetryDelay, nil
	}
	return min(max(answer.Next, minRetryDelay), maxCheckInInterval), nil
}

// selfStatus returns the agent's own status, for its report to the site.
func (e *enrolledAgent) selfStatus() protocol.Condition {
	c := protocol.Condition{
		Version:        e.Version,
		Allows:         e.Allow,
		ActivitySource: activity.Off,
		Watched:        len(e.files.Index.Files),
		// Left counts the files that exceeded the limit of the index.
		Unwatched: e.files.Index.Left,
		Dropped:   e.spool.Dropped(),
		Faults:    slices.Sorted(maps.Values(e.taskErrors)),
		Isolated:  len(e.isolation.current().Nodes) > 0 && e.Firewall.Isolated(),
	}
	// Report the last interruption of the host's isolation, if there was one.
	gap := e.isolation.describeLastGap()
	if gap != "" {
		c.Faults = append(c.Faults, gap)
	}
	if e.kernelSource != nil {
		c.ActivitySource = e.kernelSource.Name()
		c.Dropped = c.Dropped + e.kernelSource.Lost()
	}
	return c
}

func (e *enrolledAgent) buildReport(nonce string, welcome protocol.Welcome) *protocol.Report {
	// The baseline is the host's copy of the site's own configuration checks; only its digest is sent. e.files.Untold
	// counts the file changes that did not fit in Changes. A sample is a program that has appeared on the host.
	r := &protocol.Report{
		Nonce: nonce, Condition: e.selfStatus(), Digest: e.findingsDigest, Baseline: protocol.Digest(e.state.Baseline),
		Changes: e.files.Changes, OmittedChanges: e.files.Untold, Sample: e.nextSample(), Outcome: e.pendingOutcome,
		Run: e.run,
	}
	if r.Condition.Isolated {
		r.Isolation = &protocol.Isolation{Decided: e.isolation.current().Decided, Left: e.Firewall.Remaining()}
	}
	// welcome.Findings is the digest of the findings that the site has. Send the findings only if it differs.
	if e.findingsDigest != "" && e.findingsDigest != welcome.Findings {
		r.Findings = &e.findings
	}
	// The host's key is due for renewal. Announce the next key, which useNextKey activates once the site has registered
	// it.
	if welcome.Renew {
		next, err := ensureKey(e.path(nextKeyFile))
		e.recordTaskResult("make a new key", err)
		if err == nil {
			r.NextKey = next.Public().Fingerprint()
		}
	}
	r.Sanitize()
	return r
}

// applyAnswer applies everything in the site's answer except its order.
func (e *enrolledAgent) applyAnswer(a *protocol.Answer) error {
	var errs []error
	if a.Accepted {
		e.pendingOutcome = nil
		errs = append(errs, e.files.markReported(e.path(fileStateFile)))
	}
	// Renewed means that the site has registered the new key that the report announced.
	if a.Renewed {
		errs = append(errs, e.useNextKey())
	}
	if a.Baseline != nil {
		e.state.Baseline = *a.Baseline
		e.lastScan = time.Time{} // force a scan with the new checks
	}
	// Root is the fingerprint of the newest root certificate of the tree of sites. Save the state only if the answer
	// has changed some part of it.
	if a.Baseline != nil || a.Root != e.state.Root || !slices.Equal(a.Nodes, e.state.AnnouncedNodes) {
		e.state.Root = a.Root
		e.state.AnnouncedNodes = a.Nodes
		errs = append(errs, saveJSON(e.path(stateFile), e.state))
	}
	return errors.Join(errs...)
}

func (e *enrolledAgent) useNextKey() error {
	next, err := gmcrypto.LoadKey(e.path(nextKeyFile), nil /* passphrase */)
	if err != nil {
		return err
	}
	if err := durable.Replace(e.path(nextKeyFile), e.path(keyFile)); err != nil {
		return err
	}
	e.key = next
	return nil
}

// uploadEvents sends the spool's segments, oldest first. It removes each one after the node's one-byte acknowledgement.
func (e *enrolledAgent) uploadEvents(ctx context.Context, conn net.Conn) error {
	for began := time.Now(); time.Since(began) < maxEventUploadTime; {
		batches, more, err := e.spool.Oldest()
		if err != nil || batches == nil {
			return err
		}
		if err := pace(ctx, e.limiter, len(batches)); err != nil {
			return err
		}
		if err := protocol.WriteFrame(conn, batches); err != nil {
			return err
		}
		if _, err := io.CopyN(io.Discard, conn, 1); err != nil {
			return err
		}
		if err := e.spool.RemoveOldest(); err != nil || !more {
			return err
		}
	}
	return nil
}
