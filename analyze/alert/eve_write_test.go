package alert

import (
	"encoding/hex"
	"encoding/json"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"
)

// marshalEVE is what AppendEVE must write, by encoding/json.
func marshalEVE(a *Alert) ([]byte, error) {
	e := eve{
		Timestamp: a.Time.Format(timestampLayout),
		FlowID:    a.FlowID,
		PcapCnt:   a.PacketNumber,
		EventType: "alert",
		SrcIP:     addrText(a.Src.Addr()),
		DestIP:    addrText(a.Dst.Addr()),
		Proto:     a.Proto,
		AppProto:  a.AppProto,
		Alert: eveAlert{
			Action: a.Action, GID: a.GID, SignatureID: a.SID, Rev: a.Rev, Signature: a.Msg, Category: a.Class,
			Severity: a.Severity, Metadata: a.Metadata,
		},
		Fengsui: &eveExtra{
			ID:        hex.EncodeToString(a.ID[:]),
			Detector:  a.Detector,
			Indicator: a.Indicator,
			Outcome:   string(a.Outcome),
		},
	}
	if a.Proto == "TCP" || a.Proto == "UDP" || a.Proto == "SCTP" {
		src, dst := a.Src.Port(), a.Dst.Port()
		e.SrcPort, e.DestPort = &src, &dst
	}
	if a.Target != SideUnknown && a.Src.IsValid() && a.Dst.IsValid() {
		e.Alert.Source, e.Alert.Target = &eveEnd{e.SrcIP, e.SrcPort}, &eveEnd{e.DestIP, e.DestPort}
		if a.Target == SideSource {
			e.Alert.Source, e.Alert.Target = e.Alert.Target, e.Alert.Source
		}
	}
	if a.HasTx {
		tx := a.TxID
		e.TxID = &tx
	}
	if a.Count > 1 {
		e.Fengsui.Count = a.Count
		e.Fengsui.First = a.First.Format(timestampLayout)
		e.Fengsui.Last = a.Last.Format(timestampLayout)
	}
	return json.Marshal(&e)
}

func addrText(a netip.Addr) string {
	if !a.IsValid() {
		return ""
	}
	return a.String()
}

func TestAppendEVEEqualsEncodingJSON(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	texts := []string{"", "TCP", "UDP", "SCTP", "plain text", `a "quoted" \ <b> & c`, "攻击\u2028", "\xff\x00\x7f\n"}
	text := func() string { return texts[rng.IntN(len(texts))] }
	addrs := []netip.Addr{
		{},
		netip.MustParseAddr("10.0.0.1"),
		netip.MustParseAddr("::ffff:1.2.3.4"),
		netip.MustParseAddr(`fe80::1%e"th`),
	}
	end := func() netip.AddrPort { return netip.AddrPortFrom(addrs[rng.IntN(len(addrs))], uint16(rng.IntN(3))) }
	when := func() time.Time { return time.Unix(0, rng.Int64()).In(time.FixedZone("", 3600*(rng.IntN(20)-9))) }
	for range 5000 {
		a := &Alert{
			ID:           NewID(when()),
			Time:         when(),
			First:        when(),
			Last:         when(),
			Count:        rng.Uint64N(3),
			FlowID:       rng.Uint64N(2),
			PacketNumber: rng.Uint64N(2),
			Src:          end(),
			Dst:          end(),
			Proto:        text(),
			AppProto:     text(),
			Action:       text(),
			GID:          rng.Uint32N(2),
			SID:          rng.Uint32(),
			Rev:          rng.Uint32N(2),
			Msg:          text(),
			Class:        text(),
			Severity:     rng.IntN(5) - 1,
			Detector:     text(),
			Indicator:    text(),
			Outcome:      Outcome(text()),
			Target:       []Side{SideUnknown, SideSource, SideDestination}[rng.IntN(3)],
			HasTx:        rng.IntN(2) == 0,
			TxID:         rng.Uint64N(2),
			Metadata:     map[string][]string{},
		}
		for range rng.IntN(4) {
			a.Metadata[text()] = [][]string{nil, {}, {text()}, {text(), text()}}[rng.IntN(4)]
		}
		want, err := marshalEVE(a)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := a.AppendEVE([]byte("x")); err != nil || string(got) != "x"+string(want) {
			t.Fatalf("got  %s (%v)\nwant x%s", got, err, want)
		}
	}
}
