package packet

import "encoding/binary"

// Bits of Packet.IPOpts, one per IPv4 option, named as in the rule keyword ipopts.
const (
	IPOptEOL uint16 = 1 << iota
	IPOptNOP
	IPOptRR
	IPOptTS
	IPOptSEC
	IPOptLSRR
	IPOptSATID
	IPOptSSRR
	IPOptESEC
	IPOptCIPSO
	IPOptRTRALT
	IPOptQS
	IPOptOther
)

// ipOptBit maps an option type (RFC 791 and the IANA list) to its bit.
func ipOptBit(t byte) uint16 {
	switch t {
	case 7:
		return IPOptRR
	case 25:
		return IPOptQS
	case 68:
		return IPOptTS
	case 130:
		return IPOptSEC
	case 131:
		return IPOptLSRR
	case 133:
		return IPOptESEC
	case 134:
		return IPOptCIPSO
	case 136:
		return IPOptSATID
	case 137:
		return IPOptSSRR
	case 148:
		return IPOptRTRALT
	}
	return IPOptOther
}

// These two options of IPv4 and TCP consist of a single byte. Every other option has a type, a length and a value.
const (
	optionEndOfList = 0
	optionNOP       = 1
)

// These are the kinds of TCP options that the decoder reads.
const (
	tcpOptionMSS           = 2
	tcpOptionWindowScale   = 3
	tcpOptionSACKPermitted = 4
	tcpOptionTimestamps    = 8
	tcpOptionMD5           = 19
	tcpOptionFastOpen      = 34
	tcpOptionExperimental  = 254
)

// decodeIPv4Options walks p.IPOptions and sets a bit in p.IPOpts for each option. It sets p.Dubious if the destination
// host would drop the packet because of an option.
func (p *Packet) decodeIPv4Options() {
	b := p.IPOptions
	if len(b)%8 != 0 {
		p.Events.Add(EventIPv4OptPadRequired) // allowed by RFC 791, but the rule language has an event for it
	}
	for len(b) > 0 {
		switch b[0] {
		case optionEndOfList:
			p.IPOpts |= IPOptEOL
			return
		case optionNOP:
			p.IPOpts |= IPOptNOP
			b = b[1:]
			continue
		}
		if len(b) < 2 {
			p.Events.Add(EventIPv4OptInvalid)
			p.Dubious = true
			return
		}
		n := int(b[1])
		if n < 2 || n > len(b) {
			p.fail(EventIPv4OptInvalidLen)
			return
		}
		bit := ipOptBit(b[0])
		if bit == IPOptOther {
			p.Events.Add(EventIPv4OptUnknown)
		} else if p.IPOpts&bit != 0 {
			p.Events.Add(EventIPv4OptDuplicate)
		}
		if isMalformedIPOpt(b[0], b[:n]) {
			p.Events.Add(EventIPv4OptMalformed)
			p.Dubious = true
		}
		if bit&(IPOptLSRR|IPOptSSRR|IPOptCIPSO) != 0 {
			p.Dubious = true // hosts drop source-routed packets and unconfigured security labels
		}
		p.IPOpts |= bit
		b = b[n:]
	}
}

// isMalformedIPOpt reports whether an option violates RFC 791. A route option must consist of whole address slots.
// Route and timestamp options have a pointer, their third byte, which must point into the option or just past its end.
func isMalformedIPOpt(optType byte, option []byte) bool {
	switch optType {
	case 7, 131, 137: // record route, and loose and strict source route
		// A header of 3 bytes precedes slots of 4 bytes. The pointer counts from 1, so it is at least 4.
		if len(option) < 3 {
			return true
		}
		return option[2] < 4 || (len(option)-3)%4 != 0 || int(option[2]) > len(option)+1
	case 68:
		// The timestamp option has a header of 4 bytes, so its pointer, which counts from 1, is at least 5.
		return len(option) < 4 || option[2] < 5 || int(option[2]) > len(option)+1
	// Stream ID and router alert have a fixed length.
	case 136, 148:
		return len(option) != 4
	}
	return false
}

// decodeTCPOptions walks the TCP options and stores them in p.TCP.Options.
func (p *Packet) decodeTCPOptions(b []byte) {
	o := &p.TCP.Options
	for len(b) > 0 {
		switch b[0] {
		case optionEndOfList:
			return
		case optionNOP:
			b = b[1:]
			continue
		}
		if len(b) < 2 {
			p.Events.Add(EventTCPOptInvalidLen)
			return
		}
		n := int(b[1])
		if n < 2 || n > len(b) {
			p.Events.Add(EventTCPOptInvalidLen)
			return
		}
		if !o.parseOption(b[0], b[2:n], p) {
			p.Events.Add(EventTCPOptInvalidLen)
		}
		b = b[n:]
	}
}

// parseOption parses one option. It returns false if the length is invalid for the option's kind.
func (o *TCPOptions) parseOption(kind byte, value []byte, p *Packet) bool {
	switch kind {
	case tcpOptionMSS:
		if len(value) != 2 {
			return false
		}
		p.flagDuplicateOption(o.HasMSS)
		o.HasMSS = true
		o.MSS = binary.BigEndian.Uint16(value)
	case tcpOptionWindowScale:
		if len(value) != 1 {
			return false
		}
		p.flagDuplicateOption(o.HasWScale)
		o.HasWScale = true
		o.WScale = value[0]
		if value[0] > 14 { // RFC 7323 2.3
			p.Events.Add(EventTCPWScaleOverMax)
			o.WScale = 14
		}
	case tcpOptionSACKPermitted:
		if len(value) != 0 {
			return false
		}
		p.flagDuplicateOption(o.SACKPermitted)
		o.SACKPermitted = true
	case tcpOptionTimestamps:
		if len(value) != 8 {
			return false
		}
		p.flagDuplicateOption(o.HasTimestamp)
		if o.HasTimestamp {
			return true // of several timestamp options, the first one counts
		}
		o.HasTimestamp = true
		o.TSVal = binary.BigEndian.Uint32(value)
		o.TSEcr = binary.BigEndian.Uint32(value[4:])
	case tcpOptionMD5:
		o.Signed = true
	case tcpOptionFastOpen:
		o.FastOpen = true
		o.FastOpenData = value
	case tcpOptionExperimental:
		if len(value) >= 2 && value[0] == 0xf9 && value[1] == 0x89 { // the identifier of experimental Fast Open
			o.FastOpen = true
			o.FastOpenData = value[2:]
		}
	}
	return true
}

func (p *Packet) flagDuplicateOption(seen bool) {
	if seen {
		p.Events.Add(EventTCPOptDuplicate)
	}
}
