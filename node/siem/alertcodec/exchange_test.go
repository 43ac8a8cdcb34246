package alertcodec_test

import (
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/alertcodec/alertrecord"
)

func sample() *alert.Alert {
	at := time.Date(2020, 1, 2, 3, 4, 5, 6000, time.UTC)
	return &alert.Alert{
		ID:        alert.NewID(at),
		Time:      at,
		Detector:  alert.Signature,
		GID:       1,
		SID:       2019401,
		Rev:       3,
		Msg:       "ET MALWARE 木马",
		Class:     "Trojan",
		Severity:  1,
		Action:    "allowed",
		Proto:     "TCP",
		AppProto:  "http",
		Src:       netip.MustParseAddrPort("[::ffff:10.1.2.3]:44211"),
		Dst:       netip.MustParseAddrPort("[2001:db8::7]:80"),
		FlowID:    9,
		Metadata:  map[string][]string{"cve": {"2020-1", "2020-2"}, "attack_target": {"Server"}},
		Indicator: "evil.example",
		Count:     5,
		First:     at,
		Last:      at.Add(time.Second),
		Rule:      "r-1",
		Entity:    "user:root",
		Events:    []uint64{7, 9},
		Line:      "what was said",
	}
}

func TestAnAlertSurvivesTheWay(t *testing.T) {
	a := sample()
	detected := time.Date(2026, 11, 21, 0, 0, 0, 1, time.UTC)
	class, r, err := alertrecord.Encode(a, "440106", "n1", detected)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Check(); err != nil {
		t.Fatal(err)
	}
	w, err := alertcodec.DecodeAlert(r.Type, r.Payload())
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Check(); err != nil {
		t.Fatal(err)
	}
	if class != wire.ClassAlarm || r.Level != 3 || len(r.Parts) != 2 ||
		strings.Contains(string(r.Parts[0].Data), "evil.example") {
		t.Errorf("class %s, level %d, parts %+v", class.Word(), r.Level, r.Parts)
	}
	got := alertcodec.ToAPI(w, "440106", r.ID[:])
	if got.SrcIP != "10.1.2.3" || got.SrcPort != 44211 || got.DestIP != "2001:db8::7" || got.DestPort != 80 ||
		got.SID != 2019401 || got.Msg != a.Msg || got.Sensor != "n1" {
		t.Errorf("%+v", got)
	}
	if !got.Time.Equal(a.Time) || !got.Detected.Equal(detected) || !got.Last.Equal(a.Last) || got.Count != 5 ||
		!reflect.DeepEqual(got.Metadata, a.Metadata) {
		t.Errorf("%+v", got)
	}
	if got.Rule != a.Rule || got.Entity != a.Entity || !reflect.DeepEqual(got.Events, a.Events) || got.Line != a.Line {
		t.Errorf("%+v", got)
	}
	e := decodeEvent(t, r.ID, r.Payload(), class)
	if e.Severity != event.SeverityHigh || e.Text(event.SourceIP) != "10.1.2.3" ||
		e.Text(event.ThreatIndicatorName) != "evil.example" || e.Text(event.EventKind) != "alarm" ||
		e.Text(event.EventID) != got.ID || e.TextOf("rule.metadata.cve") != "2020-1,2020-2" {
		t.Errorf("%s", e.AppendJSON(nil))
	}
	q, ok := alertcodec.QueryRow(&wire.Row{Origin: "440106", Id: r.ID[:], Type: r.Type, Payload: r.Payload()})
	if !ok || q.Msg != a.Msg || q.Origin != "440106" {
		t.Errorf("%+v", q)
	}
	if _, ok := alertcodec.QueryRow(&wire.Row{Type: "ticket"}); ok {
		t.Error("an unknown type was read")
	}
}

func TestOddTextsFitTheWire(t *testing.T) {
	a := sample()
	a.Msg, a.Indicator = "bad \xff bytes", strings.Repeat("木", 5000)
	a.Src, a.Dst = netip.AddrPort{}, netip.AddrPort{}
	a.Metadata = map[string][]string{"k": make([]string, 1000)}
	_, r, err := alertrecord.Encode(a, "440106", "n1", a.Time)
	if err != nil {
		t.Fatal(err)
	}
	w, err := alertcodec.DecodeAlert(r.Type, r.Payload())
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Check(); err != nil {
		t.Fatal(err)
	}
	if l := alertcodec.ToAPI(w, "440106", r.ID[:]); l.Msg != "bad \uFFFD bytes" || l.SrcIP != "" {
		t.Errorf("%+v", l)
	}
}
