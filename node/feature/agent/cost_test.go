package agent

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"fengsui/capture/event"
	wire "fengsui/capture/logs/agent"
	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/node/feature/agent/activity"
	"fengsui/node/feature/agent/agenttest"
	"fengsui/node/feature/agent/baseline"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/agent/software"
)

// These measure the built program in processes of its own: make bench NAME=hosts.

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

type benchNode struct {
	program, data, token string
	pid                  int
}

func (n benchNode) ask(args ...string) string {
	out, _ := exec.Command(n.program, append(args, "--data", n.data)...).Output()
	return string(out)
}

func startNode(b *testing.B) benchNode {
	n := benchNode{program: os.Getenv("E2E_BINARY"), data: b.TempDir()}
	if n.program == "" {
		b.Skip("run make bench NAME=hosts")
	}
	free := must(net.ListenPacket("udp", "127.0.0.1:0"))
	_, _ = free.Close(), os.Chmod(n.data, 0o700)
	n.ask("node", "init", "--site", "440106", "--node", "n1", "--listen", free.LocalAddr().String())
	agenttest.Write(b, n.data, 0o600,
		map[string]string{
			"fengsui.yaml": string(must(os.ReadFile(n.data+"/fengsui.yaml"))) + "inputs:\n  - type: agent\n",
		})
	node := exec.CommandContext(b.Context(), n.program, "node", "run", "--data", n.data)
	node.Cancel = func() error { return node.Process.Signal(syscall.SIGTERM) }
	must(0, node.Start())
	b.Cleanup(func() { _ = node.Wait() })
	for tries := 0; n.token == "" && tries < 60; tries++ {
		<-time.After(time.Second)
		n.token = n.ask("host", "invite", "--hosts", "5000")
	}
	n.pid = node.Process.Pid
	return n
}

func cpuSeconds(pid int) float64 {
	f := strings.Fields(string(must(os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)))))
	return float64(must(strconv.Atoi(f[13]))+must(strconv.Atoi(f[14]))) / 100
}

func figure(text, name string) float64 {
	return must(strconv.ParseFloat(regexp.MustCompile(name + `:\s*(\d+)`).FindStringSubmatch(text)[1], 64))
}

func megabytes(pid int, name string) float64 {
	return figure(string(must(os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)))), name) / 1024
}

// In namespaces of its own the agent looks at this machine's programs and packages, read-only, and hears 50 programs
// start each second.
const busyHost = `set -e; cd "$1"; mkdir -p system/usr system/var/lib/dpkg
mount -t proc proc /proc; mount -o bind,ro /usr system/usr; mount -o bind,ro /var/lib/dpkg system/var/lib/dpkg
echo "$2" | "$0" agent enrol - --name bench --data data
python3 -c 'import os, time
due = time.time()
while True:
    due += 0.02; time.sleep(max(0, due - time.time())); os.waitpid(os.posix_spawn("/bin/true", ["true", "--at", str(due)], {}), 0)' &
exec "$0" agent run --data data --system "$1/system" --hear ebpf`

// countLoopbackBytes counts what agent and node have sent each other, as long as the machine is otherwise idle.
func countLoopbackBytes() float64 {
	text := must(os.ReadFile("/sys/class/net/lo/statistics/tx_bytes"))
	return must(strconv.ParseFloat(strings.TrimSpace(string(text)), 64))
}

func BenchmarkAgent(b *testing.B) {
	n := startNode(b)
	host := exec.CommandContext(b.Context(), "sh", "-c", busyHost, n.program, b.TempDir(), n.token)
	host.SysProcAttr, host.Stderr = &syscall.SysProcAttr{
		Cloneflags:   syscall.CLONE_NEWPID,
		Unshareflags: syscall.CLONE_NEWNS,
	}, os.Stderr
	out := must(host.StdoutPipe())
	must(0, host.Start())
	b.Cleanup(func() { _ = host.Wait() })
	must(bufio.NewReader(out).ReadString('\n'))
	for !strings.Contains(n.ask("host", "list"), "online") {
		<-time.After(2 * time.Second)
	}
	<-time.After(5 * time.Second) // what gathered during the first look
	taken := func() float64 { return figure(n.ask("node", "status", "--json"), `"lines"`) }
	pid := host.Process.Pid
	events, cpu, began := taken(), cpuSeconds(pid), time.Now()
	b.ReportMetric(megabytes(pid, "VmHWM"), "MB-at-start")
	must(0, os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte("5"), 0)) // the peak begins anew
	sent := countLoopbackBytes()
	<-time.After(2 * time.Minute)
	seconds := time.Since(began).Seconds()
	b.ReportMetric((countLoopbackBytes()-sent)*8/1000/seconds, "kbit/s")
	b.ReportMetric(100*(cpuSeconds(pid)-cpu)/seconds, "%-of-a-core")
	b.ReportMetric((taken()-events)/seconds, "events/s")
	b.ReportMetric(megabytes(pid, "VmHWM"), "MB-at-most")
	b.ReportMetric(megabytes(pid, "RssAnon"), "MB-own")
	b.ReportMetric(figure(n.ask("host", "show", "bench", "--json"), `"watched"`), "files")
}

