package integration

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs/tail"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/privacy/privacytest"
	"fengsui/node/siem/search/searchmod"
)

// passwordRule matches only if detection reads the password itself.
const passwordRule = `title: Default password
logsource: {product: linux, category: process_creation}
detection:
  command: {CommandLine|contains: 'sshpass -p Zq7#wK 9!vX'}
  condition: command
level: high
`

// passwordRecords is what auditd writes for: sshpass -p 'Zq7#wK 9!vX' ssh web
const passwordRecords = `type=SYSCALL msg=audit(TIME.1:7): arch=c000003e syscall=59 success=yes pid=9 exe="/usr/bin/sshpass"
type=EXECVE msg=audit(TIME.1:7): argc=5 a0="sshpass" a1="-p" a2=5A713723774B2039217658 a3="ssh" a4="web"
type=PROCTITLE msg=audit(TIME.1:7): proctitle=73736870617373002D70005A713723774B20392176580073736800776562
`

func TestNoPartOfAPasswordIsInASearchAnExportOrAnAlert(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a node with its engines")
	}
	t.Parallel()
	w := newWorld(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	w.engine = []string{self, engineWord}
	n := w.add("440106", "n1", "")
	dir := t.TempDir()
	in := tail.New()
	in.Paths = []string{filepath.Join(dir, "app.log"), filepath.Join(dir, "audit.log")}
	writeFile := func(path, text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	random := rand.New(rand.NewPCG(6, 6))
	var samples []privacytest.Sample
	var lines strings.Builder
	for i, form := range privacytest.Forms() {
		samples = append(samples, form.Generate(random))
		fmt.Fprintf(&lines, "%s web1 portal: sample%dx %s\n", time.Now().Format(time.RFC3339), i, samples[i].Line)
	}
	writeFile(in.Paths[0], lines.String())
	writeFile(in.Paths[1], "")
	n.cfg.Inputs = []config.Input{{Name: "app", Type: "file", Run: in}}
	n.start()
	policy := api.PolicyRequest{Kind: "sigma", Name: "password", Body: []byte(passwordRule)}
	if _, err := n.IssuePolicy(t.Context(), policy); err != nil {
		t.Fatal(err)
	}
	n.applied("sigma", "password", 1, "applied", "440106/n1")
	writeFile(in.Paths[1], strings.ReplaceAll(passwordRecords, "TIME", fmt.Sprint(time.Now().Unix())))

	request := api.QueryRequest{Expr: "*", Store: "logs", Limit: 200, Deadline: 20 * time.Second}
	var found api.QueryResult
	var alerts string
	w.until("the lines and the alert", func() error {
		found, err = n.queryInTime(request)
		page, alertsErr := n.Alerts(t.Context(), api.AlertFilter{Limit: 100})
		alerts = fmt.Sprint(page.Alerts)
		wantEvents := len(samples) + strings.Count(passwordRecords, "\n")
		if len(found.Events) < wantEvents || !strings.Contains(alerts, "Default password") {
			return errors.Join(err, alertsErr, fmt.Errorf("got %d events and the alerts %s", len(found.Events), alerts))
		}
		return nil
	})
	var file strings.Builder
	export := searchmod.ExportEventsRequest{QueryRequest: request, Format: "jsonl"}
	if err := searchmod.ExportEvents(t.Context(), n.Client, export, &file); err != nil {
		t.Fatal(err)
	}
	shown := strings.Split(file.String(), "\n")
	for _, e := range found.Events {
		shown = append(shown, fmt.Sprint(e))
	}
	for i, sample := range samples {
		checkSampleIsHidden(t, sample, fmt.Sprintf("sample%dx", i), shown)
	}
	all := alerts + strings.Join(shown, "\n")
	for _, part := range []string{"Zq7#", "9!vX", "5A713723", "39217658"} {
		if at := strings.Index(all, part); at >= 0 {
			t.Errorf("got %s, want no %s", all[max(0, at-200):at+len(part)], part)
		}
	}
}

// checkSampleIsHidden checks the two rows of shown that have the label: the one found and the one exported.
func checkSampleIsHidden(t *testing.T, sample privacytest.Sample, label string, shown []string) {
	t.Helper()
	rows := 0
	for _, row := range shown {
		if !strings.Contains(row, label) {
			continue
		}
		rows++
		if part := sample.FindPart(row, sample.Frame); part != "" {
			t.Errorf("%s\n got %s\nwant no %q", sample.Line, row, part)
		}
	}
	if rows != 2 {
		t.Errorf("got %d rows for %s, want 2", rows, sample.Line)
	}
}
