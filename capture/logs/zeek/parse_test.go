package zeek

import (
	"errors"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

const head = "#separator \\x09\n#set_separator\t,\n#empty_field\t(empty)\n#unset_field\t-\n#path\tdns\n" +
	"#fields\tts\tuid\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tquery\tanswers\tAA\trtt\n" +
	"#types\ttime\tstring\taddr\tport\taddr\tport\tenum\tstring\tvector[string]\tbool\tinterval\n"

const dnsLine = "1521911720.865716\tCqKst5\t10.47.1.100\t41772\t10.0.0.100\t53\tudp\tise.example\ta.example,134.71.3.16\tF\t-"

func TestRecords(t *testing.T) {
	f := func(r *reader, file, line, kind string, class event.Class, want map[string]string) {
		t.Helper()
		var e event.Event
		e.Reset("zeek", time.Time{})
		if err := r.read(file, []byte(line), &e); err != nil {
			t.Fatal(err)
		}
		if e.Kind != kind || e.Class != class {
			t.Errorf("%s, class %d; want %s, %d", e.Kind, e.Class, kind, class)
		}
		for name, v := range want {
			if got := e.TextOf(name); got != v {
				t.Errorf("%s is %q, want %q", name, got, v)
			}
		}
		if want := time.UnixMicro(1521911720865716); !e.When().Equal(want) {
			t.Errorf("time %v, want %v", e.When(), want)
		}
	}
	dns := map[string]string{
		"source.ip":         "10.47.1.100",
		"destination.port":  "53",
		"dns.question.name": "ise.example",
		"dns.answers.data":  "a.example,134.71.3.16",
		"zeek.dns.AA":       "F",
		"zeek.dns.rtt":      "",
	}
	r := &reader{
		columnsByFile: map[string]*columns{},
		readHeader:    func(string) ([]byte, error) { return nil, errors.New("no need") },
	}
	for line := range strings.SplitSeq(strings.TrimSpace(head), "\n") {
		if err := r.read("x.log", []byte(line), nil); !errors.Is(err, logs.ErrSkip) {
			t.Fatalf("%s: %v", line, err)
		}
	}
	f(r, "x.log", dnsLine, "dns", event.ClassTraffic, dns)
	// After a restart the columns are found at the beginning of the file.
	f(&reader{
		columnsByFile: map[string]*columns{},
		readHeader:    func(string) ([]byte, error) { return []byte(head + dnsLine), nil },
	}, "x.log", dnsLine, "dns", event.ClassTraffic, dns)
	f(r, "notice.log", `{"ts":1521911720.865716,"id.orig_h":"10.1.1.1","note":"Scan::Port_Scan","msg":"scanned"}`,
		"zeek", event.ClassAlert, map[string]string{"rule.name": "Scan::Port_Scan", "source.ip": "10.1.1.1"})
	f(r, "all.log", `{"@stream":"conn","ts":"2018-03-24T17:15:20.865716Z","id_resp_p":445,"orig_bytes":39}`,
		"flow", event.ClassTraffic, map[string]string{"destination.port": "445", "source.bytes": "39"})
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(head + dnsLine))
	f.Add([]byte(`{"ts":1,"a":[1,2],"id_orig_h":"x"}`))
	f.Add([]byte("#separator \\x\n#fields\ta\nb"))
	f.Fuzz(func(_ *testing.T, text []byte) {
		r := &reader{
			columnsByFile: map[string]*columns{},
			readHeader:    func(string) ([]byte, error) { return text, nil },
		}
		for line := range strings.SplitSeq(string(text), "\n") {
			var e event.Event
			e.Reset("zeek", time.Time{})
			_ = r.read("f.log", []byte(line), &e) // whatever it says, it says it in an error
		}
	})
}
