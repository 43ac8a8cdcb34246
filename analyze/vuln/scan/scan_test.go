package scan

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"fengsui/analyze/document"
	"fengsui/analyze/vuln"
	"fengsui/internal/testenv"
)

// shared finds samples in the test data.
func shared(t *testing.T, glob string) []string {
	t.Helper()
	dir := testenv.Data(t, "vulnscan")
	names, _ := filepath.Glob(filepath.Join(dir, glob))
	if names == nil {
		t.Fatalf("no %s in %s", glob, dir)
	}
	return names
}

func content(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

var update = flag.Bool("update", false, "write the golden files anew")

func golden(t *testing.T, name, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(name, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got != string(content(t, name)) {
		t.Errorf("%s differs; look at it with -update and git diff. Got:\n%s", name, got)
	}
}

func variants(t testing.TB) []txtar.File {
	return txtar.Parse(content(t, "testdata/variants.txtar")).Files
}

// entries is what stands once in a report for each finding, so that they can be counted without any reader. SSLyze has
// none: it does not judge.
var entries = map[string]string{
	"acunetix": `<ReportItem |"LookupId"`,
	"masscan":  `"open"`,
	"nessus":   `<ReportItem |(?m)^\d+,`,
	"nexpose":  `<test |<endpoint `,
	"nikto":    `<item `,
	"nmap":     `<state state="open"|<elem key="id">`,
	"nuclei":   `"template(ID|-id)"`,
	"openvas":  `<nvt |(?m)^[\d.]*,[\w.-]*,\d*,\w*,[\d.]+,`,
	"qualys":   `(?m)^"\d+\.`,
	"testssl":  `,"443",`,
	"trivy":    `"VulnerabilityID"`,
	"wpscan":   `"title"|"to_s"`,
	"zap":      `<alertitem>`,
}

func TestEveryReportIsRead(t *testing.T) {
	var report strings.Builder
	for _, name := range shared(t, "*/*") {
		data, tool := content(t, name), filepath.Base(filepath.Dir(name))
		r, err := Read(bytes.NewReader(data))
		if err != nil {
			t.Fatal(name, err)
		}
		if len(data) > 0 && r.Tool != tool {
			t.Errorf("%s is taken for %s", name, r.Tool)
		}
		if entry := entries[tool]; entry != "" {
			if want := len(regexp.MustCompile(entry).FindAll(data, -1)); len(r.Findings) != want {
				t.Errorf("%s: %d findings, want %d", name, len(r.Findings), want)
			}
		}
		severities := map[vuln.Severity]int{}
		for _, f := range r.Findings {
			severities[f.Severity]++
		}
		fmt.Fprintf(&report, "%s/%s: %d hosts, %d findings %v, %d weaknesses\n", tool, filepath.Base(name),
			len(r.Hosts), len(r.Findings), severities, len(vuln.Merge(r.Findings)))
		printLosses(&report, r)
	}
	golden(t, "testdata/samples.golden", report.String())
}

func printLosses(b *strings.Builder, r *Report) {
	for _, l := range r.Losses {
		fmt.Fprintf(b, "  %d %s: %s\n", l.Count, l.What, l.Why)
	}
	if r.Complete() != nil {
		fmt.Fprintln(b, "  no retest")
	}
}

func TestOtherFormsOfTheTools(t *testing.T) {
	var report strings.Builder
	for _, v := range variants(t) {
		r, err := Read(bytes.NewReader(v.Data))
		if err != nil || !strings.HasPrefix(v.Name, r.Tool+":") || strings.Contains(fmt.Sprint(r), "hunter2") {
			t.Fatalf("%s: %v, %v", v.Name, r, err)
		}
		fmt.Fprintln(&report, "==", v.Name)
		for _, f := range r.Findings {
			fmt.Fprintf(&report, "%s(%s) %d/%s %s %s %q %v %v\n", f.Host.Address, f.Host.Name, f.Port, f.Protocol,
				f.Status, f.Severity, f.Title, f.Score, append(f.IDs, f.CWEs...))
		}
		printLosses(&report, r)
	}
	golden(t, "testdata/variants.golden", report.String())
}

func TestHostsThatWereNotReachedAreNotCovered(t *testing.T) {
	r, err := Read(strings.NewReader("IP,IP Status,QID\n192.0.2.1,hosts not scanned\n\"192.0.2.2, 192.0.2.3\",No vulnerabilities match your filters\n"))
	if err != nil || fmt.Sprint(r.Hosts) != "[192.0.2.2 192.0.2.3]" {
		t.Errorf("%v, %v", r, err)
	}
}

func TestOtherFilesAreNotCleanReports(t *testing.T) {
	for _, text := range []string{
		`{"a":1}`, `{"export":1}`, `{"alerts":[]}`, `["a"]`, "<report><a/></report>",
		"<document/>", "<scan/>", "<html/>", "a,b\n1,2", "# a note",
	} {
		if _, err := Read(strings.NewReader(text)); !errors.Is(err, ErrUnknown) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestASmallReportCannotMeanGigabytes(t *testing.T) {
	text := `<NexposeReport><nodes><node><tests>` + strings.Repeat(`<test id="a" status="potential"/>`, 2100) +
		`</tests></node></nodes><VulnerabilityDefinitions>` +
		`<vulnerability id="a"><description>` + strings.Repeat("x", 1<<19) +
		`</description></vulnerability></VulnerabilityDefinitions></NexposeReport>`
	if _, err := Read(strings.NewReader(text)); !errors.Is(err, document.ErrTooLarge) {
		t.Error(err)
	}
}

func FuzzRead(f *testing.F) {
	for _, v := range variants(f) {
		f.Add(v.Data)
	}
	f.Add([]byte("IP地址,端口,漏洞名称,风险等级\n10.1.0.1-3,80、443,弱口令,高\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if r, err := Read(bytes.NewReader(data)); err == nil {
			if _, err := json.Marshal([]any{r, r.Findings, vuln.Merge(r.Findings)}); err != nil {
				t.Error(err)
			}
		}
	})
}
