package ca

import (
	"crypto/x509"
	"encoding/json"
	"fmt"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/federation/ledger"
	"fengsui/gmcrypto/tlcp"
)

// These are the kinds of the commands that store a root CA certificate in the ledger, the site's replicated database.
// The roots sign the certificates that the site presents to browsers and log senders. The numbers are part of the file
// format.
const (
	KindRoot    uint16 = 520 // the P-256 root
	KindSM2Root uint16 = 521
)

// Kinds lists the table's command kinds.
func Kinds() []uint16 { return []uint16{KindRoot, KindSM2Root} }

var bucketKeys = map[uint16][]byte{KindRoot: []byte("root"), KindSM2Root: []byte("sm2")}

// root is a root certificate and its key, as stored in the ledger.
type root struct {
	Certificate []byte `json:"certificate"` // DER
	Key         []byte `json:"key"`         // encrypted

	notAfter time.Time
}

// isFresh reports whether the root remains valid for more than rootRenewBefore.
func (r *root) isFresh(now time.Time) bool { return now.Add(rootRenewBefore).Before(r.notAfter) }

// Table is the ledger table of the site's roots. All its state is in the bucket.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply stores a root unless the existing one is still fresh. If two nodes generate a root at the same time, the first
// wins.
func (*Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if bucketKeys[c.Kind] == nil || c.Version > 1 {
		return nil, fmt.Errorf("command kind %d, version %d, does not belong to authority: upgrade this node", c.Kind,
			c.Version)
	}
	if _, err := decodeRoot(c.Kind, c.Body); err != nil {
		return nil, fmt.Errorf("root command: %w", err)
	}
	if present, err := readRoot(tx.Bucket(), c.Kind); err == nil && present.isFresh(c.At) {
		return nil, nil
	}
	return nil, tx.Bucket().Put(bucketKeys[c.Kind], c.Body)
}

func readRoot(b *bbolt.Bucket, kind uint16) (*root, error) {
	v := b.Get(bucketKeys[kind])
	if v == nil {
		return nil, errNoRoot
	}
	return decodeRoot(kind, v)
}

func decodeRoot(kind uint16, v []byte) (*root, error) {
	var r root
	if err := json.Unmarshal(v, &r); err != nil {
		return nil, fmt.Errorf("read the site's root for browsers: %w", err)
	}
	if kind == KindSM2Root {
		c, err := tlcp.ParseCertificate(r.Certificate)
		if err != nil {
			return nil, err
		}
		r.notAfter = c.NotAfter()
		return &r, nil
	}
	c, err := x509.ParseCertificate(r.Certificate)
	if err != nil {
		return nil, err
	}
	r.notAfter = c.NotAfter
	return &r, nil
}

// Validity periods of certificates. Browsers refuse leaves that are valid for more than 398 days.
const (
	rootValidity    = 10 * 365 * 24 * time.Hour
	rootRenewBefore = 2 * 365 * 24 * time.Hour // a root that expires sooner is replaced
	leafValidity    = 90 * 24 * time.Hour
)
