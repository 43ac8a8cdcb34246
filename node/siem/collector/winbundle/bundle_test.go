package winbundle

import (
	"archive/zip"
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"io/fs"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"fengsui/capture/logs"
	"fengsui/capture/logs/push"
	"fengsui/capture/logs/syslog"
	"fengsui/capture/logs/tail"
	"fengsui/capture/logs/wef"
	"fengsui/capture/windows/auditing"
	"fengsui/internal/testenv"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// nodeCertificate returns a self-signed certificate for the node in the manual.
var nodeCertificate = sync.OnceValue(func() *x509.Certificate {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{IPAddresses: []net.IP{net.ParseIP("10.20.6.11")}}
	return must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))))
})

func newRequest(host, port, token string) Request {
	presented := &tls.Certificate{Certificate: [][]byte{nodeCertificate().Raw}}
	config := &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return presented, nil }}
	return Request{
		Host:      host,
		Token:     token,
		Listening: "0.0.0.0:" + port,
		TLS:       func() (*tls.Config, error) { return config, nil },
	}
}

func writeFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// makeBundle returns the files of an input's bundle.
func makeBundle(t *testing.T, input logs.Input, request Request) map[string]string {
	t.Helper()
	target, err := NewTarget(input, request)
	if err != nil {
		t.Fatal(err)
	}
	content := must(Zip(target, time.Now()))
	archive := must(zip.NewReader(bytes.NewReader(content), int64(len(content))))
	files := map[string]string{}
	for _, file := range archive.File {
		files[file.Name] = string(must(fs.ReadFile(archive, file.Name)))
	}
	return files
}

func kerberosBundle(t *testing.T, moreChannels ...string) map[string]string {
	input := &wef.Config{Keytab: "keytab", Channels: append(wef.New().Channels, moreChannels...)}
	return makeBundle(t, input, newRequest("soc.example.org", "5985", ""))
}

func certificateBundle(t *testing.T) map[string]string {
	input := wef.New()
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: nodeCertificate().Raw})
	input.Clients = writeFile(t, "ca.pem", string(authority))
	return makeBundle(t, input, newRequest("10.20.6.11", "5986", ""))
}

func TestBundleFitsItsInput(t *testing.T) {
	request := newRequest("10.20.6.11", "7000", "")
	const manager = "/wsman/SubscriptionManager/WEC,Refresh=300"
	for _, c := range []struct {
		files               map[string]string
		names, file, phrase string
	}{
		{kerberosBundle(t), "", ScriptName, "'Server=http://soc.example.org:5985" + manager + "'"},
		{
			certificateBundle(t), "fengsui.pem", ScriptName,
			"'Server=https://10.20.6.11:5986" + manager + ",IssuerCA=" + wef.Thumbprint(nodeCertificate()) + "'",
		},
		{certificateBundle(t), "fengsui.pem", ScriptName, "New-Setting root"},
		{makeBundle(t, &push.Config{}, request), "winlogbeat.yml", "winlogbeat.yml", `["http://10.20.6.11:7000"]`},
		{
			makeBundle(t, &push.Config{TLS: true, Clients: "ca.pem"}, request),
			"fengsui.pem winlogbeat.yml", "winlogbeat.yml", "ssl.key:",
		},
		{makeBundle(t, &syslog.Config{Protocol: syslog.TCP}, request), "nxlog.conf", "nxlog.conf", "om_tcp"},
	} {
		names := strings.Join(slices.Sorted(maps.Keys(c.files)), " ")
		if want := strings.TrimSpace("README.txt " + ScriptName + " " + c.names); names != want {
			t.Errorf("the files are %s, want %s", names, want)
		}
		if !strings.Contains(c.files[c.file], c.phrase) {
			t.Errorf("%s lacks %s", c.file, c.phrase)
		}
	}
}

