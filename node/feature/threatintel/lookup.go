package threatintel

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"

	match "fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/guard"
	"fengsui/analyze/intel/threat"
	"fengsui/federation/task"
	"fengsui/node/feature/threatintel/reputation"
	"fengsui/node/soc/past"
	"fengsui/node/storage/docstore"
)

// Finding is the result of looking up one value. Value is the value as the caller gave it. Entries are the matching
// indicators in the intelligence store, including those for a network or domain that contains the value. Candidates are
// indicators for the value that the sites below have reported.
type Finding struct {
	Value   string  `json:"value" doc:"as it was asked"`
	Entries []Entry `json:"entries" doc:"of the value, and of the networks and domains around it"`
	// Error is set if Value cannot be parsed.
	Error string `json:"error,omitempty" doc:"it is no value"`

	Candidates []Candidate `json:"candidates,omitempty" doc:"what sites below have reported of it"`
}

// Lookup returns the entries that match a value, including those that are not applied to traffic and logs, such as
// expired ones. It does not read from disk.
func (svc *Service) Lookup(value string) []Entry { return svc.LookupAll([]string{value})[0].Entries }

// LookupAll looks up several values, and returns the results in the same order. Instead of a plain value, the caller
// may give an entry's key, which has the form kind:value.
func (svc *Service) LookupAll(values []string) []Finding {
	findings := make([]Finding, len(values))
	// svc.view is the current snapshot of the store. A seeker looks a value up in it, under each form in which the
	// value may be listed. This one adds each match to f, the finding that the loop is working on.
	var f *Finding
	seeker := svc.view.Load().seekerForAll(func(e *Entry) { f.Entries = append(f.Entries, *e) })
	for i, value := range values {
		f = &findings[i]
		f.Value = value
		f.Entries = []Entry{}
		if c, err := parseValueOrKey("" /* any kind */, value); err != nil {
			f.Error = err.Error()
		} else {
			seekMatches(seeker, &c)
		}
	}
	return findings
}

// sameFormatKinds lists the kinds whose values cannot be distinguished from another kind by their format.
var sameFormatKinds = map[match.Kind][]match.Kind{match.MD5: {match.JA3, match.HASSH}, match.SHA256: {match.SM3}}

// seekMatches looks up an indicator. Of the claim c (a statement about an indicator), only the kind and the value are
// used. The value is looked up in the same way as a value seen in live traffic, so that the domains and networks that
// enclose its host match too. The seeker passes each match to its callback.
func seekMatches(seeker *match.Seeker, c *claim.Claim) {
	kind, _ := match.KindOf(c.Kind)
	host := c.Observable().Host()
	// A network, or a value without a host such as a hash, is looked up directly in the seeker's store (seeker.In).
	// That store calls the callback for each match, so the result of Find is not needed.
	if host == "" || kind == match.CIDR {
		for _, k := range append([]match.Kind{kind}, sameFormatKinds[kind]...) {
			seeker.In.Find(k, []byte(c.Value))
		}
		return
	}
	_, port, _ := net.SplitHostPort(c.Value) // most kinds have no port
	u, err := url.Parse(c.Value)
	if kind == match.URL && err == nil {
		port = cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	}
	portNumber, _ := strconv.ParseUint(port, 10, 16)
	if kind == match.URL && err == nil {
		seeker.Request([]byte(host), uint16(portNumber), []byte(u.RequestURI()))
	} else {
		seeker.Name([]byte(host), uint16(portNumber))
	}
	if a, err := netip.ParseAddr(host); err == nil {
		seeker.Addr(a, uint16(portNumber))
	}
}

// Details is an entry with its sightings (matches in the sites' events), the lines of block lists that cover it
// (Blocks), and related entries.
type Details struct {
	Entry
	// Sightings has one item per site, the earliest first.
	Sightings     []Sighting `json:"sightings,omitempty" doc:"by site, the first first"`
	SearchedSites []string   `json:"hunted,omitempty" doc:"the sites that have looked for it in their stored events"`
	Blocks        []Block    `json:"blocks,omitempty"`
	Search        string     `json:"search,omitempty" doc:"finds its events, in LogsQL"`

	PartlySearchedSites []string `json:"hunted_in_part,omitempty" doc:"not among hunted: they lack events, or this kind of digest"`
	// Related lists the keys of other entries that have the same malware family, actor or /24 network. Only entries
	// that some site has sighted are included.
	Related []string `json:"kin,omitempty" doc:"keys of others that the tree has met: of its family, its actor or its /24"`
}

