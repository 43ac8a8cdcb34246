package config

import "strconv"

// autoBool is a setting that is true, false or auto. auto implies true.
type autoBool struct{ value, auto *bool }

func (a autoBool) set(text string) (problem string) {
	if text == "auto" {
		*a.value = true
		*a.auto = true
		return ""
	}
	b, err := strconv.ParseBool(text)
	if err != nil {
		return "is not true, false or auto"
	}
	*a.value = b
	*a.auto = false
	return ""
}

func (a autoBool) String() string {
	if *a.auto {
		return "auto"
	}
	return strconv.FormatBool(*a.value)
}

// Mirror selects the workarounds for defects of mirror ports and network cards. Each comment gives the field's key in
// the capture section.
type Mirror struct {
	ChecksumAuto bool // checksum_validation is auto
	VLANTracking bool // vlan_tracking: VLAN tags distinguish flows
	VLANAuto     bool // vlan_tracking is auto: a flow's first reply may carry other tags
	ZeroLength   bool // zero_length: use the frame's length where an IP header says 0
	SynAckFirst  bool // synack_first: follow TCP sessions whose SYN/ACK precedes the SYN
	AsyncOneside bool // async_oneside: follow TCP sessions seen in one direction only
	Midstream    bool // midstream: follow TCP sessions whose handshake was missed
}

// externalNetPath may also stand at the top of a file as one dotted key, as release 0.7.0 has written it.
const externalNetPath = "capture.external_net"
