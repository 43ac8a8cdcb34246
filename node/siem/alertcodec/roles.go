package alertcodec

import (
	"net/netip"
	"slices"
	"strconv"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
	"fengsui/capture/zone"
	"fengsui/node/api/alertview"
)

// These are the metadata keys (labels) under which an alert's origin, the site that raised it, records the alert's
// roles: its attacker, victim and outcome.
//
// A side is one end of the alert's flow, and is written as src_ip or dest_ip. The values name sides and never contain
// addresses. Removing the addresses from an alert therefore leaves none behind in its metadata.
const (
	labelVictim   = "fengsui_victim" // a side or "unknown"; older nodes omit it
	labelAttacker = "fengsui_attacker"
	labelInside   = "fengsui_inside" // the sides whose addresses belong to the origin
	labelStatus   = "fengsui_http_status"
	// LabelOutcome holds the outcome.
	LabelOutcome = "fengsui_outcome"
	// labelAttackerAsset holds the name of the asset at the attacker's address.
	labelAttackerAsset = "fengsui_attacker_asset"

	// labelProof holds the alert's proof: how strongly it indicates that the victim or the attacker is compromised.
	// evidence.ParseProof reads the value.
	labelProof = "fengsui_proves"

	unknownSide = "unknown"
	// sessionSide stands in labelInside for the address from which the alert's logon session was opened.
	sessionSide = "session"
)

// RoleLabels lists the keys that hold an alert's roles.
func RoleLabels() []string {
	return []string{labelVictim, labelAttacker, labelInside, labelStatus, LabelOutcome, labelAttackerAsset, labelProof}
}

// DetailLabels lists the keys that name an alert's host, account, relay, reporting device and sender.
//
// A relay is an intermediary such as a proxy. LabelBehindRelay names the side whose address is a relay's, with an
// unknown host behind it. LabelSourcePurpose marks an attacker's address that is declared as a scanner or a jump host.
func DetailLabels() []string {
	return []string{
		alert.LabelHost, alert.LabelAccount, alert.LabelRelay, alert.LabelBehindRelay, alert.LabelForwardedFor,
		alert.LabelSourcePurpose, alert.LabelDevice, alert.LabelDeviceKind,
		alert.LabelSender, alert.LabelInput, alert.LabelSenderTrust,
	}
}

// labelRoles writes roles into metadata, replacing any values that a rule has put under these keys. k holds the site's
// information about its own addresses: its assets, zones and home network.
func (k Known) labelRoles(metadata map[string][]string, a *alert.Alert, r correlate.Roles) {
	for _, key := range RoleLabels() {
		delete(metadata, key)
	}
	put := func(key, value string) {
		if value != "" {
			metadata[key] = append(metadata[key], value)
		}
	}
	// The victim is always recorded, because readRoles takes a missing victim to mean an older node. An unknown
	// attacker is not recorded: its side has an empty name, which put skips.
	if r.Victim == alert.SideUnknown {
		put(labelVictim, unknownSide)
	} else {
		put(labelVictim, r.Victim.String())
	}
	put(labelAttacker, r.Attacker.String())
	put(LabelOutcome, string(r.Outcome))
	if a.Status != 0 {
		put(labelStatus, strconv.Itoa(a.Status))
	}
	for _, side := range [...]alert.Side{alert.SideSource, alert.SideDestination} {
		// End returns the address and port of a side.
		end := a.End(side)
		isInside := end.IsValid() && k.isInside(end.Addr().Unmap()) && !isAtOtherSite(a, side)
		if isInside || side == r.Victim && k.hasOnlyUnknownEnds(a) {
			put(labelInside, side.String())
		}
	}
	if label := firstOf(metadata, alert.LabelSessionSource); label != "" {
		if source, err := netip.ParseAddr(label); err == nil && k.isInside(source) {
			put(labelInside, sessionSide)
		}
	}
	attacker, _ := k.lookup(a.End(r.Attacker).Addr().Unmap())
	put(labelAttackerAsset, attacker.Name)
}

// hasOnlyUnknownEnds reports whether a site without declared networks has captured a flow of which it knows neither end.
// One end is its own, or it would not see the flow. That is taken to be the victim.
func (k Known) hasOnlyUnknownEnds(a *alert.Alert) bool {
	isUnknown := func(end netip.AddrPort) bool { return end.Addr().IsGlobalUnicast() && !k.isInside(end.Addr().Unmap()) }
	return a.FlowID != 0 && k.HasDefaultHome != nil && k.HasDefaultHome() && isUnknown(a.Src) && isUnknown(a.Dst)
}

// isAtOtherSite reports whether an end is a host of another site, which may use the same private addresses as this one.
// Only the lead about an attack on another site has both a destination and an entity.
func isAtOtherSite(a *alert.Alert, side alert.Side) bool {
	return a.Detector == alert.Lead && side == alert.SideDestination && a.Entity != ""
}

// isInside reports whether an address belongs to the site: it is in the site's home network or in one of its zones, or
// is registered for one of its assets or units (organizations).
func (k Known) isInside(a netip.Addr) bool {
	if found, zoneName := k.lookup(a); found.Name != "" || found.Unit != "" || zoneName != "" {
		return true
	}
	if k.Home == nil {
		return correlate.Private(a)
	}
	return k.Home(a)
}

// IsSessionSourceInside reports whether an alert's logon session was opened from an address of the alert's own site.
func IsSessionSourceInside(metadata map[string][]string) bool {
	return slices.Contains(metadata[labelInside], sessionSide)
}

func firstOf(metadata map[string][]string, key string) string {
	if values := metadata[key]; len(values) > 0 {
		return values[0]
	}
	return ""
}

