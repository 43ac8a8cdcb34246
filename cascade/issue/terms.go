package issue

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// TermsOf decodes the terms of a document; they are empty where it has none.
func TermsOf(d *wire.Document) *wire.Terms {
	t := &wire.Terms{}
	_ = proto.Unmarshal(d.GetTerms(), t) // Check has refused a document whose terms do not decode
	return t
}

// Tier is what a code says of its site: 1 a province, 2 a city, 3 a county or what lies below one.
func Tier(site identity.Site) uint32 { return uint32(min(len(site.Prefix())/2, 3)) }

// AppliesTo tells whether a site is to apply the document, now or when its turn comes: it stands under the command of the issuer and of one of the targets, if
// there are any, and the terms select it.
func AppliesTo(tree *topology.Lineage, d *wire.Document, site identity.Site) bool {
	if !isTargeted(tree, d, site) {
		return false
	}
	t := TermsOf(d)
	return (len(t.Tiers) == 0 || slices.Contains(t.Tiers, Tier(site))) && (len(t.Sites) == 0 || slices.Contains(t.Sites, site.String()))
}

// Concerns is AppliesTo by the codes alone, as if no site had moved.
func Concerns(d *wire.Document, site identity.Site) bool { return AppliesTo(nil, d, site) }

func isTargeted(tree *topology.Lineage, d *wire.Document, site identity.Site) bool {
	containsSite := func(s string) bool { return tree.Contains(siteOf(s), site) }
	return containsSite(d.GetIssuer()) && (len(d.GetTargets()) == 0 || slices.ContainsFunc(d.GetTargets(), containsSite))
}

// shouldForward tells whether a child is to have the document: for itself, or for a site behind it.
func shouldForward(tree *topology.Lineage, d *wire.Document, child identity.Site) bool {
	carries := func(s string) bool { return tree.Carries(child, siteOf(s)) }
	if only := TermsOf(d).Sites; len(only) > 0 && !slices.ContainsFunc(only, carries) {
		return false
	}
	return isTargeted(tree, d, child) || slices.ContainsFunc(d.GetTargets(), carries) ||
		slices.ContainsFunc(tree.Chart().Wards(child), func(ward identity.Site) bool { return isTargeted(tree, d, ward) })
}

// ProgressPrefix stands before a kind in that of the documents which say how far its roll-outs have come.
const ProgressPrefix = "rollout:"

// WaveOf is the number of a site's wave, from 0.
func WaveOf(r *wire.Rollout, site identity.Site) int {
	for i, w := range r.GetWaves() {
		if slices.Contains(w.GetSites(), site.String()) {
			return i
		}
	}
	return max(len(r.GetWaves())-1, 0)
}

// Unfinished tells whether a version has a roll-out that has not passed its last gate.
func Unfinished(d *wire.Document, p *wire.Progress) bool {
	r := TermsOf(d).Rollout
	return r != nil && !slices.Contains(p.GetFinished(), r.GetId())
}

// Current is a copy of how far the roll-out of the newest version has come.
func (d *DocumentInfo) Current() *wire.Progress {
	if id := TermsOf(d.Newest()).Rollout.GetId(); id != d.Progress.Id {
		return &wire.Progress{Id: id, Finished: slices.Clone(d.Progress.Finished)}
	}
	return proto.CloneOf(d.Progress)
}

// Advance is the draft that says so of a roll-out. It is refused if another has been issued since the dossier was read: a wave must not open over a pause.
func (d *DocumentInfo) Advance(p *wire.Progress) (Draft, error) {
	body, err := proto.Marshal(p)
	return Draft{Kind: ProgressPrefix + d.Newest().GetKind(), Name: d.Newest().GetName(), Body: body, Replaces: d.ProgressVersion, First: d.ProgressVersion == 0}, err
}

// ReissueDraft is the draft that issues a version once more as it is. A roll-out goes on where it stands.
func ReissueDraft(d *wire.Document, body []byte) Draft {
	draft := Draft{Kind: d.GetKind(), Name: d.GetName(), Body: body, Terms: TermsOf(d)}
	for _, t := range d.GetTargets() {
		draft.Targets = append(draft.Targets, siteOf(t))
	}
	return draft
}
