package website

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"fengsui/analyze/webpage"
	"fengsui/capture/yamltext"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/netrange"
	"fengsui/node/feature/website/fetch"
	"fengsui/node/feature/website/vulnscan"
	"fengsui/node/site/policy"
)

// Limits for one policy, and for the websites of all policies together.
const (
	entriesMax   = 2000
	exposuresMax = 100
	websitesMax  = 10_000
)

// Entry describes a monitored website and how to check it.
type Entry struct {
	// ID is the website's official identification code, or any short name.
	ID   string `json:"id" doc:"the site ID (网站标识码), or any short name"`
	URL  string `json:"url"`
	Name string `json:"name,omitempty"`
	// Unit is the organisation that is responsible for the website.
	Unit string `json:"unit,omitempty" doc:"who answers for it"`
	// ProbeFrom lists the probe sites, which are the installations of this platform that check the website. It defaults
	// to the site that registered the website.
	ProbeFrom []identity.Site `json:"from,omitempty" doc:"the sites that look; none: the one that has entered it"`
	// IntervalSeconds is the time between checks; the default is 300.
	IntervalSeconds int    `json:"every,omitempty" format:"seconds" doc:"seconds between rounds; 300 without it"`
	Expect          string `json:"expect,omitempty" doc:"words that the page must show"`
	// Addresses lists the networks that the name may resolve to. If it is empty, they are learned.
	Addresses []string `json:"addresses,omitempty" format:"networks" doc:"networks to which its name may lead; none: they are learnt"`
	// Resolvers lists DNS servers that are queried in addition to the node's own.
	Resolvers []string `json:"resolvers,omitempty" doc:"asked beside the node's own"`
	// Trusted lists other domains that belong with the website, and so are not suspicious.
	Trusted []string `json:"trusted,omitempty" doc:"domains that are not foreign to it"`
	// Internal means that the website is in an internal network, and may have a private address.
	Internal bool `json:"inside,omitempty" doc:"it lies in an inner network"`
	Paused   bool `json:"paused,omitempty"`

	// RecheckCount counts the requests for an immediate recheck. A change makes the probe sites run all checks.
	RecheckCount int `json:"asked,omitempty" doc:"counts the calls to look at once"`
	// Accepted holds the IDs of the findings that a user last marked as harmless.
	Accepted []string `json:"accepted,omitempty" doc:"the findings that a person has last called harmless"`

	policyName string // name of the policy that contains the entry
}

func (e Entry) interval() time.Duration {
	return time.Duration(cmp.Or(e.IntervalSeconds, 300)) * time.Second
}

func (e Entry) parseNetworks() (list []netip.Prefix, err error) {
	for _, text := range e.Addresses {
		p := netrange.Parse(text)
		if p.Bits() < 8 { // an invalid network has -1
			return nil, fmt.Errorf("%.60q is neither an address nor a network of at most /8", text)
		}
		list = append(list, p)
	}
	return list, nil
}

var idPattern = lazyregexp.New(`^[A-Za-z0-9][\w.-]{0,63}$`)

func (e Entry) check() error {
	switch allText := e.Name + e.Unit + e.Expect; {
	case !idPattern.MatchString(e.ID):
		return errors.New("an id is up to 64 letters, digits, dots and dashes")
	case e.IntervalSeconds != 0 && (e.IntervalSeconds < 10 || e.IntervalSeconds > 86400):
		return errors.New("every must be from 10 to 86400 seconds")
	case max(len(e.Name), len(e.Unit), len(e.Expect)) > 200 || strings.ContainsFunc(allText, unicode.IsControl):
		return errors.New("name, unit and expect are one line of at most 200 bytes")
	case len(e.ProbeFrom) > 8 || len(e.Resolvers) > 4 || max(len(e.Addresses), len(e.Trusted)) > 64:
		return errors.New("it can have at most 8 probe sites, 4 resolvers, 64 addresses and 64 trusted domains")
	}
	for i, site := range e.ProbeFrom {
		isDuplicate := slices.Contains(e.ProbeFrom[:i], site)
		if _, err := identity.ParseSite(string(site)); err != nil || isDuplicate {
			return fmt.Errorf("%.20q is not the code of a site, or is named twice", site)
		}
	}
	for _, r := range e.Resolvers {
		if _, err := fetch.ResolverAddress(r); err != nil {
			return fmt.Errorf("the resolver %.60q is not an address", r)
		}
	}
	_, errURL := fetch.ParseURL(e.URL)
	_, errNetworks := e.parseNetworks()
	return cmp.Or(errURL, errNetworks, webpage.Lexicon{Trusted: e.Trusted}.Check())
}

