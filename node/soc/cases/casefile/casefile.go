// Package casefile is the file in which a case leaves the program: its export, signed by the site that gave it out. No verdict is in it, since anybody can
// compute them (cases.Export.Evaluate). The signature is that site's word on what its ledger holds; each receipt in it is signed by the site that gave it.
//
// Concurrency: there is no state.
package casefile

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user/assertion"
	"fengsui/node/soc/cases"
)

// BytesMax bounds a file.
const BytesMax = 64 << 20

const (
	exportLabel  gmcrypto.Label = "fengsui case dossier v1"
	receiptLabel gmcrypto.Label = "fengsui report receipt v1"
)

type envelope struct {
	Case      json.RawMessage `json:"case,omitempty"`
	Chain     [][]byte        `json:"chain"`
	Signature []byte          `json:"signature"`
}

// Seal returns the file.
func Seal(x *cases.Export, site assertion.Signer) (file []byte, err error) {
	e := envelope{Chain: site.Chain()}
	if e.Case, err = json.Marshal(x); err == nil {
		e.Signature, err = site.Sign(exportLabel, e.Case)
	}
	if err != nil {
		return nil, fmt.Errorf("sign the export of %s: %w", x.Number, err)
	}
	return json.Marshal(e)
}

// SignReceipt returns a site's signature under a receipt, which Open checks.
func SignReceipt(receipt []byte, site assertion.Signer) ([]byte, error) {
	signature, err := site.Sign(receiptLabel, receipt)
	if err != nil {
		return nil, fmt.Errorf("sign a receipt: %w", err)
	}
	return json.Marshal(envelope{Chain: site.Chain(), Signature: signature})
}

// Open checks a file against the root that it brings, and returns that root's fingerprint: whether it is the tree's, the reader has to know.
func Open(file []byte) (x *cases.Export, root gmcrypto.Fingerprint, err error) {
	var e envelope
	if json.Unmarshal(file, &e) != nil || json.Unmarshal(e.Case, &x) != nil || x == nil {
		return nil, root, errors.New("this is no export of a case, or not the whole of one")
	}
	roots, err := e.verify(exportLabel, e.Case, x.Site, x.At)
	if err != nil {
		return nil, root, err
	}
	if err := x.CheckReceipts(func(by identity.Site, at time.Time, text, signedReceipt []byte) error {
		var v envelope
		if json.Unmarshal(signedReceipt, &v) != nil {
			return fmt.Errorf("site %.12q has not signed it", by)
		}
		theirs, err := v.verify(receiptLabel, text, by, at)
		if err == nil && !slices.Contains(roots, theirs[0]) {
			err = fmt.Errorf("site %.12q has signed it in another tree", by)
		}
		return err
	}); err != nil {
		return nil, root, err
	}
	return x, roots[0], nil
}

// verify returns the root that the signer stands under, and behind it those that it has succeeded.
func (e *envelope) verify(label gmcrypto.Label, text []byte, site identity.Site, at time.Time) (roots []gmcrypto.Fingerprint, err error) {
	if len(e.Chain) == 0 || len(e.Chain) > identity.ChainMax {
		return nil, fmt.Errorf("site %.12q has not signed it", site)
	}
	chain := make([]*identity.Certificate, len(e.Chain))
	for i, der := range e.Chain {
		if chain[i], err = identity.ParseDER(der); err != nil {
			return nil, fmt.Errorf("read who has signed it: %w", err)
		}
		if i > 0 && chain[i].Site() != chain[i-1].Site() {
			roots = nil
		}
		roots = append(roots, chain[i].Fingerprint())
	}
	signer, err := identity.NewPinned(roots[0]).Verify(chain, at)
	if err != nil {
		return nil, fmt.Errorf("read who has signed it: %w", err)
	}
	if signer.Role != identity.RoleSite || signer.Site != site || signer.Key.Verify(label, text, e.Signature) != nil {
		return nil, fmt.Errorf("it was changed after site %.12q gave it out", site)
	}
	return slices.DeleteFunc(roots, func(r gmcrypto.Fingerprint) bool { // anybody can append a certificate
		_, err := identity.NewPinned(r).Verify(chain, at)
		return err != nil && !errors.Is(err, identity.ErrExpired)
	}), nil
}
