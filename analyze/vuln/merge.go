package vuln

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

// Vulnerability is one security issue on one host and port, and on one website if it concerns a virtual host.
type Vulnerability struct {
	Host     string   `json:"host"`
	Website  string   `json:"website,omitempty"` // "" if it concerns the host itself, or Host is this name
	Port     uint16   `json:"port,omitempty"`
	Protocol string   `json:"protocol,omitempty"`
	ID       string   `json:"id,omitempty"`
	Subject  string   `json:"-"` // identifies the vulnerability if it has no ID; see subject
	Title    string   `json:"title"`
	Severity Severity `json:"severity"` // the highest that any tool reported
	Status   Status   `json:"status"`
	Exploit  bool     `json:"exploit,omitempty"`
	Tools    []string `json:"tools"`
	Findings []int    `json:"findings"` // indexes into the list that was merged

	Priority int      `json:"priority"` // 0 to 100, see Rank
	Reasons  []string `json:"reasons,omitempty"`
}

// issueKey identifies an issue on a host: by a public ID, or else by a subject.
type issueKey struct{ host, id, subject string }

type socket struct {
	port     uint16
	protocol string
}

// Merge combines the open and potential findings that report the same issue in the same place:
//
//   - A host known only by name is merged with an address, if the findings give that name exactly one.
//   - A finding with several CVEs counts for each. Merging by any shared CVE would chain all of a host's patches into one.
//   - Findings without an ID are the same if they share a well-known topic, or title, page and component.
//   - A finding without a port is merged with one that has a port, if the issue is on exactly one port.
//   - Each website has its own vulnerabilities. A finding without a website is merged with one that has a website, if
//     the issue is on exactly one website of that port.
func Merge(findings []Finding) []Vulnerability {
	addresses := addressesByName(findings)
	findingsByIssue := map[issueKey]map[socket][]int{}
	for i, f := range findings {
		if !f.Status.NeedsFix() {
			continue
		}
		// Identify the host by its address if one is known, and otherwise by its name.
		host := cmp.Or(f.Host.Address, addresses[f.Host.Name], f.Host.Name)
		for _, key := range issueKeys(f, host) {
			if findingsByIssue[key] == nil {
				findingsByIssue[key] = map[socket][]int{}
			}
			sock := socket{f.Port, f.Protocol}
			findingsByIssue[key][sock] = append(findingsByIssue[key][sock], i)
		}
	}
	merged := make([]Vulnerability, 0, len(findingsByIssue))
	for key, sockets := range findingsByIssue {
		// Findings without a port are stored under the zero socket. If the issue has exactly one other socket, add them
		// to that socket's vulnerability. If neither of two sockets is the zero one, nothing changes.
		var portless []int
		if len(sockets) == 2 {
			portless = sockets[socket{}]
			delete(sockets, socket{})
		}
		for sock, indexes := range sockets {
			for website, ofWebsite := range groupByWebsite(findings, slices.Concat(indexes, portless), key.host) {
				v := Vulnerability{
					Host:     key.host,
					Website:  website,
					Port:     sock.port,
					Protocol: sock.protocol,
					ID:       key.id,
					Subject:  key.subject,
					Findings: ofWebsite,
				}
				v.summarize(findings)
				merged = append(merged, v)
			}
		}
	}
	slices.SortFunc(merged, func(a, b Vulnerability) int {
		return cmp.Or(a.Findings[0]-b.Findings[0], cmp.Compare(a.ID, b.ID))
	})
	return merged
}

// groupByWebsite splits the indexes of the findings about one issue on one port of host.
func groupByWebsite(findings []Finding, indexes []int, host string) map[string][]int {
	groups := map[string][]int{}
	for _, i := range indexes {
		website := findings[i].Website
		if website == host {
			website = ""
		}
		groups[website] = append(groups[website], i)
	}
	// A scanner of addresses has most likely reached the only website that has the issue.
	if len(groups) == 2 && groups[""] != nil {
		delete(groups, "")
		for website := range groups {
			groups[website] = indexes
		}
	}
	return groups
}

// summarize fills in v from its findings. The title is the first one that is not just the ID. The status is Open if any
// finding is open.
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
		v.Severity = max(v.Severity, f.Severity)
		v.Exploit = v.Exploit || f.Exploit
	}
	slices.Sort(v.Tools)
}

// addressesByName maps host names to addresses. A name with several addresses maps to "".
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

// issueKeys returns one key for each issue that f reports on host.
func issueKeys(f Finding, host string) []issueKey {
	isCVE := func(id string) bool { return strings.HasPrefix(id, "CVE-") }
	hasCVE := slices.ContainsFunc(f.IDs, isCVE)
	var keys []issueKey
	for _, id := range f.IDs {
		if isCVE(id) || !hasCVE { // a Chinese national ID (CNVD or CNNVD) next to a CVE is an alias of it
			keys = append(keys, issueKey{host: host, id: id})
		}
	}
	if keys == nil {
		return []issueKey{{host: host, subject: subject(f)}}
	}
	return keys
}

// topics match issues without an ID that many scanners report, each in its own words.
var topics = []*lazyregexp.Regexp{
	lazyregexp.New(`^tcp(/ip)? timestamp`),
	lazyregexp.New(`self.signed.*certificate|certificate.*self.signed`),
	lazyregexp.New(`certificate (has |is )?expired|expired ssl certificate|^ssl certificate expiry$`),
	lazyregexp.New(`smb(v2)? signing (is )?not required`),
	lazyregexp.New(`^tls ?(v|version )?1\.0 (protocol detection|is offered|enabled)|^tls1: offered`),
	lazyregexp.New(`^tls ?(v|version )?1\.1 (protocol detection|deprecated protocol|is offered|enabled)|^tls1_1: offered`),
	missingHeader(`x-frame-options|anti-clickjacking`),
	missingHeader(`x-content-type-options`),
	missingHeader(`strict.transport.security|hsts`),
}

func missingHeader(name string) *lazyregexp.Regexp {
	return lazyregexp.New(`missing.*(` + name + `)|(` + name +
		`).*(missing|not (set|present|defined|offered|enabled|implemented))`)
}

// subject identifies a finding that has no ID: by a well-known topic, or else by its title, page and component.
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
