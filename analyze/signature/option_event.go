package signature

import (
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/rule"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/stream"
)

// eventKeywords returns the rule keywords that match engine events, stream sizes and checksums. In their parsers, the
// first argument of errorAt is the offset of the error within the option's value.
func eventKeywords() map[string]keyword {
	return map[string]keyword{
		"decode-event":    {value: valueNeeded, parse: optDecodeEvent},
		"engine-event":    {value: valueNeeded, parse: optDecodeEvent},
		"stream-event":    {value: valueNeeded, parse: optStreamEvent},
		"app-layer-event": {value: valueNeeded, parse: optAppEvent},
		"stream_size":     {value: valueNeeded, parse: optStreamSize},
		"ipv4-csum":       {value: valueNeeded, parse: optChecksum(packet.KindNone, 4)},
		"tcpv4-csum":      {value: valueNeeded, parse: optChecksum(packet.KindTCP, 4)},
		"tcpv6-csum":      {value: valueNeeded, parse: optChecksum(packet.KindTCP, 6)},
		"udpv4-csum":      {value: valueNeeded, parse: optChecksum(packet.KindUDP, 4)},
		"udpv6-csum":      {value: valueNeeded, parse: optChecksum(packet.KindUDP, 6)},
		"icmpv4-csum":     {value: valueNeeded, parse: optChecksum(packet.KindICMP, 4)},
		"icmpv6-csum":     {value: valueNeeded, parse: optChecksum(packet.KindICMPv6, 6)},
		"stream_reassembly": {value: valueOptional, parse: func(*builder, rule.Option) error {
			return errorAt(0, "%s", unsupportedReason("stream_reassembly"))
		}},
	}
}

func optDecodeEvent(b *builder, o rule.Option) error {
	name := strings.TrimSpace(o.Value)
	if strings.HasPrefix(name, "stream.") {
		o.Value = strings.TrimPrefix(name, "stream.")
		return optStreamEvent(b, o)
	}
	e, ok := packet.ParseEvent(name)
	// Suricata raises this for truncated frames, but this engine's live capture never truncates one
	if name == "afpacket.trunc_pkt" {
		b.neverMatch()
		return nil
	}
	if !ok {
		return errorAt(0, "decoder event %q is not raised here", name)
	}
	b.addPacketCheck(func(p *packet.Packet) bool { return p.Events.Has(e) })
	return nil
}

// neverRaisedStreamEvents lists Suricata's stream events that cannot occur in this engine. Rules on them load and never
// match. The map is read-only.
var neverRaisedStreamEvents = map[string]bool{
	// A flow's packets always reach the worker that owns the flow.
	"wrong_thread": true,
	// A SYN flood that overflows the table gets no further state.
	"3whs_syn_flood": true,
	// Data before the first wanted byte of a stream is never kept.
	"reassembly_segment_before_base_seq": true,
}

func optStreamEvent(b *builder, o rule.Option) error {
	name := strings.TrimSpace(o.Value)
	e, ok := stream.ParseEvent(name)
	if !ok && neverRaisedStreamEvents[name] {
		b.neverMatch()
		return nil
	}
	if !ok {
		return errorAt(0, "stream event %q is not raised here", name)
	}
	// Without this flag, a rule that otherwise tests only addresses would not be evaluated on every packet of a flow.
	b.needsPerPacketCheck = true
	// StreamEvents is a bit set in 64-bit words, indexed by event.
	b.out.checks = append(b.out.checks, func(w *Worker) bool { return w.pkt.StreamEvents[e>>6]&(1<<(e&63)) != 0 })
	return nil
}

// optAppEvent parses app-layer-event:protocol.event.
func optAppEvent(b *builder, o rule.Option) error {
	protocol, event, ok := strings.Cut(strings.TrimSpace(o.Value), ".")
	if !ok {
		// The value has no dot, so the variable protocol holds the whole value. It must name an event of protocol
		// detection, such as applayer_mismatch_protocol_both_directions. Such an event belongs to the flow instead of a
		// protocol.
		appEvent, known := flow.ParseAppEvent(strings.TrimPrefix(protocol, "applayer_"))
		if !known || !strings.HasPrefix(protocol, "applayer_") {
			return errorAt(0, "want app-layer-event:protocol.event, or an event of protocol recognition (applayer_…)")
		}
		b.needsPerPacketCheck = true
		b.out.checks = append(b.out.checks, func(w *Worker) bool {
			// The event's bit stays set on the flow. raisedNow is true only for the first packet that sees it, so the
			// rule matches once.
			return w.flow != nil && w.flow.AppEvents&appEvent != 0 && w.raisedNow(appEvent)
		})
		return nil
	}
	if protocol == "ikev2" { // the name of the protocol up to Suricata 6
		protocol = "ike"
	}
	events := fieldCatalog().events[protocol]
	if events == nil && protocol == "http1" {
		events = fieldCatalog().events["http"]
	}
	if events == nil {
		return errorAt(0, "events of %s are not raised: the protocol is not parsed in this build", protocol)
	}
	if canonical := eventAliases[protocol+"."+event]; canonical != "" {
		event = canonical
	}
	if isNeverRaised(protocol, event) {
		b.neverMatch()
		return nil
	}
	// Translate the name that rules use into the name under which the parser records the anomaly.
	event, ok = events.names[event]
	if !ok {
		return errorAt(len(protocol)+1, "event is not raised here")
	}
	check := txCheck{name: o.Name, apps: events.apps}
	test := func(v *field.View) bool { return slices.Contains(v.Tx.Base().Anomalies, event) }
	// Add the test for each application protocol that can raise the event. mayMatchLater makes the engine repeat the
	// test, because the event may be raised until the transaction ends.
	events.apps.each(func(app flow.App) {
		check.tests = append(check.tests, appTest{app: app, dirs: bothDirs, mayMatchLater: true, test: test})
	})
	b.out.txChecks = append(b.out.txChecks, check)
	return nil
}

