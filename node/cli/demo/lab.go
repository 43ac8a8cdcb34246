package demo

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"fengsui/deploy/faultnet"
	"fengsui/federation/task"
	"fengsui/node/api"
)

// socketPathMax is the maximum length of a unix socket path, without the terminating NUL.
const socketPathMax = 107

// LabConfig configures a Lab.
type LabConfig struct {
	Binary         string   // the fengsui binary; "" = this program
	Environ        []string // added to every child's environment
	Root           string   // parent of the lab's directory; "" = the system's temporary directory
	Seed           uint64   // random seed of the relays
	OneNodePerSite bool     // BuildTree gives every site one node
}

// Lab is a set of nodes that run as processes on this machine, and the relays between their sites. A relay is a proxy
// between a site and its parent that can simulate network faults. Failed signals when a node or relay exits
// unexpectedly.
type Lab struct {
	Dir    string // temporary directory, removed by Close
	Nodes  []*Node
	Relays map[string]*faultnet.Relay // by site code: the relay between the site and its parent

	binary         string
	environ        []string
	seed           uint64
	lastPortOffset int // the last port assigned, as an offset from portFirst
	spawner        *spawner
	wg             sync.WaitGroup
	oneNodePerSite bool
	stopRelays     []context.CancelFunc

	failed   chan struct{}
	failOnce sync.Once
	failure  error

	keepDir   bool // Close leaves the directory
	closeOnce sync.Once
	closeErr  error
}

// NewLab creates a lab's directory. The lab has no nodes yet.
func NewLab(c LabConfig) (*Lab, error) {
	if c.Binary == "" {
		self, err := os.Executable()
		if err != nil {
			return nil, fmt.Errorf("find this program: %w", err)
		}
		c.Binary = self
	}
	dir, err := os.MkdirTemp(c.Root, "fengsui-demo-")
	if err != nil {
		return nil, fmt.Errorf("make a directory for the demo: %w", err)
	}
	// A node's directory is named after its site code and node name. All such names have the same length as this
	// example.
	if longest := filepath.Join(dir, "440106-n1", api.SocketName); len(longest) > socketPathMax {
		return nil, errors.Join(fmt.Errorf(
			"make a directory for the demo: %s is too long for a socket; set TMPDIR to a shorter one", dir),
			os.Remove(dir))
	}
	return &Lab{
		Dir:            dir,
		Relays:         map[string]*faultnet.Relay{},
		binary:         c.Binary,
		environ:        c.Environ,
		seed:           c.Seed,
		lastPortOffset: rand.N(portCount),
		oneNodePerSite: c.OneNodePerSite,
		spawner:        newSpawner(),
		failed:         make(chan struct{}),
	}, nil
}

// Failed returns a channel that is closed when a process exits unexpectedly. Failure then returns the error.
func (l *Lab) Failed() <-chan struct{} { return l.failed }

// Failure returns the error that closed the Failed channel. It is valid only after that.
func (l *Lab) Failure() error { return l.failure }

func (l *Lab) fail(err error) { l.failOnce.Do(func() { l.failure = err; close(l.failed) }) }

// ReserveNodes adds nodes with free ports to the lab. It does not initialize or start them.
func (l *Lab) ReserveNodes(site string, names ...string) ([]*Node, error) {
	var out []*Node
	for _, name := range names {
		addr, err := l.freePort()
		if err != nil {
			return nil, fmt.Errorf("find a free port for %s/%s: %w", site, name, err)
		}
		data := filepath.Join(l.Dir, site+"-"+name)
		out = append(out, &Node{
			Site: site, Name: name, Data: data, Addr: addr, lab: l, spawner: l.spawner,
			client: api.NewClient(filepath.Join(data, api.SocketName)), logPath: logName(l.Dir, site, name),
		})
	}
	l.Nodes = append(l.Nodes, out...)
	return out, nil
}

// Node ports are below the ephemeral range, so that the system does not assign a stopped node's port to another socket.
const portFirst, portCount = 12000, 20000

// freePort returns the next loopback address whose UDP port is unused.
func (l *Lab) freePort() (addr string, err error) {
	for range portCount {
		l.lastPortOffset++
		addr = fmt.Sprintf("127.0.0.1:%d", portFirst+l.lastPortOffset%portCount)
		var c net.PacketConn
		c, err = net.ListenPacket("udp", addr)
		if err == nil {
			return addr, c.Close()
		}
	}
	return "", err
}

// Node returns the node whose ID method returns id, or nil.
func (l *Lab) Node(id string) *Node {
	for _, n := range l.Nodes {
		if n.ID() == id {
			return n
		}
	}
	return nil
}

// Site lists the nodes of one site.
func (l *Lab) Site(code string) []*Node {
	var out []*Node
	for _, n := range l.Nodes {
		if n.Site == code {
			out = append(out, n)
		}
	}
	return out
}

// startRelay opens the relay through which a site reaches its parent, and runs it until Close.
func (l *Lab) startRelay(site string) error {
	var targets []string
	for _, n := range l.Site(parentOf(site)) {
		targets = append(targets, n.Addr)
	}
	r, err := faultnet.Open(faultnet.Config{Targets: targets, Seed: l.seed})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	l.Relays[site] = r
	l.stopRelays = append(l.stopRelays, cancel)
	l.wg.Go(func() {
		if err := r.Run(ctx); err != nil {
			l.fail(fmt.Errorf("simulate the link between two sites: %w", err))
		}
	})
	return nil
}

