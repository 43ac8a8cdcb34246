package e2e

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"fengsui/internal/testenv"
)

// takeOverLimit is how soon the other nodes must commit again.
const takeOverLimit = 45 * time.Second

// diskLab is a province, a city of three nodes and a county, as processes in namespaces of their own. The city's first
// node has a file system to itself, which also holds its log.
type diskLab struct {
	t      *testing.T
	dir    string
	holder string // the process that keeps the namespaces
	nodes  []string
	alerts int
	// release thaws the file system and ends the holder.
	release func()
}

var cityNodes = []string{"n1", "n2", "n3"}

func newDiskLab(t *testing.T) *diskLab {
	program := needs(t, "E2E_BINARY")
	testenv.Root(t)
	testenv.Programs(t, "unshare", "nsenter", "fsfreeze", "mkfs.ext4", "ip", "nft", "curl")
	l := &diskLab{t: t, dir: t.TempDir()}
	if err := os.Symlink(program, filepath.Join(l.dir, "fengsui")); err != nil {
		t.Fatal(err)
	}
	l.openNamespaces()
	l.start("province", "--site 440000 --node n1")
	l.must("./fengsui site invite 440100 --approve --data province >token")
	l.start("n1", "--invite token --node n1 --enforce nftables")
	for _, name := range cityNodes[1:] {
		l.must("./fengsui node invite " + name + " --data n1 >token")
		l.start(name, "--invite token")
	}
	l.waitFor("./fengsui node status --data n1", `(?s)n2 +\S+ +yes +yes.*n3 +\S+ +yes +yes`)
	l.must("./fengsui site invite 440106 --approve --data n1 >token")
	l.start("county", "--invite token --node n1")
	l.must("echo '" + numberedRule + "' | ./fengsui policy issue ruleset numbered - --data province")
	for _, name := range l.nodes {
		l.waitFor("./fengsui node status --data "+name, "detection +1 signatures")
	}
	return l
}

// openNamespaces starts a process that thaws the file system when its input ends, however the test has ended.
func (l *diskLab) openNamespaces() {
	holder := exec.Command("unshare", "--net", "--mount", "bash", "-ec", `ip link set lo up
		truncate -s 4G disk.img; mkfs.ext4 -qF disk.img; mkdir n1; mount -o loop disk.img n1
		echo $$; read -r || true; fsfreeze -u n1 2>/dev/null || true`)
	holder.Dir = l.dir
	holder.Stderr = os.Stderr
	holder.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // an interrupt must not reach it
	input, _ := holder.StdinPipe()                           // fails only on a command that has started
	output, _ := holder.StdoutPipe()
	if err := holder.Start(); err != nil {
		l.t.Fatal(err)
	}
	l.release = sync.OnceFunc(func() {
		if l.t.Failed() && len(l.nodes) > 0 {
			logs, _ := l.try("tail -n 15 */own.log")
			l.t.Log(logs)
		}
		_, _ = input.Close(), holder.Wait()
	})
	l.t.Cleanup(l.release)
	pid, err := bufio.NewReader(output).ReadString('\n')
	if err != nil {
		l.t.Fatal("the file system was not mounted:", err)
	}
	l.holder = strings.TrimSpace(pid)
}

func (l *diskLab) enter(script string) []string {
	return []string{
		"nsenter", "--net", "--mount", "--target", l.holder, "env", "--chdir", l.dir, "FENGSUI_LANG=en", "bash", "-ec", script,
	}
}

// start enrols and runs a node. The last digit of its ports is the number of nodes before it.
func (l *diskLab) start(name, flags string) {
	l.must(fmt.Sprintf("./fengsui node init --data %s %s --builtin=false --listen 127.0.0.1:2300%[3]d "+
		"--set metrics.listen=127.0.0.1:2400%[3]d", name, flags, len(l.nodes)))
	line := l.enter(fmt.Sprintf("exec ./fengsui node run --data %[1]s 2>%[1]s/own.log", name))
	node := exec.Command(line[0], line[1:]...)
	node.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	testenv.StartKillable(l.t, node)
	l.t.Cleanup(l.release) // runs before the kill, because a process that waits for a frozen disk cannot exit
	l.nodes = append(l.nodes, name)
	l.waitFor("./fengsui node status --data "+name, `leader n\d`)
}

func (l *diskLab) try(script string) (string, error) { return run(l.enter(script)...) }

