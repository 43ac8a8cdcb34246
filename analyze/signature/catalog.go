package signature

import (
	"slices"
	"sync"

	"fengsui/analyze/signature/field"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
)

// buffer is a source of bytes that rules can match. It is either a packet header or a part of a protocol transaction,
// such as http.uri. Several protocols may share a buffer of one name.
type buffer struct {
	name string
	// header returns the bytes of a packet header. It is set only for packet buffers.
	header func(p *packet.Packet) []byte

	apps  appSet // protocols that have it
	byApp [appsMax]*field.Buffer
	// multiValued means that the buffer can have several values. grows means that it gains bytes over time. Each flag
	// is set if it applies to any of the buffer's protocols.
	multiValued, grows bool
	frame              frameKind // set if the buffer holds a frame, a named range of bytes that a parser marks
}

func appBit(a flow.App) appSet { return 1 << a }

// each calls fn for each protocol in the set.
func (s appSet) each(fn func(app flow.App)) {
	for app := range flow.App(appsMax) {
		if s&appBit(app) != 0 {
			fn(app)
		}
	}
}

// eventSet holds the parser anomalies that rules can name for one prefix. A rule names an anomaly as in
// "app-layer-event:http.range_invalid", where "http" is the prefix.
type eventSet struct {
	apps  appSet
	names map[string]string // from the name in rules to the parser's name
}

// catalog indexes the rule keywords that package field defines for each protocol. A keyword is a buffer, a number, or a
// test, which is any other condition. The catalog is read-only after construction.
type catalog struct {
	buffers map[string]*buffer
	numbers map[string]map[flow.App]*field.Number
	tests   map[string]map[flow.App]*field.Test
	frames  map[frameKind]*buffer
	events  map[string]*eventSet
	parsed  appSet // protocols that have a parser, and so have transactions
	files   appSet // protocols that carry files
	// fileDirs holds the directions in which each protocol carries files.
	fileDirs [appsMax]field.Dirs
	// stages holds, for each protocol, the stages of parsing a request or response. A rule can name the stage at which
	// it is evaluated.
	stages [appsMax]field.Stages
	// neverSent holds, for each protocol, a function that reports whether one side of a transaction, the request or the
	// response, was never sent. Such a silent side counts as complete only because its flow has ended.
	neverSent [appsMax]func(v *field.View) bool
}

// fieldCatalog returns the catalog of this build, which is read-only.
var fieldCatalog = sync.OnceValue(func() *catalog { return makeCatalog(field.Protocols()) })

func makeCatalog(list []field.Protocol) *catalog {
	c := &catalog{
		buffers: map[string]*buffer{},
		numbers: map[string]map[flow.App]*field.Number{},
		tests:   map[string]map[flow.App]*field.Test{},
		frames:  map[frameKind]*buffer{},
		events:  map[string]*eventSet{},
	}
	for name, b := range packetBuffers {
		c.buffers[name] = b
	}
	for i := range list {
		p := &list[i]
		c.parsed |= appBit(p.App)
		if p.Files != 0 {
			c.files |= appBit(p.App)
			c.fileDirs[p.App] = p.Files
		}
		for k := range p.Buffers {
			for _, name := range p.Buffers[k].Names {
				addBuffer(c.buffers, name, p.App, &p.Buffers[k])
			}
		}
		for k := range p.Numbers {
			for _, name := range p.Numbers[k].Names {
				addKeyword(c.numbers, name, p.App, &p.Numbers[k])
			}
		}
		for k := range p.Tests {
			for _, name := range p.Tests[k].Names {
				addKeyword(c.tests, name, p.App, &p.Tests[k])
			}
		}
		prefix := p.EventPrefix
		if prefix == "" {
			prefix = p.App.String()
		}
		// Besides its own frames, every protocol has StreamFrame, which is the entire stream of one side.
		for _, name := range append([]string{proto.StreamFrame}, p.Frames...) {
			kind := frameKind{p.App, name}
			c.frames[kind] = frameBuffer(kind)
		}
		c.stages[p.App], c.neverSent[p.App] = p.Stages, p.Silent
		c.addEvents(prefix, p)
	}
	return c
}

func addKeyword[T any](m map[string]map[flow.App]*T, name string, app flow.App, k *T) {
	if m[name] == nil {
		m[name] = map[flow.App]*T{}
	}
	m[name][app] = k
}

// addBuffer merges a protocol's buffer f into the shared buffer with the given name. A buffer can have several alias
// names (f.Names). All of them map to one buffer, so that a rule's conditions are combined whichever alias they use.
func addBuffer(m map[string]*buffer, name string, app flow.App, f *field.Buffer) {
	b := m[name]
	if b == nil {
		for _, alias := range f.Names {
			b = m[alias]
			if b != nil {
				break
			}
		}
		if b == nil {
			b = &buffer{name: f.Names[0]}
		}
		m[name] = b
	}
	b.apps |= appBit(app)
	b.byApp[app] = f
	b.multiValued = b.multiValued || f.Multi
	b.grows = b.grows || f.Grows
}

