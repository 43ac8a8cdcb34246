package reparent

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
	"fengsui/node/api"
	"fengsui/node/site/sitehealth"
	"fengsui/node/site/thirdparty"
)

// OffsetMax is the largest clock difference between the two ends of a link that is not reported as a problem.
const OffsetMax = 5 * time.Second

// View builds a tree from the reports of the sites. Each site is used once, so a cycle in a child's report cannot cause
// endless recursion.
//
// A site's Link is the state of its link to its parent: "online", "offline", "never" (it has never connected),
// "unknown", or "self" for the root.
func View(root string, sites []*wire.SiteState, doc *topology.Document) api.TopologySite {
	childrenOf := map[string][]*wire.SiteState{}
	self := &wire.SiteState{Site: root}
	for _, s := range sites {
		if s.GetSite() == root {
			self = s
		} else {
			childrenOf[s.GetParent()] = append(childrenOf[s.GetParent()], s)
		}
	}
	used := map[string]bool{root: true}
	var build func(s *wire.SiteState, parent *api.TopologySite) api.TopologySite
	build = func(s *wire.SiteState, parent *api.TopologySite) api.TopologySite {
		// describe sets Link to "offline", which stays if no case below applies. GetSince is the time at which the link
		// entered its present state, or 0 if there has been no link.
		out := describe(s, doc)
		switch {
		case parent == nil:
			out.Link = "self"
		case !parent.IsReachable(): // a link above this site is down, so its state has been unknown since then
			out.Link = "unknown"
			out.Since = parent.Since
		case s.GetSince() == 0:
			out.Link = "never"
		case s.GetOnline():
			out.Link = "online"
		}
		health := register.DecodeHealth(s.GetHealth())
		out.Health = sitehealth.View(health, out.IsReachable())
		// This site's own link to its parent limits nothing that is done here.
		if parent != nil {
			out.Limits = sitehealth.LinkLimits(health).Behind(parent.Limits)
		}
		out.Limits.DeclinesBlocking = health.GetDeclinesBlocking()
		if out.IsReachable() {
			out.Carrier = health.GetCarrier()
		}
		out.ClockSkewed = out.IsReachable() && time.Duration(s.GetOffset()).Abs() > OffsetMax
		for _, c := range childrenOf[s.GetSite()] {
			if !used[c.GetSite()] {
				used[c.GetSite()] = true
				out.Children = append(out.Children, build(c, &out))
			}
		}
		return out
	}
	return build(self, nil)
}

func describe(s *wire.SiteState, doc *topology.Document) api.TopologySite {
	site := identity.Site(s.GetSite())
	// A site's Place is its entry in the topology document. The entry's Parent is empty if the document does not list
	// the site.
	entry := doc.Place(site)
	// TopologyVersion is the version of the topology document that the site holds. MoveError is the reason why the site
	// has not moved to the parent that the document assigns to it. Key is the fingerprint of the site's key. Probe
	// marks a site that only monitors.
	out := api.TopologySite{
		Site:            s.GetSite(),
		Name:            s.GetName(),
		Parent:          s.GetParent(),
		Link:            "offline",
		Nodes:           []api.TopologyNode{},
		Children:        []api.TopologySite{},
		ThirdParty:      thirdparty.IsPlatform(s),
		Version:         s.GetVersion(),
		Key:             hex.EncodeToString(s.GetKey()),
		ClockOffset:     (*time.Duration)(s.Offset),
		Backlog:         s.GetBacklog(),
		TopologyVersion: s.GetChart(),
		Probe:           s.GetProbe(),
		MoveError:       s.GetTrouble(),
	}
	out.AbilityLevel, out.OldVersion = register.LevelOf(s)
	out.TooOld = out.AbilityLevel.Lacks(ability.DeliverRecords)
	out.Lacks = api.ListLacking(out.AbilityLevel)
	if entry.Parent != "" {
		out.Place = &entry
		// Role is the capacity in which the document lets the present parent serve this site: for example, as its
		// assigned parent, as the next parent to which it is moving, or as a backup.
		out.Role = doc.RoleOf(identity.Site(s.GetParent()), site)
	}
	if s.GetSince() != 0 {
		out.Since = time.Unix(0, s.GetSince())
	}
	for _, n := range s.GetNodes() {
		out.Nodes = append(out.Nodes, api.TopologyNode{
			Name:    n.GetNode(),
			Addr:    n.GetAddress(),
			Alive:   n.GetAlive(),
			Leader:  n.GetLeader(),
			Version: cmp.Or(n.GetVersion(), s.GetVersion()),
		})
	}
	// Counts holds the number of records that the site has produced, by class. The two classes of alerts are always
	// present: ClassAlarm for the severe alerts, and ClassAlert for the others.
	out.Counts = map[string]uint64{wire.ClassAlert.Word(): 0, wire.ClassAlarm.Word(): 0}
	for _, c := range s.GetCounts() {
		out.Counts[c.GetClass().Word()] = c.GetProduced()
	}
	out.Alerts = out.Counts[wire.ClassAlert.Word()] + out.Counts[wire.ClassAlarm.Word()]
	return out
}

// ClocksOff finds the sites below the root of tree whose clock differs from their parent's by more than OffsetMax. It
// returns a description of the first few, and the number of all such sites.
func ClocksOff(tree api.TopologySite) (text string, count int) {
	const namedMax = 5
	var named []string
	for s := range tree.All() {
		if s.ClockSkewed && s.Site != tree.Site {
			count++
			if count <= namedMax {
				named = append(named,
					fmt.Sprintf("%s by %v from %s", s.Site, s.ClockOffset.Round(time.Second), s.Parent))
			}
		}
	}
	return strings.Join(named, ", "), count
}

// ClockOffsets returns how far each site's clock is ahead of that at the top of the tree, by summing the offsets along
// the path. Sites whose clock is within OffsetMax are omitted.
func ClockOffsets(tree api.TopologySite) map[identity.Site]time.Duration {
	ahead := map[identity.Site]time.Duration{}
	for s := range tree.All() {
		if s.ClockOffset == nil || s.Site == tree.Site {
			continue
		}
		if sum := ahead[identity.Site(s.Parent)] + *s.ClockOffset; sum.Abs() > OffsetMax {
			ahead[identity.Site(s.Site)] = sum
		}
	}
	return ahead
}
