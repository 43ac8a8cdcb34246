package signature

import (
	"errors"
	"strconv"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/signature/address"
	"fengsui/analyze/signature/rule"
	"fengsui/capture/flow"
	"fengsui/capture/proto/registry"
)

// ipProtocols are the names of IP protocols that a header or ip_proto may use. It is read-only.
var ipProtocols = map[string]uint8{
	"icmp": 1, "igmp": 2, "ipip": 4, "tcp": 6, "egp": 8, "igp": 9,
	"udp": 17, "ipv6": 41, "rsvp": 46, "gre": 47, "esp": 50, "ah": 51,
	"ipv6-icmp": 58, "icmpv6": 58, "ospf": 89, "pim": 103, "vrrp": 112, "sctp": 132,
}

// header compiles the action, protocol, addresses and ports of the parsed rule b.src into the signature b.out.
func (b *builder) header() *Refusal {
	s, parsed := b.out, b.src
	switch parsed.Action.Text {
	case "alert":
		s.Action = Alert
	case "pass":
		s.Action = Pass
	case "drop":
		s.Action = Drop
	case "reject", "rejectsrc", "rejectdst", "rejectboth":
		s.Action = Reject
	case "config":
		s.Action = Alert
		s.NoAlert = true
	default:
		return b.refuseAt(parsed.Action.Pos, parsed.Action.Text, "action is not alert, pass, drop, reject or config")
	}
	// A hook, as in http1:request_headers, names the stage of a transaction at which the rule is evaluated.
	name, hookName, hasHook := strings.Cut(parsed.Proto.Text, ":")
	if reason := b.protocol(name); reason != "" {
		return b.refuseAt(parsed.Proto.Pos, parsed.Proto.Text, reason)
	}
	if hasHook {
		if err := b.hook(hookName); err != nil {
			return b.refuseAt(parsed.Proto.Pos, parsed.Proto.Text, err.Error())
		}
	}
	s.bothSidesOfTx = parsed.Direction == rule.BothInTransaction
	s.bothWays = parsed.Direction == rule.BothWays
	s.Home = homeSide(parsed.Src.Text, parsed.Dst.Text)
	// word tracks the part of the header that is being parsed, for the position of an error.
	var err error
	word := parsed.Src
	s.src, err = b.c.addresses.set(word.Text)
	if err == nil {
		word = parsed.Dst
		s.dst, err = b.c.addresses.set(word.Text)
	}
	if err == nil {
		word = parsed.SrcPorts
		s.srcPort, err = b.c.addresses.portSet(word.Text)
	}
	if err == nil {
		word = parsed.DstPorts
		s.dstPort, err = b.c.addresses.portSet(word.Text)
	}
	if err != nil {
		pos := word.Pos
		var addrErr *address.Error
		if errors.As(err, &addrErr) {
			pos.Column += addrErr.Offset
		}
		return b.refuseAt(pos, "", err.Error())
	}
	return nil
}

// protocol applies the protocol named in the rule's header. It returns the reason for rejecting the name, or "".
func (b *builder) protocol(name string) string {
	s := b.out
	switch name {
	case "ip":
		s.protos = protoAnyIP
	case "ipv4", "ip4":
		s.protos = protoAnyIP | protoV4
	case "ipv6", "ip6":
		s.protos = protoAnyIP | protoV6
	case "tcp":
		s.protos = protoTCP
	case "tcp-pkt":
		s.protos = protoTCP
		s.wantsPacket = true
	case "tcp-stream":
		s.protos = protoTCP
		s.wantsStream = true
	case "udp":
		s.protos = protoUDP
	case "icmp":
		s.protos = protoICMP | protoICMPv6
	case "icmpv4":
		s.protos = protoICMP
	case "icmpv6":
		s.protos = protoICMPv6
	case "sctp":
		s.protos = protoSCTP
	case "igmp":
		s.protos = protoOther
		s.checks = append(s.checks, func(w *Worker) bool { return isIGMP(w.pkt) })
	case "pkthdr":
		s.protos = protoAnyIP | protoPkt
	case "http1":
		s.protos = protoTCP
		b.txApps, s.apps = appBit(flow.AppHTTP), appBit(flow.AppHTTP)
	default:
		app, ok := parseApp(name)
		if !ok {
			return "protocol is not known"
		}
		// txApps holds the protocols whose transactions the rule may inspect, and apps the protocols of the flows that
		// it accepts.
		b.txApps, s.apps = appsForName(app)
		// b.c.recognisedProtocols holds the protocols that capture can identify; see recognisedApps.
		if b.c.recognisedProtocols&s.apps == 0 {
			return "protocol is not recognised in this build"
		}
		s.protos = protoTCP | protoUDP
	}
	return ""
}

// appAliases are alternative protocol names. It is read-only.
var appAliases = map[string]flow.App{"ssl": flow.AppTLS, "http1": flow.AppHTTP, "ikev2": flow.AppIKE}

// parseApp finds a protocol by its name in rules.
func parseApp(name string) (flow.App, bool) {
	app, ok := appAliases[name]
	if !ok {
		app, ok = flow.ParseApp(name)
	}
	return app, ok && app.Known()
}

// String lists the protocols.
func (s appSet) String() string {
	var names []string
	s.each(func(app flow.App) {
		if app.Known() {
			names = append(names, app.String())
		}
	})
	return strings.Join(names, ", ")
}

// recognisedApps returns the protocols that capture can identify. Only rules on these can ever match.
func recognisedApps() appSet {
	set := appSet(0)
	for _, p := range registry.Protocols(registry.Limits{}) {
		set |= appBit(p.App)
	}
	if set.has(flow.AppHTTP2) {
		set |= appBit(flow.AppDoH2) // HTTP/2 that carries DNS
	}
	// Add the protocols for which the parsers produce transactions.
	set |= fieldCatalog().parsed
	return set
}

// parseUint reads a plain number up to limit.
func parseUint(text string, limit uint64) (uint64, error) {
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n > limit {
		return 0, errorAt(0, "%q is not a number up to %d", text, limit)
	}
	return n, nil
}

// homeSide infers from the variable names in a header which end the author considers the defender's. This also works
// when both ends of a packet are private addresses and EXTERNAL_NET is any.
func homeSide(src, dst string) alert.Side {
	switch srcScore, dstScore := homeScore(src), homeScore(dst); {
	case srcScore > dstScore:
		return alert.SideSource
	case srcScore < dstScore:
		return alert.SideDestination
	}
	return alert.SideUnknown
}

// homeScore returns 1 if an address list names the home network or its servers, -1 if it names the outside, and 0
// otherwise. $AIM_SERVERS is not part of the home network, because it defaults to $EXTERNAL_NET.
func homeScore(list string) int {
	for item := range strings.FieldsFuncSeq(list, func(r rune) bool {
		return r == '[' || r == ']' || r == ',' || r == ' '
	}) {
		switch {
		case item == "!": // negation of a whole list
			return 0
		case item == "$EXTERNAL_NET", item == "!$HOME_NET":
			return -1
		case item == "$HOME_NET", isHomeServersVariable(item):
			return 1
		}
	}
	return 0
}

// isHomeServersVariable reports whether item is a variable for servers of the home network, such as $HTTP_SERVERS.
func isHomeServersVariable(item string) bool {
	return item[0] == '$' && strings.HasSuffix(item, "_SERVERS") && item != "$AIM_SERVERS"
}
