package settings

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/logs/transports"
	"fengsui/node/api"
	"fengsui/node/config"
)

// bench is a manager whose parts only write down what they are told.
type bench struct {
	*Manager
	t    *testing.T
	dir  string
	told []string
}

func newBench(t *testing.T, dir, yaml string) *bench {
	t.Helper()
	b := &bench{t: t, dir: dir}
	var err error
	if b.Manager, err = Open(b.file(yaml), slog.New(slog.DiscardHandler)); err != nil {
		t.Fatal(err)
	}
	add := func(name string) error {
		if b.told = append(b.told, "+"+name); strings.HasPrefix(name, "bad") {
			return errors.New("cannot be opened")
		}
		return nil
	}
	err = b.Attach(Hooks{
		AddSource:    func(_ context.Context, c config.Capture) error { return add(c.Interface) },
		RemoveSource: func(c config.Capture) { b.told = append(b.told, "-"+c.Interface) },
		AddInput:     func(_ context.Context, in config.Input) error { return add(in.Name) },
		RemoveInput:  func(name string) { b.told = append(b.told, "-"+name) },
		Sources:      func() []api.CaptureStatus { return nil },
		Inputs:       func() []api.InputStatus { return nil },
		CheckInput:   func(config.Input) error { return nil },
		SetHomeNet:   func(rule string) { b.told = append(b.told, rule) },
		KeepEvidence: func(bool) { b.told = append(b.told, "evidence") },
	})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func (b *bench) file(yaml string) *config.Config {
	b.t.Helper()
	c, err := config.Parse("f.yaml", b.dir, []byte("site: 440106\nnode: n1\ndata: .\nlisten: 127.0.0.1:7400\n"+yaml), transports.All())
	if err != nil {
		b.t.Fatal(err)
	}
	return c
}

// was checks what the parts were told since the last look.
func (b *bench) was(want string) {
	b.t.Helper()
	if got := strings.Join(b.told, " "); got != want {
		b.t.Errorf("the parts were told %q, want %q", got, want)
	}
	b.told = nil
}

func (b *bench) wants(code api.Code, err error) {
	b.t.Helper()
	if api.CodeOf(err) != code || code == "" && err != nil {
		b.t.Errorf("got %v, want %q", err, code)
	}
}

func (b *bench) source(name string, v config.Values) error {
	_, err := b.PutSource(b.t.Context(), api.CollectorChange{
		Name:           name,
		CollectRequest: api.CollectRequest{Settings: v},
	})
	return err
}

func (b *bench) input(name string, operator bool, v config.Values) error {
	_, err := b.PutInput(b.t.Context(), api.CollectorChange{
		Name:           name,
		Operator:       operator,
		CollectRequest: api.CollectRequest{Settings: v},
	})
	return err
}

func TestARefusedChangeLeavesEverythingAsItWas(t *testing.T) {
	b := newBench(t, t.TempDir(), "")
	b.wants("", b.source("", config.Values{"interface": "eth1", "name": "镜像口"}))
	b.was("+eth1")
	err := b.source("镜像口", config.Values{"interface": "bad0"})
	if b.wants(api.CodeRefused, err); !strings.Contains(err.Error(), "source 镜像口: cannot be opened") {
		t.Error(err)
	}
	b.was("-eth1 +bad0 -bad0 +eth1")
	b.wants(api.CodeConflict, b.source("", config.Values{"interface": "eth1"}))
	b.wants(api.CodeBadRequest, b.source("", config.Values{"pcap": "/etc/shadow"}))
	b.wants(api.CodeBadRequest, b.source("", config.Values{"interface": "eth2", "name": "a/b"}))
	b.wants(api.CodeNotFound, b.RemoveSource(t.Context(), "eth9"))
	b.was("")
	newBench(t, b.dir, "").was("+eth1")
}

func TestTheFileWins(t *testing.T) {
	b := newBench(t, t.TempDir(), "inputs: [{type: http, name: a}, {type: http, name: bad}, {type: http, name: c}]")
	b.was("+a +bad +c")
	b.wants(api.CodeConflict, b.RemoveInput(t.Context(), "a"))
	b.wants(api.CodeConflict, b.input("a", true, config.Values{"type": "http"}))
	b.wants("", b.source("", config.Values{"interface": "eth1"}))
	_, err := b.SetHomeNetworks(t.Context(), []string{"10.1.0.0/16"})
	b.wants("", err)
	b.was("+eth1 [10.1.0.0/16]")

	failed, err := b.Reload(t.Context(), b.file("capture: {home_net: [10.2.0.0/16], sources: [{interface: eth1, name: m}]}\ninputs: [{type: http, "+
		"name: a}, {type: http, name: bad2}]"))
	if err != nil || !slices.Equal(failed, []string{"input bad2: cannot be opened"}) {
		t.Error(failed, err)
	}
	b.was("-eth1 -bad -c [10.2.0.0/16] +eth1 +bad2")
	if s := b.Settings().Sources; len(s) != 2 || s[1].State != "unused" ||
		!strings.Contains(s[1].Error, "source m of the configuration file") {
		t.Errorf("%+v", s)
	}
	_, err = b.SetHomeNetworks(t.Context(), nil)
	b.wants(api.CodeConflict, err)
	b.wants("", b.RemoveSource(t.Context(), "eth1"))
	b.was("")
}

func TestAnEntryOfALaterVersionIsKeptAndNotUsed(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, FileName),
		`{"inputs":[{"name":"x","settings":{"type":"mqtt"}},{"name":"http","settings":{"type":"http"}}]}`)
	b := newBench(t, dir, "")
	b.was("+http")
	b.wants("", b.RemoveInput(t.Context(), "http"))
	if in := newBench(t, dir, "").Settings().Inputs; len(in) != 1 ||
		!strings.Contains(in[0].Error, `"mqtt" is not one of`) {
		t.Errorf("%+v", in)
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func TestTheConsoleReadsOnlyLogs(t *testing.T) {
	root := t.TempDir()
	logs, data := filepath.Join(root, "logs"), filepath.Join(root, "logs", "data")
	write(t, filepath.Join(data, "node.key"), "key\n")
	write(t, filepath.Join(root, "secret"), "secret\n")
	if err := os.Symlink(root, filepath.Join(logs, "out")); err != nil {
		t.Fatal(err)
	}
	b := newBench(t, data, "console: {log_directories: ["+logs+"]}")
	for _, v := range []config.Values{
		{"type": "file", "paths": root + "/secret"},
		{"type": "zeek", "paths": []any{logs + "/*.log", root + "/*"}},
		{"type": "suricata", "paths": logs + "/*/../../secret"},
		{"type": "file", "paths": logs + "/out/secret"},
		{"type": "file", "paths": logs + "*/secret"},
		{"type": "file", "paths": data + "/node.key"},
		{"type": "journald", "directory": root},
		{"type": "http", "tokens_file": "node.key"},
		{"type": "kafka", "brokers": "127.0.0.1:9092", "topics": "a", "user": "u", "password_file": "node.key"},
	} {
		b.wants(api.CodeNotAllowed, b.input("", false, v))
	}
	b.was("")
	b.wants("", b.input("", false, config.Values{"type": "file", "paths": logs + "/*.log"}))
	b.wants("", b.input("", true, config.Values{"type": "file", "name": "own", "paths": root + "/secret"}))
	b.wants(api.CodeNotAllowed, b.input("own", false, config.Values{"type": "file", "paths": root + "/secret"}))
	b.wants(api.CodeRefused,
		b.input("", false, config.Values{"type": "file", "name": "typo", "paths": logs + "/ngnix/*.log"}))
	b.wants(api.CodeRefused, b.input("", false, config.Values{"type": "file", "name": "directory", "paths": logs}))
}

func TestTokensAreStoredAndGoWithTheirInput(t *testing.T) {
	b := newBench(t, t.TempDir(), "")
	made, err := b.PutInput(t.Context(),
		api.CollectorChange{
			CollectRequest: api.CollectRequest{
				Settings: config.Values{"type": "http"},
				Files:    map[string]string{"tokens_file": "\ufefft0ken web"},
			},
		})
	b.wants("", err)
	b.wants("", b.input("http", false, made.Settings)) // as the console sends it back
	path := made.Settings.Text("tokens_file")
	if text, err := os.ReadFile(path); string(text) != "t0ken web" {
		t.Error(string(text), err)
	}
	b.wants("", b.RemoveInput(t.Context(), "http"))
	if _, err := os.Stat(path); err == nil {
		t.Error("the tokens outlive their input")
	}
}

func TestAUDPPortIsNotShared(t *testing.T) {
	taken, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	b := newBench(t, t.TempDir(), "")
	if err := b.input("", false, config.Values{
		"type":   "netflow",
		"listen": taken.LocalAddr().String(),
	}); err == nil || !strings.Contains(err.Error(), "choose another port") {
		t.Error(err)
	}
}

func TestEvidenceIsKeptUnlessSomebodyChoseOff(t *testing.T) {
	dir := t.TempDir()
	b := newBench(t, dir, "")
	if !b.KeepsEvidence() {
		t.Error("a node without a choice keeps no evidence")
	}
	_, err := b.KeepEvidence(t.Context(), false)
	b.wants("", err)
	if newBench(t, dir, "").KeepsEvidence() {
		t.Error("a node keeps evidence after a restart, although it was switched off")
	}
}

func TestTheChecklistEnds(t *testing.T) {
	b := newBench(t, t.TempDir(), "")
	_, home := b.SetHomeNetworks(t.Context(), []string{"10.0.0.0/8"})
	_, evidence := b.KeepEvidence(t.Context(), false)
	b.wants("", errors.Join(home, evidence, b.source("", config.Values{"interface": "eth1"}),
		b.Skip(t.Context(), "inputs", true)))
	b.wants(api.CodeBadRequest, b.Skip(t.Context(), "account", true))
	if b.Setup(SiteSetup{HasAccounts: true, HasBlocking: true}).Complete ||
		b.Setup(SiteSetup{HasNotifications: true, HasBlocking: true}).Complete ||
		b.Setup(SiteSetup{HasAccounts: true, HasNotifications: true}).Complete ||
		!newBench(t, b.dir, "").Setup(SiteSetup{HasAccounts: true, HasNotifications: true, HasBlocking: true}).Complete {
		t.Errorf("%+v", b.Setup(SiteSetup{HasAccounts: true, HasNotifications: true, HasBlocking: true}))
	}
}

func TestNetworksAsPeopleWriteThem(t *testing.T) {
	for text, want := range map[string]string{
		"\ufeff10.1.2.3/16，１９２。１６８．１．０／２４；\r\n10.1.0.0/16、fd00::/8": "10.1.0.0/16 192.168.1.0/24 fd00::/8",
		"10.0.0.1 - 10.0.0.4 [10.9.9.9]":  "10.0.0.1/32 10.0.0.2/31 10.0.0.4/32 10.9.9.9/32",
		"255.255.255.254～255.255.255.255": "255.255.255.254/31",
		"10.0.0.0/8 10.0.0.0/33":          `entry 2, "10.0.0.0/33", is no address`,
		"10.0.0.9-10.0.0.1":               "entry 1",
		"0.0.0.0/0":                       `"0.0.0.0/0" is every address`,
	} {
		list, err := ParseNetworks([]string{text})
		if err == nil && strings.Join(list, " ") != want || err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v, %v", text, list, err)
		}
	}
}

