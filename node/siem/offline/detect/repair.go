package detect

import (
	"fmt"
	"io"
	"strings"

	"fengsui/capture/flow"
	"fengsui/capture/pipeline"
	"fengsui/node/infra/terminal/localize"
)

// repairFlag implements --repair, a comma-separated list of capture defects to work around.
type repairFlag struct{ *pipeline.Repairs }

func (repairFlag) String() string { return "" }

func (r repairFlag) Set(list string) error {
	for name := range strings.SplitSeq(strings.ReplaceAll(list, "，", ","), ",") {
		switch pipeline.FaultKind(strings.ReplaceAll(strings.TrimSpace(name), "-", "_")) {
		case "all":
			*r.Repairs = pipeline.AllRepairs()
		case pipeline.FaultOffload:
			r.Offload = true
		case pipeline.FaultZeroLength:
			r.ZeroLength = true
		case pipeline.FaultVLAN:
			r.VLAN = flow.VLANAuto
		case pipeline.FaultSynAckFirst:
			r.SynAckFirst = true
		case pipeline.FaultOneSided:
			r.OneSided = true
		case pipeline.FaultMidstream:
			r.Midstream = true
		default:
			return fmt.Errorf("%q is not one of all, checksum_offload, zero_length, vlan_mismatch, synack_first, one_direction, midstream",
				name)
		}
	}
	return nil
}

// writeFaults prints the capture's defects. For those that hid traffic, it suggests the flag that works around them.
func writeFaults(w io.Writer, faults []pipeline.Fault) {
	descriptions := map[pipeline.FaultKind]string{
		pipeline.FaultOffload:     "TCP segments have checksums that were left to the network card",
		pipeline.FaultZeroLength:  "TCP segments have an IP length of 0 (segmentation offload)",
		pipeline.FaultVLAN:        "flows have different VLAN tags in their two directions",
		pipeline.FaultSynAckFirst: "TCP sessions have their SYN/ACK before their SYN",
		pipeline.FaultOneSided:    "TCP sessions were captured in one direction only",
		pipeline.FaultMidstream:   "TCP sessions began before the capture or lack part of their handshake",
	}
	for _, f := range faults {
		switch {
		case f.Count == 0 || descriptions[f.Kind] == "":
		case f.Handled:
			localize.Fprintf(w, "%d of %d %s; they were inspected\n", f.Count, f.Of,
				localize.T(w, descriptions[f.Kind]))
		default:
			localize.Fprintf(w, "%d of %d %s; to inspect them, give --repair %s\n", f.Count, f.Of,
				localize.T(w, descriptions[f.Kind]), f.Kind)
		}
	}
}
