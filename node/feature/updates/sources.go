package updates

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel/client"
	"fengsui/node/site/policy"
	"fengsui/node/storage/docstore"
)

const (
	sourcesMax   = 100
	hoursDefault = 24
)

// KnownSource is a built-in source of updates, such as a public feed of rules or indicators.
type KnownSource struct {
	// Kind is the kind of policy that the content becomes. policy.KindCatalog is data about known vulnerabilities.
	Name, Kind, Title, Licence, URL string
	Hours                           int // default interval between two fetches
}

// KnownSources lists the built-in sources.
func KnownSources() []KnownSource {
	const abuse = "abuse.ch terms of use (not for profit; may need an Auth-Key)"
	return []KnownSource{
		{
			"et-open",
			policy.KindRuleset,
			"Emerging Threats Open",
			"BSD, GPL-2.0",
			"https://rules.emergingthreats.net/open/suricata-7.0.3/emerging.rules.tar.gz",
			24,
		},
		{
			"sigmahq",
			policy.KindSigma,
			"SigmaHQ core rules",
			"DRL-1.1",
			"https://github.com/SigmaHQ/sigma/releases/latest/download/sigma_core.zip",
			168,
		},
		{
			"cisa-kev",
			policy.KindCatalog,
			"CISA Known Exploited Vulnerabilities",
			"CC0-1.0",
			"https://www.cisa.gov/sites/default/files/feeds/known_exploited_vulnerabilities.json",
			24,
		},
		{
			"epss",
			policy.KindCatalog,
			"FIRST EPSS scores",
			"free with attribution to FIRST",
			"https://epss.empiricalsecurity.com/epss_scores-current.csv.gz",
			168,
		},
		{
			"et-compromised",
			policy.KindIndicators,
			"Emerging Threats compromised hosts",
			"BSD",
			"https://rules.emergingthreats.net/blockrules/compromised-ips.txt",
			12,
		},
		{
			"feodo",
			policy.KindIndicators,
			"abuse.ch Feodo Tracker",
			abuse,
			"https://feodotracker.abuse.ch/downloads/ipblocklist.txt",
			6,
		},
		{
			"urlhaus",
			policy.KindIndicators,
			"abuse.ch URLhaus",
			abuse,
			"https://urlhaus.abuse.ch/downloads/text_online/",
			6,
		},
		{
			"threatfox",
			policy.KindIndicators,
			"abuse.ch ThreatFox domains",
			abuse,
			"https://threatfox.abuse.ch/downloads/hostfile/",
			6,
		},
	}
}

// lookupKnown returns the built-in source with the given name, or the zero value.
func lookupKnown(name string) KnownSource {
	for _, k := range KnownSources() {
		if k.Name == name {
			return k
		}
	}
	return KnownSource{}
}

var namePattern = lazyregexp.New(`^[a-z0-9][a-z0-9._-]*$`)

// checkNameAndKind validates a source's name and kind.
func checkNameAndKind(name, kind string) error {
	switch k := lookupKnown(name); {
	case len(name) > 48 || !namePattern.MatchString(name):
		return fmt.Errorf("a source cannot be called %.60q: take up to 48 small letters, digits, dots and dashes", name)
	case k.Kind != "" && kind != k.Kind:
		return fmt.Errorf("%s is of the kind %s", name, k.Kind)
	case kind == "":
		var names []string
		for _, k := range KnownSources() {
			names = append(names, k.Name)
		}
		return fmt.Errorf("there is no source %s: take one of %s, or give a new one its kind and URL", name,
			strings.Join(names, ", "))
	case !slices.Contains([]string{
		policy.KindRuleset, policy.KindSigma, policy.KindCatalog, policy.KindIndicators,
	}, kind):
		return fmt.Errorf("the kind is %.40q: want ruleset, sigma, catalog or indicators", kind)
	}
	return nil
}

// source is the stored document of one source. Its ID is the source's name.
type source struct {
	docstore.Head
	Kind          string          `json:"kind"`
	Enabled       bool            `json:"enabled,omitempty"`
	IntervalHours int             `json:"hours,omitempty"`
	Endpoint      client.Endpoint `json:"endpoint"` // an empty URL selects the built-in source's URL
	// SkipRollout sends updates to all sites below at once. Otherwise they are sent in stages, according to Rollout or,
	// if that is nil, to the default plan.
	SkipRollout bool             `json:"at_once,omitempty"`
	Rollout     *api.RolloutPlan `json:"rollout,omitempty"`

	LastFetched time.Time     `json:"tried,omitzero"` // time of the last fetch; zero: a fetch is due
	LastResult  *UpdateResult `json:"last,omitempty"`
	// Updated is when the content now in force was fetched, and Entries is its number of entries.
	Updated     time.Time `json:"updated,omitzero"`
	Entries     int       `json:"entries,omitempty"`
	Digest      string    `json:"digest,omitempty"` // digest of the policy last issued with the source's content
	LastAlerted time.Time `json:"alerted,omitzero"` // when a failed update last raised an alert
}

func (s *source) endpoint() client.Endpoint {
	e := s.Endpoint
	e.URL = cmp.Or(e.URL, lookupKnown(s.ID).URL)
	return e
}

func (s *source) hours() int { return cmp.Or(s.IntervalHours, lookupKnown(s.ID).Hours, hoursDefault) }

// nextFetch returns when the source is next due.
func (s *source) nextFetch() time.Time {
	interval := time.Duration(s.hours()) * time.Hour
	switch {
	case s.LastFetched.IsZero() || s.LastFetched.After(time.Now()):
		// The source has not been fetched yet, or the clock was set back.
		return time.Now()
	case s.LastResult != nil && (s.LastResult.State == stateFailed || s.LastResult.State == stateWaiting):
		// The last update failed, or was postponed because the previous version was still being distributed.
		interval = min(interval, retryAfter)
	}
	return s.LastFetched.Add(interval)
}

