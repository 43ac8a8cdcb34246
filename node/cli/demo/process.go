package demo

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"fengsui/node/api"
)

const (
	readyTimeout = 30 * time.Second // a node that is not ready by then has failed
	stopTimeout  = 10 * time.Second // after SIGTERM; then it is killed
	logLines     = 12               // log lines shown for a failed process
	logTailBytes = 16 << 10         // bytes read from the log's end to find those lines
)

// Node is one node of the lab, the set of local processes that the demo runs. It has a data directory and, while it
// runs, a process.
type Node struct {
	Site, Name string // such as 440106 and n1
	Data       string // data directory
	Addr       string // UDP address

	lab     *Lab
	spawner *spawner // starts its processes; the lab's, unless the node has a network namespace of its own
	client  *api.Client
	logPath string
	userns  bool // start in a new user namespace, which grants the right to create a network namespace

	mu      sync.Mutex
	running *nodeProcess // nil while it does not run
}

// nodeProcess is one run of a node's process.
type nodeProcess struct {
	cmd           *exec.Cmd
	ready         chan struct{} // closed when the node reports that it is ready
	exited        chan struct{} // closed when the process has exited
	err           error         // exit error; valid after exited is closed
	stopRequested bool          // the exit is expected; guarded by Node.mu
	readyOnce     sync.Once
}

// ID is the node's full name, such as 440106/n1.
func (n *Node) ID() string { return n.Site + "/" + n.Name }

// Client is the client of the node's local socket.
func (n *Node) Client() *api.Client { return n.client }

// PID returns the ID of the running process, or 0.
func (n *Node) PID() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.running == nil {
		return 0
	}
	return n.running.cmd.Process.Pid
}

// ProcessError reports that a process exited or did not become ready, with the end of its log.
type ProcessError struct {
	Node string   // such as 440106/n1
	Err  error    // exit error
	Log  []string // last lines of its log
}

// Error names the process and the cause. It omits Log, which the caller may print.
func (p *ProcessError) Error() string { return fmt.Sprintf("process %s: %v", p.Node, p.Err) }

// Unwrap returns the exit error.
func (p *ProcessError) Unwrap() error { return p.Err }

func (n *Node) failure(err error) error { return &ProcessError{n.ID(), err, n.LogTail()} }

// LogTail returns the last lines of the node's log.
func (n *Node) LogTail() []string {
	f, err := os.Open(n.logPath)
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }() // read-only
	if info, err := f.Stat(); err == nil && info.Size() > logTailBytes {
		if _, err := f.Seek(-logTailBytes, io.SeekEnd); err != nil {
			return nil
		}
	}
	b, err := io.ReadAll(f)
	if err != nil {
		return nil
	}
	lines := strings.Split(strings.TrimSpace(string(b)), "\n")
	return lines[max(0, len(lines)-logLines):]
}

// Start starts the process and waits until the node says that it is ready.
func (n *Node) Start(ctx context.Context) error {
	proc, err := n.launch()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	select {
	case <-proc.ready:
		return nil
	case <-proc.exited:
		return n.failure(fmt.Errorf("ended before it was ready: %w", exitError(proc.err)))
	case <-ctx.Done():
		return n.failure(fmt.Errorf("is not ready: %w", ctx.Err()))
	}
}

// exitError describes how a process exited. A clean exit also yields an error, for callers that did not expect any
// exit.
func exitError(err error) error {
	if err == nil {
		return errors.New("exit code 0")
	}
	return err
}

func (n *Node) launch() (*nodeProcess, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.running != nil {
		return nil, fmt.Errorf("start %s: it is running", n.ID())
	}
	log, err := os.OpenFile(n.logPath, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open log of %s: %w", n.ID(), err)
	}
	defer func() { _ = log.Close() }() // the child has its own descriptor
	cmd := n.lab.command("node", "run", "--data", n.Data, "--json")
	cmd.Stderr = log
	cmd.SysProcAttr = processAttributes(n.userns)
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("start the process of %s: %w", n.ID(), err)
	}
	proc := &nodeProcess{cmd: cmd, ready: make(chan struct{}), exited: make(chan struct{})}
	if err := n.spawner.do(cmd.Start); err != nil {
		return nil, fmt.Errorf("start the process of %s: %w", n.ID(), err)
	}
	n.running = proc
	n.lab.wg.Go(func() { n.watch(proc, out) })
	return proc, nil
}

