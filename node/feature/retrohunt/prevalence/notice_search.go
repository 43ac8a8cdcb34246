package prevalence

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/intel/notice"
	"fengsui/analyze/intel/threat"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/storage/eventstore/logsql"
)

// network is the kind of a notice's network, and of a part of its range.
const network fact.Kind = "network"

const maxNamedPorts = 4

// Sighting says that a host has met a value of a notice. It has no host and no times if the events name no host.
type Sighting struct {
	Value     int       `json:"value" doc:"its index among the values of the notice"`
	Address   string    `json:"address,omitempty"`
	Name      string    `json:"name,omitempty"`
	IsInbound bool      `json:"inbound,omitempty" doc:"the connection came from the notice's address"`
	First     time.Time `json:"first,omitzero"`
	Last      time.Time `json:"last,omitzero"`

	Met string `json:"met,omitempty" doc:"for a link or a value with a port: that, or its server and the ports used"`
}

// SiteSightings is the answer of one site to [FindSightings].
type SiteSightings struct {
	Sightings []Sighting
	// IsFinal means that the site has searched all that it holds, for every value.
	IsFinal      bool
	IsLowerBound bool
	Omissions    []Omission
}

// Omission is a period in which a search could not see everything. Its JSON is a storage format.
type Omission struct {
	api.StoreGap
	Digest string `json:"digest,omitempty" doc:"nothing is lost, but files of the period lack this digest, such as sha1"`
}

// FindSightings searches the sites once for the values of several notices, and returns the answers for each. The values
// are given by their indexes. Unlike the search for the facts of an intrusion, it also finds networks and the
// connections that came from an address. request.Keys is ignored, and sites lists those in its scope.
func FindSightings(
	ctx context.Context, query QueryFunc, request Request, notices []map[int]notice.Candidate, sites []identity.Site,
) (answers []map[identity.Site]*SiteSightings) {
	request.Keys = nil
	digestKinds := map[fact.Key]string{}
	lists := make([][]searchedValue, len(notices))
	for n, values := range notices {
		for _, i := range slices.Sorted(maps.Keys(values)) {
			for _, key := range listCandidateKeys(values[i]) {
				lists[n] = append(lists[n], searchedValue{Candidate: values[i], index: i, key: key})
				request.Keys = append(request.Keys, key)
				digestKinds[key] = values[i].Kind
			}
		}
	}
	slices.SortFunc(request.Keys, compareKeys)
	request.Keys = slices.Compact(request.Keys)
	query = reportDoubtfulSites(query, request.Scope, sites)
	outbound := newSearch(query, request)
	inbound := newSearch(swapEnds(query), request)
	task.Each(ctx, []func(){
		func() { outbound.checkDigests(ctx, func(key fact.Key) string { return digestKinds[key] }) },
		func() { outbound.runLookups(ctx, slices.Concat(lookups, listNetworkLookups())) },
		func() { inbound.runLookups(ctx, listInboundLookups()) },
	}, func(_ context.Context, run func()) { run() })

	for _, values := range lists {
		found := map[identity.Site]*SiteSightings{}
		for _, site := range sites {
			found[site] = collectSightings(outbound, inbound, site, values)
			found[site].IsFinal = found[site].IsFinal && ctx.Err() == nil
		}
		answers = append(answers, found)
	}
	return answers
}

// searchedValue is a value of a notice, with one of the keys by which it is searched.
type searchedValue struct {
	notice.Candidate
	index int
	key   fact.Key
}

func collectSightings(outbound, inbound *search, site identity.Site, values []searchedValue) *SiteSightings {
	at := &SiteSightings{IsFinal: true}
	for _, store := range []string{logsql.Events, logsql.Logs} {
		gaps := outbound.storeGaps[siteStore{site, store}]
		if gaps == nil {
			gaps = inbound.storeGaps[siteStore{site, store}]
		}
		for _, gap := range gaps {
			at.Omissions = append(at.Omissions, Omission{StoreGap: gap})
		}
	}
	for _, omission := range outbound.digestGaps[site] {
		if slices.ContainsFunc(values, func(v searchedValue) bool { return v.Kind == omission.Digest }) {
			at.Omissions = append(at.Omissions, omission)
		}
	}
	for _, value := range values {
		at.add(outbound, site, Sighting{}, value)
		if value.key.Kind == fact.Address || value.key.Kind == network {
			at.add(inbound, site, Sighting{IsInbound: true}, value)
		}
	}
	return at
}

