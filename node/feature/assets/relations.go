package assets

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

const (
	// maxRelationAddresses keeps the query, which lists the addresses twice, within the length of an expression.
	maxRelationAddresses = 150
	maxRelationRows      = 10_000 // combinations of client, server and port
	maxRelationPorts     = 5
	relationsDeadline    = 20 * time.Second
)

// RelationsFilter selects the site and the period of [Relations].
type RelationsFilter struct {
	Site  identity.Site `query:"site" pattern:"^([0-9]{6,12})?$" doc:"this site, the default, or one below it"`
	Since time.Time     `query:"since" doc:"default: 24 hours ago"`
}

// RelatedAsset is an important asset.
type RelatedAsset struct {
	IP         netip.Addr `json:"ip"`
	Name       string     `json:"name"`
	System     string     `json:"system,omitempty"`
	Unit       string     `json:"unit,omitempty" doc:"its name"`
	Zone       string     `json:"zone,omitempty"`
	Importance string     `json:"importance" enum:"general,important,especially_important"`
	CII        bool       `json:"cii,omitempty" doc:"critical information infrastructure"`

	addresses []netip.Addr
}

// AssetRelation sums up the connections that one important asset has made to another.
type AssetRelation struct {
	Client netip.Addr `json:"client" doc:"the ip of an asset"`
	Server netip.Addr `json:"server" doc:"the ip of an asset"`
	Flows  uint64     `json:"flows"`
	Bytes  uint64     `json:"bytes" doc:"in both directions"`
	Ports  []string   `json:"ports" doc:"the five most used, such as 3306/tcp"`
	// OtherPorts counts the ports beyond those in Ports.
	OtherPorts int `json:"other_ports,omitempty"`
}

// Relations shows who talks to whom among the important assets of one site.
type Relations struct {
	Site      identity.Site   `json:"site"`
	Since     time.Time       `json:"since"`
	Assets    []RelatedAsset  `json:"assets" doc:"the most important first"`
	Relations []AssetRelation `json:"relations" doc:"those with the most flows first"`
	Omitted   int             `json:"omitted,omitempty" doc:"important assets beyond the limit of 150 addresses"`
	Partial   bool            `json:"partial,omitempty" doc:"relations may be missing: the search for flows was incomplete"`
}

// QueryFunc searches the event stores.
type QueryFunc func(context.Context, api.QueryRequest) (api.QueryResult, error)

// Relations returns the important assets of a site and the flows between them. It covers one site, because the same
// private address may be a different machine at another.
func (svc *Service) Relations(ctx context.Context, f RelationsFilter, query QueryFunc) (Relations, error) {
	out := Relations{
		Site:      cmp.Or(f.Site, svc.cfg.Site),
		Since:     cmp.Or(f.Since, time.Now().Add(-day)),
		Relations: []AssetRelation{},
	}
	if out.Since.After(time.Now()) {
		return Relations{}, api.Problemf(api.CodeBadRequest, "", "the period of the flows begins in the future")
	}
	scope := triage.Scope(out.Site + "!")
	views, err := svc.views(scope)
	if err != nil {
		return Relations{}, err
	}
	view := views[out.Site]
	if view == nil {
		return Relations{}, fmt.Errorf("%w: the assets of site %s", docstore.ErrUnknown, out.Site)
	}
	out.Assets, out.Omitted = limitAddresses(svc.listImportantAssets(out.Site, view))
	if len(out.Assets) < 2 {
		return out, nil
	}
	assetByAddress := map[string]netip.Addr{}
	for _, a := range out.Assets {
		for _, address := range a.addresses {
			assetByAddress[address.String()] = a.IP
		}
	}
	request := api.QueryRequest{
		Store:    "events",
		Expr:     flowsBetween(slices.Sorted(maps.Keys(assetByAddress))),
		Scope:    string(scope),
		Since:    out.Since,
		Limit:    maxRelationRows,
		Deadline: relationsDeadline,
	}
	if err := request.Normalize(); err != nil {
		return Relations{}, err
	}
	result, err := query(ctx, request)
	if err != nil {
		return Relations{}, err
	}
	out.Relations = sumRelations(result.Events, assetByAddress)
	out.Partial = !result.Complete || result.Truncated || result.Approximate || len(result.Events) >= maxRelationRows
	return out, nil
}

// listImportantAssets returns the assets that are graded as important or are critical infrastructure.
func (svc *Service) listImportantAssets(site identity.Site, view *directory.View) []RelatedAsset {
	list := []RelatedAsset{}
	svc.eachRow(site, view, func(r *Row) {
		entries := append([]*directory.Asset{r.Asset}, r.OtherEntries...)
		i := slices.IndexFunc(entries, isImportant)
		if i < 0 {
			return
		}
		entry := entries[i]
		a := RelatedAsset{
			IP:         r.IP,
			Name:       entry.Name,
			System:     entry.System,
			Unit:       view.UnitName(entry.Unit),
			Importance: cmp.Or(entry.Importance, directory.General),
			CII:        entry.CII,
			addresses:  []netip.Addr{r.IP},
		}
		if r.Machine != nil {
			a.Zone = r.Machine.Zone
			a.addresses = r.Machine.Addresses
		}
		if a.Zone == "" && site == svc.cfg.Site {
			a.Zone = svc.configuredZoneOf(a.IP)
		}
		list = append(list, a)
	})
	slices.SortFunc(list, func(a, b RelatedAsset) int { return cmp.Or(a.rank()-b.rank(), a.IP.Compare(b.IP)) })
	return list
}

