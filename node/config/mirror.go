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

// Mirror selects the workarounds for defects of mirror ports and network cards.
type Mirror struct {
	ChecksumAuto bool // capture.checksum_validation is auto
	VLANTracking bool // capture.vlan_tracking
	VLANAuto     bool // capture.vlan_tracking is auto
	ZeroLength   bool // capture.zero_length
	SynAckFirst  bool // capture.synack_first
	AsyncOneside bool // capture.async_oneside
	Midstream    bool // capture.midstream
}

const externalNetPath = "capture.external_net"

// NewSiteDefaultsYAML is the text that a new configuration file has in addition to the given settings. It uses a one-line
// dotted key so that a capture section can still be appended to the file. An external_net in that section takes
// precedence.
const NewSiteDefaultsYAML = "# Attackers may have private addresses too. \"!$HOME_NET\" makes rules ignore them.\n" +
	externalNetPath + ": any\n"
