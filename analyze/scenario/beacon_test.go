package scenario

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

type callFields map[event.Name]any

// caller makes the events of a host that calls one server again and again.
type caller struct {
	from, to string // addresses with ports; from may be empty
	calls    int
	seconds  float64
	jitter   float64 // the share by which a pause may be longer or shorter
	isRandom bool    // pauses are those of a person
	day      int
	parts    []callFields
}

var beaconEpoch = time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)

func (c caller) makeEvent(start time.Time, port int, parts ...callFields) *event.Event {
	all := callFields{}
	for _, part := range parts {
		maps.Copy(all, part)
	}
	from := c.from
	if from == "" {
		from = "10.0.0.1"
	}
	server := netip.MustParseAddrPort(c.to)
	e := &event.Event{}
	e.Reset("test", start)
	e.Addr(event.SourceIP, netip.MustParseAddr(from))
	e.Uint(event.SourcePort, uint64(port))
	e.Addr(event.DestinationIP, server.Addr())
	e.Uint(event.DestinationPort, uint64(server.Port()))
	for name, value := range all {
		switch v := value.(type) {
		case string:
			e.Str(name, v)
		case int:
			e.Uint(name, uint64(v))
		case time.Time:
			e.At(name, v)
		}
	}
	return e
}

func (c caller) makeEvents() (events []*event.Event) {
	random := rand.New(rand.NewPCG(7, uint64(c.calls)))
	start := beaconEpoch.AddDate(0, 0, c.day)
	for i := range c.calls {
		e := c.makeEvent(start, 40000+i, c.parts...)
		events = append(events, e)
		if e.Find(event.TLSClientJA3) != nil {
			sizes := callFields{event.NetworkProtocol: e.Text(event.NetworkProtocol), event.SourcePackets: 9, event.SourceBytes: 3000}
			events = append(events, c.makeEvent(start, 40000+i, sizes))
		}
		pause := c.seconds * (1 + c.jitter*(2*random.Float64()-1))
		if c.isRandom {
			pause = c.seconds * random.ExpFloat64()
		}
		start = start.Add(time.Duration(pause * float64(time.Second)))
	}
	return events
}

func newCaller(to string, calls int, seconds, jitter float64, parts ...callFields) caller {
	return caller{to: to, calls: calls, seconds: seconds, jitter: jitter, parts: parts}
}

func handshakeFor(name string) callFields {
	return callFields{event.NetworkProtocol: "tls", event.TLSClientJA3: "0", event.TLSClientServerName: name}
}

func selfSigned(subject string, ageDays int) callFields {
	return callFields{
		event.TLSServerSubject: subject, event.TLSServerIssuer: subject,
		event.TLSServerNotBefore: beaconEpoch.AddDate(0, 0, -ageDays),
	}
}

func requestFor(host, agent string, answerBytes int) callFields {
	return callFields{
		event.NetworkProtocol: "http", event.HTTPRequestMethod: "GET", event.URLDomain: host, event.URLPath: "/a",
		event.UserAgentOriginal: agent, event.HTTPResponseStatusCode: 200, event.HTTPResponseBodyBytes: answerBytes,
	}
}

func rawFlow(transport string) callFields {
	return callFields{event.NetworkTransport: transport, event.SourcePackets: 5, event.SourceBytes: 400}
}

// findBeacons plays the callers in the order of time through the shipped beacon scenarios and any extra documents.
func findBeacons(t *testing.T, memory *Memory, extra string, callers ...caller) (alerts []*alert.Alert) {
	t.Helper()
	list := slices.DeleteFunc(read(t, AllShipped), func(s *Scenario) bool { return !strings.HasPrefix(s.Name, "calling-home") })
	evaluator := detector(t, append(list, read(t, extra)...), memory).NewJudge(func(a *alert.Alert) { alerts = append(alerts, a) })
	var events []*event.Event
	for _, c := range callers {
		events = append(events, c.makeEvents()...)
	}
	slices.SortStableFunc(events, func(a, b *event.Event) int { return a.When().Compare(b.When()) })
	for _, e := range events {
		evaluator.Event(e)
	}
	return alerts
}

