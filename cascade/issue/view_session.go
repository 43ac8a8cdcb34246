package issue

import (
	"bytes"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// readHighest returns the highest known version of a document.
//
// Like the other functions in this file, it reads the ledger (the site's replicated database) in one transaction, on
// behalf of the sessions between sites or of the publisher. A document is a policy that a site issues to the sites
// below. A state says how a node has handled a document. Each site numbers the changes of its states in a change log,
// which it reports to its parent. A position is the number of a change in that log.
func readHighest(l *ledger.Handle, key Key) (version uint64, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		// Highest covers both the versions stored here and those that sites below have reported.
		version, err = Highest(b, key)
		return err
	})
	return version, err
}

func readDocuments(l *ledger.Handle) (all []*wire.StoredDocument, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		all, err = Documents(b)
		return err
	})
	return all, err
}

func readBody(l *ledger.Handle, s Sealer, d *wire.StoredDocument) (body []byte, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		body, err = Body(b, s, d)
		return err
	})
	return body, err
}

// readCommittedPosition returns the position up to which a child's change log is committed here. It returns zero if
// logID differs from the recorded ID of that child's log.
func readCommittedPosition(l *ledger.Handle, child identity.Site, logID []byte) (through uint64, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		if b == nil {
			return nil
		}
		committed, err := committedPositionOf(b, child)
		if err == nil && bytes.Equal(committed.GetLog(), logID) {
			through = committed.GetThrough()
		}
		return err
	})
	return through, err
}

// readHelloState returns the contents of the hello with which site opens a session to its parent. These are the
// versions that site holds of documents issued by sites above, the ID of its change log, and the number of the last
// change in that log.
func readHelloState(
	l *ledger.Handle, tree *topology.Lineage, site identity.Site,
) (have []*wire.DocumentVersion, logID [16]byte, last uint64, err error) {
	err = l.View(func(b *bbolt.Bucket) error {
		docs, err := Documents(b)
		if err != nil || b == nil {
			return err
		}
		for _, d := range docs {
			if h := d.GetHeader(); tree.Above(toSite(h.GetIssuer()), site) {
				have = append(have, VersionOf(h))
			}
		}
		logID, last, err = changeLogOf(b)
		return err
	})
	return have, logID, last, err
}

// reportBytesMax limits a report's size so that it fits in a frame.
const reportBytesMax = 256 << 10

// readChanges builds a report of the state changes that follow position after, and returns the position of the last
// change that it covers. It includes only states of documents issued by sites above, because reports are meant for the
// issuers.
func readChanges(
	l *ledger.Handle, sealer Sealer, tree *topology.Lineage, site identity.Site, after uint64,
) (*wire.StateReport, uint64, error) {
	report := &wire.StateReport{}
	through := after
	err := l.View(func(b *bbolt.Bucket) error {
		list, lastExamined, err := changesAfter(b, after, wire.ReportStatesMax)
		if err != nil || b == nil {
			return err
		}
		logID, _, err := changeLogOf(b)
		if err != nil {
			return err
		}
		report.Log = logID[:]
		size := 0
		for _, stored := range list {
			if !tree.Above(toSite(stored.GetState().GetIssuer()), site) {
				through = stored.GetChange()
				continue
			}
			// openState decrypts the stored state.
			state, err := openState(sealer, stored)
			if err != nil {
				return err
			}
			size += proto.Size(state)
			// The report is full, so it ends before this state. It always holds at least one state, so that reporting
			// makes progress.
			if size > reportBytesMax && len(report.GetStates()) > 0 {
				report.Through = through
				return nil
			}
			report.States = append(report.States, state)
			through = stored.GetChange()
		}
		// All states fit, so the report covers every change that changesAfter examined.
		through = lastExamined
		report.Through = through
		return nil
	})
	return report, through, err
}

// checkNewest fails with CodeConflict unless version is the newest stored version. Zero means that none may exist.
func checkNewest(l *ledger.Handle, key Key, version uint64) error {
	return l.View(func(b *bbolt.Bucket) error {
		d, err := Newest(b, key)
		if newest := d.GetHeader().GetVersion(); err == nil && newest != version {
			return wire.Refuse(wire.CodeConflict,
				"%s is at version %d, and this change was made from %d: look at what came since", key, newest, version)
		}
		return err
	})
}

// readVersions returns the stored versions of a document, oldest first.
func readVersions(l *ledger.Handle, key Key) (versions []*wire.StoredDocument, _ error) {
	err := l.View(func(b *bbolt.Bucket) (err error) {
		versions, err = versionsOf(b, key)
		return err
	})
	return versions, err
}
