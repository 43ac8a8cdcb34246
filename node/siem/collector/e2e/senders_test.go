package e2e_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/simplifiedchinese"

	"fengsui/internal/testenv"
)

// same checks that the bytes a sender was given can be made again from its event.
func same(t *testing.T, e map[string]any, sent string) {
	t.Helper()
	text, _ := e["event.original"].(string)
	if e["log.charset"] == "gb18030" {
		var err error
		if text, err = simplifiedchinese.GB18030.NewEncoder().String(text); err != nil {
			t.Error(err)
		}
	}
	if !strings.Contains(text, sent) {
		t.Errorf("sent %q, found %q in %v", sent, text, e)
	}
}

func gb18030(t *testing.T, s string) string {
	t.Helper()
	out, err := simplifiedchinese.GB18030.NewEncoder().String(s)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// command runs a program to its end.
func command(t *testing.T, name string, args ...string) {
	t.Helper()
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", name, err, out)
	}
}

const syslogInputs = `
  - {type: syslog, name: udp, listen: "127.0.0.1:0"}
  - {type: syslog, name: tcp, listen: "127.0.0.1:0", protocol: tcp}
  - {type: syslog, name: tls, listen: "127.0.0.1:0", protocol: tcp, tls: true}
  - {type: syslog, name: relp, listen: "127.0.0.1:0", protocol: relp}
  - {type: http, name: http, listen: "127.0.0.1:0", tls: false}
`

// TestSyslogSenders plays logger, rsyslog in five ways, and snmptrap.
func TestSyslogSenders(t *testing.T) {
	secrets := write(t, "snmp", "community public\nuser ops SHA-256 authentic-phrase AES private-phrase\n", 0o600)
	n := open(t,
		syslogInputs+"  - {type: agent, tokens_file: "+write(t, "agents", "s3cret web01\n", 0o600)+
			"}\n  - {type: snmptrap, name: trap, listen: \"127.0.0.1:0\", secrets_file: "+secrets+"}\n")

	t.Run("logger", func(t *testing.T) {
		for _, protocol := range []string{"udp", "tcp"} {
			for _, text := range []string{protocol + "wort 用户登录失败", gb18030(t, protocol+"gbwort 用户“张伟”登录失败")} {
				command(t, "logger", "--server", "127.0.0.1", "--port", n.port(protocol), "--"+protocol, "--tag",
					"e2e", text)
				word, _, _ := strings.Cut(text, " ")
				same(t, n.find(t, protocol, word), text)
			}
		}
	})
	t.Run("snmptrap", func(t *testing.T) {
		trap := []string{n.at["trap"], "", "1.3.6.1.6.3.1.1.5.3", "1.3.6.1.2.1.2.2.1.2.7", "s"}
		text := gb18030(t, "trapwort 端口7")
		command(t, "snmptrap", append(append([]string{"-v", "2c", "-c", "public"}, trap...), text)...)
		same(t, n.find(t, "trap", "trapwort"), text)
		command(t,
			"snmptrap", append(append([]string{
				"-v", "3", "-e", "0x8000000001020304", "-u", "ops", "-l", "authPriv",
				"-a", "SHA-256", "-A", "authentic-phrase", "-x", "AES", "-X", "private-phrase",
			}, trap...), "v3wort")...)
		same(t, n.find(t, "trap", "v3wort"), "v3wort")
	})
	t.Run("agent", func(t *testing.T) { agent(t, n) })
	t.Run("rsyslog", func(t *testing.T) { rsyslog(t, n) })
}

// agent runs this program on a host that is no node.
func agent(t *testing.T, n *node) {
	out, err := exec.Command(n.binary, "node", "status", "--data", n.data, "--json").Output()
	var s struct {
		Listen string
		Roots  []struct{ Fingerprint string }
	}
	if err = errors.Join(err, json.Unmarshal(out, &s)); err != nil || len(s.Roots) == 0 {
		t.Fatal("status: ", err)
	}
	dir := t.TempDir()
	text := gb18030(t, "agentwort 用户登录失败")
	if err := os.WriteFile(filepath.Join(dir, "a.log"), []byte(text+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	run(t,
		"agent", exec.Command(n.binary, "agent", "--node", s.Listen, "--site", "440000",
			"--root", s.Roots[0].Fingerprint, "--token-file", write(t, "token", "s3cret\n", 0o600),
			"--data", dir, "--files", dir+"/*.log", "--link", "100"))
	e := n.find(t, "agent", "agentwort")
	same(t, e, text)
	if e["host.name"] != "web01" || e["fengsui.sender"] != filepath.Join(dir, "a.log") {
		t.Errorf("from %v, %v", e["host.name"], e["fengsui.sender"])
	}
}

func rsyslog(t *testing.T, n *node) {
	dir := t.TempDir()
	root, err := exec.Command(n.binary, "site", "root", "--data", n.data).Output()
	if err != nil {
		t.Fatal("site root: ", err)
	}
	config := `global(workDirectory="{dir}" net.enableDNS="off" defaultNetstreamDriverCAFile="{root}")
module(load="imfile" mode="polling" pollingInterval="1")
module(load="omrelp")
module(load="omelasticsearch")
input(type="imfile" file="{dir}/in.log" tag="e2e:")
template(name="doc" type="list" option.jsonf="on") {
  property(outname="@timestamp" name="timereported" dateFormat="rfc3339" format="jsonf")
  property(outname="message" name="msg" format="jsonf")
}
action(type="omfwd" target="127.0.0.1" port="{udp}" protocol="udp")
action(type="omfwd" target="127.0.0.1" port="{tcp}" protocol="tcp" template="RSYSLOG_SyslogProtocol23Format" TCP_Framing="octet-counted")
action(type="omfwd" target="127.0.0.1" port="{tls}" protocol="tcp" StreamDriver="gtls" StreamDriverMode="1" StreamDriverAuthMode="x509/certvalid")
action(type="omrelp" target="127.0.0.1" port="{relp}")
action(type="omelasticsearch" server="127.0.0.1" serverport="{http}" template="doc" searchIndex="logs" searchType="" bulkmode="on")
`
	config = strings.NewReplacer("{dir}", dir, "{root}", write(t, "root.pem", string(root), 0o600),
		"{udp}", n.port("udp"), "{tcp}", n.port("tcp"),
		"{tls}", n.port("tls"), "{relp}", n.port("relp"), "{http}", n.port("http")).Replace(config)
	text := "rswort 防火墙“重启”\tdone"
	if err := os.WriteFile(filepath.Join(dir, "in.log"), []byte(text+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	server := testenv.Unpacked(t, "rsyslog")
	modules, _ := filepath.Glob(string(server) + "/usr/lib/*/rsyslog") // one folder, called by the processor
	run(t,
		"rsyslogd", server.Command("rsyslogd", "-n", "-M", strings.Join(modules, ":")+"/",
			"-f", write(t, "rsyslog.conf", config, 0o600), "-i", filepath.Join(dir, "pid")))
	for _, input := range []string{"udp", "tcp", "tls", "relp", "http"} {
		t.Run(input, func(t *testing.T) { same(t, n.find(t, input, "rswort"), text) })
	}
}