const (
	insideServer, outsideServer = "10.0.9.9:443", "198.51.100.9:443"
	browserAgent                = "Mozilla/5.0 (Windows NT 10.0) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/120.0"
)

func TestBeaconsAtANewSite(t *testing.T) {
	nameless := handshakeFor("")
	data := callFields{event.FlowTCPFlagsClient: "APSF", event.FlowTCPFlagsServer: "APSF"}
	refused := callFields{event.FlowTCPFlagsClient: "S", event.FlowTCPFlagsServer: "AR"}
	quic, tlcp := callFields{event.NetworkProtocol: "quic"}, callFields{event.NetworkProtocol: "tlcp"}
	opaqueBody := callFields{event.HTTPRequestOpaque: "body"}
	for want, c := range map[string]caller{
		"names no server":    newCaller(insideServer, 14, 10, 0.5, nameless),
		"about every 30s":    newCaller(outsideServer, 12, 30, 0, nameless, quic),
		"three days old":     newCaller(insideServer, 8, 5, 0, nameless, selfSigned("CN=web", 0), tlcp),
		"empty or random":    newCaller(insideServer, 8, 60, 0, nameless, selfSigned("C=US", 200)),
		"8 calls":            newCaller(insideServer, 8, 5, 0, nameless, selfSigned("CN=kQzTbWmxRa", 200)),
		"another name":       newCaller(outsideServer, 8, 60, 0, handshakeFor("www.example.com"), selfSigned("CN=web", 200)),
		"about every 7s":     newCaller(insideServer, 8, 7, 0, nameless, selfSigned("CN=xkqjzvbwpfhtrm", 200)),
		"answers are empty":  newCaller("10.0.9.9:80", 8, 60, 0, requestFor("www.example.com", browserAgent, 0)),
		"encoded or":         newCaller("10.0.9.9:80", 14, 10, 0.3, requestFor("10.0.9.9", "agent", 90), opaqueBody),
		"vary at random":     newCaller("[2001:db8::9]:7011", 14, 400, 0.5, rawFlow("udp")),
		"does not accept":    newCaller("198.51.100.9:4444", 12, 300, 0, rawFlow("tcp"), refused),
		"without a name":     newCaller(outsideServer, 12, 20, 0, rawFlow("tcp"), data),
		"on an unusual port": newCaller("198.51.100.9:8848", 12, 20, 0, handshakeFor("a.duckdns.org")),
	} {
		alerts := findBeacons(t, &Memory{}, "", c)
		if len(alerts) != 1 || !strings.Contains(alerts[0].Metadata[LabelWhy][0], want) {
			t.Errorf("%s: got %d alerts: %v", want, len(alerts), alerts)
		}
	}
}

// listLevels returns the levels of alerts, and checks that exactly the low ones are marked as unconfirmed.
func listLevels(t *testing.T, alerts []*alert.Alert) string {
	t.Helper()
	var levels []string
	for _, a := range alerts {
		levels = append(levels, a.Level().String())
		if got, want := a.Metadata[LabelUnconfirmed] != nil, a.Level() == alert.Low; got != want {
			t.Errorf("a %s alert is unconfirmed: got %t, want %t", a.Level(), got, want)
		}
	}
	return strings.Join(levels, " ")
}

