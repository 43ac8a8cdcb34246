package worklistmod

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/compromise"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/worklist"
)

const (
	maxCaseHosts = 20
	// maxHostsWithStory limits the hosts whose alerts are read for one answer.
	maxHostsWithStory = 3
	maxTracesPerHost  = 8
	// closingDuration covers the decisions about hosts that are made together with the closing of their case.
	closingDuration = time.Minute
)

// CaseStory says what happened to the hosts of a case, and what was done about it.
type CaseStory struct {
	Hosts    []CaseStoryHost      `json:"hosts" doc:"those with a verdict, the case's own first; at most 20"`
	Unlisted []worklist.Text      `json:"unlisted,omitempty" doc:"the hosts that it names, and that have no verdict"`
	Blocks   []worklist.WorkOrder `json:"blocks,omitempty" doc:"of the attackers and servers in the stories"`
	Open     []string             `json:"open,omitempty" doc:"the attackers and servers that nothing is to block"`

	Activities []worklist.HostActivity `json:"activities,omitempty" doc:"of each of unlisted, in the same order"`
}

// CaseStoryHost is a host of a case. Only the first three have their story.
type CaseStoryHost struct {
	Host    compromise.Host `json:"host"`
	Summary worklist.Text   `json:"summary,omitzero"`
	WayIn   worklist.Text   `json:"way_in,omitzero"`
	Traces  []CaseTrace     `json:"traces,omitempty" doc:"documents, pages, servers, tasks and services; at most 8"`
}

// CaseTrace is a fact of an intrusion in words.
type CaseTrace struct {
	Label worklist.Text `json:"label"`
	Value worklist.Text `json:"value"`
}

// ShowCaseStory returns the story of a case's hosts.
var ShowCaseStory = api.Endpoint[casesmod.CaseInput, CaseStory]{
	Method:      "GET",
	Path:        casesmod.RouteCase + "/story",
	ID:          "case-story",
	Summary:     "What happened to the hosts of an incident or a ticket, and the state of their blocks and isolations",
	Description: "It also takes the right `alerts`.",
}

// hostReference names a host by its ID, or by an address or a name at some sites.
type hostReference struct {
	id, address, name string
	sites             []identity.Site
}

// describeUnlisted names a host that has no verdict, and says where its records are.
func (ref hostReference) describeUnlisted() worklist.WorkHost {
	host := worklist.WorkHost{Label: worklist.Text((&compromise.Host{Address: ref.address, Name: ref.name}).Label())}
	host.Activity.Host = cmp.Or(ref.address, ref.name)
	if sites := slices.Compact(slices.Clone(ref.sites)); len(sites) == 1 {
		host.Activity.Site = sites[0]
	}
	return host
}

// listReferences returns the hosts that a case names. addresses are further ones from its alerts.
func listReferences(r *cases.Row, addresses ...string) (references []hostReference) {
	for _, h := range r.CampaignHosts {
		references = append(references, hostReference{id: h.ID, address: h.Address, name: h.Name, sites: []identity.Site{h.Site}})
	}
	if references != nil {
		return references[:min(len(references), maxCaseHosts)]
	}
	// Sites use the same addresses, so an address belongs to the sites whose alerts the case has.
	var sites []identity.Site
	for _, group := range r.Groups {
		sites = append(sites, triage.ID(group).Site())
	}
	if sites == nil {
		sites = []identity.Site{r.Site}
	}
	for _, text := range append([]string{r.Address}, addresses...) {
		// An alert from a log may add an account, as in "pc1, root".
		address, _, _ := strings.Cut(text, ", ")
		isKnown := slices.ContainsFunc(references, func(ref hostReference) bool { return ref.address == address })
		if address != "" && !isKnown && len(references) < maxCaseHosts {
			references = append(references, hostReference{address: address, sites: sites})
		}
	}
	return references
}

// rewindHosts returns the hosts of a closed case as they were at its end, without those that had no verdict then.
func (m *Module) rewindHosts(r *cases.Row, hosts []compromise.Host) (past []compromise.Host, _ error) {
	if r.Closed.IsZero() {
		return hosts, nil
	}
	for i := range hosts {
		h, err := m.hosts.Service.FindHostAt(hosts[i].ID, r.Closed.Add(closingDuration))
		switch {
		case err == nil:
			past = append(past, h)
		case !errors.Is(err, compromise.ErrUnknown):
			return nil, err
		}
	}
	return past, nil
}

func (m *Module) readHostStory(ctx context.Context, r *cases.Row, id compromise.ID) (compromise.HostStory, error) {
	if r.Closed.IsZero() {
		return m.hosts.Service.HostStory(ctx, string(id), nil /* any host */)
	}
	return m.hosts.Service.HostStoryAt(ctx, id, r.Closed.Add(closingDuration))
}

