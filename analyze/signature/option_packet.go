package signature

import (
	"encoding/binary"
	"net/netip"
	"strings"

	"fengsui/analyze/signature/number"
	"fengsui/analyze/signature/rule"
	"fengsui/capture/packet"
)

// packetKeywords returns the rule keywords that test a single packet. The arguments of packetNumberKeyword are the
// field's largest value, a function that reports whether a packet has the field, and one that returns the field.
// allowedInAddressOnly allows a keyword in address-only rules, which are evaluated only once per flow. The parsers
// report errors with errorAt, whose first argument is the offset of the error in the keyword's value.
func packetKeywords() map[string]keyword {
	return map[string]keyword{
		"dsize": {value: valueNeeded, parse: optDsize},
		"ttl": {
			value: valueNeeded,
			parse: packetNumberKeyword(255, hasIP, func(p *packet.Packet) uint64 { return uint64(p.TTL) }),
		},
		"tos": {
			value: valueNeeded,
			parse: packetNumberKeyword(255, isV4, func(p *packet.Packet) uint64 { return uint64(p.TOS) }),
		},
		"id": {
			value: valueNeeded,
			parse: packetNumberKeyword(65535, isV4, func(p *packet.Packet) uint64 { return uint64(p.IPID) }),
		},
		"itype": {
			value: valueNeeded,
			parse: packetNumberKeyword(255, isICMP, func(p *packet.Packet) uint64 { return uint64(p.ICMP.Type) }),
		},
		"icode": {
			value: valueNeeded,
			parse: packetNumberKeyword(255, isICMP, func(p *packet.Packet) uint64 { return uint64(p.ICMP.Code) }),
		},
		"icmp_id": {
			value: valueNeeded,
			parse: packetNumberKeyword(65535, hasICMPID, func(p *packet.Packet) uint64 { return uint64(p.ICMP.ID) }),
		},
		"icmp_seq": {
			value: valueNeeded,
			parse: packetNumberKeyword(65535, hasICMPID, func(p *packet.Packet) uint64 { return uint64(p.ICMP.Seq) }),
		},
		"seq": {
			value: valueNeeded,
			parse: packetNumberKeyword(1<<32-1, isTCP, func(p *packet.Packet) uint64 { return uint64(p.TCP.Seq) }),
		},
		"tcp.seq": {
			value: valueNeeded,
			parse: packetNumberKeyword(1<<32-1, isTCP, func(p *packet.Packet) uint64 { return uint64(p.TCP.Seq) }),
		},
		"ack": {
			value: valueNeeded,
			parse: packetNumberKeyword(1<<32-1, isTCP, func(p *packet.Packet) uint64 { return uint64(p.TCP.Ack) }),
		},
		"tcp.ack": {
			value: valueNeeded,
			parse: packetNumberKeyword(1<<32-1, isTCP, func(p *packet.Packet) uint64 { return uint64(p.TCP.Ack) }),
		},
		"window": {
			value: valueNeeded,
			parse: packetNumberKeyword(65535, isTCP, func(p *packet.Packet) uint64 { return uint64(p.TCP.Window) }),
		},
		"tcp.window": {
			value: valueNeeded,
			parse: packetNumberKeyword(65535, isTCP, func(p *packet.Packet) uint64 { return uint64(p.TCP.Window) }),
		},
		"tcp.urp": {
			value: valueNeeded,
			parse: packetNumberKeyword(65535, isTCP, func(p *packet.Packet) uint64 { return uint64(p.TCP.Urgent) }),
		},
		"tcp.mss": {
			value: valueNeeded,
			parse: packetNumberKeyword(65535, hasMSS, func(p *packet.Packet) uint64 {
				return uint64(p.TCP.Options.MSS)
			}),
		},
		"tcp.wscale": {
			value: valueNeeded,
			parse: packetNumberKeyword(255, hasWScale, func(p *packet.Packet) uint64 {
				return uint64(p.TCP.Options.WScale)
			}),
		},
		"igmp.type": {
			value: valueNeeded,
			parse: packetNumberKeyword(255, isIGMP, func(p *packet.Packet) uint64 { return uint64(p.IPPayload[0]) }),
		},
		"icmpv6.mtu": {
			value: valueNeeded,
			parse: packetNumberKeyword(1<<32-1, isPacketTooBig, func(p *packet.Packet) uint64 {
				return uint64(p.ICMP.Rest)
			}),
		},
		"flags":     {value: valueNeeded, parse: optFlags},
		"tcp.flags": {value: valueNeeded, parse: optFlags},
		"fragbits":  {value: valueNeeded, parse: optFragBits},
		"fragoffset": {
			value: valueNeeded,
			parse: packetNumberKeyword(8191, hasFragOff, func(p *packet.Packet) uint64 {
				return uint64(p.FragOff / 8) // rules count in units of 8 bytes, as the header does
			}),
		},
		"ip_proto": {value: valueNeeded, parse: optIPProto, allowedInAddressOnly: true},
		"l3_proto": {value: valueNeeded, parse: optL3Proto, allowedInAddressOnly: true},
		"rpc":      {value: valueNeeded, parse: optRPC},
		"sameip":   {value: valueNone, parse: optSameIP},
		"geoip":    {value: valueNeeded, parse: optGeoIP, allowedInAddressOnly: true},
		"ipopts":   {value: valueNeeded, parse: optIPOpts},
		"vlan.id":  {value: valueNeeded, parse: optVLAN},
		"vlan.layers": {
			value: valueNeeded,
			parse: packetNumberKeyword(3, func(*packet.Packet) bool { return true }, func(p *packet.Packet) uint64 {
				return uint64(p.VLANs)
			}),
		},
	}
}

