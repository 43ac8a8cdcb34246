package signature

import (
	"cmp"
	"strings"
	"time"

	"fengsui/analyze/signature/number"
	"fengsui/analyze/signature/rule"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/stream"
)

// flowKeywords returns the Suricata keywords that test a flow.
//
// In their parsers, b.out is the signature being built, and each function in its checks must return true for the
// signature to match. Setting b.needsPerPacketCheck stops the engine from evaluating the signature only once per flow.
// The first argument of errorAt is the offset of the error in the option's value. The second argument of number.Parse
// is the largest number allowed.
func flowKeywords() map[string]keyword {
	return map[string]keyword{
		"flow":        {value: valueNeeded, parse: optFlow},
		"tcp.session": {value: valueNeeded, parse: optTCPSession},
		"flow.age":    {value: valueNeeded, parse: optFlowAge},
		"flow.pkts_toserver": {
			value: valueNeeded,
			parse: optFlowCount(func(f *flow.Flow) uint64 { return f.Count[flow.ToServer].Packets }),
		},
		"flow.pkts_toclient": {
			value: valueNeeded,
			parse: optFlowCount(func(f *flow.Flow) uint64 { return f.Count[flow.ToClient].Packets }),
		},
		"flow.bytes_toserver": {value: valueNeeded, parse: optFlowCount(func(f *flow.Flow) uint64 {
			return f.Count[flow.ToServer].Bytes
		})},
		"flow.bytes_toclient": {value: valueNeeded, parse: optFlowCount(func(f *flow.Flow) uint64 {
			return f.Count[flow.ToClient].Bytes
		})},
		"flow.pkts": {
			value: valueNeeded,
			parse: optFlowCountByDirection(func(c *flow.Counters) uint64 { return c.Packets }),
		},
		"flow.bytes": {
			value: valueNeeded,
			parse: optFlowCountByDirection(func(c *flow.Counters) uint64 { return c.Bytes }),
		},
		"flow.elephant":      {value: valueNeeded, parse: optElephant},
		"app-layer-protocol": {value: valueNeeded, parse: optAppProto},
	}
}

func optFlow(b *builder, o rule.Option) error {
	s := b.out
	b.needsPerPacketCheck = true
	dirs := dirSet(0)
	for _, word := range strings.Split(o.Value, ",") {
		switch strings.ToLower(strings.TrimSpace(word)) {
		case "to_server", "from_client":
			dirs |= toServer
		case "to_client", "from_server":
			dirs |= toClient
		case "established":
			s.established = true
		case "not_established":
			s.notEstablished = true
		case "stateless":
			// Any state matches.
		case "only_stream":
			s.wantsStream = true
			s.onlyStream = true
		case "no_stream":
			s.wantsPacket = true
		case "only_frag":
			s.onlyFrag = true
		case "no_frag":
			s.noFrag = true
		default:
			return errorAt(strings.Index(o.Value, word), "%q is no state of a flow", strings.TrimSpace(word))
		}
	}
	// A TCP rule cannot require both the reassembled stream and single packets. Other keywords can set wantsStream and
	// wantsPacket too. The conflict is therefore reported here only if this option took part in it, by containing
	// only_stream or no_stream.
	inspectsBoth := s.wantsStream && s.wantsPacket && s.protos == protoTCP
	streamConflict := inspectsBoth && strings.Contains(o.Value, "_stream")
	switch {
	case dirs == bothDirs:
		return errorAt(0, "a flow cannot go both ways at once")
	case s.established && s.notEstablished, streamConflict:
		return errorAt(0, "states exclude each other")
	// A rule with the arrow => matches the request and the response of one transaction, so it cannot name a direction.
	case dirs != 0 && s.bothSidesOfTx:
		return errorAt(0, "a => rule sees both directions")
	}
	if dirs != 0 {
		s.dirs &= dirs
		if s.dirs == 0 {
			return errorAt(0, "direction is not the one the rule's other keywords ask for")
		}
	}
	s.checks = append(s.checks, func(w *Worker) bool { return w.flow != nil })
	return nil
}

