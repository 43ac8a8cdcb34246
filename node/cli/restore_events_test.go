package cli

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/node/infra/sampledata"
)

// A county and its city each open an incident on an alert of the county. The county's disk is then deleted, and nobody
// has asked for a backup.
func TestLogsAndEvidenceOutliveTheCountysDisk(t *testing.T) {
	if testing.Short() {
		t.Skip("starts processes")
	}
	t.Parallel()
	keeper, err := net.ListenPacket("udp", "127.0.0.1:0") // the nodes take its port on other loopback addresses
	if err != nil {
		t.Fatal(err)
	}
	defer keeper.Close()
	dir, err := os.MkdirTemp("", "fs") // short, for the sockets
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	l := restoreLab{t, dir, strconv.Itoa(keeper.LocalAddr().(*net.UDPAddr).Port)}

	l.must("city", "node init --site 440100 --node n1 --listen 127.6.9.1:{P} --builtin=false")
	l.start("city")
	l.must("city", "site invite 440106 --approve > invite")
	shown := l.must("county", "node init --invite @invite --listen 127.6.9.2:{P} --builtin=false --set backup.every=2s")
	l.write("key", regexp.MustCompile(`([A-Z2-7]{5}-){10}[A-Z2-7]{5}`).FindString(shown))
	kill := l.start("county")

	var logs strings.Builder
	for _, daysAgo := range []int{150, 30, 0} {
		at := time.Now().AddDate(0, 0, -daysAgo).Format(time.RFC3339)
		fmt.Fprintf(&logs, "<38>1 %s web01 app - - - precious line %d\n", at, daysAgo)
	}
	l.write("app.log", logs.String())
	l.write("sample.rules", string(sampledata.Rules()))
	l.write("sample.pcap", string(sampledata.Capture()))
	l.must("county", "input add file name=app paths=@app.log")
	l.must("county", "policy issue ruleset base @sample.rules")
	l.prints("county", "policy status ruleset base", "applied")
	l.must("county", "capture replay @sample.pcap --speed 0 --wait")
	l.prints("county", "triage list --json", `"id"`)
	var group struct{ ID string }
	if err := json.NewDecoder(strings.NewReader(l.must("county", "triage list --json"))).Decode(&group); err != nil {
		t.Fatal(err)
	}
	l.prints("city", "triage list --json", group.ID)
	incidents := map[string]string{"county": "440106", "city": "440100"}
	for node, site := range incidents {
		opened := l.must(node, "incident open intrusion --json --group "+group.ID)
		incidents[node] = regexp.MustCompile(site + `-\d+-\d+`).FindString(opened)
	}
	for node, number := range incidents {
		l.prints(node, "incident show --json "+number, group.ID+`\.evidence","sm3":[^}]*\},"site":"\d+","here":true`)
	}
	l.prints("county", "audit list --limit 100", incidents["city"])
	showEvidence := "triage evidence " + group.ID + " --reason test --json"
	digest := regexp.MustCompile(`"sm3": ?"[0-9a-f]{64}"`).FindString(l.must("county", showEvidence))
	if digest == "" {
		t.Fatal("got evidence without a digest, want packets")
	}
	const countLogs = "query precious --in logs --since 4800h --count --partial"
	const countFlows = "query * --in events --since 4800h --count --partial"
	l.prints("county", countLogs, `(?m)^3$`)
	l.prints("county", countFlows, `(?m)^[1-9]`)

	// The second copy from now on follows a backup of the ledger that has all of the above.
	for range 2 {
		since := time.Now()
		l.until(func() []string {
			var status struct {
				Events struct {
					BackedUp time.Time `json:"backed_up"`
				}
			}
			out := l.must("county", "node status --json")
			if err := json.Unmarshal([]byte(out), &status); err != nil || status.Events.BackedUp.Before(since) {
				return []string{fmt.Sprintf("got %s, %v, want a backup of events after %v", out, err, since)}
			}
			return nil
		})
	}
	kill()
	l.until(func() []string { // the engines may still be writing
		if err := os.RemoveAll(filepath.Join(dir, "county")); err != nil {
			return []string{err.Error()}
		}
		return nil
	})
	l.write("app.log", logs.String()+"precious line from after the backup\n")

	said := l.must("anew", "node restore --from @city/backups/440106 --key @key --node n2")
	if !strings.Contains(said, "days restored: 3 of logs") || strings.Contains(said, "- events:") {
		t.Errorf("got %s, want three days of logs, and no events missing", said)
	}
	l.start("anew")
	l.prints("anew", countLogs, `(?m)^4$`)
	l.prints("anew", countFlows, `(?m)^[1-9]`)
	l.prints("anew", showEvidence, digest)
	l.prints("city", showEvidence, digest)
}