func TestSteadyCallsAccuseOnlyWhereTheSiteHasLearnt(t *testing.T) {
	refused := callFields{event.FlowTCPFlagsClient: "S", event.FlowTCPFlagsServer: "AR"}
	issued := callFields{
		event.TLSServerSubject: "CN=*.example.com", event.TLSServerIssuer: "CN=CA", event.TLSServerNotBefore: beaconEpoch,
	}
	camera := callFields{event.NetworkApplication: "pppp", event.FlowID: 1}
	claimed := callFields{event.NetworkApplication: "qq"}
	const server = "198.51.100.9:7011"
	for _, c := range []struct {
		name                     string
		caller                   caller
		atNew, atSmall, atLearnt string
	}{
		{"a timer", newCaller(server, 30, 60, 0, rawFlow("tcp")), "low", "low", "high"},
		{"jitter", newCaller(server, 30, 60, 0.3, rawFlow("tcp")), "high", "high", "high"},
		{"jitter and a name", newCaller(outsideServer, 30, 60, 0.3, handshakeFor("new.example")), "", "low", "medium"},
		{"jitter and an issued certificate", newCaller(outsideServer, 30, 60, 0.3, handshakeFor(""), issued), "low", "low", "high"},
		{"self-signed", newCaller(outsideServer, 30, 60, 0, handshakeFor(""), selfSigned("CN=a", 90)), "high", "high", "high"},
		{"refused retries", newCaller(server, 30, 60, 0.3, rawFlow("tcp"), refused), "low", "low", "medium"},
		{"retries in Zeek", newCaller(server, 30, 60, 0.3, rawFlow("tcp"), callFields{event.FlowState: "REJ"}), "low", "low", "medium"},
		{"no reply", newCaller(server, 30, 60, 0.3, rawFlow("udp"), callFields{event.DestinationPackets: 0}), "low", "low", "medium"},
		{"a camera all day", newCaller(server, 800, 60, 0, rawFlow("udp"), camera), "", "", ""},
		{"a camera's protocol with jitter", newCaller(server, 30, 60, 0.3, rawFlow("udp"), camera), "", "low", "high"},
		{"a firewall's guess", newCaller(server, 30, 60, 0.3, rawFlow("udp"), claimed), "high", "high", "high"},
	} {
		c.caller.day = 7
		small := &Memory{}
		for day := range 7 {
			findBeacons(t, small, "", caller{to: outsideServer, calls: 1, day: day, parts: []callFields{handshakeFor("known.example")}})
		}
		var got []string
		for _, memory := range []*Memory{{}, small, learnWeek(t)} {
			got = append(got, listLevels(t, findBeacons(t, memory, "", c.caller)))
		}
		if want := []string{c.atNew, c.atSmall, c.atLearnt}; !slices.Equal(got, want) {
			t.Errorf("%s at a new, a small and a learnt site: got %q, want %q", c.name, got, want)
		}
	}
}

func TestALowAlertDoesNotSilenceTheRealOne(t *testing.T) {
	memory := &Memory{}
	timer := newCaller(outsideServer, 40, 60, 0, handshakeFor(""))
	implant := newCaller(outsideServer, 41, 60, 0, handshakeFor(""), selfSigned("C=US", 0))
	first := listLevels(t, findBeacons(t, memory, "", timer))
	if second := listLevels(t, findBeacons(t, memory, "", implant)); first != "low" || second != "high" {
		t.Errorf("got %q and then %q, want low and then high", first, second)
	}
}

func TestACommonServiceCoversOnlyItsOwnAddresses(t *testing.T) {
	const common = "{scenario: a, title: a, common: [qq.com]}"
	for resolved, want := range map[string]string{"198.51.100.9": "", "198.51.100.10": "medium"} {
		lookup := newCaller("10.0.0.53:53", 1, 0, 0, callFields{event.DNSQuestionName: "WWW.qq.com.", event.DNSAnswersData: resolved})
		calls := newCaller(outsideServer, 30, 60, 0.3, handshakeFor("www.qq.com"))
		lookup.day, calls.day = 7, 7
		if got := listLevels(t, findBeacons(t, learnWeek(t), common, lookup, calls)); got != want {
			t.Errorf("DNS gave %s: got %q, want %q", resolved, got, want)
		}
		want = strings.Replace(want, "medium", "low", 1)
		if got := listLevels(t, findBeacons(t, &Memory{}, "", lookup, calls)); got != want {
			t.Errorf("DNS gave %s at a new site: got %q, want %q", resolved, got, want)
		}
	}
}

