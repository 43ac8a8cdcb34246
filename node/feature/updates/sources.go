package updates

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/feature/threatintel/client"
	"fengsui/node/site/policy"
	"fengsui/node/storage/docstore"
)

const (
	sourcesMax   = 100
	hoursDefault = 24
)

// Known is a source that the program knows by its name.
type Known struct {
	Name, Kind, Title, Licence, URL string
	Hours                           int
}

// KnownSources lists them.
func KnownSources() []Known {
	const abuse = "abuse.ch terms of use (not for profit; may need an Auth-Key)"
	return []Known{
		{"et-open", policy.KindRuleset, "Emerging Threats Open", "BSD, GPL-2.0", "https://rules.emergingthreats.net/open/suricata-7.0.3/emerging.rules.tar.gz", 24},
		{"sigmahq", policy.KindSigma, "SigmaHQ core rules", "DRL-1.1", "https://github.com/SigmaHQ/sigma/releases/latest/download/sigma_core.zip", 168},
		{"cisa-kev", policy.KindCatalog, "CISA Known Exploited Vulnerabilities", "CC0-1.0", "https://www.cisa.gov/sites/default/files/feeds/known_exploited_vulnerabilities.json", 24},
		{"epss", policy.KindCatalog, "FIRST EPSS scores", "free with attribution to FIRST", "https://epss.empiricalsecurity.com/epss_scores-current.csv.gz", 168},
		{"et-compromised", policy.KindIndicators, "Emerging Threats compromised hosts", "BSD", "https://rules.emergingthreats.net/blockrules/compromised-ips.txt", 12},
		{"feodo", policy.KindIndicators, "abuse.ch Feodo Tracker", abuse, "https://feodotracker.abuse.ch/downloads/ipblocklist.txt", 6},
		{"urlhaus", policy.KindIndicators, "abuse.ch URLhaus", abuse, "https://urlhaus.abuse.ch/downloads/text_online/", 6},
		{"threatfox", policy.KindIndicators, "abuse.ch ThreatFox domains", abuse, "https://threatfox.abuse.ch/downloads/hostfile/", 6},
	}
}

// known is zero for any other name.
func known(name string) Known {
	for _, k := range KnownSources() {
		if k.Name == name {
			return k
		}
	}
	return Known{}
}

