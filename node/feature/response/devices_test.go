package response

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/internal/testenv"
	"fengsui/node/feature/response/driver"
	"fengsui/node/soc/plan"
)

// box is a real firewall or router behind OpenSSH, in namespaces of its own.
type box struct {
	driver.Access
	dir string
}

// newBox takes so many connections, and hangs up on the rest.
func newBox(t testing.TB, kind string, logins int) box {
	if testing.Short() {
		t.Skip("makes namespaces, and a firewall in them")
	}
	testenv.Root(t)
	testenv.Programs(t, "ip", "nft")
	testenv.Unpacked(t, "openssh") // box.sh runs both
	testenv.Unpacked(t, "frr")
	b := box{dir: t.TempDir()}
	holder := exec.Command("sh", "testdata/box.sh", kind, b.dir)
	holder.Stderr = os.Stderr
	life, out := must(holder.StdinPipe()), must(holder.StdoutPipe())
	must(0, holder.Start())
	listener := must(net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	var serving sync.WaitGroup
	t.Cleanup(func() {
		_ = listener.Close()
		serving.Wait()
		_, _ = life.Close(), holder.Wait()
	})
	fingerprint := strings.TrimSpace(must(bufio.NewReader(out).ReadString('\n')))
	b.Access = driver.Access{
		Address:     listener.Addr().String(),
		User:        "root",
		Secret:      string(must(os.ReadFile(filepath.Join(b.dir, "key")))),
		Fingerprint: fingerprint,
	}
	serving.Go(func() {
		for conn, err := listener.AcceptTCP(); err == nil; conn, err = listener.AcceptTCP() {
			if logins--; logins >= 0 {
				socket, sshd := must(conn.File()), exec.Command("sh", "testdata/box.sh", "sshd", b.dir)
				sshd.Stdin, sshd.Stdout = socket, socket
				serving.Go(func() { _, _ = sshd.Run(), socket.Close() })
			}
			_ = conn.Close()
		}
	})
	return b
}

// expect sends packets until they fare as wanted: a router's shell is ahead of its kernel.
func (b box) expect(t *testing.T, address string, passes bool) {
	t.Helper()
	for end := time.Now().Add(30 * time.Second); (exec.Command("sh", "testdata/box.sh", "passes", b.dir,
		address).Run() == nil) != passes; {
		if time.Now().After(end) {
			t.Fatalf("packets to %s pass: %v, want %v", address, !passes, passes)
		}
	}
}

func TestARealFirewallAndARealRouterBlockAndLetGo(t *testing.T) {
	for kind, profile := range map[string]string{"firewall": "nftables", "router": "ios"} {
		t.Run(kind, func(t *testing.T) {
			b, s := newBox(t, kind, 100), newSite(t)
			v := Device{Profile: profile, Access: b.Access, DryRun: true}
			v.Fingerprint = ""
			v = s.add(kind, v)
			if o := s.reaches(s.ask(plan.Block, attacker, time.Hour),
				Failed); !strings.Contains(o.LastError, b.Fingerprint) {
				t.Errorf("an unknown host key: %s", o.LastError)
			}
			v.Fingerprint = b.Fingerprint
			v = s.add(kind, v)
			if o := s.reaches(s.ask(plan.Block, attacker, time.Hour),
				Tried); !slices.ContainsFunc(o.Exchanges, func(e driver.Exchange) bool { return e.Dry }) {
				t.Errorf("a dry order shows %v", o.Exchanges)
			}
			b.expect(t, attacker, true)

			v.DryRun = false
			s.add(kind, v)
			neighbour := attacker + "9"
			s.reaches(s.ask(plan.Block, neighbour, time.Hour), Active)
			b.expect(t, attacker, true)
			id := s.reaches(s.ask(plan.Block, attacker, time.Hour), Active).ID
			b.expect(t, attacker, false)
			s.lift(id)
			s.reaches(id, Ended)
			b.expect(t, attacker, true)
			b.expect(t, neighbour, false)
		})
	}
}

func TestAnActThatLocksUsOutIsTakenBack(t *testing.T) {
	b, s := newBox(t, "firewall", 1), newSite(t)
	s.add("border", Device{Profile: "nftables", Access: b.Access})
	s.reaches(s.ask(plan.Isolate, server, time.Hour), Failed)
	s.wasTold(1, `do "nft -f -`)
	b.expect(t, server, true)
}

func TestAScriptActs(t *testing.T) {
	s, dir := newSite(t), t.TempDir()
	s.add("own", Device{
		Profile: "script",
		Access:  driver.Access{Address: must(filepath.Abs("testdata/script.sh")), User: dir, Secret: "hush"},
	})
	o := s.reaches(s.ask(plan.Block, attacker, time.Hour), Active)
	if said := fmt.Sprint(o.Exchanges); len(must(os.ReadDir(dir))) != 1 ||
		!strings.Contains(said, "logged in with ***") {
		t.Errorf("it has said %s", said)
	}
	s.lift(o.ID)
	if s.reaches(o.ID, Ended); len(must(os.ReadDir(dir))) != 0 {
		t.Error("it is not undone")
	}
}

// BenchmarkDevices times a block from its decision, and its undoing from its end, with a restart between the two.
func BenchmarkDevices(b *testing.B) {
	for kind, profile := range map[string]string{"firewall": "nftables", "router": "ios"} {
		b.Run(kind, func(b *testing.B) {
			device, s := newBox(b, kind, 1e6), newSite(b)
			s.add(kind, Device{Profile: profile, Access: device.Access})
			var block, undo time.Duration
			for b.Loop() {
				id := s.reaches(s.ask(plan.Block, attacker, 5*time.Second), Active).ID
				s.stop()
				s.start(s.cfg)
				o := s.reaches(id, Ended)
				block, undo = max(block, o.Began.Sub(o.Decided)), max(undo, o.Ended.Sub(o.Until))
			}
			b.ReportMetric(block.Seconds(), "s/slowest-block")
			b.ReportMetric(undo.Seconds(), "s/slowest-undo")
		})
	}
}
