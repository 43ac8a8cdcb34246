package issue

import (
	"bytes"
	"fmt"
	"strings"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/blob"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
)

// Store gives access to a site's documents (versioned policies). They are kept in the ledger, the site's replicated
// database, and Sealer decrypts their bodies. Each method reads in one transaction.
type Store struct {
	Ledger *ledger.Handle
	Sealer Sealer
}

// Documents returns the newest version of every document.
func (s Store) Documents() ([]*wire.StoredDocument, error) { return readDocuments(s.Ledger) }

// Body decrypts the body of a version. It returns an empty body if d is nil.
func (s Store) Body(d *wire.StoredDocument) ([]byte, error) { return readBody(s.Ledger, s.Sealer, d) }

// Highest returns the highest version of a document that is stored here or was reported by a site below.
func (s Store) Highest(key Key) (uint64, error) { return readHighest(s.Ledger, key) }

// States returns the state of a document at every known site and node.
func (s Store) States(key Key) (list []*wire.DocumentState, err error) {
	err = s.Ledger.View(func(b *bbolt.Bucket) error {
		list, err = States(b, s.Sealer, key)
		return err
	})
	return list, err
}

// DocumentInfo returns a document's versions, the progress of its roll-out to the sites below, and its hold. A hold
// pins the document to one version at this site. The result has no versions if the document does not exist.
func (s Store) DocumentInfo(key Key) (d *DocumentInfo, err error) {
	err = s.Ledger.View(func(b *bbolt.Bucket) error {
		d, err = s.readInfo(b, key)
		return err
	})
	return d, err
}

func (s Store) readInfo(b *bbolt.Bucket, key Key) (d *DocumentInfo, err error) {
	d = &DocumentInfo{Progress: &wire.Progress{}}
	d.Versions, err = History(b, key)
	if err != nil {
		return nil, err
	}
	if version, sealedReason, held := holdOf(b, key); held {
		reason, err := s.Sealer.Open(nil, sealedReason, holdKey(key))
		if err != nil {
			return nil, fmt.Errorf("decrypting the reason for holding %s: %w", key, err)
		}
		d.Hold = &Hold{version, string(reason)}
	}
	// Roll-out progress is stored as a separate document whose kind has ProgressPrefix.
	progress, err := Newest(b, Key{key.Issuer, ProgressPrefix + key.Kind, key.Name})
	if err != nil {
		return nil, err
	}
	d.ProgressVersion = progress.GetHeader().GetVersion()
	// If there is no progress document, the body is empty. A read error is returned at the end, together with d.
	body, err := Body(b, s.Sealer, progress)
	if proto.Unmarshal(body, d.Progress) != nil {
		// Treat undecodable progress as none, so that it neither advances the roll-out nor fails the read of other
		// documents.
		d.Progress.Reset()
	}
	return d, err
}

// EvaluateTerms returns a Standing for every document whose kind is wanted. A document's terms are the issuer's
// conditions on where and when a version is in force. place gives the site and the time for which to evaluate them. A
// Standing lists the versions that may be enforced there and then.
func (s Store) EvaluateTerms(place Place, wanted func(kind string) bool) (all []Standing, err error) {
	err = s.Ledger.View(func(b *bbolt.Bucket) error {
		for _, key := range documentKeys(b) {
			if !wanted(key.Kind) {
				continue
			}
			d, err := s.readInfo(b, key)
			if err != nil {
				return err
			}
			states, err := listBareStates(b, key, place.Site)
			if err != nil {
				return err
			}
			standing := d.standingAt(place)
			for _, state := range states {
				standing.Reported = max(standing.Reported, versionInForce(state))
			}
			all = append(all, standing)
		}
		return nil
	})
	// If a document is marked as a default, a document of the same kind and name overrides it, provided that its issuer
	// is nearer in the site tree.
	applyOverrides(all, place.Tree)
	return all, err
}

// documentKeys lists the documents without decoding any.
func documentKeys(b *bbolt.Bucket) (list []Key) {
	cur := b.Cursor()
	// After the prefix, a key holds the issuer, kind and name, each ended by a zero byte, and an 8-byte version.
	for k, _ := cur.Seek([]byte{prefixDocument}); len(k) > 8 && k[0] == prefixDocument; {
		parts := strings.SplitN(string(k[1:]), "\x00", 4)
		list = append(list, Key{toSite(parts[0]), parts[1], parts[2]})
		// A document may have many versions. Raising the name's terminator gives a key past all of them.
		next := bytes.Clone(k[:len(k)-8])
		next[len(next)-1] = 1
		k, _ = cur.Seek(next)
	}
	return list
}

// FindBody returns the body with the digest and size in ref, from any stored version of any document, or nil if there
// is none.
func (s Store) FindBody(ref blob.Ref) (body []byte) {
	// Only large bodies are transferred between sites by digest, as blobs. A small body is never returned. Otherwise a
	// child site could guess the content of a short list that is meant for other sites, and confirm the guess by
	// requesting its digest.
	if ref.Size <= wire.DocumentChunkBytes {
		return nil
	}
	_ = s.Ledger.View(func(b *bbolt.Bucket) error { // on an error, body is nil and the caller downloads it instead
		cur := b.Cursor()
		for k, v := cur.Seek([]byte{prefixDocument}); len(k) > 0 && k[0] == prefixDocument; k, v = cur.Next() {
			// Searching the encoded record for the digest avoids decoding every document.
			if !bytes.Contains(v, ref.Digest[:]) {
				continue
			}
			if d, err := parseDocument(v); err == nil && bodyRef(d.GetHeader()) == ref {
				body, err = Body(b, s.Sealer, d)
				return err
			}
		}
		return nil
	})
	return body
}

// Labels returns this site's labels, each with the codes of its sites. A label names a group of sites to which
// documents can be issued.
func (s Store) Labels() (labels map[string][]string, err error) {
	err = s.Ledger.View(func(b *bbolt.Bucket) error {
		labels = labelsOf(b)
		return nil
	})
	return labels, err
}
