package issue

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// TermsOf decodes a document's terms, which say where and when it is in force. It returns empty terms if the document
// has none. A document is one signed version of a policy, which its issuer sends down the tree of sites.
func TermsOf(d *wire.Document) *wire.Terms {
	t := &wire.Terms{}
	_ = proto.Unmarshal(d.GetTerms(), t) // Document.Check has already rejected terms that do not decode
	return t
}

// Tier returns the administrative level of a site code: 1 for a province, 2 for a city, 3 for a county or below. Each
// level adds two digits to the code's prefix.
func Tier(site identity.Site) uint32 { return uint32(min(len(site.Prefix())/2, 3)) }

// AppliesTo reports whether site is to apply the document, immediately or later in a roll-out. A roll-out delivers a
// document to one group of sites (a wave) after another.
//
// The site must be in the subtree of the issuer and of one of the targets, if there are any, and the terms must select
// it. tree gives each site's parent. If it is nil, the parents follow from the site codes.
func AppliesTo(tree *topology.Lineage, d *wire.Document, site identity.Site) bool {
	if !isTargeted(tree, d, site) {
		return false
	}
	t := TermsOf(d)
	if len(t.Tiers) > 0 && !slices.Contains(t.Tiers, Tier(site)) {
		return false
	}
	return len(t.Sites) == 0 || slices.Contains(t.Sites, site.String())
}

// Concerns is like AppliesTo, but derives the hierarchy from site codes alone, as if no site had been assigned another
// parent.
func Concerns(d *wire.Document, site identity.Site) bool { return AppliesTo(nil, d, site) }

// isTargeted reports whether site is in the subtree of the document's issuer and, if the document has targets, in the
// subtree of one of them.
func isTargeted(tree *topology.Lineage, d *wire.Document, site identity.Site) bool {
	containsSite := func(s string) bool { return tree.Contains(toSite(s), site) }
	return containsSite(d.GetIssuer()) &&
		(len(d.GetTargets()) == 0 || slices.ContainsFunc(d.GetTargets(), containsSite))
}

// shouldForward reports whether a child needs the document, either for itself or for a site reached through it.
func shouldForward(tree *topology.Lineage, d *wire.Document, child identity.Site) bool {
	// Carries reports whether a site's data may pass through child. Unlike Contains, it follows routes, not authority.
	reachedThroughChild := func(s string) bool { return tree.Carries(child, toSite(s)) }
	if selectedSites := TermsOf(d).Sites; len(selectedSites) > 0 &&
		!slices.ContainsFunc(selectedSites, reachedThroughChild) {
		return false
	}
	if isTargeted(tree, d, child) || slices.ContainsFunc(d.GetTargets(), reachedThroughChild) {
		return true
	}
	// Some sites are reached through the child although their site codes are not below its code.
	return slices.ContainsFunc(tree.Document().CarriedOutsideCode(child), func(site identity.Site) bool {
		return isTargeted(tree, d, site)
	})
}

// ProgressPrefix is prepended to a document's kind to form the kind of the document that records its roll-out progress.
const ProgressPrefix = "rollout:"

// WaveOf returns the zero-based index of the site's wave. An unlisted site is in the last wave.
func WaveOf(r *wire.Rollout, site identity.Site) int {
	for i, w := range r.GetWaves() {
		if slices.Contains(w.GetSites(), site.String()) {
			return i
		}
	}
	return max(len(r.GetWaves())-1, 0)
}

// Unfinished reports whether a version has a roll-out that has not passed its last gate, the check that follows each
// wave.
func Unfinished(d *wire.Document, p *wire.Progress) bool {
	r := TermsOf(d).Rollout
	return r != nil && !slices.Contains(p.GetFinished(), r.GetId())
}

// Current returns a copy of the newest version's roll-out progress. If the stored progress belongs to another roll-out,
// only its list of finished roll-outs is kept.
func (d *DocumentInfo) Current() *wire.Progress {
	if id := TermsOf(d.Newest()).Rollout.GetId(); id != d.Progress.Id {
		return &wire.Progress{Id: id, Finished: slices.Clone(d.Progress.Finished)}
	}
	return proto.CloneOf(d.Progress)
}

// Advance returns a draft (a document yet to be issued) that records p as the roll-out's progress. Issuing it fails if
// other progress has been issued since d was read, so that starting a wave cannot overwrite a concurrent pause.
func (d *DocumentInfo) Advance(p *wire.Progress) (Draft, error) {
	body, err := proto.Marshal(p)
	return Draft{
		Kind:     ProgressPrefix + d.Newest().GetKind(),
		Name:     d.Newest().GetName(),
		Body:     body,
		Replaces: d.ProgressVersion,      // must still be the newest version of the progress document
		First:    d.ProgressVersion == 0, // if set, no version may exist yet
	}, err
}

// ReissueDraft returns a draft that issues a version again, unchanged. A roll-out continues from its current wave.
func ReissueDraft(d *wire.Document, body []byte) Draft {
	draft := Draft{Kind: d.GetKind(), Name: d.GetName(), Body: body, Terms: TermsOf(d)}
	for _, t := range d.GetTargets() {
		draft.Targets = append(draft.Targets, toSite(t))
	}
	return draft
}