func TestARangeIsCoveredExactly(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	at := func(n int) netip.Addr { return netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)}) }
	for range 100 {
		from := r.IntN(512)
		to := from + r.IntN(512)
		networks, err := ParseNetworks([]string{at(from).String() + "-" + at(to).String()})
		if err != nil {
			t.Fatal(err)
		}
		var list []netip.Prefix
		for _, network := range networks {
			list = append(list, netip.MustParsePrefix(network))
		}
		for n := range 1024 {
			if slices.ContainsFunc(list, func(p netip.Prefix) bool {
				return p.Contains(at(n))
			}) != (n >= from && n <= to) {
				t.Fatalf("%v-%v gives %v: wrong at %v", at(from), at(to), list, at(n))
			}
		}
	}
}

func FuzzParseNetworks(f *testing.F) {
	f.Add("10.0.0.0/8，10.1.1.1-10.1.1.9 ::1")
	f.Fuzz(func(t *testing.T, text string) {
		list, err := ParseNetworks([]string{text})
		if again, _ := ParseNetworks(list); err == nil && !slices.Equal(list, again) {
			t.Errorf("%v reads as %v", list, again)
		}
	})
}

func TestOnlyTheTopSiteIsOfferedTheCommunityRules(t *testing.T) {
	b := newBench(t, t.TempDir(), "")
	expect := func(site SiteSetup, want string) {
		t.Helper()
		got := "absent"
		for _, step := range b.Setup(site).Steps {
			if step.ID == stepCommunityRules {
				got = step.State
			}
		}
		if got != want {
			t.Errorf("Setup(%+v): the step is %s, want %s", site, got, want)
		}
	}
	expect(SiteSetup{}, "absent")
	expect(SiteSetup{IsTop: true}, "open")
	if err := b.Skip(t.Context(), stepCommunityRules, true); err != nil {
		t.Fatal(err)
	}
	expect(SiteSetup{IsTop: true}, "skipped")
	expect(SiteSetup{IsTop: true, HasCommunityRules: true}, "done")
}
