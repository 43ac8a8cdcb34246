package alertcodec_test

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"slices"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/internal/testenv"
	"fengsui/node/api"
	"fengsui/node/api/alertview"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/alertcodec/alertrecord"
)

func decodeEvent(t *testing.T, id [16]byte, payload []byte, class wire.Class) *event.Event {
	t.Helper()
	var decoded alertcodec.Decoded
	if err := alertcodec.Decode(&decoded, id, payload); err != nil {
		t.Fatal(err)
	}
	var e event.Event
	decoded.FillEvent(&e, "440106", class)
	return &e
}

// checkSameAsProtobuf compares Decode with the library's decoder, first with a new template and then with a known one.
func checkSameAsProtobuf(t *testing.T, payload []byte) {
	t.Helper()
	id := [16]byte{1, 2, 3}
	reference, wantErr := alertcodec.DecodeAlert(alertcodec.TypeAlert, payload)
	for range 2 {
		var decoded alertcodec.Decoded
		if err := alertcodec.Decode(&decoded, id, payload); (err == nil) != (wantErr == nil) {
			t.Fatalf("Decode(%x) = %v, want %v", payload, err, wantErr)
		}
		if wantErr != nil {
			return
		}
		want := alertcodec.ToAPI(reference, "440106", id[:])
		var got alertview.Alert
		decoded.FillView(&got, "440106")
		if len(want.Events) == 0 {
			want.Events = nil
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("Decode(%x) gives\n%+v, want\n%+v", payload, got, want)
		}
		var e event.Event
		decoded.FillEvent(&e, "440106", 1)
		encoded := e.AppendJSON(nil) // Any event that decodes must also encode.
		if e.Text(event.AlertAttacker) != want.Attacker || e.Text(event.AlertVictim) != want.Victim {
			t.Fatalf("Decode(%x) gives the event %s, want the roles %+v", payload, encoded, want.Roles)
		}
	}
}

func newRandomAlert(random *rand.Rand) *alert.Alert {
	ends := []netip.AddrPort{
		{},
		netip.MustParseAddrPort("10.1.2.3:50000"), netip.MustParseAddrPort("10.1.2.4:445"),
		netip.MustParseAddrPort("198.51.100.7:443"), netip.MustParseAddrPort("[2001:db8::7]:80"),
	}
	classes := []string{"", "A Network Trojan was detected", "Web Application Attack"}
	sides := []string{"", "src_ip", "dest_ip"}
	a := sample()
	a.Src, a.Dst = ends[random.IntN(len(ends))], ends[random.IntN(len(ends))]
	a.Class = classes[random.IntN(len(classes))]
	a.Metadata = map[string][]string{
		alert.LabelHostSide:    {sides[random.IntN(len(sides))]},
		alert.LabelBehindRelay: {sides[random.IntN(len(sides))]},
	}
	if random.IntN(3) > 0 { // the others are like those of an older node
		a = alertcodec.Known{}.Label(a)
	}
	return a
}

func TestDecodeAgreesWithProtobuf(t *testing.T) {
	random := testenv.Random(t)
	for range 3000 {
		_, r, err := alertrecord.Encode(newRandomAlert(random), "440106", "n1", time.Unix(random.Int64N(1<<31), 0))
		if err != nil {
			t.Fatal(err)
		}
		payload := r.Payload()
		checkSameAsProtobuf(t, payload)
		payload[random.IntN(len(payload))] = byte(random.Uint32())
		checkSameAsProtobuf(t, payload)
		checkSameAsProtobuf(t, payload[:random.IntN(len(payload))])
	}
}

func TestAlertsWithTheirOwnPacketsShareATemplate(t *testing.T) {
	measureSize := func(files ...string) int {
		a := sample()
		a.Metadata = map[string][]string{api.LabelEvidence: files, "other": {"label"}}
		_, r, err := alertrecord.Encode(a, "440106", "n1", time.Unix(1, 0))
		if err != nil {
			t.Fatal(err)
		}
		var decoded alertcodec.Decoded
		if err := alertcodec.Decode(&decoded, [16]byte{}, r.Payload()); err != nil {
			t.Fatal(err)
		}
		checkSameAsProtobuf(t, r.Payload())
		return decoded.Size()
	}
	measureSize("a.pcapng", "b.pcapng")
	measureSize("", "b.pcapng")
	// The pool of decoders may drop one with its templates.
	var sizes []int
	for i := range 20 {
		sizes = append(sizes, measureSize(fmt.Sprint(i, ".pcapng")))
	}
	if smallest := slices.Min(sizes); smallest > 1000 {
		t.Errorf("the smallest alert takes %d bytes, want that it has no template of its own", smallest)
	}
}

func FuzzDecodeAlert(f *testing.F) {
	for _, a := range []*alert.Alert{sample(), alertcodec.Known{}.Label(sample())} {
		_, r, err := alertrecord.Encode(a, "440106", "n1", time.Unix(1, 0))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(r.Payload())
	}
	f.Fuzz(checkSameAsProtobuf)
}