func hasIP(p *packet.Packet) bool { return p.IPVersion != 0 }
func isV4(p *packet.Packet) bool  { return p.IPVersion == 4 }
func hasFragOff(p *packet.Packet) bool {
	if p.IPVersion == 6 {
		return p.ExtHdrs&packet.ExtFragment != 0
	}
	return p.IPVersion == 4
}

// icmpv6PacketTooBig is the type of the ICMPv6 message that carries an MTU.
const icmpv6PacketTooBig = 2

// The flags of an IPv4 header, as optFragBits encodes them.
const (
	fragBitMore = 1 << iota
	fragBitDont
	fragBitReserved
)

func isICMP(p *packet.Packet) bool    { return p.IsICMP() }
func isTCP(p *packet.Packet) bool     { return p.Kind == packet.KindTCP }
func hasICMPID(p *packet.Packet) bool { return p.IsICMP() && p.ICMP.HasID }
func hasMSS(p *packet.Packet) bool    { return p.Kind == packet.KindTCP && p.TCP.Options.HasMSS }
func hasWScale(p *packet.Packet) bool { return p.Kind == packet.KindTCP && p.TCP.Options.HasWScale }
func isPacketTooBig(p *packet.Packet) bool {
	return p.Kind == packet.KindICMPv6 && p.ICMP.Type == icmpv6PacketTooBig
}

// addPacketCheck adds a condition on the packet itself to the rule being compiled, b.out. The rule is then evaluated on
// each packet rather than once per flow. The pseudo packet, which the engine generates at the end of a flow, never
// meets the condition.
//
// Keywords that test only the addresses or the protocol, which are the same for a whole flow, append to b.out.checks
// directly instead.
func (b *builder) addPacketCheck(test func(p *packet.Packet) bool) {
	b.out.needsRealPacket = true
	b.out.wantsPacket = true // the rule's payload keywords inspect single packets
	b.needsPerPacketCheck = true
	b.out.checks = append(b.out.checks, func(w *Worker) bool { return test(w.pkt) })
}

// packetNumberKeyword returns the parser of a keyword that tests a numeric field of the packet.
func packetNumberKeyword(
	maxValue uint64, hasField func(*packet.Packet) bool, get func(*packet.Packet) uint64,
) func(*builder, rule.Option) error {
	return func(b *builder, o rule.Option) error {
		text := rule.Unquote(o.Value)
		// The keyword tos also allows a hexadecimal value without the leading 0, such as x1F.
		if sign, hex, ok := strings.Cut(text, "x"); ok && (sign == "" || sign == "!") {
			text = sign + "0x" + hex
		}
		cond, err := number.Parse(text, maxValue)
		if err != nil {
			return err
		}
		b.addPacketCheck(func(p *packet.Packet) bool { return hasField(p) && cond.Match(get(p)) })
		return nil
	}
}

