package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/internal/testenv"
	"fengsui/node/api"
	"fengsui/node/site/backup"
)

// sharedClock names the one clock of all machines of a setupLab.
const sharedClock = "tree"

// setupLab runs sites that setup has made with its defaults.
type setupLab struct {
	clockLab
	elapsed time.Duration
	kills   map[string]func() // of the running nodes
}

func newSetupLab(t *testing.T) *setupLab {
	return &setupLab{clockLab: newClockLab(t), kills: map[string]func(){}}
}

func (l *setupLab) now() time.Time { return time.Now().Add(l.elapsed) }

// setUp runs setup on a new machine, and leaves its node running. A new site's recovery key goes to the file NODE.key.
func (l *setupLab) setUp(node, flags string) {
	l.Helper()
	host := len(l.kills) + 1
	cmd := l.rawProcess(sharedClock, fmt.Sprintf(
		"setup --foreground --json --data @%s --listen 127.6.10.%d:{P} --console 127.6.11.%[2]d:{P} %s", node, host, flags))
	var log strings.Builder
	cmd.Stderr = &log
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		l.Fatal(err)
	}
	l.kills[node] = testenv.StartKillable(l.T, cmd)
	var result setupResult
	if err := json.NewDecoder(stdout).Decode(&result); err != nil {
		l.kills[node]()
		l.Fatalf("setup of %s has printed no result: %v: %s", node, err, &log)
	}
	l.write(node+".key", result.RecoveryKey)
}

// pass advances the time and the timers of all machines, and waits until each node has a leader again.
func (l *setupLab) pass(d time.Duration) {
	l.Helper()
	l.elapsed += d
	l.clock(sharedClock).Set(l.elapsed)
	l.clock(sharedClock).FireTimers(d)
	for node := range l.kills {
		l.prints(node, "node status --json", `"state":"running"`)
	}
}

func (l *setupLab) passDay() {
	l.Helper()
	for range 6 {
		l.pass(4 * time.Hour)
	}
}

// awaitBackup waits until a directory holds a backup that was begun after a time.
func (l *setupLab) awaitBackup(dir string, since time.Time) {
	l.Helper()
	l.until(func() []string {
		newest, err := backup.Open(filepath.Join(l.dir, dir))
		if err != nil {
			return []string{err.Error()}
		}
		if !newest.At.After(since) {
			return []string{fmt.Sprintf("the newest backup in %s is of %v, want one after %v", dir, newest.At, since)}
		}
		return nil
	})
	if l.Failed() {
		l.FailNow()
	}
}

// addGroup stores something that only a backup brings back, and returns the time by which the site had it.
func (l *setupLab) addGroup(node, name string) time.Time {
	l.Helper()
	l.must(node, "group set "+name+" --role analyst")
	return l.now()
}

func (l *setupLab) readStatus(node string) (status api.Status) {
	l.Helper()
	if err := json.Unmarshal([]byte(l.must(node, "node status --json")), &status); err != nil {
		l.Fatal(err)
	}
	return status
}

// destroy ends nodes without warning, and deletes their data.
func (l *setupLab) destroy(nodes ...string) {
	for _, node := range nodes {
		l.kills[node]()
		delete(l.kills, node)
		l.until(func() []string { // the engines may still be writing
			if err := os.RemoveAll(filepath.Join(l.dir, node)); err != nil {
				return []string{err.Error()}
			}
			return nil
		})
	}
}

// restore makes and starts the node "anew".
func (l *setupLab) restore(flags string) {
	l.Helper()
	out, err := l.rawProcess(sharedClock, "node restore --data @anew --node n9 "+flags).CombinedOutput()
	if err != nil {
		l.Fatalf("node restore: %v: %s", err, out)
	}
	l.kills["anew"] = testenv.StartKillable(l.T, l.rawProcess(sharedClock, "node run --data @anew"))
}

