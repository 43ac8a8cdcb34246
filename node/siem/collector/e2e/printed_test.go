package e2e_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// printedLines is how many lines each sender of the manual is given.
const printedLines = 200

// manual is docs/en/senders.md and a node with the inputs that it prints.
type manual struct {
	*node
	page, root string
}

func openManual(t *testing.T) *manual {
	program(t)
	page, err := os.ReadFile("../../../../docs/en/senders.md")
	if err != nil {
		t.Fatal(err)
	}
	m := &manual{page: string(page)}
	inputs := strings.TrimPrefix(m.block(t, "Configuring senders"), "inputs:\n")
	inputs = regexp.MustCompile(`0\.0\.0\.0:\d+`).ReplaceAllString(inputs, "127.0.0.1:0")
	m.node = open(t, strings.Replace(inputs, ": tokens", ": "+write(t, "tokens", "TOKEN web01\n", 0o600), 1))
	root, err := exec.Command(m.binary, "site", "root", "--data", m.data).Output()
	if err != nil {
		t.Fatal("site root: ", err)
	}
	m.root = write(t, "root.pem", string(root), 0o600)
	return m
}

// block returns the first code block under a heading.
func (m *manual) block(t *testing.T, heading string) string {
	t.Helper()
	found := regexp.MustCompile("(?s)# " + regexp.QuoteMeta(heading) +
		"\n.*?```\\w*\n(.*?)```").FindStringSubmatch(m.page)
	if found == nil {
		t.Fatalf("the page has no code under %q", heading)
	}
	return found[1]
}

// prepare writes lines with a word into dir/app.log, and returns the block under a heading with this test's addresses
// and paths.
func (m *manual) prepare(t *testing.T, heading, word string) (text, dir string) {
	t.Helper()
	var lines []byte
	for i := range printedLines {
		lines = fmt.Appendf(lines, "%s n%d 用户登录失败\n", word, i)
	}
	dir = filepath.Dir(write(t, "app.log", string(lines), 0o600))
	return strings.NewReplacer("10.20.6.11", "127.0.0.1", "20514", m.port("relp"), "6514", m.port("tls"),
		"9200", m.port("http"), "2055", m.port("flows"),
		"/etc/ssl/fengsui.pem", m.root, "/var/log/app", dir,
		"/var/lib/syslog-ng", dir).Replace(m.block(t, heading)), dir
}

// await returns the events that match a filter as soon as there are enough of them.
func (m *manual) await(t *testing.T, filter string, least int) (events []string) {
	t.Helper()
	wait(t, "events with "+filter, func() error {
		out, err := exec.Command(m.binary, "store", "tail", "--data", m.data, "--last", "1000000", "--stop",
			"--json", filter).Output()
		if n := bytes.Count(out, []byte("\n")); err == nil && n < least {
			return fmt.Errorf("%d of %d have arrived", n, least)
		}
		events = strings.Split(strings.TrimSpace(string(out)), "\n")
		return err
	})
	return events
}

// once checks that each line of prepare has arrived once.
func (m *manual) once(t *testing.T, word string) {
	t.Helper()
	events := m.await(t, word, printedLines)
	all := strings.Join(events, "\n")
	for i := range printedLines {
		if len(events) != printedLines || !strings.Contains(all, fmt.Sprintf("%s n%d 用户登录失败", word, i)) {
			t.Fatalf("%d events for %d lines, or line %d is missing; the first is %s", len(events), printedLines, i,
				events[0])
		}
	}
}