// findCaseHosts returns the hosts of a case that have a verdict, and the others.
func (m *Module) findCaseHosts(r *cases.Row, references []hostReference) (hosts []compromise.Host, unlisted []worklist.WorkHost, _ error) {
	for _, ref := range references {
		found, err := m.hosts.Service.FindHosts(cmp.Or(ref.id, ref.address, ref.name))
		if err != nil {
			return nil, nil, err
		}
		if found, err = m.rewindHosts(r, found); err != nil {
			return nil, nil, err
		}
		// An address may have had another host before the case.
		found = slices.DeleteFunc(found, func(h compromise.Host) bool {
			wasClosedBefore := h.State.IsClosed() && h.Closed.Before(r.Opened)
			return ref.id == "" && (!slices.Contains(ref.sites, h.Site) || wasClosedBefore)
		})
		if len(found) == 0 {
			unlisted = append(unlisted, ref.describeUnlisted())
		}
		for _, h := range found {
			isKnown := slices.ContainsFunc(hosts, func(known compromise.Host) bool { return known.ID == h.ID })
			if !isKnown && len(hosts) < maxCaseHosts {
				hosts = append(hosts, h)
			}
		}
	}
	return hosts, unlisted, nil
}

func (m *Module) nameCaseHosts(ctx context.Context, r *cases.Row) (named []worklist.WorkHost) {
	references := listReferences(r)
	hosts, unlisted, err := m.findCaseHosts(r, references[:min(len(references), maxHostsWithStory)])
	if err != nil {
		m.Log.DebugContext(ctx, "the hosts of a case could not be read", "case", r.Number, "error", err)
	}
	for i := range hosts {
		h := &hosts[i]
		named = append(named, worklist.WorkHost{
			ID: h.ID, Label: worklist.Text(h.Label()), Name: cmp.Or(h.Name, h.Address), Isolation: h.Isolation,
		})
	}
	return append(named, unlisted...)
}

func (m *Module) showCaseStory(ctx context.Context, who cases.Caller, in *casesmod.CaseInput) (CaseStory, error) {
	if !who.Staff {
		return CaseStory{}, api.Problemf(api.CodeNotAllowed, "", "this is for the staff of the site")
	}
	view, err := m.cases.Engine.View(ctx, who, in.Number)
	if err != nil {
		return CaseStory{}, err
	}
	var addresses []string
	for _, asset := range view.Assets {
		addresses = append(addresses, asset.Address)
	}
	hosts, unlisted, err := m.findCaseHosts(&view.Row, listReferences(&view.Row, addresses...))
	if err != nil {
		return CaseStory{}, err
	}
	out := CaseStory{Hosts: []CaseStoryHost{}}
	for _, host := range unlisted {
		out.Unlisted = append(out.Unlisted, host.Label)
		out.Activities = append(out.Activities, host.Activity)
	}
	var servers []string
	for i, h := range hosts {
		described := CaseStoryHost{Host: h}
		if i < maxHostsWithStory {
			story, err := m.readHostStory(ctx, &view.Row, h.ID)
			if errors.Is(err, compromise.ErrUnknown) {
				continue // the verdict has just been retracted
			}
			if err != nil {
				return CaseStory{}, err
			}
			described = describeHost(&story)
			servers = append(servers, listServers(&story)...)
		}
		out.Hosts = append(out.Hosts, described)
	}
	return out, m.addBlocks(&out, servers, view.SourceIPs)
}

// addBlocks states the block of each server. The other sources of the case's alerts are named only if they have one.
func (m *Module) addBlocks(out *CaseStory, servers, sources []string) error {
	account, err := m.blocks.Service.ReadBlocks()
	if err != nil {
		return err
	}
	for _, address := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(servers, sources)))) {
		switch outcome := m.sumUpBlocks(account, "" /* all sites */, address); {
		case outcome.State != "":
			out.Blocks = append(out.Blocks, worklist.WorkOrder{Action: blockstate.Block, Target: address, Outcome: outcome})
		// A host of the case may have attacked another. It is isolated, and not blocked.
		case slices.ContainsFunc(out.Hosts, func(h CaseStoryHost) bool { return h.Host.Address == address }):
		case slices.Contains(servers, address):
			out.Open = append(out.Open, address)
		}
	}
	return nil
}

func describeHost(story *compromise.HostStory) CaseStoryHost {
	described := CaseStoryHost{Host: story.Host, Summary: worklist.Text(story.Summary)}
	for _, answer := range story.Answers {
		if answer.Question == compromise.WayIn && answer.Known {
			described.WayIn = worklist.Text(answer.Text)
		}
	}
	// Each kind has its share, so that many tasks cannot hide the control server.
	const maxPerKind = 2
	for _, kind := range []fact.Kind{fact.Document, fact.Page, fact.Address, fact.Domain, fact.Task, fact.Service} {
		facts := slices.DeleteFunc(fact.Select(story.Facts, kind), func(f fact.Fact) bool {
			return (kind == fact.Document || kind == fact.Page) && strings.Contains(described.WayIn.ZH, f.Value)
		})
		for _, f := range facts[:min(len(facts), maxPerKind, maxTracesPerHost-len(described.Traces))] {
			described.Traces = append(described.Traces, CaseTrace{Label: worklist.Text(f.Label()), Value: worklist.Text(f.FormatValue())})
		}
	}
	return described
}

// listServers returns the addresses that a host's story advises to block. A closed host has no advice, but its facts.
func listServers(story *compromise.HostStory) (addresses []string) {
	for _, next := range story.Next {
		if next.Action == "block" {
			addresses = append(addresses, next.Address)
		}
	}
	for _, f := range story.Facts {
		if f.IsBlockable() {
			addresses = append(addresses, f.Value)
		}
	}
	return addresses
}