// readRoles returns the roles that the origin recorded, and a function that reports whether the address on a side
// belongs to the origin. For an alert from an older node or a third-party platform, it infers both.
func readRoles(a *alert.Alert) (r correlate.Roles, inside func(alert.Side) bool) {
	m := a.Metadata
	if victimSide := firstOf(m, labelVictim); victimSide != "" {
		r = correlate.Roles{
			Attacker: alert.ParseSide(firstOf(m, labelAttacker)),
			Victim:   alert.ParseSide(victimSide),
			Outcome:  alert.ParseOutcome(m[LabelOutcome]...),
		}
		return r, func(s alert.Side) bool { return slices.Contains(m[labelInside], s.String()) }
	}
	// An address counts as inside if it is private, or if the origin labelled its end of the flow with a zone.
	guessInside := func(at netip.Addr) bool {
		sourceInZone := at == a.Src.Addr() && len(m[zone.LabelSource]) > 0
		destinationInZone := at == a.Dst.Addr() && len(m[zone.LabelDestination]) > 0
		return correlate.Private(at) || sourceInZone || destinationInZone
	}
	return correlate.RolesOf(a, guessInside), func(s alert.Side) bool { return guessInside(a.End(s).Addr()) }
}

// readProof returns the proof that the origin recorded. If there is none that this release can read, it infers one.
// inferred is true only if the origin recorded no proof at all.
func readProof(a *alert.Alert, r correlate.Roles) (proof evidence.Proof, inferred bool) {
	recorded := firstOf(a.Metadata, labelProof)
	if recorded != "" {
		if parsed, err := evidence.ParseProof(recorded); err == nil {
			return parsed, false
		}
	}
	return catalog.ProofOf(a, r), recorded == ""
}

// SetRoles fills in an API alert's roles, its proof and the details of DetailLabels, from its metadata and other
// fields.
func SetRoles(out *alertview.Alert) {
	src, _ := netip.ParseAddr(out.SrcIP) // either may be missing
	dst, _ := netip.ParseAddr(out.DestIP)
	a := &alert.Alert{
		Detector:  out.Detector,
		SID:       out.SID,
		Rule:      out.Rule,
		Grade:     alert.Level(min(max(out.Level, 0), int(alert.Low))), // Low has the highest number; 0 means unset
		Msg:       out.Msg,
		Class:     out.Category,
		Proto:     out.Proto,
		AppProto:  out.AppProto,
		Indicator: out.Indicator,
		Metadata:  out.Metadata,
		Src:       netip.AddrPortFrom(src, out.SrcPort),
		Dst:       netip.AddrPortFrom(dst, out.DestPort),
	}
	r, inside := readRoles(a)
	out.Proof, out.ProofInferred = readProof(a, r)
	// Proof rates the evidence against the victim and the attacker separately. Proves is the strongest of its ratings.
	out.Proves = out.Proof.Strongest()
	// The element for alert.SideUnknown is "".
	addrBySide := [...]string{alert.SideSource: out.SrcIP, alert.SideDestination: out.DestIP}
	out.Attacker = addrBySide[r.Attacker]
	if out.Attacker != "" {
		out.AttackerInside, out.AttackerAsset = inside(r.Attacker), firstOf(out.Metadata, labelAttackerAsset)
	}
	out.Victim = addrBySide[r.Victim]
	if out.Victim != "" {
		out.VictimInside = inside(r.Victim)
	}
	// out.Asset normally names the victim's asset. An older node instead named the destination's asset, or the source's
	// if the destination had none. So if the victim is the source and the destination is inside too, the name may be
	// that of the wrong end.
	fromOlderNode := len(out.Metadata[labelVictim]) == 0
	mayNameOtherEnd := fromOlderNode && r.Victim != alert.SideDestination && inside(alert.SideDestination)
	if out.VictimInside && !mayNameOtherEnd {
		out.VictimAsset = out.Asset
	}
	out.Outcome = r.Outcome
	out.SourceInside = inside(alert.SideSource)
	out.TargetInside = inside(alert.SideDestination)
	out.HTTPStatus, _ = strconv.Atoi(firstOf(out.Metadata, labelStatus)) // 0 if absent
	out.Host = firstOf(out.Metadata, alert.LabelHost)
	out.HostDomain = firstOf(out.Metadata, alert.LabelHostDomain)
	out.HostAddress = addrBySide[alert.ParseSide(firstOf(out.Metadata, alert.LabelHostSide))]
	if label := firstOf(out.Metadata, alert.LabelVLAN); label != "" {
		vlan, _ := strconv.ParseUint(label, 10, 16) // 0 if it is no number
		out.VLAN = uint16(vlan)
	}
	out.Account = firstOf(out.Metadata, alert.LabelAccount)
	out.Relay = firstOf(out.Metadata, alert.LabelRelay)
	out.BehindRelay = addrBySide[alert.ParseSide(firstOf(out.Metadata, alert.LabelBehindRelay))]
	out.ForwardedFor = firstOf(out.Metadata, alert.LabelForwardedFor)
	out.SourcePurpose = firstOf(out.Metadata, alert.LabelSourcePurpose)
	out.Sender = firstOf(out.Metadata, alert.LabelSender)
	out.Input = firstOf(out.Metadata, alert.LabelInput)
	out.SenderTrust = firstOf(out.Metadata, alert.LabelSenderTrust)
	out.ReportedBy = firstOf(out.Metadata, alert.LabelDevice)
	out.ReporterKind = firstOf(out.Metadata, alert.LabelDeviceKind)
}
