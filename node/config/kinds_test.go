package config

import (
	_ "embed"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs/transports"
	"fengsui/internal/spellingtest"
)

//go:embed testdata/plain-keys.txt
var plainKeys string

func walkKeys[T any](walk *spellingtest.Walk, owner string, keys []key[T], target *T) {
	for _, k := range keys {
		kind := k.kindIn(target)
		switch k.field(target).(type) {
		case *bool, autoBool:
			continue
		case limitValue:
			if kind == "" { // a limit declares whether it counts bytes
				continue
			}
		}
		if k.isFilePath {
			continue
		}
		walk.Check(owner, k.path, string(kind), func(text string) (string, error) {
			if problem := setText(k, target, "/", text); problem != "" {
				return "", errors.New(problem)
			}
			if list, ok := k.field(target).(*[]string); ok {
				return strings.Join(*list, ","), nil
			}
			return strings.Trim(dumpValue(k.field(target)), `"`), nil
		})
	}
}

func TestEveryKeyReadsEverySpelling(t *testing.T) {
	walk := spellingtest.NewWalk(t, plainKeys)
	walkKeys(walk, "node", keys(), Default())
	walkKeys(walk, "capture", sourceKeys(), new(Capture))
	walkKeys(walk, "zones", zoneKeys(), new(zoneEntry))
	walkKeys(walk, "share", shareKeys(), new(Share))
	for _, transport := range transports.All() {
		in := &Input{Run: transport.New()}
		walkKeys(walk, transport.Name, in.keys(transports.All()), in)
	}
	walk.Finish()
}

func TestAFileMayHaveDaysChineseAndRanges(t *testing.T) {
	const head = "site: '440106'\nnode: n1\ndata: /data\nlisten: 127.0.0.1:7400\n"
	c, err := Parse("f.yaml", "/", []byte(head+"backup: {every: 2天, quota: 1.5 GB}\nhistory: {days: 2y}\n"+
		"console: {clients: [10。1。0。1～3，10.2.*.*]}\n"), nil)
	if err != nil {
		t.Fatal(err)
	}
	if c.Backup.Every != 48*time.Hour || c.Backup.Quota != 1536<<20 || c.History.Days != 730 {
		t.Errorf("got %+v and %+v, want 48 hours, 1536 MiB and 730 days", c.Backup, c.History)
	}
	if want := []string{"10.1.0.1", "10.1.0.2/31", "10.2.0.0/16"}; !slices.Equal(c.Console.Clients, want) {
		t.Errorf("clients = %q, want %q", c.Console.Clients, want)
	}
	for _, blank := range []string{`""`, `"，"`, `" "`} {
		if c, err := Parse("f.yaml", "/", []byte(head+"console: {clients: ["+blank+"]}"), nil); err == nil {
			t.Errorf("clients [%s] = %q, want an error, because an empty list admits everybody", blank, c.Console.Clients)
		}
	}
}

func TestStoredSettingsAreReadableByEarlierReleases(t *testing.T) {
	typed := Values{"type": "syslog", "name": "7天", "listen": "0.0.0.0:5514", "allow": []any{"10.1.0.1-3"}}
	in, err := ParseInput(typed, "/", transports.All())
	want := Values{"type": "syslog", "name": "7天", "listen": "0.0.0.0:5514", "allow": []any{"10.1.0.1", "10.1.0.2/31"}}
	if got := in.Normalize(typed); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("Normalize() = %v, %v, want %v", got, err, want)
	}
}
