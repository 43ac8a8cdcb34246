package integration

import (
	"bytes"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs/transports"
	"fengsui/cascade/proof"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/site/migrate"
	"fengsui/node/site/migrate/migratetest"
	"fengsui/node/storage/format"
)

// earlier loads the configuration of a fixture, with addresses that belong to this test.
func earlier(t *testing.T, dir string) *config.Config {
	t.Helper()
	cfg, err := config.Load(filepath.Join(dir, config.FileName), config.Overrides{}, transports.All())
	if err != nil {
		t.Fatal(err)
	}
	cfg.Listen, cfg.Parent.Via = freePort(t), []string{freePort(t)}
	return cfg
}

// openEarlier opens a node and does not start it: it has no quorum, and reaches nobody.
func openEarlier(t *testing.T, cfg *config.Config) *Node {
	t.Helper()
	n, err := open(cfg, node.Options{})
	t.Cleanup(func() {
		if err := n.Stop(); err != nil {
			t.Error(err)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func markers(t *testing.T, n *Node, expr string) []api.Alert {
	t.Helper()
	page, err := n.records.Reader.Alerts(t.Context(), api.AlertFilter{Expr: expr, Newest: true, Limit: 1000})
	if err != nil {
		t.Fatal(err)
	}
	return page.Alerts
}

// keepsAlerts compares a node's alerts, field by field, with what the earlier release listed.
func keepsAlerts(t *testing.T, n *Node, listed string) {
	t.Helper()
	var was, is []map[string]any
	before, err := os.ReadFile(listed)
	now, fault := json.Marshal(markers(t, n, "marker"))
	if err := errors.Join(err, fault, json.Unmarshal(before, &was),
		json.Unmarshal(now, &is)); err != nil || len(was) == 0 {
		t.Fatal(len(was), err)
	}
	byID := map[any]map[string]any{}
	for _, a := range is {
		byID[a["id"]] = a
	}
	for _, a := range was {
		for name, value := range a {
			if got := byID[a["id"]][name]; !reflect.DeepEqual(got, value) {
				t.Fatalf("%s of alert %s was %v, is %v", name, a["id"], value, got)
			}
		}
	}
}

func TestDataOfEarlierReleasesOpens(t *testing.T) {
	t.Parallel()
	fixtures := []string{
		"0.1.0 province", "0.1.0 city1", "0.1.0 city3", "0.2.0 site", "0.3.0 site", "0.4.0 site", "0.5.0 site",
		"0.6.0 site", "0.7.0 site",
	}
	for _, fixture := range fixtures {
		t.Run(fixture, func(t *testing.T) {
			release, name, _ := strings.Cut(fixture, " ")
			dir := filepath.Join(migratetest.Unpack(t, release, name), name)
			cfg := earlier(t, dir)
			if err := node.CheckConfig(cfg); err != nil || migrate.NeededFor(cfg) != (release == "0.1.0") {
				t.Errorf("config check: %v; a migration is due: %v", err, migrate.NeededFor(cfg))
			}
			n := openEarlier(t, cfg)
			keepsAlerts(t, n, dir+".alerts.json")
			if all, severe := markers(t, n, "ip=10.0.0.1"),
				markers(t, n, "severity=1 and msg~severe"); len(severe) == 0 || len(all) != 2*len(severe) {
				t.Errorf("field=value searches find %d alerts, %d of them severe", len(all), len(severe))
			}
			if p, err := n.policy.Policy(t.Context(), "", "ruleset",
				"base"); err != nil || !bytes.Contains(p.Body, []byte("Severe marker")) {
				t.Errorf("the rule set: %q, %v", p.Body, err)
			}
			if declared, err := format.Of(dir); declared != format.Current || err != nil {
				t.Errorf("format %d, %v", declared, err)
			}
			if name != "city1" {
				return
			}
			sites, err := n.tree.Sites(t.Context())
			states := map[string]string{}
			for _, s := range sites {
				states[s.Site] = s.State
			}
			if want := (map[string]string{
				"440106": "approved",
				"440111": "approved",
				"440112": "revoked",
				"440113": "pending",
			}); err != nil || !reflect.DeepEqual(states, want) {
				t.Errorf("the children: %v, %v", states, err)
			}
		})
	}
}

func TestSpoolOfTheFirstReleaseReachesTheLedger(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(migratetest.Unpack(t, "0.1.0", "county1"), "county1")
	cfg := earlier(t, dir)
	if _, err := node.RecoverQuorum(*cfg, slog.New(slog.DiscardHandler), true); err != nil {
		t.Fatal(err)
	}
	n := openEarlier(t, cfg)
	n.Start()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for late := time.After(2 * time.Minute); ; {
		if _, err := os.Stat(filepath.Join(dir, "spool-format1")); err != nil {
			break
		}
		select {
		case <-tick.C:
		case <-late:
			t.Fatal("the spool is not delivered")
		}
	}
	n.WaitApplied(t.Context())
	keepsAlerts(t, n, dir+".alerts.json")
	if got := len(markers(t, n, "marker")); got != 5*migratetest.Burst {
		t.Errorf("%d alerts, want %d", got, 5*migratetest.Burst)
	}
}

func TestBackupsAndExportsOfEarlierReleases(t *testing.T) {
	for _, release := range []string{"0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"} {
		t.Run(release, func(t *testing.T) { testBackupAndExport(t, release) })
	}
}

func testBackupAndExport(t *testing.T, release string) {
	dir := migratetest.Unpack(t, release, "site", "backup", "recovery.txt", "ledger.export")
	read := func(name string) []byte {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	cfg := earlier(t, filepath.Join(dir, "site"))
	cfg.Data, cfg.Node = filepath.Join(dir, "restored"), "n2"
	opt := node.RestoreOptions{
		From:     filepath.Join(dir, "backup"),
		Key:      string(read(filepath.Join(dir, "recovery.txt"))),
		Logger:   slog.New(slog.DiscardHandler),
		Progress: func(string) {},
	}
	if _, err := node.Restore(t.Context(), *cfg, opt); err != nil {
		t.Fatal(err)
	}
	keepsAlerts(t, openEarlier(t, cfg), filepath.Join(dir, "site.alerts.json"))
	export := read(filepath.Join(dir, "ledger.export"))
	if _, err := proof.Verify(bytes.NewReader(export), nil); err != nil {
		t.Error(err)
	}

	if _, err := proof.Verify(bytes.NewReader(bytes.Replace(export, []byte("v1\n"), []byte("v12\n"), 1)),
		nil); err == nil || !strings.Contains(err.Error(), "format 12 and was written by a newer release") {
		t.Errorf("a newer export: %v", err)
	}
	notes, _ := filepath.Glob(filepath.Join(opt.From, "*.backup"))
	note := bytes.Replace(read(notes[0]), []byte(`"data_format":2,`), nil, 1)
	cfg.Data = filepath.Join(dir, "never")
	for _, newer := range []string{`"format":2,"at":7`, `"format":1,"data_format":3`} {
		if err := os.WriteFile(notes[0], bytes.Replace(note, []byte(`"format":1`), []byte(newer), 1),
			0o600); err != nil {
			t.Fatal(err)
		}
		_, err := node.Restore(t.Context(), *cfg, opt)
		if _, made := os.Stat(cfg.Data); !errors.As(err, new(*format.NewerError)) || made == nil {
			t.Errorf("a backup with %s: %v", newer, err)
		}
	}
}

func TestNewerDataIsRefusedUnchanged(t *testing.T) {
	for name, text := range map[string]string{format.File: "3\n", "member.json": `{"format":2}`} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		cfg := *config.Default()
		cfg.Data, cfg.Site, cfg.Node = dir, "440100", "n1"
		_, recovered := node.RecoverQuorum(cfg, nil, true)
		for i, err := range []error{
			node.CheckConfig(&cfg),
			node.Run(t.Context(), cfg, node.Options{}),
			node.Init(t.Context(), cfg, node.InitOptions{}),
			recovered,
		} {
			if !errors.As(err, new(*format.NewerError)) {
				t.Errorf("%s, way %d: %v", name, i, err)
			}
		}
		if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
			t.Errorf("the directory now holds %v, %v", left, err)
		}
	}
}
