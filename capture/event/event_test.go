package event_test

import (
	"encoding/json"
	"math"
	"net"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
)

// sample has a value of every type, lists, and names that are no constants.
func sample() *event.Event {
	at := time.Date(2026, 3, 1, 8, 0, 0, 123456789, time.UTC)
	e := &event.Event{}
	e.Reset(event.KindDNS, at)
	e.Sequence, e.Severity, e.Class, e.Ingest = 17, event.SeverityHigh, event.ClassLog, at.Add(time.Second).UnixNano()
	e.Addr(event.SourceIP, netip.MustParseAddr("2001:db8::1"))
	e.Addr(event.DestinationIP, netip.MustParseAddr("10.0.0.1"))
	e.Uint(event.SourcePort, 53)
	e.Str(event.UserName, "")
	e.Bytes(event.DNSQuestionName, []byte("a\"b\\\n\x01例.cn"))
	e.Int(e.Name("sender.signed"), -5)
	e.Uint(e.Name(`odd "name"`), 1<<63+1)
	e.Float(e.Name("sender.load"), 0.25)
	e.Float(e.Name("sender.none"), math.NaN())
	e.Bool(event.TLSEstablished, true)
	e.At(event.EventStart, at)
	e.MAC(event.SourceMAC, net.HardwareAddr{0, 1, 2, 0xfd, 0xfe, 0xff})
	e.Strs(event.DNSAnswersData, []string{"1.2.3.4", "", "5.6.7.8"})
	e.Ints(event.DNSAnswersTTL, []int64{60})
	e.Addrs(event.HostIP, []netip.Addr{{}, netip.MustParseAddr("::2"), netip.MustParseAddr("10.0.0.2")})
	e.Str(event.SourceIP, "the second value of a name is not written")
	return e
}

const written = `{"@timestamp":"2026-03-01T08:00:00.123456789Z","event.dataset":"dns","event.sequence":17,"event.severity":3,"event.ingested":"2026-03-01T08:00:01.123456789Z",` +
	`"source.ip":"2001:db8::1","destination.ip":"10.0.0.1","source.port":53,"dns.question.name":"a\"b\\\n\u0001例.cn","sender.signed":-5,"odd \"name\"":9223372036854775809,` +
	`"sender.load":0.25,"tls.established":true,"event.start":"2026-03-01T08:00:00.123456000Z","source.mac":"00:01:02:fd:fe:ff",` +
	`"dns.answers.data":["1.2.3.4","","5.6.7.8"],"dns.answers.ttl":[60],"host.ip":["::2","10.0.0.2"]}`

func TestJSON(t *testing.T) {
	got := string(sample().AppendJSON(nil))
	if got != written {
		t.Errorf("got  %s\nwant %s", got, written)
	}
	if !json.Valid([]byte(got)) {
		t.Error("not valid JSON")
	}
}

