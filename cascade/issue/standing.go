package issue

import (
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// Place is the site and time for which the terms of a document are evaluated. A document is a versioned policy that a
// site issues to the sites below it.
type Place struct {
	Site identity.Site
	Tree *topology.Lineage
	Now  time.Time
	// Runs returns the version of a document that is in force at Site. The field is nil unless Site is the local site,
	// because this site does not know which versions other sites enforce. Holds and dependencies on other documents are
	// therefore evaluated only if Runs is set.
	Runs func(Key) uint64
}

// Standing says which versions of a document may be enforced at one Place. It follows from the document's terms, which
// are the issuer's conditions on where and when a version is in force.
type Standing struct {
	Key
	Newest   *wire.Document
	Versions []*wire.StoredDocument // candidates to enforce; the node uses the first one that it can apply
	// State and Reason say why the newest version is not in force: it is waiting, held or ended. State is zero if
	// nothing keeps the newest version out of force.
	State  wire.State
	Reason string
	Next   time.Time // when the result next changes through time alone; zero: never
	// Reported is the highest version that a node of the site has last reported as in force, or 0.
	Reported uint64
}

// DocumentInfo holds a document's stored versions, roll-out progress and hold at this site. A hold pins the site to one
// version and keeps later ones out of force.
type DocumentInfo struct {
	Versions        []*wire.StoredDocument // the newest first
	Progress        *wire.Progress         // of the latest roll-out that has recorded progress; never nil
	ProgressVersion uint64                 // version of the separate document in which Progress is stored
	Hold            *Hold                  // nil if the document is not held
}

// Newest returns the header of the newest version, or nil if there is none.
func (d *DocumentInfo) Newest() *wire.Document {
	if len(d.Versions) == 0 {
		return nil
	}
	return d.Versions[0].GetHeader()
}

// MayBePrunedAfter reports whether the version that followed a stored one may have left the history.
func (d *DocumentInfo) MayBePrunedAfter(number uint64) bool {
	isBeyondHistory := len(d.Versions) > historyMax && number <= d.Versions[historyMax].GetHeader().GetVersion()
	return isBeyondHistory && d.Version(number+1) == nil
}

// Version returns the stored version with the given number, or nil.
func (d *DocumentInfo) Version(number uint64) *wire.StoredDocument {
	for _, v := range d.Versions {
		if v.GetHeader().GetVersion() == number {
			return v
		}
	}
	return nil
}

// standingAt returns the document's Standing at place. It evaluates the versions from newest to oldest, and skips those
// that are waiting or held. It stops at a version that has ended (is withdrawn, expired or meant for other sites), so
// no older version takes its place.
func (d *DocumentInfo) standingAt(place Place) Standing {
	s := Standing{Key: KeyOf(d.Newest()), Newest: d.Newest()}
	for i, v := range d.Versions {
		terms := TermsOf(v.GetHeader())
		// Next is the earliest future time at which a version starts or expires.
		for _, ns := range []int64{terms.NotBefore, terms.NotAfter} {
			t := time.Unix(0, ns)
			isEarliest := s.Next.IsZero() || t.Before(s.Next)
			if t.After(place.Now) && isEarliest {
				s.Next = t
			}
		}
		state, reason := d.evaluateVersion(v.GetHeader(), terms, place)
		if i == 0 {
			s.State = state
			s.Reason = reason
		}
		if state == wire.StateEnded {
			break
		}
		if state == 0 { // nothing keeps this version out of force
			s.Versions = append(s.Versions, v)
		}
	}
	return s
}

// evaluateVersion returns the state and reason that keep a version out of force. The state is zero if the version may
// be in force.
func (d *DocumentInfo) evaluateVersion(document *wire.Document, terms *wire.Terms, place Place) (wire.State, string) {
	isLocalSite := place.Runs != nil
	// A hold applies only to the local site.
	held := d.Hold != nil && isLocalSite
	// The version that a hold pins does not wait for its roll-out wave.
	pinned := held && document.GetVersion() == d.Hold.Version
	formatTime := func(ns int64) string { return time.Unix(0, ns).UTC().Format(time.RFC3339) }
	switch {
	case held && document.GetVersion() > d.Hold.Version:
		return wire.StateHeld, d.Hold.Why
	case !pinned && !d.rolloutReached(document, terms.Rollout, place.Site):
		return wire.StateWaiting, fmt.Sprintf("for wave %d", WaveOf(terms.Rollout, place.Site)+1)
	case place.Now.UnixNano() < terms.NotBefore:
		return wire.StateWaiting, "until " + formatTime(terms.NotBefore)
	case terms.Withdrawn:
		return wire.StateEnded, "withdrawn"
	case terms.NotAfter != 0 && place.Now.UnixNano() >= terms.NotAfter:
		return wire.StateEnded, "expired at " + formatTime(terms.NotAfter)
	case !AppliesTo(place.Tree, document, place.Site):
		return wire.StateEnded, "meant for other sites"
	}
	// Needs lists versions of other documents that must be in force first.
	for _, need := range terms.Needs {
		if isLocalSite && place.Runs(KeyOf(need)) < need.GetVersion() {
			return wire.StateWaiting, fmt.Sprintf("for %s %s version %d", need.GetKind(), need.GetName(),
				need.GetVersion())
		}
	}
	if pinned {
		return 0, "later versions will be held: " + d.Hold.Why
	}
	return 0, ""
}

// rolloutReached reports whether a version's roll-out has reached site. A roll-out puts a version in force in waves,
// one group of sites after another. An abandoned roll-out reaches no site, so that no node falls back to its version.
func (d *DocumentInfo) rolloutReached(document *wire.Document, r *wire.Rollout, site identity.Site) bool {
	if !Unfinished(document, d.Progress) {
		return true
	}
	if newest := TermsOf(d.Newest()); r.GetId() != newest.Rollout.GetId() {
		// This version belongs to an earlier roll-out, which is not recorded as finished. Either that roll-out was
		// abandoned, or it did finish and its progress document has not arrived yet.
		//
		// The newest version tells the two cases apart, because it names its fallback version in Base. If Base is this
		// version, the earlier roll-out finished.
		return document.GetVersion() == newest.Base
	}
	wave := WaveOf(r, site)
	// The first wave is open at once. Each later wave opens when the one before it has passed.
	if wave == 0 {
		return true
	}
	return d.Progress.GetId() == r.GetId() && wave <= len(d.Progress.GetPassed())
}

// applyOverrides takes overridden defaults out of force. A default is a document whose terms allow lower sites to
// replace it. It is overridden if a site below its issuer has issued a document of the same kind and name, and that
// document may be enforced.
func applyOverrides(all []Standing, tree *topology.Lineage) {
	for i, s := range all {
		if len(s.Versions) == 0 || !TermsOf(s.Versions[0].GetHeader()).Default {
			continue
		}
		nearer := slices.IndexFunc(all, func(other Standing) bool {
			return other.Kind == s.Kind && other.Name == s.Name && len(other.Versions) > 0 &&
				tree.Above(s.Issuer, other.Issuer)
		})
		if nearer >= 0 {
			all[i].Versions = nil
			all[i].State = wire.StateEnded
			all[i].Reason = "overridden by " + all[nearer].Issuer.String()
		}
	}
}