func TestOrdinaryCallsAtANewSite(t *testing.T) {
	nameless := handshakeFor("")
	fromPage := callFields{event.HTTPRequestReferrer: "http://10.0.9.9/"}
	unanswered := callFields{event.FlowTCPFlagsClient: "S"}
	mysql := callFields{event.NetworkProtocol: "mysql"}
	visitor := newCaller(insideServer, 60, 30, 0.5, nameless)
	visitor.from = "198.51.100.7"
	var monitor, agents []caller
	for i := range 4 {
		monitor = append(monitor, newCaller(fmt.Sprintf("10.0.9.%d:443", i+1), 60, 30, 0.3, nameless))
		agent := newCaller(insideServer, 60, 30, 0.3, nameless)
		agent.from = fmt.Sprint("10.0.1.", i+1)
		agents = append(agents, agent)
	}
	for name, callers := range map[string][]caller{
		"an updater with jitter":     {newCaller(outsideServer, 60, 600, 0.5, handshakeFor("update.example.com"))},
		"a device's report":          {newCaller("198.51.100.9:8883", 60, 300, 0, rawFlow("tcp"))},
		"a blocked updater":          {newCaller(outsideServer, 60, 30, 0, rawFlow("tcp"), unanswered)},
		"a check of an appliance":    {newCaller(insideServer, 60, 30, 0, nameless, selfSigned("CN=WIN-8A7B3K2QX9Z", 200))},
		"a health check":             {newCaller("10.0.9.9:80", 60, 10, 0, requestFor("10.0.9.9", "kube-probe/1.30", 0))},
		"a page that polls":          {newCaller("10.0.9.9:80", 60, 10, 0.3, requestFor("10.0.9.9", browserAgent, 20), fromPage)},
		"a database client":          {newCaller("10.0.9.9:3306", 60, 10, 0.5, rawFlow("tcp"), mysql)},
		"a broadcast":                {newCaller("255.255.255.255:9999", 60, 10, 0.5, rawFlow("udp"))},
		"a person":                   {{to: outsideServer, calls: 300, seconds: 40, isRandom: true, parts: []callFields{nameless}}},
		"a check from outside":       {visitor},
		"a monitor of four servers":  monitor,
		"four agents of one monitor": agents,
	} {
		for _, a := range findBeacons(t, &Memory{}, "", callers...) {
			t.Errorf("%s: %v", name, a.Metadata[LabelWhy])
		}
	}
}

func TestAScanTakesNoKeys(t *testing.T) {
	refused := callFields{event.FlowTCPFlagsClient: "S", event.FlowTCPFlagsServer: "AR"}
	var probes []caller
	for port := range 500 {
		probes = append(probes, newCaller(fmt.Sprint("198.51.100.9:", 2000+port), 2, 0.5, 0, rawFlow("tcp"), refused))
	}
	memory := &Memory{}
	findBeacons(t, memory, "", probes...)
	if keys := memory.Keys(); keys != 0 {
		t.Errorf("a scan took %d keys", keys)
	}
}

func TestABeaconAlertHoldsItsCalls(t *testing.T) {
	for server, level := range map[string]alert.Level{insideServer: alert.Medium, outsideServer: alert.High} {
		alerts := findBeacons(t, &Memory{}, "", newCaller(server, 8, 5, 0, handshakeFor(""), selfSigned("C=US", 0)))
		if len(alerts) != 1 {
			t.Fatalf("%s: %d alerts", server, len(alerts))
		}
		labels := alerts[0].Metadata
		got := fmt.Sprint(alerts[0].Level(), labels[LabelCallsStart], labels[LabelCallIntervals], labels[LabelCallBytes])
		want := fmt.Sprint(level, []int64{beaconEpoch.UnixMilli()}, slices.Repeat([]int{5000}, 7),
			append(slices.Repeat([]string{"3000"}, 7), "-"))
		if got != want || !strings.Contains(labels[LabelWhyZH][0], "约每 5 秒一次") {
			t.Errorf("%s: got %s and %s, want %s", server, got, labels[LabelWhyZH], want)
		}
	}
}