func TestValuesAreFound(t *testing.T) {
	e := sample()
	for name, want := range map[string]string{
		"source.ip":        "2001:db8::1",
		"sender.signed":    "-5",
		`odd "name"`:       "9223372036854775809",
		"dns.answers.data": "1.2.3.4,,5.6.7.8",
		"user.name":        "",
		"sender.none":      "",
		"absent":           "",
	} {
		if got := e.TextOf(name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	if n, ok := event.LookupAlias("EventID"); !ok || n != event.WinlogEventID {
		t.Errorf("EventID is %s, %t", n, ok)
	}
	if a := e.Address(e.Find(event.DestinationIP)); a != netip.MustParseAddr("10.0.0.1") {
		t.Errorf("address %s", a)
	}
	e.Remove(event.SourceIP)
	if e.Find(event.SourceIP) != nil || e.Text(event.SourcePort) != "53" {
		t.Errorf("after source.ip was taken away: %s", e.AppendJSON(nil))
	}
}

func TestLongValuesAreCutBetweenLetters(t *testing.T) {
	var e event.Event
	e.Str(event.Message, "x"+strings.Repeat("例", event.TextMax/3))
	if got := e.Text(event.Message); len(got) != event.TextMax-2 || !strings.HasSuffix(got, "例") ||
		e.Text(event.EventTruncated) != "true" {
		t.Errorf("%d bytes, truncated %q", len(got), e.Text(event.EventTruncated))
	}
}

func TestCloneSharesNothing(t *testing.T) {
	e := sample()
	c := e.Clone()
	e.Reset(event.KindFlow, time.Time{})
	e.Str(event.SourceIP, "overwritten")
	if got := string(c.AppendJSON(nil)); got != written {
		t.Errorf("the clone is %s", got)
	}
}

func TestBatchesComeBackFromDisk(t *testing.T) {
	var b, back event.Batch
	var flow, got event.Event
	flow.Reset(event.KindFlow, time.Unix(5, 0))
	for range 3 {
		b.Add(sample())
		b.Add(&flow)
	}
	b.Number(100)
	bytes := b.AppendBinary(nil)
	if err := back.Decode(bytes); err != nil {
		t.Fatal(err)
	}
	if back.Len() != 6 {
		t.Fatalf("%d events came back", back.Len())
	}
	for i := range 6 {
		want := flow.Clone()
		if i%2 == 0 {
			want = sample()
		}
		want.Sequence = 100 + uint64(i)
		back.Event(i, &got)
		if got.Head != want.Head || string(got.AppendJSON(nil)) != string(want.AppendJSON(nil)) {
			t.Errorf("event %d\ngot  %s\nwant %s", i, got.AppendJSON(nil), want.AppendJSON(nil))
		}
	}
	for cut := range bytes {
		if (&event.Batch{}).Decode(bytes[:cut]) == nil {
			t.Errorf("a batch cut at byte %d of %d is taken for whole", cut, len(bytes))
		}
	}
}

func TestObjectsBecomeEvents(t *testing.T) {
	deep := strings.Repeat(`{"x":`, 9) + "1" + strings.Repeat("}", 9)
	for _, c := range []struct{ in, want string }{
		{`{"a":{"b":1,"c":{"d":"x"}},"e":null,"f":""}`, `"a.b":1,"a.c.d":"x"`},
		{`{"a":[1,"x",true,null],"b":[]}`, `"a":[1,"x",true]`},
		{`{"r":[{"a":1,"b":"x"},{"a":2}]}`, `"r.a":[1,2],"r.b":["x"]`},
		{`{"n":[1.50,1e400,1.5,18446744073709551615]}`, `"n":["1.50","1e400",1.5,18446744073709551615]`},
		{`{"m":[1,{"a":2}],"l":[[1]]}`, `"event.rest":"{\"m\":1,\"m\":{\"a\":2},\"l\":[1]}"`},
		{deep, `"event.rest":"{\"x.x.x.x.x.x.x.x.x\":1}"`},
		{
			`{"@timestamp":"yesterday","event.severity":"high","event.dataset":7}`,
			`"fengsui.time.claimed":"yesterday","event.severity_name":"high"`,
		},
	} {
		var r event.Reader
		var e event.Event
		if err := r.Object(&e, []byte(c.in)); err != nil {
			t.Errorf("%s: %v", c.in, err)
			continue
		}
		want := `{"@timestamp":"1970-01-01T00:00:00.000000000Z","event.dataset":"",` + c.want + "}"
		if got := string(e.AppendJSON(nil)); got != want {
			t.Errorf("%s\ngot  %s\nwant %s", c.in, got, want)
		}
	}
	for _, in := range []string{``, `[]`, `"x"`, `{"a":1`, strings.Repeat(`{"a":`, 100000)} {
		if err := (&event.Reader{}).Object(&event.Event{}, []byte(in)); err == nil {
			t.Errorf("%.40q was taken", in)
		}
	}
}

func TestWhatIsWrittenIsReadAgain(t *testing.T) {
	var e event.Event
	if err := (&event.Reader{}).Object(&e, []byte(written)); err != nil {
		t.Fatal(err)
	}
	if got := string(e.AppendJSON(nil)); got != written {
		t.Errorf("got  %s\nwant %s", got, written)
	}
}

func FuzzObject(f *testing.F) {
	f.Add([]byte(written))
	f.Add([]byte(`{"a":[],"b":null,"c":1e400,"r":[{"x":[{"y":1}]}],"@timestamp":"2026-03-01T08:00:00Z"}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		var r event.Reader
		var e event.Event
		if r.Object(&e, b) != nil {
			return
		}
		out := e.AppendJSON(nil)
		if !json.Valid(out) {
			t.Fatalf("%q gives no valid JSON: %s", b, out)
		}
		if err := r.Object(&event.Event{}, out); err != nil {
			t.Fatalf("own output %s is refused: %v", out, err)
		}
	})
}

func FuzzDecode(f *testing.F) {
	var b event.Batch
	b.Add(sample())
	f.Add(b.AppendBinary(nil))
	f.Fuzz(func(t *testing.T, src []byte) {
		var b, again event.Batch
		if b.Decode(src) != nil {
			return
		}
		if err := again.Decode(b.AppendBinary(nil)); err != nil ||
			!reflect.DeepEqual(b.AppendBinary(nil), again.AppendBinary(nil)) {
			t.Fatalf("what was read does not come back: %v", err)
		}
		var e event.Event
		for i := range b.Len() {
			b.Event(i, &e)
			e.AppendJSON(nil)
		}
	})
}

func TestTimesAreWrittenAsFormatWould(t *testing.T) {
	for _, at := range []time.Time{
		time.Unix(0, 0),
		time.Unix(1700000000, 999999999),
		time.Date(2262, 4, 11, 23, 47, 16, 1, time.UTC),
		time.Date(1700, 1, 1, 0, 0, 0, 0, time.UTC),
	} {
		var e event.Event
		e.Time = at.UnixNano()
		want := at.UTC().Format("2006-01-02T15:04:05.000000000Z07:00")
		if got := string(e.AppendJSON(nil)); !strings.Contains(got, `"`+want+`"`) {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func BenchmarkAppendJSON(b *testing.B) {
	e := sample()
	b.ReportAllocs()
	var buf []byte
	for b.Loop() {
		buf = e.AppendJSON(buf[:0])
	}
}

func BenchmarkBatch(b *testing.B) {
	e := sample()
	var batch event.Batch
	b.ReportAllocs()
	for b.Loop() {
		if batch.Add(e); batch.Len() == 4096 {
			batch.Reset()
		}
	}
}
