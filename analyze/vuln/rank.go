package vuln

import (
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strings"
)

// Circumstances are the factors besides severity that make a vulnerability urgent.
type Circumstances struct {
	Exploited bool    // exploitation has been seen in the wild
	EPSS      float64 // the probability of exploitation within 30 days
	Exposed   bool    // the host can be reached from outside
	// Important means that the host is an important asset.
	Important bool
}

var severityPoints = [...]int{Unrated: 10, Low: 5, Medium: 15, High: 25, Critical: 35}

// Rank sets the priority of each vulnerability, as a sum that its reasons itemize, and sorts the most urgent first. The
// points are a heuristic, chosen so that a medium vulnerability under attack ranks above a critical one that is not
// exploited.
func Rank(vulns []Vulnerability, circumstances func(Vulnerability) Circumstances) {
	for i := range vulns {
		vulns[i].rank(circumstances(vulns[i]))
	}
	slices.SortStableFunc(vulns, func(a, b Vulnerability) int { return b.Priority - a.Priority })
}

func (v *Vulnerability) rank(c Circumstances) {
	points := v.Points(c)
	v.Priority, v.Reasons = points.Sum(), points.Reasons(v.Severity, c.EPSS)
}

// Points are the terms whose sum is a priority. At most one of these three is set: Exploited (attacks have been seen in
// the wild), Exploit (exploit code exists) and EPSS (the probability of exploitation).
type Points struct {
	Severity    int `json:"severity,omitempty"`
	Exploited   int `json:"exploited,omitempty"`
	Exploit     int `json:"exploit,omitempty"`
	EPSS        int `json:"epss,omitempty"`
	Exposed     int `json:"exposed,omitempty"`
	Important   int `json:"important,omitempty"`
	Unconfirmed int `json:"unconfirmed,omitempty"`
}

// Points scores a vulnerability in its circumstances.
func (v *Vulnerability) Points(c Circumstances) (p Points) {
	if v.Severity == Info && !c.Exploited {
		return p
	}
	p.Severity = severityPoints[v.Severity]
	// Nearly all probabilities are below a few per cent, and the square root spreads them out.
	switch epssPoints := int(math.Round(30 * math.Sqrt(c.EPSS))); {
	case c.Exploited:
		p.Exploited = 35
	case v.Exploit && epssPoints < 10:
		p.Exploit = 10
	default:
		p.EPSS = epssPoints
	}
	if c.Exposed {
		p.Exposed = 15
	}
	if c.Important {
		p.Important = 15
	}
	if v.Status == Potential {
		p.Unconfirmed = -4
	}
	return p
}

// PriorityMax is the sum when everything is at its worst.
const PriorityMax = 100

// Sum is the priority.
func (p Points) Sum() int {
	return p.Severity + p.Exploited + p.Exploit + p.EPSS + p.Exposed + p.Important + p.Unconfirmed
}

// Reasons itemizes the sum.
func (p Points) Reasons(s Severity, epss float64) (reasons []string) {
	add := func(points int, reason string) {
		if points != 0 {
			reasons = append(reasons, fmt.Sprintf("%+d %s", points, reason))
		}
	}
	add(p.Severity, s.String())
	add(p.Exploited, "known to be exploited")
	add(p.Exploit, "an exploit exists")
	add(p.EPSS, fmt.Sprintf("EPSS %.1f%%", 100*epss))
	add(p.Exposed, "exposed")
	add(p.Important, "important host")
	add(p.Unconfirmed, "not confirmed")
	return reasons
}

// Among returns the set of the findings' hosts that are covered by list. An entry of the list is an address, a network
// or a host name. The keys of the set have the same form as Vulnerability.Host.
func Among(list []string, findings []Finding) map[string]bool {
	among := map[string]bool{}
	for _, entry := range list {
		network, _ := netip.ParsePrefix(entry) // an invalid prefix contains no address
		for _, f := range findings {
			address, _ := netip.ParseAddr(f.Host.Address)
			if network.Contains(address) || strings.EqualFold(entry, f.Host.Address) ||
				strings.EqualFold(entry, f.Host.Name) {
				among[f.Host.String()] = true
			}
		}
	}
	return among
}
