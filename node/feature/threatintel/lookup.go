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
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/feature/threatintel/reputation"
	"fengsui/node/storage/docstore"
)

// Finding is the answer to one look-up.
type Finding struct {
	Value   string  `json:"value" doc:"as it was asked"`
	Entries []Entry `json:"entries" doc:"of the value, and of the networks and domains around it"`
	Error   string  `json:"error,omitempty" doc:"it is no value"`

	Candidates []Candidate `json:"candidates,omitempty" doc:"what sites below have reported of it"`
}

// Lookup finds what the library says of a value, whatever its state. It reads only memory.
func (l *Service) Lookup(value string) []Entry { return l.LookupAll([]string{value})[0].Entries }

// LookupAll answers in the order of the values.
func (l *Service) LookupAll(values []string) []Finding {
	findings := make([]Finding, len(values))
	var f *Finding
	seek := l.view.Load().everything(func(e *Entry) { f.Entries = append(f.Entries, *e) })
	for i, value := range values {
		f = &findings[i]
		f.Value, f.Entries = value, []Entry{}
		if c, err := parse("", value); err != nil {
			f.Error = err.Error()
		} else {
			lookFor(seek, &c)
		}
	}
	return findings
}

// alike are the kinds that cannot be told from another by their looks.
var alike = map[match.Kind][]match.Kind{match.MD5: {match.JA3, match.HASSH}, match.SHA256: {match.SM3}}

func lookFor(seek *match.Seeker, c *claim.Claim) {
	kind, _ := match.KindOf(c.Kind)
	host := c.Observable().Host()
	if host == "" || kind == match.CIDR {
		for _, k := range append([]match.Kind{kind}, alike[kind]...) {
			seek.In.Find(k, []byte(c.Value))
		}
		return
	}
	_, port, _ := net.SplitHostPort(c.Value) // most kinds have none
	u, err := url.Parse(c.Value)
	if kind == match.URL && err == nil {
		port = cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	}
	number, _ := strconv.ParseUint(port, 10, 16)
	if kind == match.URL && err == nil {
		seek.Request([]byte(host), uint16(number), []byte(u.RequestURI()))
	} else {
		seek.Name([]byte(host), uint16(number))
	}
	if a, err := netip.ParseAddr(host); err == nil {
		seek.Addr(a, uint16(number))
	}
}

// Details is an entry with all that the tree knows of it.
type Details struct {
	Entry
	Sightings []Sighting `json:"sightings,omitempty" doc:"by site, the first first"`
	Hunted    []string   `json:"hunted,omitempty" doc:"the sites that have looked for it in their stored events"`
	Blocks    []Block    `json:"blocks,omitempty"`
	Search    string     `json:"search,omitempty" doc:"finds its events, in LogsQL"`
	Kin       []string   `json:"kin,omitempty" doc:"keys of others that the tree has met: of its family, its actor or its /24"`
}

const kinMax = 12

// Dossier returns that of a key or a value, with the sightings of a scope.
func (l *Service) Dossier(key, scope string) (d Details, err error) {
	about, err := parse("", key)
	if err != nil {
		return d, docstore.Invalidf("%v", err)
	}
	v, now, within := l.view.Load(), l.cfg.Docs.Clock.Now(), l.within(scope)
	e := v.byKey(about.Key(), now)
	if e == nil {
		return d, fmt.Errorf("%w: the library does not have %.200s", docstore.ErrUnknown, about.Key())
	}
	blocked, err := l.blocked()
	if err != nil {
		return d, err
	}
	d = Details{Entry: *e, Sightings: l.sightings.of(e.Key, within), Blocks: blocked.of(e), Search: hunt.Query(about)}
	address, _ := netip.ParseAddr(e.Value)
	for _, other := range l.met(v, scope) {
		neighbour, _ := netip.ParseAddr(other.Value)
		kin := e.Family != "" && other.Family == e.Family || e.Actor != "" && other.Actor == e.Actor || address.Is4() && netip.PrefixFrom(address, 24).Contains(neighbour)
		if kin && other.Key != e.Key && len(d.Kin) < kinMax {
			d.Kin = append(d.Kin, other.Key)
		}
	}
	d.Hunted, err = l.hunted(v, &about, within)
	return d, err
}

// Ask puts a value to the cloud services among the sources. That tells them what the site looks at, so what is its own is not asked.
func (l *Service) Ask(ctx context.Context, value string) ([]reputation.Answer, error) {
	about, err := parse("", value)
	if err != nil {
		return nil, docstore.Invalidf("%v", err)
	}
	x, v := about.Observable(), l.view.Load()
	if host := x.Host(); host != "" {
		x, _ = threat.ParseObservable("", host)
	}
	why := cmp.Or(l.own().Check(x), l.ownedBelow().Check(x), v.handGuard.Check(x), new(guard.Guard).Check(x))
	if slices.ContainsFunc(l.Lookup(value), func(e Entry) bool { return e.TLP == claim.Red || e.TLP == claim.Strict }) {
		why = "marked as not to be passed on"
	}
	if why != "" {
		return nil, docstore.Invalidf("%.200s is %s: nobody outside is asked about it", x.Value, why)
	}
	cards, err := l.sources.All()
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(cards)), func(name string) bool { return !cards[name].isCloud() })
	answers := make([]reputation.Answer, len(names))
	var asking task.Group
	for i, name := range names {
		asking.Go(func() { answers[i] = reputation.Ask(ctx, name, cards[name].Kind, cards[name].Endpoint, x) })
	}
	asking.Wait()
	return answers, err
}

// own guards what the site is known to have, though nobody has listed it.
func (l *Service) own() *guard.Guard { return guardOf(l.cfg.Own()) }

func guardOf(hosts []string) *guard.Guard {
	g := &guard.Guard{Private: true}
	for _, value := range hosts {
		if !network(value).Addr().IsPrivate() { // most are, and are held back anyway
			g.OwnHost(value)
		}
	}
	return g
}