func optDsize(b *builder, o rule.Option) error {
	cond, err := number.Parse(o.Value, 65535)
	if err != nil {
		return err
	}
	b.addPacketCheck(func(p *packet.Packet) bool { return p.IPVersion != 0 && cond.Match(uint64(len(p.Payload))) })
	if maxSize, ok := cond.Max(); ok {
		b.out.dsizeMax = int(maxSize)
	}
	// A condition of the form !n, or one that an empty payload fails, also needs a payload that rules may inspect.
	// w.payload returns none if, for example, the flow is encrypted or bypassed.
	if cond.IsNotEqual() || !cond.Match(0) {
		b.out.checks = append(b.out.checks, func(w *Worker) bool { return len(w.payload()) > 0 })
	}
	return nil
}

// flagLetters are the TCP flags as rules write them. It is read-only.
var flagLetters = map[rune]uint8{
	'F': packet.FIN,
	'S': packet.SYN,
	'R': packet.RST,
	'P': packet.PSH,
	'A': packet.ACK,
	'U': packet.URG,
	'E': packet.ECE,
	'C': packet.CWR,
	'1': packet.CWR,
	'2': packet.ECE,
	'0': 0,
}

// optFlags reads flags:[!|*|+]letters[,ignored]. With ! not all the flags may be set, with * any must be, and with +
// all must be. Without a modifier, exactly these flags must be set.
func optFlags(b *builder, o rule.Option) error {
	text, ignored, _ := strings.Cut(rule.Unquote(o.Value), ",")
	mode := byte('=')
	var want, ignoredFlags uint8
	for i, c := range strings.TrimSpace(text) {
		if strings.ContainsRune("!*+=", c) {
			mode = byte(c)
			continue
		}
		bit, ok := flagLetters[toUpperRune(c)]
		if !ok {
			return errorAt(i, "%q is no TCP flag", c)
		}
		want |= bit
	}
	for i, c := range strings.TrimSpace(ignored) {
		bit, ok := flagLetters[toUpperRune(c)]
		if !ok {
			return errorAt(len(text)+1+i, "%q is no TCP flag", c)
		}
		ignoredFlags |= bit
	}
	b.addPacketCheck(func(p *packet.Packet) bool {
		if p.Kind != packet.KindTCP || !passesFlagGroups(p.TCP.Flags, want) {
			return false
		}
		have := p.TCP.Flags &^ ignoredFlags
		switch mode {
		case '!':
			if want == 0 { // "!0" means that some flag is set
				return have != 0
			}
			return have&want != want
		case '*':
			return have&want != 0
		case '+':
			return have&want == want
		}
		return have == want
	})
	return nil
}

// passesFlagGroups reports whether a rule that names the TCP flags in want is tried at all on a packet with the flags
// in have. As in Suricata, a rule that names SYN, FIN or RST, even to exclude it, skips packets with none of the three.
// The same applies to URG, ECE and CWR.
func passesFlagGroups(have, want uint8) bool {
	for _, group := range [...]uint8{packet.SYN | packet.FIN | packet.RST, packet.URG | packet.ECE | packet.CWR} {
		if want&group != 0 && have&group == 0 {
			return false
		}
	}
	return true
}

func toUpperRune(c rune) rune {
	if c >= 'a' && c <= 'z' {
		return c - 'a' + 'A'
	}
	return c
}

// optFragBits reads fragbits:[!|*|+]MDR. The letters stand for more fragments, don't fragment and reserved. The
// modifiers are those of optFlags, except that + also requires another bit to be set.
func optFragBits(b *builder, o rule.Option) error {
	mode := byte('=')
	var want uint8
	for i, c := range o.Value {
		switch toUpperRune(c) {
		case '!', '*', '+':
			if want == 0 { // a modifier after the letters is ignored
				mode = byte(c)
			}
		case 'M':
			want |= fragBitMore
		case 'D':
			want |= fragBitDont
		case 'R':
			want |= fragBitReserved
		case ' ':
		default:
			return errorAt(i, "%q is no fragment bit", c)
		}
	}
	b.addPacketCheck(func(p *packet.Packet) bool {
		if p.IPVersion != 4 {
			return false
		}
		var have uint8
		if p.MoreFrags {
			have |= fragBitMore
		}
		if p.DontFrag {
			have |= fragBitDont
		}
		if p.Reserved {
			have |= fragBitReserved
		}
		switch mode {
		case '!':
			return have&want != want
		case '*':
			return have&want != 0
		case '+':
			return have&want == want && have != want // at least one other bit must be set
		}
		return have == want
	})
	return nil
}

