package alertcodec

import (
	"cmp"
	"maps"
	"net/netip"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/correlate"
	"fengsui/analyze/relay"
	"fengsui/capture/asset"
	"fengsui/capture/zone"
	"fengsui/cascade/wire"
)

// These keys are added to an alert's metadata by its origin, the site that raised it. A unit is the organization that
// owns an asset.
const (
	labelAsset = "fengsui_asset"
	labelUnit  = "fengsui_unit"
	labelZone  = "fengsui_zone"
)

// Known holds a site's information about its own addresses. Any field may be nil.
type Known struct {
	Assets asset.Directory
	Zones  *zone.Table
	Relays *relay.Table
	// Home reports whether an address is in the site's home network. If it is nil, the home network consists of the
	// private addresses. An address counts as inside the site (isInside) if it is in that network, or belongs to one of
	// the assets, units or zones.
	Home func(netip.Addr) bool
	// HasDefaultHome reports whether nobody has declared the home network, so that it may lack public addresses.
	HasDefaultHome func() bool
}

// Label returns a copy of the alert with added metadata. It adds the roles, which say which end is the attacker and
// which the victim. It also adds the asset, unit and zone of the victim, or those of the other end if nothing is known
// about the victim. Only the origin site can do this, because a private address means something different at every
// site.
func (k Known) Label(a *alert.Alert) *alert.Alert {
	labelled := &alert.Alert{Metadata: make(map[string][]string, len(a.Metadata)+8)} // 8 leaves space for the labels
	k.LabelInto(labelled, a)
	return labelled
}

// LabelInto is like Label, but overwrites labelled, whose map of metadata it reuses.
func (k Known) LabelInto(labelled, a *alert.Alert) {
	metadata := labelled.Metadata
	clear(metadata)
	maps.Copy(metadata, a.Metadata) // all alerts of a rule share its map
	*labelled = *a
	labelled.Metadata = metadata
	roles := correlate.RolesOf(a, k.isInside)
	k.labelRoles(labelled.Metadata, a, roles)
	// Record whether the traffic passed a relay, such as a proxy, or came from a declared scanner or jump host.
	k.Relays.Label(labelled.Metadata, a, roles.Attacker, roles.Victim, k.isInside)
	first := cmp.Or(roles.Victim, alert.SideDestination)
	for _, side := range [...]alert.Side{first, first.Other()} {
		if isAtOtherSite(a, side) {
			continue
		}
		address := a.End(side).Addr().Unmap()
		found, zoneName := k.lookup(address)
		if found.Name == "" && found.Unit == "" && zoneName == "" {
			// an unknown victim inside the site must not be labelled with its attacker's asset
			if side == roles.Victim && k.isInside(address) {
				break
			}
			continue
		}
		setLabel := func(key, value string) {
			if value != "" {
				labelled.Metadata[key] = []string{value}
			}
		}
		setLabel(labelAsset, found.Name)
		setLabel(labelUnit, found.Unit)
		setLabel(labelZone, zoneName)
		break
	}
	src := a.Src.Addr().Unmap()
	dst := a.Dst.Addr().Unmap()
	// zone.LabelWay describes the alert's path between zones, and is set by a sensor that has seen the packets. If it
	// is missing, derive the path from the addresses alone, with no VLAN and no VNI (0, 0). A missing address is
	// replaced by the other one.
	if a.Metadata[zone.LabelWay] == nil && (k.zoneOf(src) != "" || k.zoneOf(dst) != "") {
		k.Zones.Path(cmp.Or(src, dst), cmp.Or(dst, src), 0, 0).Label(labelled.Metadata)
	}
	// The proof states how strongly the alert indicates that the victim or the attacker is compromised.
	labelled.Metadata[labelProof] = []string{catalog.ProofOf(labelled, roles).String()}
}

// zoneOf returns the name of the zone that contains an address, or "". It looks the address up with no VLAN and no VNI.
func (k Known) zoneOf(a netip.Addr) string {
	if !a.IsValid() {
		return ""
	}
	if z := k.Zones.Find(a, 0, 0); z != nil {
		return z.Name
	}
	return ""
}

func (k Known) lookup(a netip.Addr) (found asset.Asset, zoneName string) {
	if !a.IsValid() {
		return found, ""
	}
	if k.Assets != nil {
		found, _ = k.Assets.Find(a)
	}
	return found, k.zoneOf(a)
}

func labelValue(a *wire.Alert, key string) string {
	for _, l := range a.Metadata {
		if l.GetKey() == key {
			return l.GetValue()
		}
	}
	return ""
}