// watch reads the node's output until the process exits, and reports an unexpected exit to the lab.
func (n *Node) watch(proc *nodeProcess, out io.Reader) {
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		var msg struct{ Ready bool }
		if json.Unmarshal(lines.Bytes(), &msg) == nil && msg.Ready {
			proc.readyOnce.Do(func() { close(proc.ready) })
		}
	}
	proc.err = proc.cmd.Wait()
	n.mu.Lock()
	stopRequested := proc.stopRequested
	n.running = nil
	n.mu.Unlock()
	close(proc.exited)
	if !stopRequested {
		n.lab.fail(n.failure(fmt.Errorf("exited unexpectedly: %w", exitError(proc.err))))
	}
}

// signal sends sig to the process. If expectExit is set, the exit that follows is not reported as a failure. signal
// returns the signalled process, or nil if none is running.
func (n *Node) signal(sig os.Signal, expectExit bool) (*nodeProcess, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	proc := n.running
	if proc == nil {
		return nil, nil
	}
	proc.stopRequested = proc.stopRequested || expectExit
	if err := proc.cmd.Process.Signal(sig); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return proc, fmt.Errorf("send %v to the process of %s: %w", sig, n.ID(), err)
	}
	return proc, nil
}

// Kill ends the process with kill -9 and waits until it is gone.
func (n *Node) Kill() error {
	proc, err := n.signal(syscall.SIGKILL, true /* expectExit */)
	if proc == nil || err != nil {
		return err
	}
	<-proc.exited
	return nil
}

// Stop asks the process to shut down gracefully, and kills it after stopTimeout.
func (n *Node) Stop() error {
	proc, err := n.signal(syscall.SIGTERM, true /* expectExit */)
	if proc == nil || err != nil {
		return err
	}
	timer := time.NewTimer(stopTimeout)
	defer timer.Stop()
	select {
	case <-proc.exited:
		if proc.err != nil {
			return n.failure(fmt.Errorf("did not stop cleanly: %w", proc.err))
		}
		return nil
	case <-timer.C:
		return errors.Join(n.failure(fmt.Errorf("did not stop in %s", stopTimeout)), n.Kill())
	}
}

// Freeze suspends the process with SIGSTOP until Thaw.
func (n *Node) Freeze() error { _, err := n.signal(syscall.SIGSTOP, false); return err }

// Thaw ends a Freeze.
func (n *Node) Thaw() error { _, err := n.signal(syscall.SIGCONT, false); return err }

// spawner starts all children from one OS thread that lives as long as the lab. Children are killed when the thread
// that started them exits (Pdeathsig), and Go may end other threads at any time.
type spawner struct {
	work chan func()
	done chan struct{}
}

func newSpawner() *spawner {
	s := &spawner{make(chan func()), make(chan struct{})}
	go func() { // exits when close is called
		defer close(s.done)
		lockThread()
		for f := range s.work {
			f()
		}
	}()
	return s
}

// do runs f on the spawner's thread, and returns its error.
func (s *spawner) do(f func() error) error {
	result := make(chan error, 1)
	s.work <- func() { result <- f() }
	return <-result
}

func (s *spawner) close() {
	close(s.work)
	<-s.done
}

// command prepares a command of this binary, without the FENGSUI_ variables of this process's environment.
func (l *Lab) command(args ...string) *exec.Cmd {
	cmd := exec.Command(l.binary, args...)
	for _, kv := range os.Environ() {
		if !strings.HasPrefix(kv, "FENGSUI_") {
			cmd.Env = append(cmd.Env, kv)
		}
	}
	cmd.Env = append(cmd.Env, l.environ...)
	cmd.Dir = l.Dir
	cmd.SysProcAttr = processAttributes(false /* new user namespace */)
	return cmd
}

// runBinary runs a command of this binary to its end and returns its standard output.
func (l *Lab) runBinary(ctx context.Context, stdin string, args ...string) ([]byte, error) {
	return l.runBinaryOn(ctx, l.spawner, stdin, args...)
}

func (l *Lab) runBinaryOn(ctx context.Context, spawnerThread *spawner, stdin string, args ...string) ([]byte, error) {
	cmd := l.command(args...)
	var stdout, stderr bytes.Buffer
	cmd.Stdin = strings.NewReader(stdin)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	if err := spawnerThread.do(cmd.Start); err != nil {
		return nil, fmt.Errorf("run fengsui %s: %w", strings.Join(args, " "), err)
	}
	stop := context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() }) // Wait below reports the failure
	defer stop()
	if err := cmd.Wait(); err != nil {
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		lines := strings.Split(strings.TrimSpace(stderr.String()), "\n")
		return nil, &ProcessError{"fengsui " + strings.Join(args, " "), err, lines[max(0, len(lines)-logLines):]}
	}
	return stdout.Bytes(), nil
}

func logName(dir, site, name string) string { return filepath.Join(dir, site+"-"+name+".log") }
