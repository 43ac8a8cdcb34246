package collector

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/capture/logs"
)

func TestW3CColumnsSurviveACrash(t *testing.T) {
	m := &memory{}
	cfg := collector(m, nil).cfg
	cfg.Dir, cfg.Retention = filepath.Join(t.TempDir(), "positions"), 50*365*day
	ship := func(file, line string, wants ...string) { // each line finds a new collector
		t.Helper()
		c := New(cfg)
		o := c.open(logs.Wait, 0)
		doc := fmt.Appendf(nil, `{"@timestamp":"2020-11-12T02:00:09Z","message":%q,"log":{"file":{"path":%q}}}`, line,
			file)
		if err := errors.Join(o.Line(c.inputs[0].Sender("web1", netip.Addr{}), doc),
			o.Commit(t.Context())); err != nil {
			t.Fatal(err)
		}
		for _, want := range wants {
			if got := string(m.events[len(m.events)-1].AppendJSON(nil)); !strings.Contains(got, want) {
				t.Errorf("%q lacks %s: %s", line, want, got)
			}
		}
	}
	ship("a.log", "#Date: 2020-11-11 00:00:00")
	ship("a.log", "#Fields: time c-ip s-ip cs-uri-stem")
	ship("b.log", "#Fields: date,time,s-ip,c-ip")
	if len(m.events) > 0 {
		t.Errorf("a directive is stored: %s", m.events[0].AppendJSON(nil))
	}
	ship("a.log", "02:00:06 203.0.113.8 192.0.2.1 /a", `"source.ip":"203.0.113.8"`,
		`"url.path":"/a"`, `"@timestamp":"2020-11-11T02:00:06`, `"iis"`)
	ship("b.log", "2020-11-12,02:00:06,203.0.113.8,192.0.2.1", `"source.ip":"192.0.2.1"`)

	if err := os.WriteFile(filepath.Join(cfg.Dir, layoutsFile), []byte(`{"lay`), 0o600); err != nil {
		t.Fatal(err)
	}
	ship("a.log", "#Fields: date time c-ip")
	ship("a.log", "2020-11-12 02:00:06 203.0.113.9", `"source.ip":"203.0.113.9"`)
}
