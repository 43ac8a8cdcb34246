package assets

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

const (
	externalAddressesMax     = 300_000
	externalAddressRetention = 180 * day
	maxProfileAlerts         = 20
	maxProfileAPIs           = 100
)

// SeenPeriod records when this site first and last saw an external address.
type SeenPeriod struct {
	First time.Time `json:"first"`
	// Last is updated at most once a day, so it is accurate only to the day.
	Last time.Time `json:"last" doc:"to the day"`
}

func (svc *Service) recordExternalAddresses(addrs map[netip.Addr]time.Time) error {
	seen := make(map[string]time.Time, len(addrs))
	for a, at := range addrs {
		seen[a.String()] = at
	}
	stored, err := svc.externalAddresses.GetAll(svc.cfg.Site, slices.Collect(maps.Keys(seen)))
	if err != nil {
		return err
	}
	updates := map[string]SeenPeriod{}
	for key, at := range seen {
		period, known := stored[key]
		switch {
		case !known:
			updates[key] = SeenPeriod{First: at, Last: at}
		case at.Before(period.First):
			updates[key] = SeenPeriod{First: at, Last: period.Last}
		case at.Sub(period.Last) > day:
			updates[key] = SeenPeriod{First: period.First, Last: at}
		}
	}
	return svc.externalAddresses.PutAll(updates)
}

// Profile holds the details of an address, as the standard LD/T 04-2022 §5.3 c requires. It only summarizes the
// vulnerabilities of an asset. Their details, and threat intelligence about the address, have their own API calls.
type Profile struct {
	IP netip.Addr `json:"ip"`
	// Inside means that the address is internal: it belongs to an asset, or to this site's networks.
	Inside bool `json:"inside"`
	// Row describes the asset at this address. It is nil if none is registered or has been discovered.
	Row       *Row            `json:"row,omitempty"`
	Elsewhere []identity.Site `json:"elsewhere,omitempty" doc:"other sites that have an asset with this address"`
	// Seen records when this site first and last saw an external address. Its JSON name is "met", as in "first met".
	Seen SeenPeriod `json:"met,omitzero" doc:"of an address outside, at this site"`
	// Alerts holds the most severe alert groups of the last day that involve the address. AlertGroups is the total
	// number of such groups.
	Alerts      []triage.Group `json:"alerts" doc:"the worst of the last day that name it"`
	AlertGroups int            `json:"groups" doc:"how many there are"`
	Searches    Searches       `json:"searches"`
	// APIs are known only at the asset's own site. APICount includes those that are not listed.
	APIs     []API `json:"apis,omitempty" doc:"the first 100 that it serves, the vulnerable first"`
	APICount int   `json:"api_count,omitempty"`
}

// API is an endpoint that an asset was seen to serve.
type API struct {
	Endpoint        string   `json:"endpoint" doc:"method, host and path"`
	Port            uint16   `json:"port"`
	Vulnerabilities []string `json:"vulnerabilities,omitempty" doc:"their types"`
}

// Searches holds the queries for the parts of a Profile that come from stored events. The client runs them, so that the
// user's rights, masking and audit apply.
type Searches struct {
	// Scope selects the sites in which to run the searches.
	Scope   string `json:"scope" doc:"whom to ask"`
	Traffic string `json:"traffic" doc:"all events that name the address"`
	// Logins selects the logins to an internal address, or from an external one. Run it on both the events and the
	// logs.
	Logins        string `json:"logins" doc:"to it, or from it if it is outside; in events and in logs"`
	OutgoingFlows string `json:"peers" doc:"the connections it has made"`
}

func searchesFor(a netip.Addr, inside bool, scope triage.Scope) Searches {
	fieldEquals := func(field string) string { return fmt.Sprintf("%s:=%q", field, a) }
	loginFilter := fieldEquals("source.ip")
	if inside {
		// A host's own log seldom has a destination, so such logs are matched by their sender or host. In a query, a
		// space between two filters means AND.
		inOwnLog := fmt.Sprintf(`destination.ip:"" (%s OR host.ip:%q)`, fieldEquals("fengsui.sender"), a)
		loginFilter = "(" + fieldEquals("destination.ip") + " OR " + inOwnLog + ")"
	}
	return Searches{
		Scope:   string(scope),
		Traffic: fieldEquals("source.ip") + " OR " + fieldEquals("destination.ip"),
		Logins: loginFilter +
			" (event.category:authentication OR event.dataset:in(ssh,rdp,rfb) OR fengsui.db.operation:=LOGIN OR fengsui.ftp.command:=PASS OR fengsui.smb.ntlmssp.host:*)",
		OutgoingFlows: fieldEquals("source.ip") + " event.dataset:=flow",
	}
}

