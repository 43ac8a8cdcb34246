package compat

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

const (
	patience = 3 * time.Minute
	burst    = 10 // alerts of one replay; half of them are severe

	// here is where nodes and commands run. The audit keeps paths, and fixtures must not name a directory of the
	// machine that made them.
	here = "/proc/self/cwd/"

	rules = `alert udp any any -> any 9998 (msg:"Severe marker"; content:"marker"; priority:1; sid:1000001; rev:2;)
alert udp any any -> any 9999 (msg:"Mild marker"; content:"marker"; priority:3; sid:1000002; rev:1;)
`
)

// program returns the path in an environment variable.
func program(t *testing.T, name string) string {
	t.Helper()
	path := os.Getenv(name)
	if path == "" {
		t.Skip("needs the programs of other releases: make compat compat-refused")
	}
	return path
}

// tree is a directory with nodes in it.
type tree struct {
	*testing.T
	dir    string
	nodes  []*node
	bursts int
}

type node struct {
	*tree
	name, program string
	process       *exec.Cmd
}

func newTree(t *testing.T) *tree {
	dir, err := os.MkdirTemp("", "compat") // short: the path of a socket is limited
	if err != nil {
		t.Fatal(err)
	}
	tr := &tree{T: t, dir: dir}
	t.Cleanup(func() {
		for _, n := range tr.nodes {
			n.signal(syscall.SIGKILL)
			if log, err := os.ReadFile(n.path() + ".log"); err == nil && t.Failed() {
				t.Logf("log of %s:\n%s", n.name, log[max(0, len(log)-2000):])
			}
		}
		tr.check(os.RemoveAll(dir))
	})
	return tr
}

func (t *tree) check(err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// write puts a file into the tree's directory, where commands run, and returns its name.
func (t *tree) write(name, text string) string {
	t.check(os.MkdirAll(filepath.Dir(filepath.Join(t.dir, name)), 0o700))
	t.check(os.WriteFile(filepath.Join(t.dir, name), []byte(text), 0o600))
	return name
}

// until waits for f to return "", and fails with what it returned last.
func (t *tree) until(f func() string) {
	t.Helper()
	tick := time.NewTicker(300 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(patience); ; <-tick.C {
		why := f()
		if why == "" {
			return
		}
		if time.Now().After(end) {
			t.Fatal(why)
		}
	}
}

func (t *tree) node(program, name string) *node {
	n := &node{tree: t, name: name, program: program}
	t.nodes = append(t.nodes, n)
	return n
}

func (n *node) path() string { return filepath.Join(n.dir, n.name) }

func (n *node) command(ctx context.Context, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, n.program, args...)
	c.Dir, c.Env = n.dir, []string{"FENGSUI_DATA=" + n.path(), "PATH=" + os.Getenv("PATH")}
	return c
}

// try runs a command of the node's program; an error has what it printed on standard error.
func (n *node) try(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	var stderr bytes.Buffer
	c := n.command(ctx, args...)
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		err = fmt.Errorf("%s: fengsui %s: %w: %s", n.name, strings.Join(args, " "), err, stderr.String())
	}
	return string(out), err
}

func (n *node) run(args ...string) string {
	n.Helper()
	out, err := n.try(args...)
	n.check(err)
	return out
}

// shows waits until a command prints a text.
func (n *node) shows(text string, args ...string) {
	n.Helper()
	n.until(func() string {
		if out, err := n.try(args...); !strings.Contains(out, text) {
			return fmt.Sprintf("%s: %v does not show %q: %s %v", n.name, args, text, out, err)
		}
		return ""
	})
}

// initArgs are those of `node init`, with a free port.
func (n *node) initArgs(more ...string) []string {
	c, err := net.ListenPacket("udp", "127.0.0.1:0")
	n.check(err)
	n.check(c.Close())
	return append([]string{"node", "init", "--data", n.name, "--listen", c.LocalAddr().String()}, more...)
}

func (t *tree) top(program, name, site string) *node {
	n := t.node(program, name)
	n.run(n.initArgs("--site", site, "--node", "n1")...)
	return n.start()
}

func (n *node) child(program, name, site string, more ...string) *node {
	c := n.node(program, name)
	c.run(c.initArgs(append(more, "--invite", n.write("token", n.run("site", "invite", site, "--approve")))...)...)
	return c.start()
}

// fellow adds a node to the site, and waits for its vote.
func (n *node) fellow(program, name, nodeName string) *node {
	c := n.node(program, name)
	c.run(c.initArgs("--invite", n.write("token", n.run("node", "invite", nodeName)))...)
	c.start().until(func() string {
		for _, s := range c.status().Cluster.Nodes {
			if s.Name == nodeName && s.Voter {
				return ""
			}
		}
		return name + " gets no vote"
	})
	return c
}

