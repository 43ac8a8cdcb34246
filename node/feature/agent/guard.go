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

// Terms are what a host's owner has decided. The site cannot change them.
type Terms struct {
	Data      string
	System    string          // the root of the host's files
	Allow     []string        // orders, and visit.Samples
	Libraries string          // the directory that libraries are put into
	Patches   software.Origin // which packages are installed
	Watch     []string        // patterns of files
	Hear      string          // a way of package activity
	Every     time.Duration   // between two looks at the host
	Rate      int             // bytes a second, of events and files; 0 = no bound
	Inputs    []collector.Input

	Version  string
	Dial     Dial
	Firewall Firewall
	Looked   func() // is called after each look, which is when memory can be given back; may be nil
	Logger   *slog.Logger
}

// Check says what is wrong with the terms, in the words of the command line.
func (t *Terms) Check() error {
	for _, word := range t.Allow {
		if !slices.Contains([]string{protocol.DoIsolate, protocol.DoPatch, protocol.DoLibrary, protocol.Samples}, word) {
			return fmt.Errorf("--allow takes isolate, patch, library and samples, not %q", word)
		}
	}
	for _, path := range append([]string{t.System}, t.Watch...) {
		if _, err := filepath.Match(path, ""); err != nil || !filepath.IsAbs(path) || path != filepath.Clean(path) {
			return fmt.Errorf("%q is no whole path: write such as /var/www, without a slash at its end", path)
		}
	}
	switch {
	case slices.Contains(t.Allow, protocol.DoLibrary) != (t.Libraries != ""):
		return errors.New("--allow library and --libraries go together")
	case t.Patches != (software.Origin{}) && !slices.Contains(t.Allow, protocol.DoPatch):
		return errors.New("--patch-signed and --patch-pins need --allow patch")
	case !slices.Contains([]string{activity.Auto, activity.Audit, activity.EBPF, activity.Off}, t.Hear):
		return errors.New("--hear is auto, audit, ebpf or off")
	case t.Every < time.Second:
		return errors.New("--every is a second at least")
	}
	return t.Patches.Check()
}

const (
	spoolBytes   = 256 << 20
	sendingMost  = 20 * time.Second // in one visit: orders must not wait for a backlog
	pauseLongest = 5 * time.Minute
)

// guard is an enrolled agent. One goroutine looks, visits and obeys in turn; others only fill the spool and keep the isolation.
type guard struct {
	Terms
	state   state
	key     *gmcrypto.PrivateKey
	spool   *spool.Spool
	kernel  activity.Source // nil: it is not heard
	faults  map[string]string
	turn    int // which node is asked
	limiter *rate.Limiter
	keeper  *isolationKeeper
	outcome *protocol.Outcome // that the site has not heard of

	taker    inventory.Taker
	files    files
	findings protocol.Findings
	digest   string
	looked   time.Time
}

// Guard watches the host and visits its site until ctx ends.
func Guard(ctx context.Context, terms Terms) error {
	g := &guard{Terms: terms, faults: map[string]string{}, limiter: newLimiter(terms.Rate), taker: inventory.Taker{Root: terms.System, Proc: "/proc"}}
	g.keeper = newIsolationKeeper(terms)
	g.state.Libraries = map[string]string{}
	if err := load(g.path(stateFile), &g.state); errors.Is(err, os.ErrNotExist) || err == nil && len(g.state.Nodes) == 0 {
		return fmt.Errorf("%s belongs to no site: run `fengsui agent enrol` first", g.Data)
	} else if err != nil {
		return err
	}
	unlock, err := durable.LockDir(g.Data)
	if err != nil {
		return err
	}
	defer func() { _ = unlock() }() // ends with the process at the latest
	if g.key, err = gmcrypto.LoadKey(g.path(keyFile), nil); err != nil {
		return err
	}
	if g.spool, err = spool.Open(g.path("spool"), spoolBytes); err != nil {
		return err
	}
	if err := load(g.path(filesFile), &g.files); !errors.Is(err, os.ErrNotExist) {
		g.note("remember files", err)
	}
	if g.Hear != activity.Off {
		g.kernel, err = activity.Open(g.Hear)
		g.note("hear the kernel", err)
	}
	parts, ctx := errgroup.WithContext(ctx)
	parts.Go(func() error {
		g.keeper.run(ctx)
		return nil
	})
	if g.kernel != nil {
		var e event.Event
		parts.Go(func() error {
			return g.kernel.Run(ctx, func(a activity.Act) {
				a.Event(&e, time.Now())
				g.spool.Add(&e)
			})
		})
	}
	if len(g.Inputs) > 0 {
		parts.Go(func() error { return follow(ctx, g.Inputs, g.spool, g.Data, g.Logger) })
	}
	g.Logger.Info("the agent has started", "host", g.state.Name, "site", g.state.Site, "hears", g.condition().Hears, "allows", g.Allow)
	if slices.Contains(g.Allow, protocol.DoPatch) && g.Patches == (software.Origin{}) {
		g.Logger.Warn("any package that the site sends runs its scripts as root: --patch-signed or --patch-pins restricts that")
	}
	g.rounds(ctx)
	return errors.Join(parts.Wait(), g.spool.Close())
}

func (g *guard) path(name string) string { return filepath.Join(g.Data, name) }

// note keeps the last word on one task for the site, and logs it when it changes.
func (g *guard) note(what string, err error) {
	if err == nil || errors.Is(err, context.Canceled) {
		delete(g.faults, what)
	} else if text := what + ": " + err.Error(); g.faults[what] != text {
		g.faults[what] = text
		g.Logger.Warn("the agent cannot "+what, "error", err)
	}
}