func TestTopSiteFromSetupIsRestoredFromItsOwnBackup(t *testing.T) {
	l := newSetupLab(t)
	l.setUp("top", "--site 440100")
	installed := l.addGroup("top", "first-hour")
	l.pass(15 * time.Minute)
	l.awaitBackup("top.backups", installed)
	changed := l.addGroup("top", "first-day")
	l.passDay()
	l.awaitBackup("top.backups", changed)
	l.destroy("top")

	l.restore("--from @top.backups --key @top.key")
	l.prints("anew", "group list", `(?s)first-day.*first-hour`)
	l.prints("anew", "user list", `admin`)

	// The restored site goes on making backups.
	restored := l.addGroup("anew", "restored")
	l.pass(15 * time.Minute)
	l.awaitBackup("anew.backups", restored)
}

func TestCountyOfThreeNodesFromSetupIsRestoredFromItsParent(t *testing.T) {
	const atCity = "city/backups/440106"
	nodes := []string{"n1", "n2", "n3"}
	l := newSetupLab(t)
	l.setUp("city", "--site 440100")
	l.must("city", "site invite 440106 --approve > n1.token")
	l.setUp("n1", "--invite @n1.token")
	for _, node := range nodes[1:] {
		l.must("n1", fmt.Sprintf("node invite %s > %[1]s.token", node))
		l.setUp(node, "--invite @"+node+".token")
	}
	l.prints("n1", "node status --json", `("voter":true.*){3}`)
	for _, node := range nodes {
		l.write(node+".log", fmt.Sprintf("<38>1 %s web01 app - - - precious%s\n", time.Now().Format(time.RFC3339), node))
		l.must(node, fmt.Sprintf("input add file name=%s paths=@%[1]s.log", node))
		l.awaitLogs(node, "precious"+node, 1)
	}
	installed := l.addGroup("n1", "first-hour")
	l.pass(15 * time.Minute)
	l.awaitBackup(atCity, installed)
	changed := l.addGroup("n1", "first-day")
	l.passDay()
	l.awaitBackup(atCity, changed)
	var leader string
	l.until(func() []string {
		leader = l.readStatus("n1").Cluster.Leader
		if leader == "" || l.readStatus(leader).Events.BackedUp.IsZero() {
			return []string{fmt.Sprintf("the leader %q has not backed up its events", leader)}
		}
		return nil
	})
	l.destroy(nodes...)
	for _, node := range nodes {
		l.write(node+".log", "") // so that only the backup has the lines
	}

	l.restore("--from @" + atCity + " --key @n1.key")
	l.prints("anew", "group list", `(?s)first-day.*first-hour`)
	l.prints("anew", "node status --json", `"connected":true`)
	l.awaitLogs("anew", "precious"+leader, 1)

	restored := l.addGroup("anew", "restored")
	l.pass(25 * time.Hour)
	l.awaitBackup(atCity, restored)
}

func TestNodeBackupWithHoursSetsTheSchedule(t *testing.T) {
	l := newSetupLab(t)
	l.setUp("top", "--site 440100")
	for _, hours := range []string{"0", "-1", "169"} {
		if out, err := l.try("top", "node backup --hours="+hours); err == nil {
			t.Errorf("--hours %s printed %q, want a refusal", hours, out)
		}
	}
	l.prints("top", "node backup --hours 2 --to @disk", `a backup is made every 2 hours, to .*/disk\n`)
	if history := backup.History(filepath.Join(l.dir, "top")); len(history) > 0 {
		t.Errorf("History() = %+v, want no backup yet", history)
	}
	for _, wait := range []time.Duration{15 * time.Minute, 2 * time.Hour, 2 * time.Hour} {
		before := l.now()
		l.pass(wait)
		l.awaitBackup("disk", before.Add(wait/2))
	}
	if manifests, _ := filepath.Glob(filepath.Join(l.dir, "*", "*.backup")); len(manifests) != 3 {
		t.Errorf("the backups are %q, want three", manifests)
	}
}
