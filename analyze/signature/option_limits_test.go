package signature

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

func TestFlowintsStillChangeWhenTheirTableIsFull(t *testing.T) {
	var rules strings.Builder
	for i := range flowbitsMax {
		fmt.Fprintf(&rules, `alert udp any any -> any any (content:"add"; flowint:n%d,+,1; noalert; sid:%d;)`+"\n", i, i+2)
	}
	rules.WriteString(`alert udp any any -> any any (content:"ask"; flowint:n0,==,2; sid:1;)`)
	r := newRig(t, rules.String())
	f := &flow.Flow{ID: 1, Kind: packet.KindUDP}
	for _, payload := range []string{"add", "add", "ask"} {
		r.Packet(makePacket(packet.KindUDP, payload), f, flow.ToServer)
	}
	if got := r.take(); !slices.Equal(got, []uint32{1}) {
		t.Errorf("got the alerts %v, want [1]", got)
	}
}

func TestAVariableIsRefusedAsTheOffsetOfASN1(t *testing.T) {
	for _, offset := range []string{"absolute_offset", "relative_offset"} {
		text := `alert udp any any -> any any (byte_extract:1,0,at; asn1:oversize_length 5,` + offset + ` at; sid:1;)`
		_, refused := Compile([]Source{{Name: "test.rules", Text: text}}, Options{})
		if got := fmt.Sprintf("%+v", refused); !strings.Contains(got, offset+" takes a number, not a variable") {
			t.Errorf("%s: got the refusals %s, want one for the variable", offset, got)
		}
	}
}