// optStreamSize reads stream_size:server|client|both|either,operator,number.
func optStreamSize(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	if len(parts) != 3 {
		return errorAt(0, "want stream_size:server|client|both|either,operator,number")
	}
	want, err := strconv.ParseUint(parts[2], 10, 32)
	if err != nil {
		return errorAt(0, "%q is not a number", parts[2])
	}
	compare := map[string]func(n uint64) bool{
		"=":  func(n uint64) bool { return n == want },
		"!=": func(n uint64) bool { return n != want },
		"!":  func(n uint64) bool { return n != want },
		"<":  func(n uint64) bool { return n < want },
		">":  func(n uint64) bool { return n > want },
		"<=": func(n uint64) bool { return n <= want },
		">=": func(n uint64) bool { return n >= want },
	}[parts[1]]
	if compare == nil {
		return errorAt(0, "operator %q is not known", parts[1])
	}
	var test func(client, server uint64) bool
	switch parts[0] {
	case "client":
		test = func(c, _ uint64) bool { return compare(c) }
	case "server":
		test = func(_, s uint64) bool { return compare(s) }
	case "both":
		test = func(c, s uint64) bool { return compare(c) && compare(s) }
	case "either":
		test = func(c, s uint64) bool { return compare(c) || compare(s) }
	default:
		return errorAt(0, "%q is not server, client, both or either", parts[0])
	}
	b.needsPerPacketCheck = true
	b.hasStreamSize = true
	check := func(w *Worker) bool {
		return w.flow != nil && w.flow.TCP != nil && w.flow.TCP.State != stream.StateNone &&
			w.pkt.Kind == packet.KindTCP &&
			test(w.streamSize(flow.ToServer), w.streamSize(flow.ToClient))
	}
	b.out.checks = append(b.out.checks, check)
	// The rule's first stream_size check is also tried early, when the candidate rules for a packet are chosen. A rule
	// about the start of a connection is then no candidate for later packets.
	if b.out.streamSizeCheck == nil {
		b.out.streamSizeCheck = check
	}
	return nil
}

// optChecksum returns the parser of a checksum keyword for one transport and IP version. KindNone selects the checksum
// of the IP header.
func optChecksum(kind packet.Kind, version uint8) func(*builder, rule.Option) error {
	return func(b *builder, o rule.Option) error {
		var want packet.Checksum
		switch strings.TrimSpace(rule.Unquote(o.Value)) {
		case "valid":
			want = packet.ChecksumGood
		case "invalid":
			want = packet.ChecksumBad
		default:
			return errorAt(0, "checksum is valid or invalid")
		}
		b.addPacketCheck(func(p *packet.Packet) bool {
			if p.IPVersion != version {
				return false
			}
			if kind == packet.KindNone {
				return p.IPChecksum() == want
			}
			return p.Kind == kind && p.TransportChecksum() == want
		})
		return nil
	}
}

// neverRaisedAppEvents maps a protocol to the space-separated events of Suricata's parser that cannot occur here. They
// report limits that this engine does not have, or errors that it tolerates. Rules on them load and never match, so
// that a rule set is not rejected for rules that would never alert. The map is read-only.
var neverRaisedAppEvents = map[string]string{
	"ftp":   "too_many_preliminary_responses",
	"http":  "invalid_server_port_in_request lzma_memlimit_reached request_line_invalid too_many_warnings unknown_error",
	"http2": "header_table_overflow reassembly_limit_reached too_long_repeated_headers too_many_frames",
	"ldap":  "too_many_responses",
	"mqtt":  "too_many_messages too_many_properties",
	"pgsql": "too_many_responses",
	"rfb":   "too_long_string",
	"tls": "certificate_invalid_algorithmidentifier certificate_invalid_extensions certificate_invalid_issuer certificate_invalid_subject " +
		"certificate_invalid_validity certificate_invalid_x509name error_message_encountered invalid_tls_header too_many_records_in_packet",
}

// eventAliases maps an alternative spelling, as protocol.event, to the event's usual name. It is read-only.
var eventAliases = map[string]string{
	"http.compression_bomb_limit_reached": "compression_bomb",
	"ike.weak_crypto_no_auth":             "weak_crypto_noauth",
	"ike.weak_crypto_no_dh":               "weak_crypto_nodh",
	"mdns.not_request":                    "not_a_request",
	"mdns.not_response":                   "not_a_response",
}

// isNeverRaised reports whether an event is known but never raised.
func isNeverRaised(protocol, event string) bool {
	for name := range strings.FieldsSeq(neverRaisedAppEvents[protocol]) {
		if name == event {
			return true
		}
	}
	return false
}

// neverMatch makes the rule never match.
func (b *builder) neverMatch() {
	b.needsPerPacketCheck = true
	b.out.checks = append(b.out.checks, func(*Worker) bool { return false })
}