// Profile returns the details of an address within a scope, which is a site with or without the sites below it. If
// several sites have an asset at that address, the profile describes the asset of the site with the lowest code.
//
// includeAlertData is for callers with the right to read alerts. Without it, the profile omits the alerts, the APIs, the
// summary of vulnerabilities, and the times at which an external address was seen.
func (svc *Service) Profile(
	ctx context.Context, scope triage.Scope, a netip.Addr, includeAlertData bool,
) (Profile, error) {
	a = a.Unmap().WithZone("")
	p := Profile{IP: a, Alerts: []triage.Group{}}
	directories, err := svc.views(scope)
	if err != nil {
		return p, err
	}
	for _, site := range slices.Sorted(maps.Keys(directories)) {
		row := svc.rowAt(site, directories[site], a)
		if row == nil {
			continue
		}
		if p.Row != nil {
			p.Elsewhere = append(p.Elsewhere, site)
			continue
		}
		p.Row = row
		// From here on, use only the asset's site. The "!" excludes the sites below it.
		scope = triage.Scope(site + "!")
	}
	p.Inside = p.Row != nil || svc.cfg.BelongsToSite(a)
	p.Searches = searchesFor(a, p.Inside, cmp.Or(scope, triage.Scope(svc.cfg.Site)))
	if !includeAlertData {
		return p, nil
	}
	p.Seen, _, err = svc.externalAddresses.Get(svc.cfg.Site, a.String())
	if err != nil {
		return p, err
	}
	if p.Row != nil {
		// Add only the vulnerabilities. The nil set of attacked addresses leaves Row.Attacked unchanged.
		svc.addThreats(p.Row, nil)
		if err := svc.addAPIs(&p); err != nil {
			return p, err
		}
	}
	// The text search is only a first filter. Keep the groups whose source or target is exactly this address.
	found, err := svc.cfg.Alerts(ctx, triage.Filter{Scope: scope, Text: a.String(), Limit: 10_000})
	groups := slices.DeleteFunc(found.Groups, func(g triage.Group) bool {
		return g.Source != a.String() && g.Target != a.String()
	})
	// Level 1 is the most severe.
	slices.SortStableFunc(groups, func(x, y triage.Group) int { return cmp.Compare(x.Level, y.Level) })
	p.Alerts = append(p.Alerts, groups[:min(len(groups), maxProfileAlerts)]...)
	p.AlertGroups = len(groups)
	return p, err
}

// addAPIs adds the APIs that the profile's asset serves at any of its addresses.
func (svc *Service) addAPIs(p *Profile) error {
	if p.Row.Site != svc.cfg.Site || svc.cfg.APIsAt == nil {
		return nil
	}
	addresses := []netip.Addr{p.IP}
	if p.Row.Machine != nil {
		addresses = append(addresses, p.Row.Machine.Addresses...)
	}
	apis, err := svc.cfg.APIsAt(addresses)
	p.APIs = apis[:min(len(apis), maxProfileAPIs)]
	p.APICount = len(apis)
	return err
}

// rowAt describes a site's asset at an address. It combines the machine that was discovered there with the entries that
// users have registered in the asset directory v. It returns nil if nothing is registered or has been discovered there.
func (svc *Service) rowAt(site identity.Site, v *directory.View, a netip.Addr) *Row {
	m := svc.MachineAt(site, a)
	registered := v.AssetAt(a)
	var entries []*directory.Asset
	switch {
	case m != nil:
		// entriesOf appends the machine's directory entries to its last argument.
		entries = svc.entriesOf(site, m, v, nil)
	case registered != nil:
		entries = []*directory.Asset{registered}
	default:
		return nil
	}
	r := rowOf(site, m, entries, v, time.Now())
	// The machine is not registered, so derive its unit (the owning organization) from its address.
	if r.Asset == nil {
		r.Unit = v.UnitName(v.UnitAt(a))
	}
	return &r
}

// Claim adds a machine that was discovered at this site to the asset directory. If entry has no name or no unit (the
// organization that owns the asset), the discovered one is used.
func (svc *Service) Claim(ctx context.Context, entry directory.Asset) (*directory.Asset, error) {
	view, err := svc.cfg.Directory.View()
	if err != nil {
		return nil, err
	}
	a, _ := netip.ParseAddr(entry.IP) // a malformed address matches no asset
	r := svc.rowAt(svc.cfg.Site, view, a)
	switch {
	case r == nil:
		return nil, fmt.Errorf("%w: a machine of this site at %.64q", docstore.ErrUnknown, entry.IP)
	case r.Asset != nil:
		return nil, docstore.Invalidf("this machine is registered already, as %s at %s", r.Asset.Name, r.Asset.IP)
	default:
		// Clear the ID and the version, so that the entry is saved as a new document.
		entry.Head = docstore.Head{}
		entry.Name = cmp.Or(entry.Name, cmp.Or(r.Machine.Names...), entry.IP)
		entry.Unit = cmp.Or(entry.Unit, r.Unit)
	}
	return svc.cfg.Directory.Assets.Save(ctx, entry)
}
