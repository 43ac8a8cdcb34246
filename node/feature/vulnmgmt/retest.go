package vulnmgmt

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/vuln"
	"fengsui/analyze/vuln/scan"
	"fengsui/internal/timeutil"
)

// storedFinding is a finding in a source report.
type storedFinding struct {
	vuln.Finding
	// WebsiteUnknown marks a finding that was stored before websites were recorded, and has no URL. The next report
	// that repeats it settles its website. PossibleWebsite is the name under which its host was last scanned.
	WebsiteUnknown  bool   `json:"website_unknown,omitempty"`
	PossibleWebsite string `json:"possible_website,omitempty"`
}

// pastRetest records what a retest covered, so that an older report does not reopen what it has fixed.
type pastRetest struct {
	Website string           `json:"website,omitempty"`
	Ports   []vuln.PortRange `json:"ports,omitempty"` // nil means all ports
	At      time.Time        `json:"at"`
}

const (
	maxPastRetests    = 256 // in one source report; the oldest are forgotten
	maxRecordedRanges = 16  // in one pastRetest
)

// inferWebsites gives the findings of a report from an earlier release the websites that their URLs name.
func (st *sourceReport) inferWebsites() {
	if st.HasWebsites {
		return
	}
	st.HasWebsites = true
	for i := range st.Findings {
		f := &st.Findings[i]
		f.Website = scan.WebsiteInURLs(f.URLs)
		if f.Website == "" {
			f.WebsiteUnknown = true
			f.PossibleWebsite = st.Name
		}
	}
}

// covers reports whether the update is a retest that would have repeated a stored finding, had it not been fixed.
func (u *reportUpdate) covers(stored *storedFinding) bool {
	if !u.LastFullScan.IsZero() {
		return true
	}
	return slices.ContainsFunc(u.coverage, func(c vuln.Coverage) bool {
		if stored.WebsiteUnknown && c.Website == stored.PossibleWebsite {
			c.Website = ""
		}
		return c.Includes(&stored.Finding)
	})
}

// asFinding returns a product in the form in which a Coverage examines it.
func asFinding(p vuln.Product) *storedFinding {
	return &storedFinding{
		Finding: vuln.Finding{Check: vuln.OpenPort, Website: p.Website, Port: p.Port, Protocol: p.Protocol},
	}
}

// isStale reports whether a retest later than the given time has covered the place of a finding.
func (st *sourceReport) isStale(f *vuln.Finding, at time.Time) bool {
	return slices.ContainsFunc(st.Retests, func(past pastRetest) bool {
		return at.Before(past.At) && vuln.Coverage{Website: past.Website, Ports: past.Ports}.Includes(f)
	})
}

// recordRetest remembers the coverage of an update. It must be called before the covered findings are removed.
func (st *sourceReport) recordRetest(update *reportUpdate) {
	for _, c := range update.coverage {
		past := pastRetest{Website: c.Website, Ports: c.Ports, At: update.At}
		// Such a coverage is too large to store. The ports on which it settles a finding are those that matter.
		if c.Omits != nil || len(c.Ports) > maxRecordedRanges {
			past.Ports = st.portsCoveredBy(c)
			if past.Ports == nil {
				continue
			}
		}
		same := slices.IndexFunc(st.Retests, func(other pastRetest) bool {
			return other.Website == past.Website && slices.Equal(other.Ports, past.Ports)
		})
		if same >= 0 {
			past.At = timeutil.Later(past.At, st.Retests[same].At)
			st.Retests = slices.Delete(st.Retests, same, same+1)
		}
		st.Retests = append(st.Retests, past)
		st.Retests = st.Retests[max(0, len(st.Retests)-maxPastRetests):]
	}
}

func (st *sourceReport) portsCoveredBy(c vuln.Coverage) (ports []vuln.PortRange) {
	for i := range st.Findings {
		f := &st.Findings[i].Finding
		port := vuln.PortRange{Protocol: f.Protocol, First: f.Port, Last: f.Port}
		if len(ports) < maxRecordedRanges && !slices.Contains(ports, port) && c.Includes(f) {
			ports = append(ports, port)
		}
	}
	return ports
}

// sighting identifies a finding across the formats of one tool, which word its title differently.
type sighting struct {
	website, check string
	port           uint16
}

func sightingOf(f *vuln.Finding) sighting {
	check, _, _ := strings.Cut(f.Check, ":")
	return sighting{website: f.Website, check: cmp.Or(check, f.Title), port: f.Port}
}

// addCoverage adds the coverage of a retest to the updates of the source reports that it concerns.
//
// A tool reports a website with its address at one time, and by its name alone at another. These go into different
// source reports, so a retest also reaches the reports that were filed in the other way.
func (sp *surveySplitter) addCoverage(s vuln.Survey) {
	if len(s.Examined) == 0 {
		return
	}
	repeated := map[sighting]bool{}
	for i := range s.Findings {
		if f := &s.Findings[i]; f.Status.NeedsFix() {
			repeated[sightingOf(f)] = true
		}
	}
	for _, c := range s.Examined {
		own := sp.updateFor(c.Host)
		own.coverage = append(own.coverage, c)
		if c.Website == "" {
			continue
		}
		// The other reports do not receive the survey's findings, so they must keep those that it repeats.
		elsewhere := c
		elsewhere.Omits = func(f *vuln.Finding) bool { return repeated[sightingOf(f)] || c.Omits != nil && c.Omits(f) }
		hosts := []string{c.Website, normalizeHost(c.Host.Address)}
		if c.Host.Address == "" {
			hosts = append(hosts[:1], sp.names.hostsNamed(c.Website)...)
		}
		for _, host := range hosts {
			for _, reportedAs := range slices.Compact([]string{host, c.Website}) {
				if other := sp.existingUpdateFor(host, reportedAs); other != own {
					other.coverage = append(other.coverage, elsewhere)
				}
			}
		}
	}
}
