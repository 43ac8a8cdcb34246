package sharing

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// RecordType names the records of this package in the ledger.
const RecordType = "shared"

const (
	signatureLabel gmcrypto.Label = "fengsui shared intelligence v1"
	recordItemsMax                = 100
	bodyBytesMax                  = 48 << 10 // a new record is started before an item would exceed this
)

// statement is the signed content of a record. Origin is the site that shares the items and signs them. An item is one
// version of an indicator, or of a lesson from a closed incident.
type statement struct {
	Origin identity.Site     `json:"origin"`
	At     time.Time         `json:"at"`
	Items  []json.RawMessage `json:"items"`
}

// envelope is the payload of a record.
type envelope struct {
	Body      []byte   `json:"body"` // the exact bytes of the signed statement
	Signature []byte   `json:"signature"`
	Chain     [][]byte `json:"chain"`
}

// pack signs items, in as many records as they need.
func pack(origin identity.Site, signer journal.Signer, items []item) (records [][]byte, err error) {
	var statements []statement
	size := 0
	for _, it := range items {
		text, err := json.Marshal(it)
		if err != nil {
			return nil, fmt.Errorf("encode %s: %w", it.ID, err)
		}
		size += len(text)
		if len(statements) == 0 || size > bodyBytesMax || len(statements[len(statements)-1].Items) == recordItemsMax {
			statements = append(statements, statement{Origin: origin, At: time.Now().UTC()})
			size = len(text)
		}
		last := &statements[len(statements)-1]
		last.Items = append(last.Items, text)
	}
	for _, s := range statements {
		record, err := s.sign(signer)
		if err != nil {
			return nil, fmt.Errorf("sign shared intelligence: %w", err)
		}
		records = append(records, record)
	}
	return records, nil
}

func (s *statement) sign(signer journal.Signer) ([]byte, error) {
	body, err := json.Marshal(s)
	sum := gmcrypto.SM3(body)
	for err == nil {
		e := envelope{Body: body, Chain: signer.Chain()}
		e.Signature, err = signer.Sign(signatureLabel, sum[:])
		// The signature is used only if the certificate chain is still the same. Otherwise the key changed during
		// signing, and the loop signs again.
		if err == nil && slices.EqualFunc(e.Chain, signer.Chain(), bytes.Equal) {
			return json.Marshal(e)
		}
	}
	return nil, err
}

// unpack verifies that origin has signed a record, and returns its items without decoding them.
func unpack(origin identity.Site, trust journal.Verifier, record []byte) ([]json.RawMessage, error) {
	var e envelope
	var s statement
	if err := json.Unmarshal(record, &e); err != nil {
		return nil, fmt.Errorf("it is not signed: %w", err)
	}
	if err := json.Unmarshal(e.Body, &s); err != nil {
		return nil, fmt.Errorf("its body cannot be read: %w", err)
	}
	if len(e.Chain) > wire.ChainCertsMax || len(s.Items) > recordItemsMax {
		return nil, fmt.Errorf("it has %d certificates and %d items", len(e.Chain), len(s.Items))
	}
	chain := make([]*identity.Certificate, len(e.Chain))
	// Verify the chain as of the time of signing, but no earlier than the time from which all its certificates are
	// valid.
	at := s.At
	for i, der := range e.Chain {
		var err error
		chain[i], err = identity.ParseDER(der)
		if err != nil {
			return nil, fmt.Errorf("certificate %d: %w", i+1, err)
		}
		if from := chain[i].NotBefore(); from.After(at) { // possible if the origin's clock is behind its parent's
			at = from
		}
	}
	peer, err := trust.Verify(chain, at)
	if err != nil {
		return nil, fmt.Errorf("its certificates: %w", err)
	}
	if peer.Role != identity.RoleSite || peer.Site != origin || s.Origin != origin {
		return nil, fmt.Errorf("it is signed by %s, in the name of %.20s", peer, s.Origin)
	}
	sum := gmcrypto.SM3(e.Body)
	if err := peer.Key.Verify(signatureLabel, sum[:], e.Signature); err != nil {
		return nil, fmt.Errorf("its signature: %w", err)
	}
	return s.Items, nil
}