func (l *diskLab) must(script string) string {
	l.t.Helper()
	out, err := l.try(script)
	if err != nil {
		l.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return out
}

// waitFor repeats a script until its output matches. Its exit code is ignored, because doctor's tells of its findings.
func (l *diskLab) waitFor(script, pattern string) {
	l.t.Helper()
	for began := time.Now(); ; <-time.After(500 * time.Millisecond) {
		out, err := l.try(script)
		if regexp.MustCompile(pattern).MatchString(out) {
			l.t.Logf("%.1fs %s", time.Since(began).Seconds(), script)
			return
		}
		if time.Since(began) > patience/2 {
			l.t.Fatalf("%s does not print %q: %v\n%s", script, pattern, err, out)
		}
	}
}

// raiseAlerts raises one numbered alert on each of the nodes.
func (l *diskLab) raiseAlerts(nodes ...string) {
	l.t.Helper()
	for _, name := range nodes {
		l.alerts++
		file := filepath.Join(l.dir, fmt.Sprintf("alert-%d.pcap", l.alerts))
		if err := os.WriteFile(file, buildNumberedCapture(l.alerts), 0o600); err != nil {
			l.t.Fatal(err)
		}
		l.must("./fengsui capture replay " + file + " --data " + name)
	}
}

// waitForAlerts waits until a node has each numbered alert once.
func (l *diskLab) waitForAlerts(node string) {
	l.t.Helper()
	var want strings.Builder
	for number := 1; number <= l.alerts; number++ {
		fmt.Fprintf(&want, "198.51.100.%d\n", number)
	}
	l.waitFor("./fengsui alert list sid=9100001 --all --data "+node+` | grep -oP '^.*?\K198\.51\.100\.\d+' | sort -V`,
		"^"+want.String()+"$")
}

// checkTakeOver checks that the city commits again in time, after its leader n1 has become useless.
func (l *diskLab) checkTakeOver(fault func()) {
	l.t.Helper()
	l.waitFor("./fengsui node status --data n2", "leader n1")
	l.raiseAlerts("n1", "county")
	l.waitForAlerts("province")
	fault()
	began := time.Now()
	l.raiseAlerts("county", "n2")
	l.waitFor("echo ip 45.33.10.7 | ./fengsui policy issue indicators trial - --data n2 && echo committed", "(?m)^committed")
	l.waitForAlerts("n3")
	l.t.Logf("the other two have committed after %.1f s", time.Since(began).Seconds())
	if time.Since(began) > takeOverLimit {
		l.t.Errorf("that is more than %v", takeOverLimit)
	}
	l.waitForAlerts("province")
}

// checkReturn checks that n1 has come back by itself, and that nothing was lost.
func (l *diskLab) checkReturn() {
	l.t.Helper()
	l.waitFor("./fengsui node status --data n1", `(?s)state +running.*leader n[23]`)
	l.waitFor("./fengsui node status --data n1", "1 indicators")
	l.waitFor("./fengsui node status --data n2", `n1 +\S+ +yes +yes`)
	l.raiseAlerts("n1", "county")
	for _, name := range append(cityNodes, "province") {
		l.waitForAlerts(name)
	}
}

func TestDiskOfTheLeaderFreezes(t *testing.T) {
	l := newDiskLab(t)
	l.must("echo 91.200.13.7 | ./fengsui policy issue blocklist urgent - --data province")
	l.waitFor("nft list ruleset", `91\.200\.13\.7`)
	l.must(`./fengsui capture add lo 'filter=udp port 40001' --data n1
		./fengsui input add syslog name=devices listen=127.0.0.1:25003 --data n3
		echo '<14>before the freeze' >/dev/udp/127.0.0.1/25003`)
	l.waitFor("ls n1/copies/n3", `\.logs`)
	l.checkTakeOver(func() { l.must("fsfreeze -f n1; echo '<14>in the freeze' >/dev/udp/127.0.0.1/25003") })
	l.waitFor("ls n2/copies/n3", `\.logs`)
	l.must("echo numbered-alert >/dev/udp/127.0.0.1/40001")
	l.waitFor("./fengsui alert list sid=9100001 --all --data province", `127\.0\.0\.1`)
	for _, script := range []string{
		"./fengsui node status --data n1", "./fengsui node status --data n2", "./fengsui node status --data n3",
		"./fengsui doctor --data n1", "./fengsui doctor --data n2",
		"curl -s http://127.0.0.1:24001/healthz", "curl -s http://127.0.0.1:24002/healthz",
		"./fengsui topology actions --data n2", "./fengsui topology actions --data province",
	} {
		l.waitFor(script, `the disk of node n1 does not answer \(.*n1\)`)
	}
	l.waitFor("curl -s -m 10 http://127.0.0.1:24001/metrics", "fengsui_disk_state 2")
	l.waitFor("nft list ruleset", `91\.200\.13\.7`)
	l.must("fsfreeze -u n1")
	l.checkReturn()
	l.waitFor("./fengsui topology actions --data province | grep -c 'disk of node'", "^0")
}

func TestDiskOfTheLeaderTurnsReadOnly(t *testing.T) {
	l := newDiskLab(t)
	// This is what ext4 does after an error of its disk.
	l.checkTakeOver(func() { l.must("mount -o remount,abort n1") })
	for _, script := range []string{
		"./fengsui node status --data n1", "./fengsui node status --data n2", "./fengsui topology actions --data province",
	} {
		l.waitFor(script, `the disk of node n1 refuses writes`)
	}
}

func TestPausedLeaderResumes(t *testing.T) {
	l := newDiskLab(t)
	pid := strconv.Itoa(l.readStatus("n1").PID)
	l.checkTakeOver(func() { l.must("kill -STOP " + pid) })
	l.must("kill -CONT " + pid)
	l.checkReturn()
	l.waitFor("grep -c 'state of the disk' n1/own.log", "^0")
}

type nodeStatus struct {
	PID     int
	Cluster struct {
		Leader string
		Index  uint64 `json:"applied_index"`
		Term   uint64 `json:"applied_term"`
	}
	Pipeline struct{ Committed uint64 }
}

func (l *diskLab) readStatus(node string) (s nodeStatus) {
	l.t.Helper()
	if err := json.Unmarshal([]byte(l.must("./fengsui node status --json --data "+node)), &s); err != nil {
		l.t.Fatal(err)
	}
	return s
}

// TestBusyDiskCausesNoElection floods the leader with alerts, while other writers keep its file system as busy as they can.
func TestBusyDiskCausesNoElection(t *testing.T) {
	duration, err := time.ParseDuration(needs(t, "E2E_FLOOD"))
	if err != nil {
		t.Fatal(err)
	}
	l := newDiskLab(t)
	l.writeFlood("flood.pcap")
	before := l.readStatus("n1")
	loads := []string{
		"dd if=/dev/zero of=n1/bulk bs=1M count=512 conv=fsync status=none",
		"dd if=/dev/zero of=n1/small bs=4k count=2000 oflag=dsync status=none",
		"./fengsui capture replay flood.pcap --speed 0 --wait --data n1",
		"./fengsui capture replay flood.pcap --speed 0 --wait --data county",
	}
	ended := make(chan error, len(loads))
	for _, load := range loads {
		line := l.enter(fmt.Sprintf("while ((SECONDS < %.0f)); do %s >/dev/null; done", duration.Seconds(), load))
		go func() {
			out, err := exec.CommandContext(t.Context(), line[0], line[1:]...).CombinedOutput()
			if err != nil {
				err = fmt.Errorf("%s: %w\n%s", load, err, out)
			}
			ended <- err
		}()
	}
	for range loads {
		if err := <-ended; err != nil {
			t.Fatal(err)
		}
	}
	after := l.readStatus("n1")
	t.Logf("in %v: %d log entries, %d records of the leader, term %d to %d", duration, after.Cluster.Index-before.Cluster.Index,
		after.Pipeline.Committed-before.Pipeline.Committed, before.Cluster.Term, after.Cluster.Term)
	if before.Cluster.Term == 0 || after.Cluster.Term != before.Cluster.Term || after.Cluster.Leader != "n1" {
		t.Errorf("the cluster is %+v, and was %+v", after.Cluster, before.Cluster)
	}
	if committed := after.Pipeline.Committed - before.Pipeline.Committed; committed < floodPackets {
		t.Errorf("the leader has committed %d records, want at least %d", committed, floodPackets)
	}
	l.waitFor("grep -c 'state of the disk' n1/own.log", "^0")
}

const floodPackets = 250

// writeFlood writes a capture with one alert from each of many addresses.
func (l *diskLab) writeFlood(name string) {
	const fileHeaderBytes = 24
	capture := buildNumberedCapture(1)
	for number := 2; number <= floodPackets; number++ {
		capture = append(capture, buildNumberedCapture(number)[fileHeaderBytes:]...)
	}
	if err := os.WriteFile(filepath.Join(l.dir, name), capture, 0o600); err != nil {
		l.t.Fatal(err)
	}
}
