package issue

import (
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// Place is for whom, and when, terms are judged.
type Place struct {
	Site identity.Site
	Tree *topology.Lineage
	Now  time.Time
	// Runs is the version of a document that is in force there. It is nil for another site than the ledger's, of which neither that nor its holds are known.
	Runs func(Key) uint64
}

// Standing is what the terms of a document come to at one place.
type Standing struct {
	Key
	Newest   *wire.Document
	Versions []*wire.StoredDocument // to be in force: the first of them that the node can honour
	State    wire.State             // waiting, held or ended; zero when the newest version is the first of Versions
	Reason   string
	Next     time.Time // when the clock alone changes this; zero: never
}

// DocumentInfo is what a site knows of one document.
type DocumentInfo struct {
	Versions        []*wire.StoredDocument // the newest first
	Progress        *wire.Progress         // of the latest roll-out that has made any; never nil
	ProgressVersion uint64                 // of the document that says so
	Hold            *Hold                  // nil: none
}

// Newest is the header of the newest version, nil when there is none.
func (d *DocumentInfo) Newest() *wire.Document {
	if len(d.Versions) == 0 {
		return nil
	}
	return d.Versions[0].GetHeader()
}

// Version finds one that is kept; nil when it is not.
func (d *DocumentInfo) Version(number uint64) *wire.StoredDocument {
	for _, v := range d.Versions {
		if v.GetHeader().GetVersion() == number {
			return v
		}
	}
	return nil
}

// standingAt goes from the newest version to the oldest, past those that have to wait, up to one that ends the document at this place.
func (d *DocumentInfo) standingAt(at Place) Standing {
	s := Standing{Key: KeyOf(d.Newest()), Newest: d.Newest()}
	for i, v := range d.Versions {
		terms := TermsOf(v.GetHeader())
		for _, ns := range []int64{terms.NotBefore, terms.NotAfter} {
			if t := time.Unix(0, ns); t.After(at.Now) && (s.Next.IsZero() || t.Before(s.Next)) {
				s.Next = t
			}
		}
		state, reason := d.evaluateVersion(v.GetHeader(), terms, at)
		if i == 0 {
			s.State, s.Reason = state, reason
		}
		if state == wire.StateEnded {
			break
		}
		if state == 0 {
			s.Versions = append(s.Versions, v)
		}
	}
	return s
}

// evaluateVersion says what keeps a version out of force; the state is zero when nothing does.
func (d *DocumentInfo) evaluateVersion(v *wire.Document, t *wire.Terms, at Place) (wire.State, string) {
	held := d.Hold != nil && at.Runs != nil
	pinned := held && v.GetVersion() == d.Hold.Version
	stamp := func(ns int64) string { return time.Unix(0, ns).UTC().Format(time.RFC3339) }
	switch {
	case held && v.GetVersion() > d.Hold.Version:
		return wire.StateHeld, d.Hold.Why
	case !pinned && !d.rolloutReached(v, t.Rollout, at.Site):
		return wire.StateWaiting, fmt.Sprintf("for wave %d", WaveOf(t.Rollout, at.Site)+1)
	case at.Now.UnixNano() < t.NotBefore:
		return wire.StateWaiting, "until " + stamp(t.NotBefore)
	case t.Withdrawn:
		return wire.StateEnded, "withdrawn"
	case t.NotAfter != 0 && at.Now.UnixNano() >= t.NotAfter:
		return wire.StateEnded, "expired at " + stamp(t.NotAfter)
	case !AppliesTo(at.Tree, v, at.Site):
		return wire.StateEnded, "meant for other sites"
	}
	for _, need := range t.Needs {
		if at.Runs != nil && at.Runs(KeyOf(need)) < need.GetVersion() {
			return wire.StateWaiting, fmt.Sprintf("for %s %s version %d", need.GetKind(), need.GetName(), need.GetVersion())
		}
	}
	if pinned {
		return 0, "later versions will be held: " + d.Hold.Why
	}
	return 0, ""
}

// rolloutReached tells whether the roll-out of a version has reached a site. One that was given up has reached nobody: no node falls back on it.
func (d *DocumentInfo) rolloutReached(v *wire.Document, r *wire.Rollout, site identity.Site) bool {
	if !Unfinished(v, d.Progress) {
		return true
	}
	if newest := TermsOf(d.Newest()); r.GetId() != newest.Rollout.GetId() {
		return v.GetVersion() == newest.Base // it has finished, and the word of that is on its way
	}
	wave := WaveOf(r, site)
	return wave == 0 || d.Progress.GetId() == r.GetId() && wave <= len(d.Progress.GetPassed())
}

// applyOverrides ends the defaults for which a nearer site has issued its own.
func applyOverrides(all []Standing, tree *topology.Lineage) {
	for i, s := range all {
		if len(s.Versions) == 0 || !TermsOf(s.Versions[0].GetHeader()).Default {
			continue
		}
		nearer := slices.IndexFunc(all, func(o Standing) bool {
			return o.Kind == s.Kind && o.Name == s.Name && len(o.Versions) > 0 && tree.Above(s.Issuer, o.Issuer)
		})
		if nearer >= 0 {
			all[i].Versions, all[i].State, all[i].Reason = nil, wire.StateEnded, "overridden by "+all[nearer].Issuer.String()
		}
	}
}