func (c *catalog) addEvents(prefix string, p *field.Protocol) {
	if len(p.Events) == 0 {
		return
	}
	set := c.events[prefix]
	if set == nil {
		set = &eventSet{names: map[string]string{}}
		c.events[prefix] = set
	}
	set.apps |= appBit(p.App)
	for _, name := range p.Events {
		set.names[name] = name
	}
	// EventNames maps aliases to the parser's names.
	for alias, name := range p.EventNames {
		if slices.Contains(p.Events, name) {
			set.names[alias] = name
		}
	}
}

// wasNeverSent reports whether the side of a transaction that v shows was never sent.
func (c *catalog) wasNeverSent(app flow.App, v *field.View) bool {
	return c.neverSent[app] != nil && c.neverSent[app](v)
}

// findBuffer returns the buffer that a rule keyword such as http.uri selects, or nil.
func findBuffer(name string) *buffer { return fieldCatalog().buffers[name] }

// hasKeyword reports whether a keyword is in the tables.
func (c *catalog) hasKeyword(name string) bool {
	return c.buffers[name] != nil || c.numbers[name] != nil || c.tests[name] != nil
}

// withCarrierFlows returns the protocols of the flows in which transactions of apps may occur. The result includes apps
// itself. If apps includes DNS or HTTP/2, the result also includes DNS over HTTP/2, because such a flow carries
// transactions of both.
func withCarrierFlows(apps appSet) appSet {
	if apps&(appBit(flow.AppDNS)|appBit(flow.AppHTTP2)) != 0 {
		apps |= appBit(flow.AppDoH2)
	}
	return apps
}

// appsForName expands the protocol that a rule names. It returns the protocols of the transactions that the rule
// inspects, and the protocols of the flows in which those can occur. For example, a rule for DCE/RPC also applies to
// SMB, which can carry it.
func appsForName(app flow.App) (transactions, flows appSet) {
	apps := appBit(app)
	switch app {
	case flow.AppHTTP:
		apps |= appBit(flow.AppHTTP2)
	case flow.AppDCERPC:
		apps |= appBit(flow.AppSMB)
	case flow.AppDoH2:
		return apps | appBit(flow.AppHTTP2) | appBit(flow.AppDNS), apps
	}
	return apps, withCarrierFlows(apps)
}

// packetBuffers are the buffers for packet headers. It is read-only.
var packetBuffers = map[string]*buffer{
	"ipv4.hdr": {name: "ipv4.hdr", header: func(p *packet.Packet) []byte {
		if p.IPVersion != 4 {
			return nil
		}
		return p.IPHeader
	}},
	"ipv6.hdr": {name: "ipv6.hdr", header: func(p *packet.Packet) []byte {
		if p.IPVersion != 6 {
			return nil
		}
		return p.IPv6Headers()
	}},
	"ip.src": {name: "ip.src", header: func(p *packet.Packet) []byte { return p.Src.AsSlice() }},
	"ip.dst": {name: "ip.dst", header: func(p *packet.Packet) []byte { return p.Dst.AsSlice() }},
	"igmp.hdr": {name: "igmp.hdr", header: func(p *packet.Packet) []byte {
		if !isIGMP(p) {
			return nil
		}
		return p.IPPayload
	}},
	"tcp.hdr":    {name: "tcp.hdr", header: transportOf(packet.KindTCP)},
	"udp.hdr":    {name: "udp.hdr", header: transportOf(packet.KindUDP)},
	"icmpv4.hdr": {name: "icmpv4.hdr", header: transportOf(packet.KindICMP)},
	"icmpv6.hdr": {name: "icmpv6.hdr", header: transportOf(packet.KindICMPv6)},
}

func transportOf(kind packet.Kind) func(*packet.Packet) []byte {
	return func(p *packet.Packet) []byte {
		if p.Kind != kind {
			return nil
		}
		return p.Transport
	}
}

// legacyModifiers maps the old Snort-style keywords to buffers. Such a keyword follows a content keyword, and makes
// that content match in the given buffer. The map is read-only.
var legacyModifiers = map[string]string{
	"http_uri":         "http.uri",
	"http_raw_uri":     "http.uri.raw",
	"http_method":      "http.method",
	"http_client_body": "http.request_body",
	"http_server_body": "http.response_body",
	"http_header":      "http.header",
	"http_raw_header":  "http.header.raw",
	"http_cookie":      "http.cookie",
	"http_user_agent":  "http.user_agent",
	"http_host":        "http.host",
	"http_raw_host":    "http.host.raw",
	"http_stat_code":   "http.stat_code",
	"http_stat_msg":    "http.stat_msg",
}

// pcreBuffers maps the flags that follow the regular expression of a pcre keyword to the buffers that they select. It
// is read-only.
var pcreBuffers = map[byte]string{
	'U': "http.uri",
	'I': "http.uri.raw",
	'P': "http.request_body",
	'Q': "http.response_body",
	'H': "http.header",
	'D': "http.header.raw",
	'M': "http.method",
	'C': "http.cookie",
	'S': "http.stat_code",
	'Y': "http.stat_msg",
	'V': "http.user_agent",
	'W': "http.host",
	'Z': "http.host.raw",
}
