package issue

import (
	"bytes"
	"maps"
	"math"
	"slices"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// ScheduledVersionsMax limits the versions of one document that wait for different start times.
const ScheduledVersionsMax = 32

// These limits bound the spare copies beyond historyMax. None applies to a version that a node of this site reports as
// in force.
const (
	runningBelowMax = 16 // versions that only sites below run; each of them keeps its own copy too
	unreportedMax   = 24 // versions on which no node of this site has reported yet
	unreportedTTL   = time.Hour
	suspendedMax    = 4 // versions kept for a node that runs none for the moment
)

// versionSet is a set of version numbers of one document.
type versionSet map[uint64]bool

// findNeededVersions returns the versions that must outlast the history, because they are in force or will be. versions
// is ordered oldest first, and has more than historyMax items.
func findNeededVersions(
	versions []*wire.StoredDocument, states []*wire.DocumentState, site identity.Site, now time.Time,
) versionSet {
	needed := versionSet{}
	// Nothing before a withdrawal is in force again. The withdrawal itself stays for a child that has missed it.
	if i := findLastWithdrawal(versions); i >= 0 {
		needed[versions[i].GetHeader().GetVersion()] = true
		versions = versions[i+1:]
	}
	if len(versions) <= historyMax {
		return needed
	}
	old := versions[:len(versions)-historyMax]
	var ownStates []*wire.DocumentState
	running := versionSet{}
	for _, state := range states {
		running[versionInForce(state)] = true
		if state.GetSite() == site.String() && state.GetNode() != "" {
			ownStates = append(ownStates, state)
			needed[versionInForce(state)] = true
		}
	}
	needed.addOldest(old, runningBelowMax, func(v *wire.StoredDocument) bool { return running[v.GetHeader().GetVersion()] })
	needed.addUnconfirmed(old, ownStates, site, now)
	maps.Copy(needed, findScheduledVersions(versions))
	maps.Copy(needed, findEndingVersions(old, needed, site))
	return needed
}

func (s versionSet) addOldest(versions []*wire.StoredDocument, limit int, matches func(*wire.StoredDocument) bool) {
	for _, v := range versions {
		if limit > 0 && matches(v) {
			s[v.GetHeader().GetVersion()] = true
			limit--
		}
	}
}

// addUnconfirmed adds the versions that this site may need although no report of its nodes names them.
func (s versionSet) addUnconfirmed(old []*wire.StoredDocument, own []*wire.DocumentState, site identity.Site, now time.Time) {
	var lastReported uint64
	isSuspended := false
	for _, state := range own {
		lastReported = max(lastReported, state.GetVersion())
		isSuspended = isSuspended || state.GetState() != wire.StateEnded && versionInForce(state) == 0
	}
	// Versions can arrive faster than a node compiles them and reports.
	s.addOldest(old, unreportedMax, func(v *wire.StoredDocument) bool {
		isRecent := now.Sub(time.Unix(0, v.GetReceived())) < unreportedTTL
		return isRecent && v.GetHeader().GetVersion() > lastReported && (len(own) > 0 || Concerns(v.GetHeader(), site))
	})
	// A node whose firewall is down runs no version, but will return to the one that it ran.
	s.addOldest(old, suspendedMax, func(v *wire.StoredDocument) bool { return isSuspended && !s[v.GetHeader().GetVersion()] })
}

// versionInForce also reads the states of third-party platforms and early releases, which lack InForce.
func versionInForce(state *wire.DocumentState) uint64 {
	if state.GetState() == wire.StateApplied {
		return state.GetVersion()
	}
	return state.GetInForce()
}

// findLastWithdrawal returns the index of the last version that withdraws the document, or -1.
func findLastWithdrawal(versions []*wire.StoredDocument) int {
	for i, v := range slices.Backward(versions) {
		if TermsOf(v.GetHeader()).Withdrawn {
			return i
		}
	}
	return -1
}

// findScheduledVersions returns the versions after the newest one's base that start before every later version. Each
// of them is in force for a while. versions is ordered oldest first.
func findScheduledVersions(versions []*wire.StoredDocument) versionSet {
	scheduled := versionSet{}
	base := TermsOf(versions[len(versions)-1].GetHeader()).Base
	nextStart := int64(math.MaxInt64)
	for _, v := range slices.Backward(versions) {
		terms := TermsOf(v.GetHeader())
		if v.GetHeader().GetVersion() <= base || len(scheduled) == ScheduledVersionsMax {
			break
		}
		// A later version abandons a roll-out.
		if terms.Rollout != nil || terms.NotBefore >= nextStart {
			continue
		}
		scheduled[v.GetHeader().GetVersion()] = true
		nextStart = terms.NotBefore
		// A version that waits for nothing replaces all earlier ones.
		if nextStart == 0 {
			break
		}
	}
	return scheduled
}

// CountScheduled returns how many stored versions will come into force after from and before until.
func (d *DocumentInfo) CountScheduled(from, until time.Time) (count int) {
	if len(d.Versions) == 0 {
		return 0
	}
	versions := slices.Clone(d.Versions)
	slices.Reverse(versions)
	for number := range findScheduledVersions(versions) {
		start := time.Unix(0, TermsOf(d.Version(number).GetHeader()).NotBefore)
		if start.After(from) && start.Before(until) {
			count++
		}
	}
	return count
}

// findEndingVersions returns the versions that end a needed one at this site, because they expire or are meant for
// other sites. Without them, a node that refuses the later versions would fall back to one that has ended.
func findEndingVersions(old []*wire.StoredDocument, needed versionSet, site identity.Site) versionSet {
	// Both maps are indexed by the closest earlier version that is needed.
	firstToExpire := map[uint64]*wire.Document{}
	excluding := map[uint64]*wire.Document{}
	var previous uint64
	for _, v := range old {
		header := v.GetHeader()
		if needed[header.GetVersion()] {
			previous = header.GetVersion()
			continue
		}
		if previous == 0 {
			continue
		}
		terms := TermsOf(header)
		earliestEnd := TermsOf(firstToExpire[previous]).NotAfter
		if terms.NotAfter != 0 && (earliestEnd == 0 || terms.NotAfter < earliestEnd) {
			firstToExpire[previous] = header
		}
		isImmediate := terms.Rollout == nil && terms.NotBefore == 0
		if !Concerns(header, site) && (excluding[previous] == nil || isImmediate) {
			excluding[previous] = header
		}
	}
	ending := versionSet{}
	for _, header := range firstToExpire {
		ending[header.GetVersion()] = true
	}
	for _, header := range excluding {
		ending[header.GetVersion()] = true
	}
	return ending
}

// listBareStates returns a document's states without their reasons, at one site or, if site is empty, at all.
func listBareStates(b *bbolt.Bucket, key Key, site identity.Site) (states []*wire.DocumentState, _ error) {
	prefix := stateKey(key, site.String(), "")
	if site == "" {
		prefix = prefix[:len(prefix)-1]
	}
	cur := b.Cursor()
	for k, _ := cur.Seek(prefix); bytes.HasPrefix(k, prefix); k, _ = cur.Next() {
		stored, err := getState(b, k)
		if err != nil {
			return nil, err
		}
		states = append(states, stored.GetState())
	}
	return states, nil
}

// ListPredecessors returns, oldest first, the earlier versions that an issuer needs if it has lost a version.
func (s Store) ListPredecessors(lost *wire.Document) ([]*wire.StoredDocument, error) {
	return s.listMissedVersions(lost, "", 0)
}

// listMissedVersions returns, oldest first, the versions between a child's and the newest that the child cannot do
// without. They are the last withdrawal, the base, the scheduled versions, and one that the child ran in place of a
// refused version before it lost its data. An empty child stands for all sites.
func (s Store) listMissedVersions(
	newest *wire.Document, child identity.Site, childVersion uint64,
) (missed []*wire.StoredDocument, _ error) {
	if newest.GetVersion() <= childVersion+1 {
		return nil, nil
	}
	err := s.Ledger.View(func(b *bbolt.Bucket) error {
		versions, err := versionsOf(b, KeyOf(newest))
		versions = slices.DeleteFunc(versions, func(v *wire.StoredDocument) bool {
			return v.GetHeader().GetVersion() > newest.GetVersion()
		})
		if err != nil || len(versions) == 0 {
			return err
		}
		states, err := listBareStates(b, KeyOf(newest), child)
		if err != nil {
			return err
		}
		needed := findScheduledVersions(versions)
		needed[TermsOf(newest).Base] = true
		for _, state := range states {
			if state.GetState() != wire.StateApplied {
				needed[state.GetInForce()] = true
			}
		}
		if i := findLastWithdrawal(versions); i >= 0 {
			needed[versions[i].GetHeader().GetVersion()] = true
			versions = versions[i:]
		}
		missed = slices.DeleteFunc(versions, func(v *wire.StoredDocument) bool {
			number := v.GetHeader().GetVersion()
			return !needed[number] || number <= childVersion || number >= newest.GetVersion()
		})
		return nil
	})
	return missed, err
}

// CountDocuments returns how many of the wire.DocumentsMax places in the table are taken.
func (s Store) CountDocuments() (count int, _ error) {
	err := s.Ledger.View(func(b *bbolt.Bucket) error {
		count = countDocuments(b, prefixDocument)
		return nil
	})
	return count, err
}