// BenchmarkFleet has 5 000 hosts, each with its own key and address, enrol, bring 500 packages, and then come within a
// minute with 20 events each.
func BenchmarkFleet(b *testing.B) {
	const hosts = 5000
	n := startNode(b)
	token, keys := must(protocol.ParseToken(n.token)), make([]*gmcrypto.PrivateKey, hosts)
	found := &protocol.Findings{Results: baseline.Run(must(baseline.Compile("")), b.TempDir(), nil)}
	for i := range 500 {
		found.Inventory.Packages = append(found.Inventory.Packages, software.Package{
			Name:    fmt.Sprint("package-", i),
			Version: fmt.Sprint("1.", i, "-1"),
			Arch:    "amd64",
		})
	}
	var e event.Event
	var batch event.Batch
	for i := range 20 {
		activity.Activity{Executable: "/bin/true", Command: fmt.Sprint("true ", i)}.Event(&e, time.Now())
		batch.Add(&e)
	}
	events, _ := wire.AppendEvents(nil, nil, &batch)
	report := func(conn net.Conn, w protocol.Welcome) error {
		r := protocol.Report{Digest: "same", Baseline: protocol.Digest("")}
		if w.Findings != r.Digest {
			r.Findings = found
		}
		_ = protocol.Write(conn, r) // shows in the answer
		if err := protocol.Read(conn, protocol.FrameMax, &protocol.Answer{}); err != nil {
			return err
		}
		_ = protocol.WriteFrame(conn, events)
		_, err := io.CopyN(io.Discard, conn, 1)
		return err
	}
	round := func(what, invitation string, within time.Duration, talk func(net.Conn, protocol.Welcome) error) {
		var all sync.WaitGroup
		var again atomic.Int64
		cpu, began, took, places := cpuSeconds(n.pid), time.Now(), make([]time.Duration, hosts), make(chan struct{}, 40)
		for i := range hosts {
			<-time.After(time.Until(began.Add(within * time.Duration(i) / hosts)))
			places <- struct{}{}
			all.Go(func() {
				start := time.Now()
				for from(i).call(b.Context(), Home{token.Site, token.Root}, keys[i], token.Nodes[0],
					protocol.Hello{Host: fmt.Sprint("h", i), Invitation: invitation}, talk) != nil &&
					again.Add(1) < hosts {
					<-time.After(time.Second)
				}
				took[i] = time.Since(start)
				<-places
			})
		}
		all.Wait()
		slices.Sort(took)
		fmt.Printf("%s: %.0f s, of the node %.1f CPU-s and %.0f MB; a visit %d ms, p99 %d ms; %d tried again\n",
			what, time.Since(began).Seconds(), cpuSeconds(n.pid)-cpu, megabytes(n.pid, "VmRSS"),
			took[hosts/2].Milliseconds(), took[hosts*99/100].Milliseconds(), again.Load())
	}
	for i := range keys {
		keys[i] = must(gmcrypto.GenerateKey())
	}
	round("enrolment", token.Secret, 0, func(net.Conn, protocol.Welcome) error { return nil })
	round("first reports", "", 0, report)
	round("a minute", "", time.Minute, report)
	if online := strings.Count(n.ask("host", "list"), "online"); online != hosts {
		b.Errorf("%d hosts are online", online)
	}
}

// from dials from an address of the loopback network that is one host's own.
func from(host int) Dial {
	return func(ctx context.Context, home Home, key *gmcrypto.PrivateKey, addr string) (net.Conn, error) {
		transport := must(openLink(link.TCPConfig{ShortLived: true},
			fmt.Sprintf("127.1.%d.%d:0", host/250, host%250+1), home, key,
			slog.New(slog.DiscardHandler)))
		stream, err := transport.OpenStream(ctx, link.Target{Addr: addr, Site: home.Site}, link.KindHost)
		if err != nil {
			_ = transport.Close()
		}
		return transportConn{stream, transport}, err
	}
}
