package scenario

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"fengsui/analyze/alert"
	"fengsui/analyze/scenario/internal/beacon"
	"fengsui/capture/event"
	"fengsui/capture/yamltext/form"
)

// These keys of an alert's metadata hold the calls of a beacon, as numbers that are separated by spaces. A call is one
// contact of a host with a server: a connection, or one request in a connection that is kept alive.
const (
	// LabelCallsStart is the start of the first call, in Unix milliseconds.
	LabelCallsStart = "calls_start"
	// LabelCallIntervals gives the milliseconds from each call to the next.
	LabelCallIntervals = "call_intervals"
	// LabelCallBytes gives each call's bytes in both directions, or "-" if they were not known yet.
	LabelCallBytes = "call_bytes"
)

// LabelUnconfirmed is the key in an alert's metadata that marks steady calls which are no evidence against their host.
const LabelUnconfirmed = "calls_unconfirmed"

const (
	// beaconKeyShares is the weight of a beacon step when the limit on tracked keys is divided among the steps of all
	// scenarios. A step groups its events by a key, and keeps a gauge (an accumulator of events) for each key. Other
	// steps have the weight 1. A beacon step needs more keys, because most traffic creates one.
	beaconKeyShares = 4
	// maxCommonDomains limits how many domains one scenario document may declare common. Calls to a common domain are
	// ignored, unless the server's certificate is self-signed or for another name.
	maxCommonDomains = 10_000
	// censusID is the gauge name under which the census, the record of which hosts use each server, is saved among the
	// baselines. Earlier releases skip that entry.
	censusID = "census"
)

// beaconGauge detects a host that calls one server as an implant calls its controller. Like every gauge, it accumulates
// the events of one scenario step for one key, and its add method returns a reason when it triggers.
type beaconGauge struct{ series beacon.Series }

func (g *beaconGauge) add(st *step, view *eventView) *reason {
	// LearnDays is the number of days after which the census knows the site's usual servers.
	finding := g.series.Add(&view.call, view.census, st.limits.LearnDays)
	if finding == nil {
		return nil
	}
	r := &reason{en: finding.Reason.EN, zh: finding.Reason.ZH, labels: labelCalls(finding.Points)}
	switch finding.Grade {
	case beacon.Serious:
	case beacon.Moderate:
		r.maxLevel = alert.Medium
	case beacon.Unconfirmed:
		r.maxLevel = alert.Low
		r.labels[LabelUnconfirmed] = "true"
	}
	return r
}

// isUnconfirmed reports whether the step was completed by calls that ordinary programs make too.
func (c *completion) isUnconfirmed() bool {
	return len(c.reasons) > 0 && c.reasons[len(c.reasons)-1].labels[LabelUnconfirmed] != ""
}

// isDNSAnswer reports whether the event may give the addresses of a name.
func (v *eventView) isDNSAnswer() bool {
	return v.Find(event.DNSResolvedIP) != nil || v.Find(event.DNSAnswersData) != nil
}

// recordAnswer tells beacon detection which addresses the current event, a DNS answer, has given.
func (ev *evaluator) recordAnswer() {
	view := &ev.current
	view.answers.Record(view.Text(event.DNSQuestionName), view.resolved(), view.address(event.DestinationIP), view.at)
}

// hasUnprovenName reports whether the event's server has no name, or one that shows nothing about it. Anybody can
// register a name that resolves, so it must not be new to the site.
func (v *eventView) hasUnprovenName() bool {
	name := v.domainText()
	server := v.endpoint(event.DestinationIP, event.DestinationPort)
	isUsed, isNew := v.census.LookUpName(name)
	mayBeProxy := isUsed && !v.outside(server.Addr()) // a proxy resolves the name itself
	return isNew || !mayBeProxy && !v.answers.SupportsName(name, server, v.at)
}

// hasUnfamiliarName reports whether the server's name is plausible, but the site's history or DNS does not bear it out.
func (v *eventView) hasUnfamiliarName() bool {
	if v.hasUnprovenName() {
		return false
	}
	name := v.domainText()
	return !v.census.IsFamiliarName(name) || !v.answers.ConfirmsName(name, v.address(event.DestinationIP), v.at)
}