// Init creates a node with `fengsui node init`. siteName is the site's display name, and may be empty. invite is a
// token, or "" for the first node of a root site. Each of settings is passed with --set.
//
// Init returns when the node is enrolled, which for a site's first node requires approval. Built-in detection is off,
// because the demo's scenarios count the alerts of the rules that they issue.
func (l *Lab) Init(ctx context.Context, n *Node, siteName, invite string, settings ...string) error {
	args := []string{
		"node", "init", "--json", "--builtin=false", "--data", n.Data,
		"--site", n.Site, "--node", n.Name, "--listen", n.Addr,
	}
	if siteName != "" {
		args = append(args, "--name", siteName)
	}
	if invite != "" {
		// "-" makes the command read the token from its standard input.
		args = append(args, "--invite", "-")
	}
	for _, s := range settings {
		args = append(args, "--set", s)
	}
	_, err := l.runBinaryOn(ctx, n.spawner, invite, args...)
	return err
}

// InviteNode asks a running node for an invitation token for another node of its site.
func (l *Lab) InviteNode(ctx context.Context, inviter *Node, name string) (string, error) {
	out, err := l.runBinary(ctx, "" /* stdin */, "node", "invite", name, "--data", inviter.Data)
	return strings.TrimSpace(string(out)), err
}

// InviteSite asks a running node for an invitation token for a child site.
func (l *Lab) InviteSite(ctx context.Context, inviter *Node, site, name string) (string, error) {
	// A node that has just started refuses to write until its site has elected a leader.
	err := poll(ctx, func() (bool, error) {
		st, err := inviter.Client().Status(ctx)
		return err == nil && st.Cluster.Leader != "", err
	})
	if err != nil {
		return "", fmt.Errorf("wait until %s is a full member of its site: %w", inviter.ID(), err)
	}
	out, err := l.runBinary(ctx, "" /* stdin */, "site", "invite", site, "--name", name, "--data", inviter.Data)
	return strings.TrimSpace(string(out)), err
}

// Approve waits until site has asked to join, and admits it.
func (l *Lab) Approve(ctx context.Context, parent *Node, site string) error {
	err := poll(ctx, func() (bool, error) {
		sites, err := parent.Client().Sites(ctx)
		if err != nil {
			return false, err
		}
		for _, s := range sites {
			if s.Site == site && s.State == "pending" {
				return true, nil
			}
		}
		return false, nil
	})
	if err != nil {
		return fmt.Errorf("wait for the request of %s: %w", site, err)
	}
	_, err = l.runBinary(ctx, "" /* stdin */, "site", "approve", site, "--data", parent.Data)
	return err
}

// pollInterval is the initial interval for polling a state that has no change notification.
const pollInterval = 10 * time.Millisecond

// poll calls f until it returns true or a permanent error, or ctx ends. It retries transient errors (no quorum, not
// running yet), and includes the last of them in its error when ctx ends.
func poll(ctx context.Context, f func() (bool, error)) error {
	began := time.Now()
	for {
		ok, err := f()
		if ok && err == nil {
			return nil
		}
		if err != nil && !isTransient(err) {
			return err
		}
		if !task.Sleep(ctx, pollInterval+time.Since(began)/20) { // the interval grows with the time already waited
			return errors.Join(context.Cause(ctx), err)
		}
	}
}

// isTransient reports whether err is an API error that is worth retrying.
func isTransient(err error) bool {
	switch api.CodeOf(err) {
	case api.CodeNoQuorum, api.CodeUnavailable, api.CodeNotRunning, api.CodeInterrupted, api.CodeBusy, api.CodeTimeout:
		return true
	}
	return false
}

// engineExitTimeout is how long the event store engines of killed nodes may take to exit. They write files until then.
const engineExitTimeout = 10 * time.Second

// removeDir removes the lab's directory, retrying for up to engineExitTimeout.
func (l *Lab) removeDir() (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), engineExitTimeout)
	defer cancel()
	// poll fails only on timeout, and err then holds the error of the last attempt.
	_ = poll(ctx, func() (bool, error) {
		err = os.RemoveAll(l.Dir)
		return err == nil, nil
	})
	return err
}

// Close kills all processes, stops the relays and removes the directory. Nodes are not stopped gracefully, because
// their data is discarded.
func (l *Lab) Close() error {
	l.closeOnce.Do(func() {
		var errs []error
		for _, n := range l.Nodes { // kill all at once, or the last nodes would be busy reconnecting to the first
			_, _ = n.signal(os.Kill, true /* expectExit */) // Kill below reports errors
		}
		for _, n := range l.Nodes {
			errs = append(errs, n.Kill())
			_ = n.client.Close() // the error does not matter, because this only closes idle connections
		}
		for _, stop := range l.stopRelays {
			stop()
		}
		l.wg.Wait()
		l.spawner.close()
		if !l.keepDir {
			errs = append(errs, l.removeDir())
		}
		l.closeErr = errors.Join(errs...)
	})
	return l.closeErr
}
