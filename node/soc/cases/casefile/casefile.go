// Package casefile reads and writes the export file of a case. The exporting site signs the file, and so attests that
// it reflects the site's ledger. Each receipt in the file is also signed by the site that issued the receipt. The file
// does not state whether deadlines were met, because any reader can compute that from the [cases.Export].
//
// Without the exporting site's key, one can add members beside "case", which [Open] ignores, and change nothing else.
// The exporting site can change or omit everything but the content of other sites' receipts. Anybody can sign a file
// under a root of their own.
//
// Concurrency: the package has no state.
package casefile

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user/assertion"
	"fengsui/node/soc/cases"
)

// BytesMax is the maximum size of an export file.
const BytesMax = 64 << 20

const (
	exportLabel  gmcrypto.Label = "fengsui case dossier v1"
	receiptLabel gmcrypto.Label = "fengsui report receipt v1"
)

// envelope is a signature with the signer's certificate chain. For an export, Case holds the signed JSON. For a
// receipt, Case is empty.
type envelope struct {
	Case      json.RawMessage `json:"case,omitempty"`
	Chain     [][]byte        `json:"chain"`
	Signature []byte          `json:"signature"`
}

// Seal signs an export and returns the content of its file.
func Seal(export *cases.Export, site assertion.Signer) (file []byte, err error) {
	e := envelope{Chain: site.Chain()}
	e.Case, err = json.Marshal(export)
	if err == nil {
		e.Signature, err = site.Sign(exportLabel, e.Case)
	}
	if err != nil {
		return nil, fmt.Errorf("sign the export of %s: %w", export.Number, err)
	}
	return json.Marshal(e)
}

// SignReceipt returns the site's signature of a receipt, in the form that Open verifies.
func SignReceipt(receipt []byte, site assertion.Signer) ([]byte, error) {
	signature, err := site.Sign(receiptLabel, receipt)
	if err != nil {
		return nil, fmt.Errorf("sign a receipt: %w", err)
	}
	return json.Marshal(envelope{Chain: site.Chain(), Signature: signature})
}

// Open verifies a file against the root certificate that it contains, and returns that root's fingerprint. The caller
// must check that it is the expected root of trust.
func Open(file []byte) (export *cases.Export, root gmcrypto.Fingerprint, err error) {
	var e envelope
	if json.Unmarshal(file, &e) != nil || json.Unmarshal(e.Case, &export) != nil || export == nil {
		return nil, root, errors.New("this is not a case export, or it is incomplete")
	}
	roots, err := e.verify(exportLabel, e.Case, export.Site, export.At)
	if err != nil {
		return nil, root, err
	}
	if err := export.CheckReceipts(func(by identity.Site, at time.Time, text, signedReceipt []byte) error {
		var receipt envelope
		if json.Unmarshal(signedReceipt, &receipt) != nil {
			return fmt.Errorf("site %.12q has not signed it", by)
		}
		receiptRoots, err := receipt.verify(receiptLabel, text, by, at)
		// The receipt's root must be the exporting site's current root, or one of its earlier roots.
		if err == nil && !slices.Contains(roots, receiptRoots[0]) {
			err = fmt.Errorf("site %.12q has signed it in another tree", by)
		}
		return err
	}); err != nil {
		return nil, root, err
	}
	return export, roots[0], nil
}

// verify checks the signature, and returns the signer's root of trust followed by the earlier roots that it replaced.
func (e *envelope) verify(
	label gmcrypto.Label, text []byte, site identity.Site, at time.Time,
) (roots []gmcrypto.Fingerprint, err error) {
	if len(e.Chain) == 0 || len(e.Chain) > identity.ChainMax {
		return nil, fmt.Errorf("site %.12q has not signed it", site)
	}
	chain := make([]*identity.Certificate, len(e.Chain))
	for i, der := range e.Chain {
		chain[i], err = identity.ParseDER(der)
		if err != nil {
			return nil, fmt.Errorf("read who has signed it: %w", err)
		}
		// A chain ends with the certificates of the root site: its current root, then its earlier ones. Discard the
		// collected fingerprints whenever the site changes, so that only those of the root site remain.
		if i > 0 && chain[i].Site() != chain[i-1].Site() {
			roots = nil
		}
		roots = append(roots, chain[i].Fingerprint())
	}
	signer, err := identity.NewPinned(roots[0]).Verify(chain, at)
	if err != nil {
		return nil, fmt.Errorf("read who has signed it: %w", err)
	}
	var verifier crosscheck.Verifier
	err = verifier.Verify(signer, label, text, e.Signature)
	if errors.Is(err, crosscheck.ErrDisagreement) {
		return nil, err
	}
	if signer.Role != identity.RoleSite || signer.Site != site || err != nil {
		return nil, fmt.Errorf("it was changed after site %.12q exported it", site)
	}
	// Keep only the roots against which the chain verifies, even if they have expired. An attacker could have appended
	// any certificate to the chain.
	return slices.DeleteFunc(roots, func(fingerprint gmcrypto.Fingerprint) bool {
		peer, err := identity.NewPinned(fingerprint).Verify(chain, at)
		isRejected := err != nil && !errors.Is(err, identity.ErrExpired)
		return isRejected || verifier.ConfirmChain(peer) != nil
	}), nil
}