// HasImportantAssets reports whether the directory of this site or of one below has an important asset.
func (svc *Service) HasImportantAssets() (bool, error) {
	views, err := svc.cfg.Directory.Views()
	for _, view := range views {
		if slices.ContainsFunc(view.Assets, isImportant) {
			return true, nil
		}
	}
	return false, err
}

func isImportant(a *directory.Asset) bool {
	return a != nil && (a.CII || a.Importance == directory.Important || a.Importance == directory.EspeciallyImportant)
}

// rank is lower for more important assets.
func (a *RelatedAsset) rank() int {
	switch {
	case a.CII:
		return 0
	case a.Importance == directory.EspeciallyImportant:
		return 1
	}
	return 2
}

// configuredZoneOf returns the zone with the narrowest network that contains an address, or "".
func (svc *Service) configuredZoneOf(a netip.Addr) string {
	name, bits := "", -1
	for _, z := range svc.cfg.Zones {
		for _, network := range slices.Concat(z.Networks, z.Anywhere) {
			if network.Contains(a) && network.Bits() > bits {
				name, bits = z.Name, network.Bits()
			}
		}
	}
	return name
}

// limitAddresses keeps the first assets that together have at most maxRelationAddresses addresses.
func limitAddresses(list []RelatedAsset) (kept []RelatedAsset, omitted int) {
	count := 0
	for i, a := range list {
		count += len(a.addresses)
		if count > maxRelationAddresses {
			return list[:i], len(list) - i
		}
	}
	return list, 0
}

// flowsBetween returns the query that sums up the flows among addresses. It leaves out attempts that got no answer or
// were refused, so that a scan does not look like a relation.
func flowsBetween(addresses []string) string {
	list := `"` + strings.Join(addresses, `","`) + `"`
	return fmt.Sprintf("event.dataset:=flow source.ip:in(%[1]s) destination.ip:in(%[1]s)"+
		" NOT destination.packets:=0 NOT fengsui.flow.tcp_flags_server:in(R,AR)"+
		" | stats by (source.ip, destination.ip, destination.port, network.transport)"+
		" count() flows, sum(source.bytes) sent, sum(destination.bytes) received"+
		" | sort by (flows desc) | limit %[2]d", list, maxRelationRows)
}

// sumRelations joins the rows of [flowsBetween] into one relation for each client and server.
func sumRelations(rows []api.Event, assetByAddress map[string]netip.Addr) []AssetRelation {
	type pair struct{ client, server netip.Addr }
	flowsByPort := map[pair]map[string]uint64{}
	bytes := map[pair]uint64{}
	for _, row := range rows {
		p := pair{assetByAddress[row["source.ip"]], assetByAddress[row["destination.ip"]]}
		if !p.client.IsValid() || !p.server.IsValid() || p.client == p.server {
			continue
		}
		if flowsByPort[p] == nil {
			flowsByPort[p] = map[string]uint64{}
		}
		port := row["network.transport"]
		if parseCount(row["destination.port"]) != 0 {
			port = row["destination.port"] + "/" + port
		}
		flowsByPort[p][port] += parseCount(row["flows"])
		bytes[p] += parseCount(row["sent"]) + parseCount(row["received"])
	}
	relations := []AssetRelation{}
	for p, flows := range flowsByPort {
		ports := slices.SortedFunc(maps.Keys(flows), func(a, b string) int {
			return cmp.Or(cmp.Compare(flows[b], flows[a]), strings.Compare(a, b))
		})
		shown := min(len(ports), maxRelationPorts)
		relation := AssetRelation{
			Client:     p.client,
			Server:     p.server,
			Bytes:      bytes[p],
			Ports:      ports[:shown],
			OtherPorts: len(ports) - shown,
		}
		for _, count := range flows {
			relation.Flows += count
		}
		relations = append(relations, relation)
	}
	slices.SortFunc(relations, func(a, b AssetRelation) int {
		return cmp.Or(cmp.Compare(b.Flows, a.Flows), a.Client.Compare(b.Client), a.Server.Compare(b.Server))
	})
	return relations
}

// parseCount reads a number of the statistics. The sum of a field that no flow has is empty or NaN, and counts as 0.
func parseCount(text string) uint64 {
	n, err := strconv.ParseFloat(text, 64)
	if err == nil && n > 0 {
		return uint64(n)
	}
	return 0
}
