package field

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/signature/number"
	"fengsui/capture/flow"
	httpproto "fengsui/capture/proto/http"
	http2proto "fengsui/capture/proto/http2"
)

// http2Frames returns the frame data that rules can inspect in v, a transaction as seen from one side. For the client's
// side, that is all frames. For the server's side, it is only the frames of stream 0, the connection itself. As in
// Suricata, rules do not see the frames of responses.
func http2Frames(v *View) *http2proto.Frames {
	t := v.Tx.(*http2proto.Transaction)
	if v.Dir == flow.ToClient && t.Stream != 0 {
		return &http2proto.Frames{}
	}
	return &t.Frames[v.Dir]
}

// http2Number defines a numeric keyword over the values of one kind of frame. limit is the largest value, and words
// holds the symbolic names that a rule may use for values. get returns value i, or false if there is none.
func http2Number(
	name string,
	limit uint64,
	words map[string]uint64,
	get func(f *http2proto.Frames, i int) (uint64, bool),
) Number {
	return Number{
		Names: []string{name}, Dirs: Both, Max: limit, Words: words,
		Get: func(v *View, i int) (uint64, bool) { return get(http2Frames(v), i) },
	}
}

// numberAt returns element i of list, if there is one.
func numberAt[T uint8 | uint32 | uint64](list []T, i int) (uint64, bool) {
	if i >= len(list) {
		return 0, false
	}
	return uint64(list[i]), true
}

// http2 returns the rule keywords of HTTP/2: the HTTP keywords, which also apply to a stream, and the keywords for
// HTTP/2 frames.
func http2() Protocol {
	p := http()
	p.App = flow.AppHTTP2
	// Events and Frames list the names that the rule keywords app-layer-event and frame accept. With an empty
	// EventPrefix, rules prefix an event with the name of p.App.
	p.Events = http2proto.Anomalies
	p.EventPrefix = ""
	p.Frames = http2proto.FrameNames
	// Drop the parts that apply only to HTTP/1. Stages lists the intermediate points of a transaction at which a rule
	// can ask to run. Silent tests whether a side has sent nothing.
	p.Stages = Stages{}
	p.Silent = nil
	p.Buffers = slices.DeleteFunc(p.Buffers, func(b Buffer) bool { // these exist only in HTTP/1
		return b.Names[0] == "http.start" || b.Names[0] == "http.response_header"
	})
	// Need is the progress from which the buffer can be inspected; InBody means that the headers are complete. Multi
	// means that the buffer has several values, one for each i.
	p.Buffers = append(p.Buffers, Buffer{
		Names: []string{"http2.header_name"}, Dirs: ToServer, Need: After(httpproto.InBody), Multi: true,
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			m := httpOf(v).Side(v.Dir)
			if i < len(m.Headers) {
				return m.Headers[i].Name, true
			}
			return nil, false
		},
	})
	p.Numbers = append(p.Numbers,
		http2Number("http2.frametype", 255, http2proto.FrameTypes, func(f *http2proto.Frames, i int) (uint64, bool) {
			return numberAt(f.Types, i)
		}),
		http2Number("http2.errorcode", 1<<32-1, http2proto.ErrorCodes,
			func(f *http2proto.Frames, i int) (uint64, bool) { return numberAt(f.ErrorCodes, i) }),
		http2Number("http2.priority", 255, nil, func(f *http2proto.Frames, i int) (uint64, bool) {
			return numberAt(f.Priorities, i)
		}),
		http2Number("http2.window", 1<<32-1, nil, func(f *http2proto.Frames, i int) (uint64, bool) {
			return numberAt(f.Windows, i)
		}),
		http2Number("http2.size_update", 1<<63, nil, func(f *http2proto.Frames, i int) (uint64, bool) {
			return numberAt(f.SizeUpdates, i)
		}),
	)
	p.Tests = append(p.Tests, Test{
		Names: []string{"http2.settings"},
		Dirs:  Both,
		Value: ValueNeeded,
		// Settings may arrive later, so the test is repeated until the side is complete.
		Late:  true,
		Parse: parseHTTP2Settings,
	})
	withDNS(&p)
	return p
}

// withDNS adds the DNS keywords to p, for DNS over HTTPS (RFC 8484). Each keyword is redirected to the DNS message that
// an HTTP/2 stream carries, and is inspected once that side of the stream is complete.
func withDNS(p *Protocol) {
	dnsView := func(v *View) *View {
		if t := v.Tx.(*http2proto.Transaction).DNS[v.Dir]; t != nil {
			return &View{Tx: t, Dir: v.Dir, Now: v.Now}
		}
		return nil
	}
	dnsKeywords := dns()
	for _, b := range dnsKeywords.Buffers {
		get := b.Get
		b.Need = After(httpproto.Done)
		b.Get = func(v *View, i int, scratch []byte) ([]byte, bool) {
			v = dnsView(v)
			if v == nil {
				return nil, false
			}
			return get(v, i, scratch)
		}
		p.Buffers = append(p.Buffers, b)
	}
	for _, n := range dnsKeywords.Numbers {
		get := n.Get
		n.Need = After(httpproto.Done)
		n.Get = func(v *View, i int) (uint64, bool) {
			v = dnsView(v)
			if v == nil {
				return 0, false
			}
			return get(v, i)
		}
		p.Numbers = append(p.Numbers, n)
	}
}

// parseHTTP2Settings parses a setting name, optionally followed by a condition on its value.
func parseHTTP2Settings(value string) (func(v *View) bool, error) {
	text := strings.Trim(value, `" `)
	nameEnd := strings.IndexAny(text, " =<>!")
	// A name without a condition matches any value.
	if nameEnd < 0 && text != "" {
		text, nameEnd = text+">=0", len(text)
	}
	if nameEnd <= 0 {
		return nil, fmt.Errorf("%q is not a setting with a condition like SETTINGS_ENABLE_PUSH=0", text)
	}
	name := strings.ToUpper(text[:nameEnd])
	condition := text[nameEnd:]
	id, ok := http2proto.SettingNames[name]
	if !ok {
		n, err := strconv.ParseUint(name, 0, 16)
		if err != nil {
			return nil, fmt.Errorf("setting %q is not known", name)
		}
		id = uint16(n)
	}
	matcher, err := number.Parse(condition, 1<<32-1)
	if err != nil {
		return nil, err
	}
	return func(v *View) bool {
		for _, s := range http2Frames(v).Settings {
			if s.ID == id && matcher.Match(uint64(s.Value)) {
				return true
			}
		}
		return false
	}, nil
}