func optFlowAge(b *builder, o rule.Option) error {
	cond, err := number.Parse(o.Value, 1<<32-1)
	if err != nil {
		return err
	}
	b.needsPerPacketCheck = true
	b.out.checks = append(b.out.checks, func(w *Worker) bool {
		return w.flow != nil && cond.Match(uint64(w.pkt.Time.Sub(w.flow.First)/time.Second))
	})
	return nil
}

// optFlowCount returns the parser of a keyword such as flow.pkts_toserver:>3. get reads the counter to test.
func optFlowCount(get func(*flow.Flow) uint64) func(*builder, rule.Option) error {
	return func(b *builder, o rule.Option) error {
		cond, err := number.Parse(o.Value, 1<<62)
		if err != nil {
			return err
		}
		b.needsPerPacketCheck = true
		b.out.checks = append(b.out.checks, func(w *Worker) bool { return w.flow != nil && cond.Match(get(w.flow)) })
		return nil
	}
}

// optFlowCountByDirection returns the parser of a keyword whose value names the direction, such as
// flow.pkts:toserver,>3. get reads the counter to test.
func optFlowCountByDirection(get func(*flow.Counters) uint64) func(*builder, rule.Option) error {
	return func(b *builder, o rule.Option) error {
		direction, text, ok := strings.Cut(o.Value, ",")
		if !ok {
			return errorAt(0, "want toserver|toclient|both|either,number")
		}
		cond, err := number.Parse(text, 1<<62)
		if err != nil {
			return err
		}
		direction = strings.TrimSpace(direction)
		switch direction {
		case "toserver", "toclient", "both", "either":
		default:
			return errorAt(0, "%q is not toserver, toclient, both or either", direction)
		}
		b.needsPerPacketCheck = true
		b.out.checks = append(b.out.checks, func(w *Worker) bool {
			if w.flow == nil {
				return false
			}
			toServerMatches := cond.Match(get(&w.flow.Count[flow.ToServer]))
			toClientMatches := cond.Match(get(&w.flow.Count[flow.ToClient]))
			switch direction {
			case "toserver":
				return toServerMatches
			case "toclient":
				return toClientMatches
			case "both":
				return toServerMatches && toClientMatches
			}
			return toServerMatches || toClientMatches
		})
		return nil
	}
}

// optTCPSession parses tcp.session:phase[,phase…]. A closing session also matches the phase "established", as it
// matches flow:established.
func optTCPSession(b *builder, o rule.Option) error {
	var setup, established, closing bool
	for _, word := range splitCommas(o.Value) {
		switch word {
		case "setup":
			setup = true
		case "established":
			established = true
		case "closing":
			closing = true
		default:
			return errorAt(strings.Index(o.Value, word), "%q is not setup, established or closing", word)
		}
	}
	if b.out.protos&protoTCP == 0 {
		return errorAt(0, "the rule's protocol is not carried by TCP")
	}
	b.out.checks = append(b.out.checks, func(w *Worker) bool {
		if w.flow == nil || w.flow.TCP == nil || w.pkt.Kind != packet.KindTCP {
			return false
		}
		isEstablished := w.flow.Established()
		if setup && !isEstablished {
			return true
		}
		if established && isEstablished {
			return true
		}
		state := w.flow.TCP.State
		isClosing := state > stream.StateEstablished && state != stream.StateClosed
		return closing && isClosing
	})
	return nil
}

