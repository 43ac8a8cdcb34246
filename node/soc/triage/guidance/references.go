package guidance

import (
	"net/url"
	"slices"
	"strings"

	"fengsui/analyze/signature/rule"
	"fengsui/internal/lazyregexp"
)

// Reference is a rule author's pointer to more information.
type Reference struct {
	Kind string `json:"kind" doc:"cve, url, md5, bugtraq and so on"`
	Name string `json:"name"`
	URL  string `json:"url,omitempty" doc:"http or https; absent when the reference leads to no such page"`
}

const (
	referencesMax     = 32
	maxReferenceBytes = 2048
)

var (
	cveInText = lazyregexp.New(`\bCVE-\d{4}-\d{4,7}\b`)
	cveValue  = lazyregexp.New(`^(?i:CVE-|CAN-)?(\d{4}-\d{4,7})$`)
	digits    = lazyregexp.New(`^\d{1,10}$`)
	digest    = lazyregexp.New(`^[0-9a-fA-F]{32,64}$`)
	// a colon followed by a digit begins a port, so it does not end a scheme
	scheme = lazyregexp.New(`^[a-zA-Z][a-zA-Z0-9+.-]*:(\D|$)`)
)

// catalogues holds the reference kinds whose value is an ID that is appended to a base URL.
var catalogues = map[string]struct {
	value *lazyregexp.Regexp
	base  string
}{
	"bugtraq":   {digits, "https://www.securityfocus.com/bid/"},
	"bid":       {digits, "https://www.securityfocus.com/bid/"},
	"nessus":    {digits, "https://www.tenable.com/plugins/nessus/"},
	"exploitdb": {digits, "https://www.exploit-db.com/exploits/"},
	"md5":       {digest, "https://www.virustotal.com/gui/file/"},
	"sha1":      {digest, "https://www.virustotal.com/gui/file/"},
	"sha256":    {digest, "https://www.virustotal.com/gui/file/"},
}

func newReference(kind, value string) Reference {
	r := Reference{Kind: strings.ToLower(strings.TrimSpace(kind)), Name: strings.TrimSpace(value)}
	if r.Kind == "url" {
		r.URL = webAddress(r.Name)
	} else if id := cveValue.FindStringSubmatch(r.Name); r.Kind == "cve" && id != nil {
		r.Name = "CVE-" + id[1]
		r.URL = "https://www.cve.org/CVERecord?id=" + r.Name
	} else if c, known := catalogues[r.Kind]; known && c.value.MatchString(r.Name) {
		r.URL = c.base + r.Name
	}
	return r
}

// webAddress returns s as an http or https URL, or "" if it is not one. It adds "http://" if s has no scheme, because
// rules usually omit it. A URL with a user name is rejected, because it can disguise the link's host.
func webAddress(s string) string {
	if !scheme.MatchString(s) {
		s = "http://" + s
	}
	u, err := url.Parse(s)
	if err != nil {
		return ""
	}
	isWeb := u.Scheme == "http" || u.Scheme == "https"
	if !isWeb || !strings.Contains(u.Hostname(), ".") || u.User != nil {
		return ""
	}
	return u.String()
}

type references []Reference

func (re *references) add(kind, value string) {
	r := newReference(kind, value)
	withinLimits := len(kind)+len(value) <= maxReferenceBytes && len(*re) < referencesMax
	if r.Name != "" && withinLimits && !slices.Contains(*re, r) {
		*re = append(*re, r)
	}
}

// referencesFromTitle starts a list with the CVEs that a title names, because a site above may have the alert but not
// the rule.
func referencesFromTitle(title string) references {
	list := references{}
	for _, id := range cveInText.FindAllString(title, referencesMax) {
		list.add("cve", id)
	}
	return list
}

// signatureReferences returns the CVEs in msg, followed by the "reference" options of the Suricata rule in text.
func signatureReferences(msg, text string) []Reference {
	list := referencesFromTitle(msg)
	rule.Read("", text, func(r *rule.Rule) {
		for _, o := range r.Options {
			if kind, value, _ := strings.Cut(rule.Text(o.Value), ","); o.Name == "reference" {
				list.add(kind, value)
			}
		}
	}, func(*rule.Problem) {}) // a rule that does not parse cannot have raised an alert
	return list
}

// sigmaReferences reads the items under "references:", which Sigma rules list one per line.
func sigmaReferences(title, text string) []Reference {
	list := referencesFromTitle(title)
	_, items, _ := strings.Cut("\n"+text, "\nreferences:")
	for line := range strings.Lines(items) {
		line, _, _ = strings.Cut(line, " #")
		line = strings.TrimSpace(line)
		if item, ok := strings.CutPrefix(line, "- "); ok {
			list.add("url", strings.Trim(item, ` '"`))
		} else if line != "" {
			break
		}
	}
	return list
}