var nameForm = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]*$`)

// check refuses a name or a kind that no source can have.
func check(name, kind string) error {
	switch k := known(name); {
	case len(name) > 48 || !nameForm.MatchString(name):
		return fmt.Errorf("a source cannot be called %.60q: take up to 48 small letters, digits, dots and dashes", name)
	case k.Kind != "" && kind != k.Kind:
		return fmt.Errorf("%s is of the kind %s", name, k.Kind)
	case kind == "":
		var names []string
		for _, k := range KnownSources() {
			names = append(names, k.Name)
		}
		return fmt.Errorf("there is no source %s: take one of %s, or give a new one its kind and URL", name, strings.Join(names, ", "))
	case !slices.Contains([]string{policy.KindRuleset, policy.KindSigma, policy.KindCatalog, policy.KindIndicators}, kind):
		return fmt.Errorf("the kind is %.40q: want ruleset, sigma, catalog or indicators", kind)
	}
	return nil
}

// source is the document of one source. Its ID is the name.
type source struct {
	docstore.Head
	Kind     string           `json:"kind"`
	Enabled  bool             `json:"enabled,omitempty"`
	Hours    int              `json:"hours,omitempty"`
	Endpoint client.Endpoint  `json:"endpoint"` // without a URL: the publisher's
	AtOnce   bool             `json:"at_once,omitempty"`
	Rollout  *api.RolloutPlan `json:"rollout,omitempty"`

	Tried   time.Time     `json:"tried,omitzero"` // the last fetch; zero: one is due
	Last    *UpdateResult `json:"last,omitempty"`
	Updated time.Time     `json:"updated,omitzero"`
	Entries int           `json:"entries,omitempty"`
	Digest  string        `json:"digest,omitempty"` // of the policy that was last issued
	Alerted time.Time     `json:"alerted,omitzero"`
}

func (c *source) endpoint() client.Endpoint {
	e := c.Endpoint
	e.URL = cmp.Or(e.URL, known(c.ID).URL)
	return e
}

func (c *source) hours() int { return cmp.Or(c.Hours, known(c.ID).Hours, hoursDefault) }

// next is when the source is fetched again.
func (c *source) next() time.Time {
	pause := time.Duration(c.hours()) * time.Hour
	switch {
	case c.Tried.IsZero() || c.Tried.After(time.Now()): // the clock was set back
		return time.Now()
	case c.Last != nil && (c.Last.State == stateFailed || c.Last.State == stateWaiting):
		pause = min(pause, retryAfter)
	}
	return c.Tried.Add(pause)
}

// card returns a copy of a source's document, or a new one.
func (s *Service) card(name string) (source, error) {
	all, err := s.sources.All()
	return *cmp.Or(all[name], &source{Head: docstore.Head{ID: name}, Kind: known(name).Kind}), err
}

// List tells the known sources, then those that the site has added.
func (s *Service) List() (out Updates, err error) {
	all, err := s.sources.All()
	if err != nil {
		return out, err
	}
	var names []string
	for _, k := range KnownSources() {
		names = append(names, k.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if known(name).Name == "" {
			names = append(names, name)
		}
	}
	for _, name := range names {
		k := known(name)
		c := cmp.Or(all[name], &source{Head: docstore.Head{ID: name}, Kind: k.Kind})
		shown := c.Endpoint.Redacted()
		row := UpdateSource{
			Name: name, Kind: c.Kind, Title: k.Title, Licence: k.Licence, Custom: k.Name == "", URL: cmp.Or(shown.URL, k.URL), OwnURL: shown.URL != "", Proxy: shown.Proxy,
			Enabled: c.Enabled, Hours: c.hours(), AtOnce: c.AtOnce, Rollout: c.Rollout, Entries: c.Entries, Updated: c.Updated, Last: c.Last,
		}
		if _, row.Running = s.running.Load(name); c.Enabled {
			row.Next = c.next()
		}
		out.Sources = append(out.Sources, row)
	}
	p, err := s.packages()
	out.Keys, out.Package = append([]UpdateKey{}, p.Keys...), p.Created
	return out, err
}

// Set changes a source, or adds one. Only the operator may point a source at the node's own machine, and a secret is never sent to another address than
// the one that it was given for.
func (s *Service) Set(ctx context.Context, name string, to UpdateSettings, operator bool) error {
	if to.Local && !operator {
		return docstore.Invalidf("only the node's operator may point a source at the node's own machine")
	}
	return docstore.Retry(func() error {
		c, err := s.card(name)
		if err != nil {
			return err
		}
		if c.Kind = cmp.Or(c.Kind, to.Kind); to.Kind != "" && to.Kind != c.Kind {
			return docstore.Invalidf("%s is of the kind %s", name, c.Kind)
		}
		if err := check(name, c.Kind); err != nil {
			return docstore.Invalidf("%v", err)
		}
		before := c
		c.apply(to)
		if e := c.endpoint(); c.Enabled || e.URL != "" {
			if err := e.Check(); err != nil {
				return docstore.Invalidf("%v", err)
			}
		}
		if to.Rollout != nil {
			if err := s.cfg.Policies.CheckPlan(ctx, c.Kind, name, to.Rollout); err != nil {
				return err
			}
		}
		if c.Endpoint != before.Endpoint || !before.Enabled {
			c.Tried = time.Time{}
		}
		what := fmt.Sprintf("set: enabled %t, every %d hours, from %s", c.Enabled, c.hours(), c.endpoint().Redacted().URL)
		return s.cfg.Docs.Commit(ctx, "update source "+name, what, s.sources.Put(&c))
	})
}

func (c *source) apply(to UpdateSettings) {
	c.Hours = cmp.Or(to.Hours, c.Hours)
	if to.Enabled != nil {
		c.Enabled = *to.Enabled
	}
	if to.AtOnce != nil {
		c.AtOnce = *to.AtOnce
	}
	if to.Rollout != nil {
		c.Rollout, c.AtOnce = to.Rollout, false
	}
	old := c.Endpoint
	if to.DefaultURL {
		old = client.Endpoint{}
	}
	if to.URL != "" || to.Proxy != "" && to.Proxy != old.Proxy || to.Roots != "" { // who may read the request changes
		old = client.Endpoint{URL: old.URL, Proxy: old.Proxy, Roots: old.Roots}
	}
	c.Endpoint = client.Endpoint{
		URL: cmp.Or(to.URL, old.URL), Proxy: cmp.Or(to.Proxy, old.Proxy), Roots: cmp.Or(to.Roots, old.Roots), Local: to.Local || old.Local,
		User: cmp.Or(to.User, old.User), Header: cmp.Or(to.Header, old.Header), Secret: cmp.Or(to.Secret, old.Secret),
	}
}

// Remove forgets the settings and results of a source. What it has brought stays in force.
func (s *Service) Remove(ctx context.Context, name string) error {
	c, err := s.sources.Get(name)
	if err != nil {
		return err
	}
	return s.cfg.Docs.Commit(ctx, "update source "+name, "removed", s.sources.Remove(c))
}