// add records what a search has found for one value, as a copy of template for each host.
func (at *SiteSightings) add(s *search, site identity.Site, template Sighting, value searchedValue) {
	key := value.key
	gap, wasAsked := s.results[key].Gaps[site]
	if !wasAsked || gap.isOpen() || s.results[key].Err != nil {
		at.IsFinal = false
	}
	set := s.hosts[key][site]
	if set == nil {
		return
	}
	hosts := set.listHosts(site, keepAll)
	if len(hosts) == 0 {
		hosts = []fact.HostMatch{{}}
	}
	at.IsLowerBound = at.IsLowerBound || set.isLowerBound
	contacts := set.groupContacts()
	for _, h := range hosts {
		template.Address, template.Name = h.Address, h.Name
		template.First, template.Last = h.First, h.Last
		template.Value = value.index
		template.Met = describeMet(value.Candidate, key, contacts[hostKey{h.Address, h.Name}])
		at.Sightings = append(at.Sightings, template)
	}
}

// describeMet returns what a host has really met, if a value says more than the key by which the host was found.
func describeMet(c notice.Candidate, key fact.Key, contacts []contact) string {
	switch {
	case c.Kind != threat.URL && c.Kind != threat.IPPort && c.Kind != threat.DomainPort:
		return ""
	case key.Kind == fact.URL:
		return c.Value
	}
	var ports []uint16
	for _, met := range contacts {
		if met.port != 0 {
			ports = append(ports, met.port)
		}
	}
	var names []string
	for _, port := range slices.Compact(slices.Sorted(slices.Values(ports))) {
		names = append(names, strconv.Itoa(int(port)))
		if net.JoinHostPort(key.Value, names[len(names)-1]) == c.Value {
			return c.Value
		}
	}
	if names == nil {
		return key.Value
	}
	return net.JoinHostPort(key.Value, strings.Join(names[:min(len(names), maxNamedPorts)], ","))
}

// reportDoubtfulSites marks a site that an answer leaves out, or whose values are masked, as not having answered in full.
func reportDoubtfulSites(query QueryFunc, scope string, sites []identity.Site) QueryFunc {
	return func(ctx context.Context, r api.QueryRequest) (api.QueryResult, error) {
		answer, err := query(ctx, r)
		isListed := map[string]bool{}
		for i, site := range answer.Sites {
			isListed[site.Site] = true
			isMasked := slices.ContainsFunc(answer.Notes, func(n api.QueryNote) bool {
				return n.Code == "masked_values" && cmp.Or(n.Site, site.Site) == site.Site
			})
			if isMasked && site.Rows > 0 {
				answer.Sites[i].Status = "partial"
				answer.Sites[i].Gaps = nil
			}
		}
		for _, site := range sites {
			if r.Scope == scope && !isListed[site.String()] {
				answer.Sites = append(answer.Sites, api.SiteAnswer{Site: site.String(), Status: "offline"})
			}
		}
		return answer, err
	}
}

// swapEnds exchanges the two ends in each row, so that the site's own host is the source, as in all other lookups.
func swapEnds(query QueryFunc) QueryFunc {
	return func(ctx context.Context, r api.QueryRequest) (api.QueryResult, error) {
		answer, err := query(ctx, r)
		for _, row := range answer.Events {
			row["source.ip"], row["destination.ip"] = row["destination.ip"], row["source.ip"]
		}
		return answer, err
	}
}

func listNetworkLookups() (list []lookup) {
	for _, store := range []string{logsql.Events, logsql.Logs} {
		list = append(list, lookup{
			kind: network, store: store, fields: []string{"destination.ip"}, details: client,
			condition: notFromOutside, buildFilter: filterNetworks, isMatch: isInNetwork,
		})
	}
	return list
}

// listInboundLookups filters on the source, and matches rows that have passed swapEnds.
func listInboundLookups() (list []lookup) {
	for _, store := range []string{logsql.Events, logsql.Logs} {
		list = append(list, lookup{
			kind: fact.Address, store: store, fields: []string{"destination.ip"}, details: client, isMatch: isSameText,
			buildFilter: func(_ string, values []string) string { return filterExactly("source.ip", values) },
		}, lookup{
			kind: network, store: store, fields: []string{"destination.ip"}, details: client, isMatch: isInNetwork,
			buildFilter: func(_ string, values []string) string { return filterNetworks("source.ip", values) },
		})
	}
	return list
}

func filterNetworks(field string, networks []string) string {
	var filters []string
	for _, text := range networks {
		function := "ipv4_range"
		if strings.Contains(text, ":") {
			function = "ipv6_range"
		}
		filters = append(filters, fmt.Sprintf("%s:%s(%q)", field, function, text))
	}
	return strings.Join(filters, " or ")
}

func isInNetwork(prefix, address string, _ api.Event) bool {
	return netrange.ParseUnmapped(prefix).Contains(netrange.ParseUnmapped(address).Addr())
}