// TestPrintedSenders runs the manual's configurations for the senders that Debian has.
func TestPrintedSenders(t *testing.T) {
	m := openManual(t)
	rsyslog := func(t *testing.T, config, dir string) {
		server := testenv.Unpacked(t, "rsyslog")
		modules, _ := filepath.Glob(string(server) + "/usr/lib/*/rsyslog")
		config = fmt.Sprintf("global(workDirectory=%q net.enableDNS=\"off\")\nmodule(load=\"imfile\")\ninput(type=\"imfile\" file=%q tag=\"app:\")\n%s",
			dir, dir+"/app.log", config)
		run(t,
			"rsyslogd", server.Command("rsyslogd", "-n", "-M", strings.Join(modules, ":")+"/",
				"-f", write(t, "rsyslog.conf", config, 0o600), "-i", dir+"/pid"))
	}
	for _, way := range []string{"RELP", "TCP", "Elasticsearch"} {
		t.Run("rsyslog "+way, func(t *testing.T) {
			config, dir := m.prepare(t, "rsyslog: "+way, "by"+way)
			rsyslog(t, config, dir)
			m.once(t, "by"+way)
		})
	}
	t.Run("rsyslog with its defaults, a document a request", func(t *testing.T) {
		config, dir := m.prepare(t, "rsyslog: Elasticsearch", "bydefault")
		rsyslog(t, strings.Replace(config, ` template="fengsui" bulkmode="on"`, "", 1), dir)
		m.once(t, "bydefault")
	})
	t.Run("syslog-ng", func(t *testing.T) {
		server := testenv.Unpacked(t, "syslog-ng-http")
		config, dir := m.prepare(t, "syslog-ng", "byng")
		config = fmt.Sprintf(
			"@version: 3.38\noptions { use-dns(no); };\nsource s_src { file(%q flags(no-parse)); };\n%s",
			dir+"/app.log", config)
		modules, _ := filepath.Glob(string(server) + "/usr/lib/syslog-ng/[0-9]*")
		run(t,
			"syslog-ng",
			server.Command("syslog-ng", "-F", "-e", "--no-caps", "-f", write(t, "syslog-ng.conf", config, 0o600),
				"-R", dir+"/persist", "-p", dir+"/pid", "-c", dir+"/control",
				"--module-path", strings.Join(modules, ":")))
		m.once(t, "byng")
	})
	t.Run("softflowd", func(t *testing.T) {
		server := testenv.Unpacked(t, "softflowd")
		line, _ := m.prepare(t, "softflowd", "")
		line = strings.Replace(line, "-i eth1", "-r ../../../../capture/proto/tftp/testdata/tftp.pcap", 1)
		out, err := exec.CommandContext(t.Context(), server.Runner(), strings.Fields(line)...).CombinedOutput()
		var flows, records int
		_, report, _ := strings.Cut(string(out), "Flows exported: ")
		if _, scan := fmt.Sscanf(report, "%d (%d records)", &flows,
			&records); err != nil || scan != nil || records == 0 {
			t.Fatalf("%v, %v\n%s", err, scan, out)
		}
		if got := m.await(t, "fengsui.collector:=flows", records); len(got) != records {
			t.Errorf("%d events for %d records", len(got), records)
		}
	})
	t.Run("a wrong token is shown", func(t *testing.T) {
		config, dir := m.prepare(t, "rsyslog: Elasticsearch", "refused")
		rsyslog(t, strings.Replace(config, "TOKEN", "mistyped", 1), dir)
		wait(t, "refusal in the status", func() error {
			out, _ := exec.Command(m.binary, "node", "status", "--data", m.data).Output()
			if !regexp.MustCompile(
				`input http refused \d+ requests of 127\.0\.0\.1, such as "\w+ /\S*: 401 a token is wanted`).Match(out) {
				return fmt.Errorf("it says:\n%s", out)
			}
			return nil
		})
	})
}

// TestPrintedPythonClients runs the manual's Python programs with the packages of conda-forge.
func TestPrintedPythonClients(t *testing.T) {
	prefix := os.Getenv("E2E_CONDA")
	if prefix == "" {
		t.Skip("`make e2e NAME=senders` names the folder for the clients")
	}
	python := filepath.Join(prefix, "bin", "python")
	if _, err := os.Stat(python); err != nil {
		testenv.Programs(t, "micromamba")
		command(t, "micromamba", "create", "-y", "-p", prefix, "-c", "conda-forge", "elasticsearch",
			"opentelemetry-sdk", "opentelemetry-exporter-otlp-proto-http")
	}
	m := openManual(t)
	for word, heading := range map[string]string{
		"bysdk":    "OpenTelemetry SDK",
		"byclient": "Elasticsearch client for Python",
	} {
		t.Run(heading, func(t *testing.T) {
			text, _ := m.prepare(t, heading, word)
			if word == "byclient" {
				text += `assert client.index(index="logs", document={"message": "byindex"})["result"] == "created"` +
					"\n"
			}
			command(t, python, write(t, "send.py", text, 0o600))
			m.once(t, word)
		})
	}
	if got := m.await(t, "byindex", 1); len(got) != 1 {
		t.Errorf("index() stored %q", got)
	}
}