func TestBundlesThatCannotWorkAreRefused(t *testing.T) {
	for _, c := range []struct {
		input      logs.Input
		host, want string
	}{
		{push.New(), "10.20.6.11:9200", "leave out the port"},
		{push.New(), "a'\n; calc", "not a host name"},
		{push.New(), "fe80::1%a\nb", "not a host name"},
		{push.New(), "10.20.6.12", "console.names"},
		{&push.Config{Tokens: "tokens"}, "10.20.6.11", "token"},
		{&wef.Config{Keytab: "keytab"}, "10.20.6.11", "DNS name"},
		{syslog.New(), "10.20.6.11", "protocol=tcp"},
		{tail.New(), "10.20.6.11", "only inputs of type"},
	} {
		_, err := NewTarget(c.input, newRequest(c.host, "9200", ""))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%T at %q: %v, want %q", c.input, c.host, err, c.want)
		}
	}
}

func TestTokenStaysText(t *testing.T) {
	files := makeBundle(t, &push.Config{Tokens: "tokens"}, newRequest("soc", "9200", `"}#\令牌${PATH}`))
	var config struct {
		Output struct{ Password string } `yaml:"output.elasticsearch"`
	}
	err := yaml.Unmarshal([]byte(files["winlogbeat.yml"]), &config)
	if err != nil || config.Output.Password != `"}#\令牌$${PATH}` {
		t.Errorf("the password is %q: %v", config.Output.Password, err)
	}
}

func TestManualPrintsTheSameConfigurations(t *testing.T) {
	const root = "../../../../"
	beat := makeBundle(t, &push.Config{TLS: true, Tokens: "tokens"}, newRequest("10.20.6.11", "9200", "TOKEN"))
	nxlog := makeBundle(t, &syslog.Config{TLS: true, Protocol: syslog.TCP}, newRequest("10.20.6.11", "6514", ""))
	configurations := []string{beat["winlogbeat.yml"], nxlog["nxlog.conf"]}
	channels := []string{"channels:\n      - " + strings.Join(auditing.ChannelNames(), "\n      - ") + "\n\n"}
	for page, texts := range map[string][]string{
		"docs/en/senders.md":           configurations,
		"docs/zh/senders.md":           configurations,
		"node/config/example.yaml":     channels,
		"node/cli/helpzh/example.yaml": channels,
	} {
		printed := string(must(os.ReadFile(root + page)))
		for _, text := range texts {
			if !strings.Contains(printed, strings.ReplaceAll(text, "\r", "")) {
				t.Errorf("%s should print:\n%s", page, text)
			}
		}
	}
}

// runPowerShell runs a script of testdata on the script of a bundle.
func runPowerShell(t *testing.T, test string, files map[string]string) []byte {
	t.Helper()
	testenv.System(t, "PowerShell")
	program := os.Getenv("E2E_PWSH")
	if program == "" {
		t.Skip("needs PowerShell (make e2e NAME=powershell)")
	}
	cmd := exec.CommandContext(t.Context(), program, "-NoProfile", "-NonInteractive", "-File", "testdata/"+test,
		writeFile(t, ScriptName, files[ScriptName]))
	cmd.Env = append(os.Environ(), "POWERSHELL_TELEMETRY_OPTOUT=1", "NO_COLOR=1", "HOME="+t.TempDir())
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", test, err, output)
	}
	return output
}

func TestPowerShellParsesTheScript(t *testing.T) {
	const channel = "应用'; calc; ’; calc; ‘$(calc)`\"‚‛ #>"
	var literals []string
	if err := json.Unmarshal(runPowerShell(t, "parse.ps1", kerberosBundle(t, channel)), &literals); err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(literals, channel) {
		t.Errorf("the channel is not among the script's strings: %q", literals)
	}
	runPowerShell(t, "parse.ps1", certificateBundle(t))
	runPowerShell(t, "parse.ps1", makeBundle(t, &push.Config{}, newRequest("soc", "9200", "")))
}

func TestPowerShellAppliesChecksAndUndoes(t *testing.T) {
	runPowerShell(t, "fake-windows.ps1", kerberosBundle(t))
}
