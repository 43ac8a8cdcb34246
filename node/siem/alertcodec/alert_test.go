package alertcodec_test

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/analyze/alert"
	"fengsui/cascade/wire"
	"fengsui/node/siem/alertcodec"
)

func TestPartsAreEncodedAsProtobufWouldEncodeThem(t *testing.T) {
	odd := sample()
	odd.Msg = "bad \xff bytes"
	odd.Time = time.Unix(-5, 0)
	odd.Events = []uint64{0, 1 << 63}
	odd.Metadata = map[string][]string{
		"":              {""},
		alert.LabelHost: {"pc1", strings.Repeat("木", 5000)},
		"many":          make([]string, 1000),
	}
	for _, a := range []*alert.Alert{sample(), odd, {}} {
		detection, parties := alertcodec.EncodeParts(a, "440106", "n1", time.Unix(1, 0))
		for _, part := range [][]byte{detection, parties} {
			decoded, err := alertcodec.DecodeAlert(alertcodec.TypeAlert, part)
			if err != nil {
				t.Fatal(err)
			}
			decoded.ProtoReflect().SetUnknown(nil)
			if want, err := alertcodec.EncodeAlert(decoded); err != nil || string(part) != string(want) {
				t.Errorf("a part of %q is %x, want %x (%v)", a.Msg, part, want, err)
			}
		}
	}
}

func TestAWholeAlertHasEveryField(t *testing.T) {
	a := sample()
	a.Metadata = map[string][]string{alert.LabelHost: {"pc1"}, "cve": {"1", "2"}, "fengsui_x": {"y"}}
	want := &wire.Alert{
		Id: a.ID[:], Timestamp: a.Time.UnixNano(), Detected: 77, Origin: "440106", Node: "n1",
		Detector: a.Detector, Gid: 1, SignatureId: 2019401, Rev: 3, Rule: "r-1", Signature: a.Msg, Category: "Trojan",
		Severity: 1, Level: 2, Action: "allowed", Proto: "TCP", AppProto: "http", FlowId: 9,
		SrcIp: []byte{10, 1, 2, 3}, SrcPort: 44211, DestIp: a.Dst.Addr().AsSlice(), DestPort: 80,
		Count: 5, First: a.First.UnixNano(), Last: a.Last.UnixNano(), Events: []uint64{7, 9},
		Indicator: "evil.example", Entity: "user:root", Line: "what was said",
		Metadata: []*wire.Alert_Label{
			{Key: "fengsui_x", Value: "y"},
			{Key: "cve", Value: "1"},
			{Key: "cve", Value: "2"},
			{Key: alert.LabelHost, Value: "pc1"},
		},
	}
	if got := alertcodec.ToWhole(a, "440106", "n1", time.Unix(0, 77)); !proto.Equal(got, want) {
		t.Errorf("ToWhole() = %v, want %v", got, want)
	}
}