const maxRelated = 12

// Details returns the details of an entry. key is the entry's key or its value. scope selects the sites whose sightings
// are included.
func (svc *Service) Details(key, scope string) (d Details, err error) {
	parsed, err := parseValueOrKey("" /* any kind */, key)
	if err != nil {
		return d, docstore.Invalidf("%v", err)
	}
	v := svc.view.Load()
	now := svc.cfg.Docs.Clock.Now()
	inScope := svc.scopeFilter(scope)
	e := v.entryByKey(parsed.Key(), now)
	if e == nil {
		return d, fmt.Errorf("%w: the intelligence store does not have %.200s", docstore.ErrUnknown, parsed.Key())
	}
	blocked, err := svc.loadBlockLines()
	if err != nil {
		return d, err
	}
	d = Details{
		Entry:     *e,
		Sightings: svc.sightings.bySite(e.Key, inScope),
		Blocks:    blocked.matching(e),
		Search:    past.BuildFilter("", parsed.Observable()),
	}
	address, _ := netip.ParseAddr(e.Value)
	// Look for related entries among those that the sites in scope have sighted most recently.
	for _, other := range svc.sightedRows(v, scope) {
		neighbour, _ := netip.ParseAddr(other.Value)
		sameFamily := e.Family != "" && other.Family == e.Family
		sameActor := e.Actor != "" && other.Actor == e.Actor
		sameNetwork := address.Is4() && netip.PrefixFrom(address, 24).Contains(neighbour)
		related := sameFamily || sameActor || sameNetwork
		if related && other.Key != e.Key && len(d.Related) < maxRelated {
			d.Related = append(d.Related, other.Key)
		}
	}
	d.SearchedSites, d.PartlySearchedSites, err = svc.huntedSites(v, &parsed, inScope)
	return d, err
}

// QueryCloud looks up a value at every intelligence source that is a cloud reputation service. A query reveals the
// value to that service, so the site's own assets are never sent.
func (svc *Service) QueryCloud(ctx context.Context, value string) ([]reputation.Answer, error) {
	parsed, err := parseValueOrKey("" /* any kind */, value)
	if err != nil {
		return nil, docstore.Invalidf("%v", err)
	}
	observable := parsed.Observable()
	v := svc.view.Load()
	// Of a value that contains a host, such as a URL, only the host is looked up.
	if host := observable.Host(); host != "" {
		observable, _ = threat.ParseObservable("" /* any kind */, host)
	}
	// Each guard returns the reason why the value is protected, or "". Any reason prevents the lookup. The guards
	// protect, in order: this site's hosts, the hosts of the sites below, and the names and networks that users have
	// declared as the site's own. The last, a zero Guard, rejects private addresses and other values that can never be
	// indicators.
	reason := cmp.Or(svc.ownAssetsGuard().Check(observable), svc.ownedBelowGuard().Check(observable),
		v.manualGuard.Check(observable),
		new(guard.Guard).Check(observable))
	// Values marked TLP:RED or TLP:AMBER+STRICT must not be disclosed to outsiders.
	if slices.ContainsFunc(svc.Lookup(value), func(e Entry) bool {
		return e.TLP == claim.Red || e.TLP == claim.Strict
	}) {
		reason = "marked as not to be passed on"
	}
	if reason != "" {
		return nil, docstore.Invalidf("%.200s is %s: it is not looked up externally", observable.Value, reason)
	}
	sources, err := svc.sources.All()
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(sources)), func(name string) bool {
		return !sources[name].isCloud()
	})
	answers := make([]reputation.Answer, len(names))
	var queries task.Group
	for i, name := range names {
		queries.Go(func() {
			answers[i] = reputation.Ask(ctx, name, sources[name].Kind, sources[name].Endpoint, observable)
		})
	}
	queries.Wait()
	return answers, err
}

// ownAssetsGuard returns a guard for the hosts that the site is known to have, even if no source lists them.
func (svc *Service) ownAssetsGuard() *guard.Guard { return newHostGuard(svc.cfg.OwnHosts()) }

// newHostGuard returns a guard that protects the given hosts. It has no effect on private addresses: setting Private
// makes a guard let them pass.
func newHostGuard(hosts []string) *guard.Guard {
	g := &guard.Guard{Private: true}
	for _, value := range hosts {
		// Most hosts have private addresses. They need no entry, because another guard in QueryCloud rejects all
		// private addresses.
		if !parseNetwork(value).Addr().IsPrivate() {
			g.ProtectHost(value)
		}
	}
	return g
}