func optIPProto(b *builder, o rule.Option) error {
	text := strings.TrimSpace(rule.Unquote(o.Value))
	op := byte('=')
	if text != "" && strings.IndexByte("!<>=", text[0]) >= 0 {
		op = text[0]
		text = strings.TrimSpace(text[1:])
	}
	want, ok := ipProtocols[strings.ToLower(text)]
	if !ok {
		value, err := parseUint(text, 255)
		if err != nil {
			return err
		}
		want = uint8(value)
	}
	b.out.checks = append(b.out.checks, func(w *Worker) bool {
		have := uint8(w.pkt.Proto)
		switch {
		case w.pkt.IPVersion == 0:
			return false
		case op == '!':
			return have != want
		case op == '<':
			return have < want
		case op == '>':
			return have > want
		}
		return have == want
	})
	return nil
}

func optSameIP(b *builder, _ rule.Option) error {
	b.out.checks = append(b.out.checks, func(w *Worker) bool { return w.pkt.IPVersion != 0 && w.pkt.Src == w.pkt.Dst })
	return nil
}

// protoIGMP is the IP protocol number of IGMP.
const protoIGMP = 2

func isIGMP(p *packet.Packet) bool {
	return uint8(p.Proto) == protoIGMP && p.IPVersion == 4 && len(p.IPPayload) > 0
}

// optGeoIP reads geoip:src|dst|any|both,[!]country[,country…]; without a side it is any. A ! before any country negates
// the list.
func optGeoIP(b *builder, o rule.Option) error {
	locate := b.c.opt.GeoIP
	if locate == nil {
		return errorAt(0, "no location data are loaded")
	}
	parts := splitCommas(rule.Unquote(o.Value))
	side := "any"
	switch strings.ToLower(parts[0]) {
	case "src", "dst", "dest", "any", "both":
		side = strings.ToLower(parts[0])
		parts = parts[1:]
	}
	if len(parts) == 0 {
		return errorAt(0, "want geoip:src|dst|any|both,country[,country…]")
	}
	negated := false
	countries := map[string]bool{}
	for _, word := range parts {
		if rest, ok := strings.CutPrefix(word, "!"); ok {
			negated, word = true, rest
		}
		if len(word) != 2 {
			return errorAt(0, "%q is no country of two letters", word)
		}
		countries[strings.ToUpper(word)] = true
	}
	countryMatches := func(addr netip.Addr) bool {
		country := locate(addr)
		// The country must be in the list or, if the list is negated, not in it. An unknown country never matches.
		return country != "" && countries[country] != negated
	}
	b.out.checks = append(b.out.checks, func(w *Worker) bool {
		if w.pkt.IPVersion == 0 {
			return false
		}
		switch side {
		case "src":
			return countryMatches(w.pkt.Src)
		case "dst", "dest":
			return countryMatches(w.pkt.Dst)
		case "both":
			return countryMatches(w.pkt.Src) && countryMatches(w.pkt.Dst)
		}
		return countryMatches(w.pkt.Src) || countryMatches(w.pkt.Dst)
	})
	return nil
}

// ipOptions maps the names of IPv4 options to their type octets. It is read-only.
var ipOptions = map[string]uint8{
	"rr":     7,
	"lsrr":   131,
	"eol":    0,
	"nop":    1,
	"ts":     68,
	"sec":    130,
	"ssrr":   137,
	"satid":  136,
	"esec":   133,
	"cipso":  134,
	"qs":     25,
	"rtralt": 148,
}

