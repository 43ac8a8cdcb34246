package compat

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"fengsui/internal/testenv"
)

const (
	ownNetworkVariable = "COMPAT_OWN_NETWORK"
	gatewayAddress     = "10.9.0.1"
)

// inOwnNetwork runs a test in a copy of this process, whose network namespace has only a bridge.
func inOwnNetwork(t *testing.T, test func(*tree)) {
	t.Helper()
	testenv.Root(t)
	testenv.Programs(t, "ip", "nsenter", "bash")
	program(t, "COMPAT_CURRENT")
	if os.Getenv(ownNetworkVariable) != "" {
		tr := newTree(t)
		tr.runShell("ip link set lo up; ip link add lan type bridge; ip addr add " + gatewayAddress + "/24 dev lan; ip link set lan up")
		listener, err := net.Listen("tcp", gatewayAddress+":80") // the kernel completes the connections
		tr.check(err)
		defer listener.Close()
		test(tr)
		return
	}
	t.Parallel()
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=15m")
	child.Env = append(os.Environ(), ownNetworkVariable+"=1")
	child.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if out, err := child.CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
}

func (t *tree) runShell(script string) {
	t.Helper()
	shell := exec.CommandContext(t.Context(), "sh", "-ec", script)
	shell.Dir = t.dir
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
}

// startGateway starts a site without a parent on the bridge.
func (t *tree) startGateway(program string) *node {
	n := t.node(program, "site")
	t.runShell(program + " node init --data site --site 440106 --node n1 --listen " + gatewayAddress + ":7400 2>&1 | " +
		"sed -n 's/^recovery key: //p' >key")
	return n.start()
}

// host is a machine on the bridge, with a network namespace and a firewall of its own. Its process is the agent.
type host struct {
	*node
	address, enter string // enter is the prefix of a command that runs on it
}

func (t *tree) connectHost(program, name string, number int) *host {
	holder := exec.CommandContext(t.Context(), "sleep", "infinity")
	holder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	t.check(holder.Start())
	t.Cleanup(func() { _ = holder.Wait() }) // it is killed when the test ends
	pid := strconv.Itoa(holder.Process.Pid)
	h := &host{node: t.node(program, name), address: fmt.Sprint("10.9.0.", number), enter: "nsenter -n -t " + pid + " "}
	t.write("system/etc/os-release", "ID=debian\n")
	t.runShell("ip link add port" + pid + " type veth peer name eth0 netns " + pid + "; ip link set port" + pid + " master lan up; " +
		h.enter + "ip addr add " + h.address + "/24 dev eth0; " + h.enter + "ip link set eth0 up")
	return h
}

func (n *node) enrolHost(program, name string, number int) *host {
	h := n.connectHost(program, name, number)
	n.runShell(h.enter + program + " agent enrol " + n.write("token", n.run("host", "invite")) + " --name " + name + " --data " + name)
	h.startAgent()
	n.awaitHost(h.address, "online")
	return h
}

func (h *host) startAgent() {
	h.process = exec.CommandContext(h.Context(), "sh", "-c", fmt.Sprintf(
		"exec %s%s agent run --allow isolate --hear off --system %s/system --data %s 2>>%[4]s.log", h.enter, h.program, h.dir, h.path()))
	h.process.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	h.check(h.process.Start())
}

func (h *host) canConnect() bool {
	script := h.enter + "timeout 3 bash -c ': </dev/tcp/" + gatewayAddress + "/80'"
	return exec.CommandContext(h.Context(), "sh", "-c", script).Run() == nil
}

type hostState struct {
	State         string
	IsolatedUntil time.Time `json:"isolated_until"`
	Forgotten     bool
	Isolation     struct{ Until time.Time }
}

func (n *node) awaitHost(reference, want string) (got hostState) {
	n.Helper()
	n.until(func() string {
		out, err := n.try("host", "show", reference, "--json")
		got = hostState{}
		if err != nil || json.Unmarshal([]byte(out), &got) != nil || got.State != want {
			return fmt.Sprintf("%s is %q, want %s: %v", reference, got.State, want, err)
		}
		return ""
	})
	return got
}

// wantFree checks that the site and the host agree with a connection that succeeds.
func (n *node) wantFree(h *host) {
	n.Helper()
	if got := n.awaitHost(h.address, "online"); !got.IsolatedUntil.IsZero() || !h.canConnect() {
		n.Fatalf("%s is %+v and can connect: %v; want it free", h.name, got, h.canConnect())
	}
	n.until(func() string {
		if out := n.run("enforce", "list", h.address, "--json"); strings.Contains(out, "in_force") {
			return "the account still has " + out
		}
		return ""
	})
}