// document is the body of a policy of kind "websites". Lexicon adds words and trusted domains for the analysis of
// pages. Each of Exposures is a vulnerability that is present if a path returns matching content.
type document struct {
	Websites  []Entry             `json:"websites"`
	Lexicon   webpage.Lexicon     `json:"lexicon,omitzero"`
	Exposures []vulnscan.Exposure `json:"exposures,omitempty"`
}

func readDocument(body []byte) (d document, err error) {
	file, parseErr := yamltext.Parse(body)
	if parseErr != nil {
		return d, parseErr
	}
	if len(file.Docs) > 1 {
		return d, errors.New("write one YAML document, without ---")
	}
	if len(file.Docs) == 1 && file.Docs[0].Body != nil {
		// Reject unquoted numbers with a leading zero, which YAML would change, for example in an ID.
		for _, number := range ast.Filter(ast.IntegerType, file.Docs[0].Body) {
			if text := number.GetToken().Value; len(text) > 1 && text[0] == '0' {
				return d, fmt.Errorf("put %s in quotes: YAML reads it as another number", text)
			}
		}
		if err := yaml.NodeToValue(file.Docs[0].Body, &d, yaml.Strict()); err != nil {
			// Format the error without colours and without an excerpt of the source.
			return d, errors.New(yaml.FormatError(err, false, false))
		}
	}
	return d, d.check()
}

func (d document) check() error {
	if len(d.Websites) > entriesMax || len(d.Exposures) > exposuresMax {
		return fmt.Errorf("a document has at most %d websites and %d exposures", entriesMax, exposuresMax)
	}
	for _, e := range d.Websites {
		if err := e.check(); err != nil {
			return fmt.Errorf("the website %.64q: %w", e.ID, err)
		}
	}
	for _, e := range d.Exposures {
		if err := e.Check(); err != nil {
			return err
		}
	}
	return d.Lexicon.Check()
}

// Key identifies a website in the whole tree of sites.
type Key struct {
	// Owner is the site that registered the website.
	Owner identity.Site `json:"owner" doc:"the site that has entered it"`
	ID    string        `json:"id"`
}

func (k Key) String() string { return string(k.Owner) + "/" + k.ID }

// policySet is the immutable content of all website policies in force. lexicon returns the built-in lexicon with the
// additions of all policies. It is a function so that a set without policies does not have to load the built-in one.
type policySet struct {
	entries   map[Key]*Entry // each entry's ProbeFrom is non-empty
	byHost    map[string][]location
	lexicon   func() webpage.Lexicon
	exposures []vulnscan.Exposure
	replaced  chan struct{} // closed when another set takes effect
}

func newPolicySet() *policySet {
	return &policySet{entries: map[Key]*Entry{}, lexicon: webpage.Builtin, replaced: make(chan struct{})}
}

// Build implements policy.Builder. It returns a function that activates the policies and returns the number of
// websites. It also returns the reason for each refused policy.
func (w *Watcher) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	set := newPolicySet()
	refused := map[policy.Key]string{}
	for _, doc := range policy.SortInForceFirst(docs) {
		if err := set.add(doc); err != nil {
			refused[doc.Key] = err.Error()
		}
	}
	set.byHost = indexByHost(set.entries)
	return func(context.Context) (int, error) {
		previous := w.policies.Swap(set)
		close(previous.replaced)
		return len(set.entries), nil
	}, refused
}

func (s *policySet) add(doc policy.Document) error {
	issuer := identity.Site(doc.Issuer)
	d, err := readDocument(doc.Body)
	if err != nil {
		return err
	}
	if len(s.entries)+len(d.Websites) > websitesMax {
		return fmt.Errorf("a site can register at most %d websites", websitesMax)
	}
	for _, e := range d.Websites {
		key := Key{issuer, e.ID}
		if s.entries[key] != nil {
			return fmt.Errorf("%s has entered the website %s twice", issuer, e.ID)
		}
		e.policyName = doc.Name
		if len(e.ProbeFrom) == 0 {
			e.ProbeFrom = []identity.Site{issuer}
		}
		s.entries[key] = &e
	}
	lexicon := s.lexicon().With(d.Lexicon)
	s.lexicon = func() webpage.Lexicon { return lexicon }
	s.exposures = append(s.exposures, d.Exposures...)
	return nil
}
