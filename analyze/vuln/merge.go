package vuln

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Vulnerability is one flaw in one place.
type Vulnerability struct {
	Host     string   `json:"host"`
	Port     uint16   `json:"port,omitempty"`
	Protocol string   `json:"protocol,omitempty"`
	ID       string   `json:"id,omitempty"`
	Subject  string   `json:"-"` // what tells it from others when it has no ID
	Title    string   `json:"title"`
	Severity Severity `json:"severity"` // the worst that a tool gave
	Status   Status   `json:"status"`
	Exploit  bool     `json:"exploit,omitempty"`
	Tools    []string `json:"tools"`
	Findings []int    `json:"findings"` // places in the list that was merged

	Priority int      `json:"priority"` // 0 to 100, see Rank
	Reasons  []string `json:"reasons,omitempty"`
}

// issueKey is what is wrong with a host: a public number, else a subject.
type issueKey struct{ host, id, subject string }

type socket struct {
	port     uint16
	protocol string
}

// Merge joins the findings that stand and say the same about the same place:
//
//   - A host known by name alone is the one with an address, if the findings give that name exactly one.
//   - A finding with several CVEs counts for each. Joining by any shared CVE would chain a host's patches into one lump.
//   - Without a number, findings are the same by a well-known topic, or by title, page and component.
//   - A finding without a port joins that with one, if the flaw is on exactly one port.
func Merge(findings []Finding) []Vulnerability {
	addresses := addressesByName(findings)
	places := map[issueKey]map[socket][]int{}
	for i, f := range findings {
		if !f.Status.Stands() {
			continue
		}
		for _, key := range issueKeys(f, cmp.Or(f.Host.Address, addresses[f.Host.Name], f.Host.Name)) {
			if places[key] == nil {
				places[key] = map[socket][]int{}
			}
			at := socket{f.Port, f.Protocol}
			places[key][at] = append(places[key][at], i)
		}
	}
	merged := make([]Vulnerability, 0, len(places))
	for key, sockets := range places {
		var portless []int
		if len(sockets) == 2 {
			portless = sockets[socket{}]
			delete(sockets, socket{})
		}
		for at, members := range sockets {
			w := Vulnerability{Host: key.host, Port: at.port, Protocol: at.protocol, ID: key.id, Subject: key.subject, Findings: slices.Concat(members, portless)}
			w.summarize(findings)
			merged = append(merged, w)
		}
	}
	slices.SortFunc(merged, func(a, b Vulnerability) int { return cmp.Or(a.Findings[0]-b.Findings[0], cmp.Compare(a.ID, b.ID)) })
	return merged
}

func (v *Vulnerability) summarize(findings []Finding) {
	for _, i := range v.Findings {
		f := &findings[i]
		if v.Title == "" || v.Title == v.ID {
			v.Title = f.Title
		}
		if v.Status != Open {
			v.Status = f.Status
		}
		if !slices.Contains(v.Tools, f.Tool) {
			v.Tools = append(v.Tools, f.Tool)
		}
		v.Severity, v.Exploit = max(v.Severity, f.Severity), v.Exploit || f.Exploit
	}
	slices.Sort(v.Tools)
}

// addressesByName gives "" for a name with several addresses.
func addressesByName(findings []Finding) map[string]string {
	addresses := map[string]string{}
	for _, f := range findings {
		if h := f.Host; h.Name != "" && h.Address != "" {
			if old, seen := addresses[h.Name]; seen && old != h.Address {
				h.Address = ""
			}
			addresses[h.Name] = h.Address
		}
	}
	return addresses
}

func issueKeys(f Finding, host string) []issueKey {
	isCVE := func(id string) bool { return strings.HasPrefix(id, "CVE-") }
	hasCVE := slices.ContainsFunc(f.IDs, isCVE)
	var all []issueKey
	for _, id := range f.IDs {
		if isCVE(id) || !hasCVE { // a national number beside a CVE is a second name of it
			all = append(all, issueKey{host: host, id: id})
		}
	}
	if all == nil {
		return []issueKey{{host: host, subject: subject(f)}}
	}
	return all
}

// topics are flaws without a number that many scanners report, each in its own words.
var topics = []*regexp.Regexp{
	regexp.MustCompile(`^tcp(/ip)? timestamp`),
	regexp.MustCompile(`self.signed.*certificate|certificate.*self.signed`),
	regexp.MustCompile(`certificate (has |is )?expired|expired ssl certificate|^ssl certificate expiry$`),
	regexp.MustCompile(`smb(v2)? signing (is )?not required`),
	regexp.MustCompile(`^tls ?(v|version )?1\.0 (protocol detection|is offered|enabled)|^tls1: offered`),
	regexp.MustCompile(`^tls ?(v|version )?1\.1 (protocol detection|deprecated protocol|is offered|enabled)|^tls1_1: offered`),
	missingHeader(`x-frame-options|anti-clickjacking`),
	missingHeader(`x-content-type-options`),
	missingHeader(`strict.transport.security|hsts`),
}

func missingHeader(name string) *regexp.Regexp {
	return regexp.MustCompile(`missing.*(` + name + `)|(` + name + `).*(missing|not (set|present|defined|offered|enabled|implemented))`)
}

func subject(f Finding) string {
	if f.Check == OpenPort {
		return OpenPort
	}
	title := strings.ToLower(f.Title)
	for _, topic := range topics {
		if topic.MatchString(title) {
			return topic.String()
		}
	}
	page := f.Path
	if len(f.URLs) > 0 {
		page, _, _ = strings.Cut(f.URLs[0], "?")
	}
	return title + "\x00" + page + "\x00" + f.Component
}
