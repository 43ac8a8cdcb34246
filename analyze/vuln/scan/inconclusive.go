package scan

import (
	"cmp"
	"slices"

	"fengsui/analyze/vuln"
)

// findingFilter selects earlier findings.
type findingFilter func(*vuln.Finding) bool

func anyFinding(*vuln.Finding) bool { return true }

func withCheck(check string) findingFilter {
	return func(f *vuln.Finding) bool { return f.Check == check }
}

// anyPort stands for all ports of a host in inconclusivePorts.
const anyPort = 0

// inconclusivePorts holds, for the ports of one host or website, the earlier findings that a report does not show to
// be gone although it lacks them.
type inconclusivePorts map[uint16][]findingFilter

func (p inconclusivePorts) includes(f *vuln.Finding) bool {
	selects := func(filter findingFilter) bool { return filter(f) }
	return slices.ContainsFunc(p[f.Port], selects) || slices.ContainsFunc(p[anyPort], selects)
}

// keepOpen records that the report is inconclusive about earlier findings at a location: a result there has no name, a
// list was capped, or a check did not run. A location without a port stands for its whole host.
func (r *reader) keepOpen(location vuln.Finding, filter findingFilter) {
	for _, t := range r.targets(location.Host) {
		location.Host = t.Host
		name := cmp.Or(r.websiteOf(&location), t.Host.String())
		if r.inconclusive == nil {
			r.inconclusive = map[string]inconclusivePorts{}
		}
		if r.inconclusive[name] == nil {
			r.inconclusive[name] = inconclusivePorts{}
		}
		port := cmp.Or(location.Port, t.port)
		r.inconclusive[name][port] = append(r.inconclusive[name][port], filter)
	}
}

// Restrict returns c without the findings about which the report is inconclusive. Report.Coverage is restricted
// already. Coverage from elsewhere, such as that of [ParseCoverage], must be restricted before a retest uses it.
func (r *Report) Restrict(c vuln.Coverage) vuln.Coverage {
	for _, name := range slices.Compact([]string{c.Host.Address, c.Host.Name, c.Website}) {
		ports := r.inconclusive[name]
		if name == "" || ports == nil {
			continue
		}
		omits := c.Omits
		c.Omits = func(f *vuln.Finding) bool { return ports.includes(f) || omits != nil && omits(f) }
	}
	return c
}