func labelCalls(points []beacon.Point) map[string]string {
	var intervals, sizes []string
	for i, point := range points {
		if i > 0 {
			intervals = append(intervals, strconv.FormatInt(point.Start.Sub(points[i-1].Start).Milliseconds(), 10))
		}
		size := "-"
		if point.HasBytes {
			size = strconv.FormatInt(point.Bytes, 10)
		}
		sizes = append(sizes, size)
	}
	return map[string]string{
		LabelCallsStart:    strconv.FormatInt(points[0].Start.UnixMilli(), 10),
		LabelCallIntervals: strings.Join(intervals, " "),
		LabelCallBytes:     strings.Join(sizes, " "),
	}
}

// readCall stores the event's call in view, if the step has a beacon gauge. It returns false if the step should ignore
// the event. That includes calls to common servers, so that the step does not track a key for them.
func (as *activeStep) readCall(view *eventView) bool {
	// An empty Server means that no call has been read. calledServer then uses the event's own fields.
	view.call.Server = ""
	// as.calls turns events into calls. Only a step with a beacon gauge has it.
	if as.calls == nil {
		return true
	}
	direction := view.direction()
	// The site's own servers are polled from outside all day.
	if direction == inbound && as.step.direction != inbound {
		return false
	}
	// Inside the site, flows of a recognized protocol are the routine traffic of file servers, directories and
	// databases.
	if direction != outbound && isParsedFlow(view) {
		return false
	}
	return as.calls.Read(&view.call, view.Event, view.at, direction == outbound)
}

// isParsedFlow reports whether the event is a flow of a known protocol that has no TLS handshake.
func isParsedFlow(view *eventView) bool {
	// A flow is recognized by its packet count.
	if view.Find(event.SourcePackets) == nil {
		return false
	}
	switch view.Text(event.NetworkProtocol) {
	case "", "tls", "tlcp", "quic":
		return false
	}
	return true
}

// calledServer returns the value of the field "server" in scenarios: the domain that was called, or else the address.
func (v *eventView) calledServer() string {
	if v.call.Server != "" {
		return v.call.Server
	}
	if domain := v.domainName().Domain(); beacon.IsDomain(domain) {
		return domain
	}
	return v.Text(event.DestinationIP)
}

// keyShares returns the step's weight when the limit on tracked keys is divided among all steps.
func (st *step) keyShares() int {
	if st.gauge == "beacon" {
		return beaconKeyShares
	}
	return 1
}

// collectCommonDomains returns the domains that any of the scenarios declares common.
func collectCommonDomains(scenarios []*Scenario) map[string]bool {
	common := map[string]bool{}
	for _, s := range scenarios {
		for _, domain := range s.commonDomains {
			common[domain] = true
		}
	}
	return common
}

func (r *reader) readCommonDomains(list ast.Node) []string {
	usualMax := r.ListMax
	r.ListMax = maxCommonDomains
	defer func() { r.ListMax = usualMax }()
	return form.List(r.Reader, list, func(n ast.Node) string {
		domain := strings.ToLower(r.Text(n))
		r.Need(beacon.IsDomain(domain), n, "%q is no domain, such as example.com", domain)
		return domain
	})
}

// CommonDomains returns, in sorted order, the domains that many of the node's hosts have used for some days. It returns
// at most maxCommonDomains of them.
func (m *Memory) CommonDomains() []string {
	domains := m.census.CommonDomains()
	return domains[:min(len(domains), maxCommonDomains)]
}

// FormatCommonDomains returns the YAML of a document that declares domains common. name is the document's name.
func FormatCommonDomains(name string, domains []string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "scenario: %q\ntitle: Domains that many hosts use\ncommon:\n", name)
	for _, domain := range domains {
		fmt.Fprintf(&text, "- %q\n", domain)
	}
	return text.String()
}