func (g *guard) rounds(ctx context.Context) {
	retry := task.Backoff{First: retryFirst, Max: retryMost}
	for ctx.Err() == nil {
		g.note("keep the isolation", g.keeper.keep())
		if time.Since(g.looked) >= g.Every {
			g.note("look at the host", g.look(ctx))
		}
		pause, err := g.round(ctx)
		if err == nil {
			retry.Reset()
		} else if ctx.Err() == nil {
			if pause = retry.Next(); pause < retryMost { // a month without a line is a few lines of log
				g.Logger.Warn("the site was not reached and will be tried again", "error", err)
			}
			g.turn++
		}
		task.Sleep(ctx, pause*3/4+random.N(pause/2+1)) // hosts that were switched on together must not stay together
	}
}

func (g *guard) call(ctx context.Context, hello protocol.Hello, talk func(net.Conn, protocol.Welcome) error) error {
	nodes := slices.Concat(g.state.Nodes, g.state.Sisters)
	addr := nodes[g.turn%len(nodes)]
	if open := g.keeper.current().Nodes; len(open) > 0 { // names cannot be looked up now
		addr = open[g.turn%len(open)].String()
	}
	hello.Host = g.state.Name
	return g.Dial.call(ctx, g.state.Home, g.key, addr, hello, talk)
}

// round is one visit and what follows from it. It returns when the next is due.
func (g *guard) round(ctx context.Context) (time.Duration, error) {
	var answer protocol.Answer
	nonce := rand.Text()
	err := g.call(ctx, protocol.Hello{}, func(conn net.Conn, w protocol.Welcome) error {
		if err := protocol.Write(conn, g.report(nonce, w)); err != nil {
			return err
		}
		if err := protocol.Read(conn, protocol.FrameMax, &answer); err != nil {
			return err
		}
		g.note("keep what the site says", g.heed(&answer))
		if w.Events && answer.Taken && answer.Order == nil {
			g.note("hand over events", g.handOver(ctx, conn))
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	if answer.Order != nil {
		g.note("carry out an order", g.obey(ctx, answer.Order, nonce))
	}
	if g.outcome != nil || g.looked.IsZero() || answer.Renewed {
		return retryFirst, nil
	}
	return min(max(answer.Next, retryFirst), pauseLongest), nil
}

func (g *guard) condition() protocol.Condition {
	c := protocol.Condition{
		Version: g.Version, Allows: g.Allow, Hears: activity.Off, Watched: len(g.files.Index.Files), Unwatched: g.files.Index.Left, Dropped: g.spool.Dropped(),
		Faults: slices.Sorted(maps.Values(g.faults)), Isolated: len(g.keeper.current().Nodes) > 0 && g.Firewall.Isolated(),
	}
	gap := g.keeper.describeLastGap()
	if gap != "" {
		c.Faults = append(c.Faults, gap)
	}
	if g.kernel != nil {
		c.Hears, c.Dropped = g.kernel.Name(), c.Dropped+g.kernel.Lost()
	}
	return c
}

func (g *guard) report(nonce string, w protocol.Welcome) *protocol.Report {
	r := &protocol.Report{
		Nonce: nonce, Condition: g.condition(), Digest: g.digest, Baseline: protocol.Digest(g.state.Baseline),
		Changes: g.files.Changes, Untold: g.files.Untold, Sample: g.sample(), Outcome: g.outcome,
	}
	if g.digest != "" && g.digest != w.Findings {
		r.Findings = &g.findings
	}
	if w.Renew {
		next, err := ensureKey(g.path(nextKeyFile))
		if g.note("make a new key", err); err == nil {
			r.NextKey = next.Public().Fingerprint()
		}
	}
	r.Tame()
	return r
}

// heed takes in all of an answer but its order.
func (g *guard) heed(a *protocol.Answer) error {
	var faults []error
	if a.Taken {
		g.outcome = nil
		faults = append(faults, g.files.told(g.path(filesFile)))
	}
	if a.Renewed {
		faults = append(faults, g.useNextKey())
	}
	if a.Baseline != nil {
		g.state.Baseline, g.looked = *a.Baseline, time.Time{}
	}
	if a.Baseline != nil || a.Root != g.state.Root || !slices.Equal(a.Nodes, g.state.Sisters) {
		g.state.Root, g.state.Sisters = a.Root, a.Nodes
		faults = append(faults, save(g.path(stateFile), g.state))
	}
	return errors.Join(faults...)
}

func (g *guard) useNextKey() error {
	next, err := gmcrypto.LoadKey(g.path(nextKeyFile), nil)
	if err != nil {
		return err
	}
	if err := durable.Replace(g.path(nextKeyFile), g.path(keyFile)); err != nil {
		return err
	}
	g.key = next
	return nil
}

func (g *guard) handOver(ctx context.Context, conn net.Conn) error {
	for began := time.Now(); time.Since(began) < sendingMost; {
		batches, more, err := g.spool.Oldest()
		if err != nil || batches == nil {
			return err
		}
		if err := pace(ctx, g.limiter, len(batches)); err != nil {
			return err
		}
		if err := protocol.WriteFrame(conn, batches); err != nil {
			return err
		}
		if _, err := io.CopyN(io.Discard, conn, 1); err != nil {
			return err
		}
		if err := g.spool.Sent(); err != nil || !more {
			return err
		}
	}
	return nil
}