// learnWeek returns a memory, saved and restored, in which one host has used known.example and ten common.example.
func learnWeek(t *testing.T) *Memory {
	t.Helper()
	var week []caller
	for day := range 7 {
		week = append(week, caller{to: outsideServer, calls: 1, day: day, parts: []callFields{handshakeFor("known.example")}})
		for host := range 10 {
			week = append(week, caller{
				from: fmt.Sprint("10.0.2.", host), to: outsideServer, calls: 1, day: day,
				parts: []callFields{handshakeFor("www.common.example")},
			})
		}
	}
	var learnt, restored Memory
	findBeacons(t, &learnt, "", week...)
	saved, err := learnt.Save()
	if err != nil {
		t.Fatal(err)
	}
	if err := restored.Restore(saved); err != nil {
		t.Fatal(err)
	}
	return &restored
}

func TestWhatWasLearntSurvivesARestart(t *testing.T) {
	for name, want := range map[string]int{"a.new.example": 1, "known.example": 0, "a.common.example": 0} {
		beacon := caller{to: outsideServer, calls: 40, seconds: 60, jitter: 0.5, day: 7, parts: []callFields{handshakeFor(name)}}
		alerts := findBeacons(t, learnWeek(t), "", beacon)
		if len(alerts) != want || want == 1 && alerts[0].Entity != "server:new.example" {
			t.Errorf("%s: got %v, want %d alerts", name, alerts, want)
		}
	}
}

func TestACommonNameDoesNotCoverAForgedCertificate(t *testing.T) {
	beacon := newCaller(outsideServer, 12, 60, 0, handshakeFor("www.common.example"), selfSigned("CN=www.common.example", 90))
	beacon.day = 7
	if alerts := findBeacons(t, learnWeek(t), "", beacon); len(alerts) != 1 {
		t.Errorf("%d alerts", len(alerts))
	}
}

func TestAParentsCommonDomainsQuietAChild(t *testing.T) {
	domains := learnWeek(t).CommonDomains()
	if !slices.Equal(domains, []string{"common.example"}) {
		t.Fatalf("common domains: %v", domains)
	}
	updater := newCaller("198.51.100.9:9443", 20, 30, 0, handshakeFor("update.common.example"))
	if alerts := findBeacons(t, &Memory{}, "", updater); len(alerts) != 1 {
		t.Errorf("%d alerts without the list", len(alerts))
	}
	if alerts := findBeacons(t, &Memory{}, FormatCommonDomains("province", domains), updater); len(alerts) != 0 {
		t.Errorf("%d alerts with the list", len(alerts))
	}
	for text, want := range map[string]string{
		"{scenario: a, title: a, common: [192.0.2.1]}": "is no domain",
		"{scenario: a, title: a, by: source.ip}":       "steps is missing",
	} {
		if _, refused := Read("s.yaml", []byte(text), rule.Options{}); !strings.Contains(fmt.Sprint(refused), want) {
			t.Errorf("%s: got %v, want %s", text, refused, want)
		}
	}
}

func TestRhythmStillCountsPunctualEvents(t *testing.T) {
	list := read(t, "{scenario: calling-home, title: a, by: source.ip, steps: {match: {source.ip: '*'}, rhythm: 12}}")
	before := append(series(10, 60, out), at(700, out))
	for last, want := range map[int]string{770: "[12 times, about every 1m0s]", 900: ""} {
		if got := play(detector(t, list, &Memory{}), append(slices.Clone(before), at(last, out))...); got != want {
			t.Errorf("last event at %d: got %q, want %q", last, got, want)
		}
	}
}

func TestAProxysLogNamesTheServerOfEachCall(t *testing.T) {
	connect := func(target string) callFields {
		return callFields{
			event.HTTPRequestMethod: "CONNECT", event.URLOriginal: target + ":443", event.URLDomain: target,
			event.HTTPResponseStatusCode: 200,
		}
	}
	const proxy = "10.0.9.9:3128"
	implant := newCaller(proxy, 24, 60, 0.3, connect("198.51.100.9"))
	person := newCaller(proxy, 24, 45, 0, connect("www.example.com"))
	person.isRandom = true
	alerts := findBeacons(t, &Memory{}, "", implant, person)
	if len(alerts) != 1 || alerts[0].Dst.String() != outsideServer {
		t.Errorf("got %v, want one alert about %s", alerts, outsideServer)
	}
}