// namedApps returns the application protocols that a name in app-layer-protocol matches. Unless exact is set, these
// include the protocols that can carry the named one. For example, "dcerpc" also matches SMB flows.
func (b *builder) namedApps(name string, exact bool) (appSet, error) {
	app, ok := parseApp(name)
	switch {
	case name == "failed":
		return appBit(flow.AppFailed), nil
	case name == "unknown":
		return appBit(flow.AppUnknown), nil
	case !ok:
		return 0, errorAt(0, "protocol %q is not known", name)
	case !b.c.recognisedProtocols.has(app):
		return 0, errorAt(0, "protocol %q is not recognised in this build", name)
	// Unlike "http", the name "http1" does not cover HTTP/2.
	case exact || name == "http1":
		return appBit(app), nil
	}
	_, flows := appsForName(app)
	return flows, nil
}

// optAppProto reads app-layer-protocol:[!]name[|name…][,mode][,exact].
func optAppProto(b *builder, o rule.Option) error {
	words := splitCommas(o.Value)
	protocolsToCheck, exact := appModes["direction"], false
	for _, word := range words[1:] {
		if word == "exact" {
			exact = true
			continue
		}
		protocolsToCheck = appModes[word]
		if protocolsToCheck == nil {
			return errorAt(len(words[0])+1, "mode %q is not known", word)
		}
	}
	names, negated := strings.CutPrefix(words[0], "!")
	var want appSet
	for name := range strings.SplitSeq(names, "|") {
		apps, err := b.namedApps(strings.TrimSpace(name), exact)
		if err != nil {
			return err
		}
		want |= apps
	}
	if negated && want.has(flow.AppUnknown) {
		return errorAt(0, "unknown cannot be negated: name what the protocol should not be")
	}
	b.needsPerPacketCheck = true
	b.hasAppProto = true
	b.out.checks = append(b.out.checks, func(w *Worker) bool {
		if w.flow == nil {
			return false
		}
		first, second := protocolsToCheck(w)
		if negated && first == flow.AppUnknown && second == flow.AppUnknown {
			return false // an undetected protocol does not count as a different one
		}
		listed := want.has(first) || want.has(second)
		return listed != negated
	})
	return nil
}

// has reports whether the set contains a protocol.
func (s appSet) has(app flow.App) bool { return s&appBit(app) != 0 }

// appModes maps each mode of app-layer-protocol to a function that returns two protocols of the flow. The rule matches
// if it lists either of them. A mode that checks a single protocol returns it twice. The map is read-only.
//
// In a flow, App is the protocol of the whole flow, and AppDir holds the protocol detected in each direction. AppBefore
// is the protocol before the latest protocol change. w.dir is the direction of the current packet. The mode "final"
// falls back to the protocol of that direction while App is unknown.
var appModes = map[string]func(w *Worker) (one, other flow.App){
	"final":    func(w *Worker) (flow.App, flow.App) { return w.flow.App, cmp.Or(w.flow.App, w.flow.AppDir[w.dir]) },
	"original": func(w *Worker) (flow.App, flow.App) { return w.flow.AppBefore, w.flow.AppBefore },
	"to_server": func(w *Worker) (flow.App, flow.App) {
		return w.flow.AppDir[flow.ToServer], w.flow.AppDir[flow.ToServer]
	},
	"to_client": func(w *Worker) (flow.App, flow.App) {
		return w.flow.AppDir[flow.ToClient], w.flow.AppDir[flow.ToClient]
	},
	"toserver": func(w *Worker) (flow.App, flow.App) {
		return w.flow.AppDir[flow.ToServer], w.flow.AppDir[flow.ToServer]
	},
	"toclient": func(w *Worker) (flow.App, flow.App) {
		return w.flow.AppDir[flow.ToClient], w.flow.AppDir[flow.ToClient]
	},
	"direction": func(w *Worker) (flow.App, flow.App) { return w.flow.AppDir[w.dir], w.flow.AppDir[w.dir] },
	"either": func(w *Worker) (flow.App, flow.App) {
		return w.flow.AppDir[flow.ToServer], w.flow.AppDir[flow.ToClient]
	},
}

// isEstablished reports whether flow:established holds for the current packet.
func (w *Worker) isEstablished() bool { return w.flow != nil && w.flow.Established() }