// wantCutOff checks that the host's page, the account and the host's kernel name one end, and that a connection fails.
func (n *node) wantCutOff(h *host, end time.Time) {
	n.Helper()
	isNear := func(got time.Time) bool { return got.Sub(end).Abs() < 20*time.Second }
	n.until(func() string {
		atSite := n.awaitHost(h.address, "isolated").IsolatedUntil
		var onHost hostState
		// The exit code says only whether the agent is connected.
		out, _ := exec.CommandContext(n.Context(), "sh", "-c", h.enter+n.program+" agent status --json --data "+h.path()).Output()
		n.check(json.Unmarshal(out, &onHost))
		var account struct {
			Orders []struct {
				State   string
				Effects []struct{ Until time.Time }
			}
		}
		_, answer := n.call("GET", "/api/v1/orders?target="+h.address, "")
		text, err := json.Marshal(answer)
		n.check(err)
		n.check(json.Unmarshal(text, &account))
		isAccounted := len(account.Orders) == 1 && account.Orders[0].State == "in_force" && isNear(account.Orders[0].Effects[0].Until)
		if !isNear(atSite) || !isNear(onHost.IsolatedUntil) || !isAccounted {
			return fmt.Sprintf("%s: got %v at the site, %v on the host and the orders %s, want %v",
				h.name, atSite, onHost.IsolatedUntil, text, end)
		}
		return ""
	})
	if h.canConnect() {
		n.Fatalf("%s can connect, although it is shown as isolated", h.name)
	}
}

// isolate returns the end that the site has stored.
func (n *node) isolate(reference, duration string) time.Time {
	n.Helper()
	n.run("host", "isolate", reference, "--duration", duration, "--reason", "test", "--yes")
	return n.awaitHost(reference, "isolated").Isolation.Until
}

// release checks that the host can connect as soon as the command has succeeded.
func (n *node) release(h *host, reference string) {
	n.Helper()
	n.run("host", "release", reference)
	if !h.canConnect() {
		n.Fatalf("%s is still cut off after its release", h.name)
	}
	n.wantFree(h)
}

func TestIsolationsAgreeWithRealConnections(t *testing.T) {
	inOwnNetwork(t, func(t *tree) {
		current := program(t.T, "COMPAT_CURRENT")
		site := t.startGateway(current)
		web, db := site.enrolHost(current, "web", 11), site.enrolHost(current, "db", 12)
		site.run("node", "backup", "--to", t.dir+"/backups")

		site.wantCutOff(web, site.isolate("web", "1h"))
		dbEnd := site.isolate("db", "1h")
		site.run("enforce", "extend", "web", "--duration", "3h")
		site.wantCutOff(web, time.Now().Add(3*time.Hour))
		site.release(web, "web")
		site.wantCutOff(db, dbEnd)
		site.run("enforce", "lift", db.address)
		site.wantFree(db)

		site.isolate("db", "20s")
		stop(db.node)
		site.until(func() string {
			if !db.canConnect() {
				return "the isolation outlasts its end while the agent is stopped"
			}
			return ""
		})
		site.wantFree(db)

		webEnd := site.isolate("web", "24h")
		stop(site)
		site = t.node(current, "restored")
		site.run("node", "restore", "--data", site.name, "--from", "backups", "--key", "key", "--node", "n2",
			"--listen", gatewayAddress+":7400", "--yes")
		site.start().wantCutOff(web, webEnd)
		site.wantText(site.run("host", "list", "--json"), `"forgotten":true`)
		site.wantText(site.run("duty", "list"), "The isolation of "+web.address)
		outside, _ := web.try("agent", "status", "--data", web.name) // it may not have checked in just now
		site.wantText(outside, "isolated until")
		site.release(web, "web")
	})
}

func TestClonesAreNamedAndIsolatedOneByOne(t *testing.T) {
	inOwnNetwork(t, func(t *tree) {
		current := program(t.T, "COMPAT_CURRENT")
		site := t.startGateway(current)
		web, clone := site.enrolHost(current, "web", 11), t.connectHost(current, "clone", 12)
		t.runShell("mkdir -m 700 clone; cp -p web/key web/host.json clone")
		clone.startAgent()
		site.shows("10.9.0.11,10.9.0.12", "host", "list")
		site.shows("host keys: hosts whose key several machines use: 1, such as web from 10.9.0.11, 10.9.0.12", "node", "doctor")
		_, err := site.try("host", "isolate", "web", "--reason", "test", "--yes")
		site.wantText(fmt.Sprint(err), "10.9.0.11, 10.9.0.12")

		cloneEnd := site.isolate(clone.address, "1h")
		site.wantCutOff(clone, cloneEnd)
		site.wantFree(web)
		site.wantCutOff(web, site.isolate(web.address, "2h"))
		site.release(web, web.address)
		site.wantCutOff(clone, cloneEnd)
		site.release(clone, "web")
	})
}

func TestIsolationsOfTheLastReleaseHoldThroughAnUpgrade(t *testing.T) {
	inOwnNetwork(t, func(t *tree) {
		last, current := program(t.T, "COMPAT_LAST"), program(t.T, "COMPAT_CURRENT")
		site := t.startGateway(last)
		web, db := site.enrolHost(last, "web", 11), site.enrolHost(current, "db", 12)
		webEnd, dbEnd := site.isolate("web", "5h"), site.isolate("db", "6h")
		for range 2 {
			upgrade(current, site)
			site.wantCutOff(web, webEnd)
			site.wantCutOff(db, dbEnd)
		}
		_, all := site.call("GET", "/api/v1/orders?ended=true", "")
		if all["total"] != 2.0 || strings.Contains(fmt.Sprint(all), "direct:true") {
			t.Errorf("got %v, want one order for each host", all)
		}
		site.run("enforce", "extend", "web", "--duration", "9h")
		site.wantCutOff(web, time.Now().Add(9*time.Hour))
		site.release(web, "web")
		site.wantCutOff(db, dbEnd)
	})
}