func (n *node) start() *node {
	n.Helper()
	log, err := os.OpenFile(n.path()+".log", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	n.check(err)
	n.process = n.command(context.Background(), "node", "run", "--data", n.name)
	n.process.Stdout, n.process.Stderr, n.process.SysProcAttr = log, log, &syscall.SysProcAttr{Setpgid: true}
	n.check(n.process.Start())
	n.check(log.Close())
	n.shows("node", "node", "status")
	return n
}

// signal ends the node's process, if it runs. A kill also ends its children.
func (n *node) signal(s syscall.Signal) {
	if n.process == nil {
		return
	}
	pid := n.process.Process.Pid
	if s == syscall.SIGKILL {
		pid = -pid
	}
	_ = syscall.Kill(pid, s) // it may have ended by itself
	_ = n.process.Wait()     // a signal is no success
	n.process = nil
}

func stop(nodes ...*node) {
	for _, n := range nodes {
		n.signal(syscall.SIGTERM)
	}
}

// upgrade starts nodes with another program.
func upgrade(program string, nodes ...*node) {
	for _, n := range nodes {
		stop(n)
		n.program = program
		n.start()
	}
}

type status struct {
	Cluster struct {
		Quorum bool
		Index  uint64 `json:"applied_index"`
		Nodes  []struct {
			Name  string
			Voter bool
		}
	}
	Pipeline struct{ Records int }
}

func (n *node) status() (s status) {
	n.check(json.Unmarshal([]byte(n.run("node", "status", "--json")), &s))
	return s
}

// replay has the node raise a burst of alerts that do not fold.
func (n *node) replay(more ...string) {
	n.Helper()
	le, be := binary.LittleEndian, binary.BigEndian
	b := []byte{0xd4, 0xc3, 0xb2, 0xa1, 2, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 0, 0, 1, 0, 0, 0}
	for i := range burst {
		ip := []byte{0x45, 0, 0, 34, 0, 0, 0, 0, 64, 17, 0, 0, 198, 51, 100, byte(n.bursts*burst + i + 1), 10, 0, 0, 1}
		sum := uint32(0)
		for word := range slices.Chunk(ip, 2) {
			sum += uint32(be.Uint16(word))
		}
		be.PutUint16(ip[10:], ^uint16(sum+sum>>16))
		frame := slices.Concat([]byte("\x02\x00\x00\x00\x00\x01\x02\x00\x00\x00\x00\x02\x08\x00"), ip,
			be.AppendUint16([]byte{0x9c, 0x40}, uint16(9998+i%2)), []byte("\x00\x0e\x00\x00marker"))
		for _, v := range []int{int(time.Now().Unix()), i, len(frame), len(frame)} {
			b = le.AppendUint32(b, uint32(v))
		}
		b = append(b, frame...)
	}
	n.bursts++
	n.replayCapture(fmt.Sprintf("%d.pcap", n.bursts), b, more...)
}

// replayCapture replays a capture as soon as the rules are in force.
func (n *node) replayCapture(name string, pcap []byte, more ...string) {
	n.Helper()
	n.shows(`"name":"base","version":1,"state":"applied"`, "node", "status", "--json")
	n.run(append([]string{"capture", "replay", here + n.write(name, string(pcap))}, more...)...)
}

type object = map[string]any

// alerts lists the alerts of our rules that a search finds.
func (n *node) alerts(search ...string) (list []object) {
	n.Helper()
	for line := range strings.Lines(n.run(append([]string{"alert", "list", "--limit", "1000", "--json"},
		search...)...)) {
		var a object
		n.check(json.Unmarshal([]byte(line), &a))
		if msg, _ := a["msg"].(string); strings.HasSuffix(msg, "marker") {
			list = append(list, a)
		}
	}
	return list
}

// holds waits until the node has so many bursts, each alert once.
func (n *node) holds(bursts int) {
	n.Helper()
	n.until(func() string {
		list, ids := n.alerts(), map[any]bool{}
		for _, a := range list {
			ids[a["id"]] = true
		}
		if len(ids) < len(list) {
			n.Fatalf("%s has %d alerts under %d ids", n.name, len(list), len(ids))
		}
		if len(list) != bursts*burst {
			return fmt.Sprintf("%s has %d alerts, want %d", n.name, len(list), bursts*burst)
		}
		return ""
	})
}

// call makes a request on the node's local socket.
func (n *node) call(method, path, body string) (code int, answer object) {
	n.Helper()
	client := http.Client{
		Transport: &http.Transport{
			DisableKeepAlives: true,
			DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
				return (&net.Dialer{}).DialContext(ctx, "unix", filepath.Join(n.path(), "fengsui.sock"))
			},
		},
	}
	r, err := http.NewRequestWithContext(n.Context(), method, "http://node"+path, strings.NewReader(body))
	n.check(err)
	got, err := client.Do(r)
	n.check(err)
	defer func() { _ = got.Body.Close() }() // only read
	b, err := io.ReadAll(got.Body)
	n.check(err)
	n.check(json.Unmarshal(b, &answer))
	return got.StatusCode, answer
}