func optIPOpts(b *builder, o rule.Option) error {
	name := strings.ToLower(strings.TrimSpace(o.Value))
	want, ok := ipOptions[name]
	if !ok && name != "any" {
		return errorAt(0, "IP option %q is not known", name)
	}
	b.addPacketCheck(func(p *packet.Packet) bool {
		if name == "any" {
			return len(p.IPOptions) > 0
		}
		return hasIPOption(p.IPOptions, want)
	})
	return nil
}

// hasIPOption reports whether the IPv4 options include the type want.
func hasIPOption(options []byte, want uint8) bool {
	for len(options) > 0 {
		if options[0] == want {
			return true
		}
		switch {
		// Type 0 ends the list, and type 1 is one byte of padding. Every other option has a length byte.
		case options[0] == 0:
			return false
		case options[0] == 1:
			options = options[1:]
		case len(options) < 2 || options[1] < 2 || int(options[1]) > len(options):
			return false
		default:
			options = options[options[1]:]
		}
	}
	return false
}

// optVLAN reads vlan.id:condition[,layer], layer being 0 to 2, -1 to -3, all, or any (the default).
func optVLAN(b *builder, o rule.Option) error {
	text, layer, hasLayer := strings.Cut(o.Value, ",")
	cond, err := number.Parse(text, 4095)
	if err != nil {
		return err
	}
	layer = strings.TrimSpace(layer)
	if !hasLayer {
		layer = "any"
	}
	index := 0
	switch layer {
	case "any", "all":
	case "0", "1", "2":
		index = int(layer[0] - '0')
	case "-1", "-2", "-3":
		index = -int(layer[1] - '0')
	default:
		return errorAt(len(text)+1, "layer %q is not 0 to 2, -1 to -3, any or all", layer)
	}
	b.addPacketCheck(func(p *packet.Packet) bool {
		switch layer {
		case "any":
			for _, id := range p.VLAN[:p.VLANs] {
				if cond.Match(uint64(id)) {
					return true
				}
			}
			return false
		case "all":
			for _, id := range p.VLAN[:p.VLANs] {
				if !cond.Match(uint64(id)) {
					return false
				}
			}
			return p.VLANs > 0
		}
		// A negative index counts back from the last layer.
		at := index
		if at < 0 {
			at += p.VLANs
		}
		return at >= 0 && at < p.VLANs && cond.Match(uint64(p.VLAN[at]))
	})
	return nil
}

// optL3Proto reads l3_proto:ipv4|ipv6.
func optL3Proto(b *builder, o rule.Option) error {
	var version uint8
	switch strings.ToLower(strings.TrimSpace(o.Value)) {
	case "ipv4", "ip4":
		version = 4
	case "ipv6", "ip6":
		version = 6
	default:
		return errorAt(0, "%q is not ipv4 or ipv6", o.Value)
	}
	b.out.checks = append(b.out.checks, func(w *Worker) bool { return w.pkt.IPVersion == version })
	return nil
}

// rpcCallMin is the size of an ONC RPC call (RFC 5531) up to and including its procedure number.
const rpcCallMin = 24

// optRPC reads rpc:program,version,procedure, where the last two are a number or *. It matches a packet that begins
// with an ONC RPC call.
func optRPC(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	if len(parts) > 3 {
		return errorAt(0, "want rpc:program[,version[,procedure]]")
	}
	var want [3]uint64
	var specified [3]bool
	for i, word := range parts {
		if word == "*" && i > 0 {
			continue
		}
		n, err := parseUint(word, 1<<32-1)
		if err != nil {
			return err
		}
		want[i] = n
		specified[i] = true
	}
	b.addPacketCheck(func(p *packet.Packet) bool {
		data := p.Payload
		if p.Kind == packet.KindTCP && len(data) > 4 {
			data = data[4:] // skip the record marker, which holds the length of the fragment
		}
		// The header consists of 4-byte fields: the call's ID, the message type, which must be 0 (call), and the RPC
		// version, which must be 2. Program, version and procedure follow from offset 12.
		if len(data) < rpcCallMin || binary.BigEndian.Uint32(data[4:]) != 0 || binary.BigEndian.Uint32(data[8:]) != 2 {
			return false
		}
		for i := range want {
			if specified[i] && uint64(binary.BigEndian.Uint32(data[12+4*i:])) != want[i] {
				return false
			}
		}
		return true
	})
	return nil
}