// loadSource returns a copy of a source's document, or a new one if there is none.
func (s *Service) loadSource(name string) (source, error) {
	all, err := s.sources.All()
	return *cmp.Or(all[name], &source{Head: docstore.Head{ID: name}, Kind: lookupKnown(name).Kind}), err
}

// List returns the built-in sources, followed by those that the site has added. The result also describes the offline
// packages, which deliver updates without a download: it has the keys that are trusted to sign them, and the creation
// time of the last package applied.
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
		if lookupKnown(name).Name == "" {
			names = append(names, name)
		}
	}
	for _, name := range names {
		k := lookupKnown(name)
		src := cmp.Or(all[name], &source{Head: docstore.Head{ID: name}, Kind: k.Kind})
		redacted := src.Endpoint.Redacted()
		row := UpdateSource{
			Name:          name,
			Kind:          src.Kind,
			Title:         k.Title,
			Licence:       k.Licence,
			Custom:        k.Name == "", // the site has added this source
			URL:           cmp.Or(redacted.URL, k.URL),
			OwnURL:        redacted.URL != "", // the site has set the URL, which it may also do for a built-in source
			Proxy:         redacted.Proxy,
			Enabled:       src.Enabled,
			IntervalHours: src.hours(),
			SkipRollout:   src.SkipRollout,
			Rollout:       src.Rollout,
			Entries:       src.Entries,
			Updated:       src.Updated,
			Last:          src.LastResult,
		}
		_, row.Running = s.running.Load(name)
		if src.Enabled {
			row.Next = src.nextFetch()
		}
		out.Sources = append(out.Sources, row)
	}
	packages, err := s.loadPackageState()
	out.Keys = append([]UpdateKey{}, packages.Keys...)
	out.Package = packages.Created
	return out, err
}

// Set changes or adds a source. Only the operator may point a source at the node's own machine. A secret is never sent
// to an address other than the one that it was entered for.
func (s *Service) Set(ctx context.Context, name string, settings UpdateSettings, isOperator bool) error {
	if settings.Local && !isOperator {
		return docstore.Invalidf("only the node's operator may point a source at the node's own machine")
	}
	return docstore.Retry(func() error {
		src, err := s.loadSource(name)
		if err != nil {
			return err
		}
		src.Kind = cmp.Or(src.Kind, settings.Kind)
		if settings.Kind != "" && settings.Kind != src.Kind {
			return docstore.Invalidf("%s is of the kind %s", name, src.Kind)
		}
		if err := checkNameAndKind(name, src.Kind); err != nil {
			return docstore.Invalidf("%v", err)
		}
		before := src
		src.apply(settings)
		if e := src.endpoint(); src.Enabled || e.URL != "" {
			if err := e.Check(); err != nil {
				return docstore.Invalidf("%v", err)
			}
		}
		if settings.Rollout != nil {
			if err := s.cfg.Policies.CheckPlan(ctx, src.Kind, name, settings.Rollout); err != nil {
				return err
			}
		}
		// Make a fetch due at once if the endpoint has changed or the source was disabled.
		if src.Endpoint != before.Endpoint || !before.Enabled {
			src.LastFetched = time.Time{}
		}
		auditText := fmt.Sprintf("set: enabled %t, every %d hours, from %s", src.Enabled, src.hours(),
			src.endpoint().Redacted().URL)
		return s.cfg.Docs.Commit(ctx, "update source "+name, auditText, s.sources.Put(&src))
	})
}

// apply merges the settings into the source. Fields that are not set keep their values.
func (s *source) apply(settings UpdateSettings) {
	s.IntervalHours = cmp.Or(settings.IntervalHours, s.IntervalHours)
	if settings.Enabled != nil {
		s.Enabled = *settings.Enabled
	}
	if settings.SkipRollout != nil {
		s.SkipRollout = *settings.SkipRollout
	}
	if settings.Rollout != nil {
		s.Rollout = settings.Rollout
		s.SkipRollout = false
	}
	// kept holds the parts of the current endpoint that stay, unless settings replaces them.
	kept := s.Endpoint
	if settings.DefaultURL {
		kept = client.Endpoint{}
	}
	// With a new URL, proxy or root certificates, a different party could read the request, so drop the credentials.
	proxyChanged := settings.Proxy != "" && settings.Proxy != kept.Proxy
	if settings.URL != "" || proxyChanged || settings.Roots != "" {
		kept = client.Endpoint{URL: kept.URL, Proxy: kept.Proxy, Roots: kept.Roots}
	}
	s.Endpoint = client.Endpoint{
		URL:    cmp.Or(settings.URL, kept.URL),
		Proxy:  cmp.Or(settings.Proxy, kept.Proxy),
		Roots:  cmp.Or(settings.Roots, kept.Roots),
		Local:  settings.Local || kept.Local,
		User:   cmp.Or(settings.User, kept.User),
		Header: cmp.Or(settings.Header, kept.Header), // the name of the HTTP header that carries the secret
		Secret: cmp.Or(settings.Secret, kept.Secret),
	}
}

// Remove deletes a source's settings and results. Content already applied stays in force.
func (s *Service) Remove(ctx context.Context, name string) error {
	src, err := s.sources.Get(name)
	if err != nil {
		return err
	}
	return s.cfg.Docs.Commit(ctx, "update source "+name, "removed", s.sources.Remove(src))
}
