package tree

import (
	"math"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/federation/uplink"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
)

// addCarrier returns the site's encoded health with the carrier of its uplink. The carrier travels in the health,
// because earlier releases store and relay those bytes unchanged.
func (t *Tree) addCarrier(encodedHealth []byte, state uplink.Status) []byte {
	health := register.DecodeHealth(encodedHealth)
	switch {
	case health == nil:
		return encodedHealth
	case t.SendsFiles():
		t.folders.markLink(health, t.Config.Folders.FromParent == "")
	case state.Connected:
		health.Carrier = string(t.mesh.Link.CarrierTo(link.Target{Site: state.Site, Node: state.Node}))
	default:
		return encodedHealth
	}
	return register.EncodeHealth(health)
}

// markLink records in a site's health that its link to its parent is made of files. The delay is the longer of those
// that the two ends allow.
func (f *folders) markLink(health *wire.SiteHealth, oneWay bool) {
	health.Carrier = api.CarrierFiles
	health.OneWay = oneWay
	health.Delay = max(health.Delay, uint32(min(f.silenceLimit().Seconds(), math.MaxUint32)))
}

// markChildLinks marks the children in a summary that are linked by files. They do so themselves, but not in an earlier
// release, nor before their first health report.
func (f *folders) markChildLinks(summary *wire.Summary) {
	if f.tree.Config.Folders.FromChildren == "" {
		return
	}
	status, _ := f.ferry.Status() // the health check reports a state that cannot be read
	oneWayByChild := map[string]bool{}
	for _, l := range status.Links {
		oneWayByChild[l.Site.String()] = l.OneWay
	}
	for _, s := range summary.Sites[1:] {
		oneWay, hasLink := oneWayByChild[s.Site]
		if !hasLink || s.Parent != summary.Site || !f.tree.isLinkedByFiles(identity.Site(s.Site)) {
			continue
		}
		health := register.DecodeHealth(s.Health)
		if health == nil {
			health = &wire.SiteHealth{}
		}
		f.markLink(health, oneWay)
		s.Health = register.EncodeHealth(health)
	}
}
