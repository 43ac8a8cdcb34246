// Package signature creates and verifies personal signatures on documents.
//
// A signature has two parts: the person's own SM2 signature over the document's digest, and their site's
// countersignature, which attests that the key was theirs and that they were authorized at that time. Anyone who trusts
// the root certificate of the tree of sites can verify both, even after the person has left and the certificates have
// expired.
//
// Key storage and access control are left to package user. The package has no state.
package signature

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user/assertion"
)

const (
	personLabel           gmcrypto.Label = "fengsui personal signature v1"
	countersignatureLabel gmcrypto.Label = "fengsui signature witness v1"
)

// Statement identifies the document that a person signs, and the step of a case's workflow at which they sign it.
type Statement struct {
	Case     string               `json:"case"`
	Subject  string               `json:"subject,omitempty"` // the kind of document, such as "report"
	Step     string               `json:"step,omitempty"`
	Role     string               `json:"role,omitempty"`  // the role in which the person signs
	Level    string               `json:"level,omitempty"` // the case's level of severity
	Document gmcrypto.Fingerprint `json:"document"`
	Previous gmcrypto.Fingerprint `json:"previous,omitzero"` // Digest of the previous signature in a chain
}

// Claim is the signed data. Its JSON encoding is signed, so fields may only be added, and new fields must be omitted
// when empty.
type Claim struct {
	Statement
	Site identity.Site `json:"site"`
	Name string        `json:"name"` // account name
	// Full is the person's full name, and Unit is their department.
	Full string    `json:"full,omitempty"`
	Unit string    `json:"unit,omitempty"`
	At   time.Time `json:"at"`
	// Key is the person's public key.
	Key []byte `json:"key"`
}

// Signature is a Claim with its signatures. It contains personal data, so it must be encrypted before it is stored in
// the ledger, the site's replicated database.
type Signature struct {
	Claim
	Own     []byte   `json:"own"`     // the person's signature, made with Key
	Witness []byte   `json:"witness"` // the site's countersignature
	Chain   [][]byte `json:"chain"`   // the site's certificates
}

// Digest returns the SM3 hash of the claim's JSON encoding.
func (c *Claim) Digest() gmcrypto.Fingerprint {
	text, err := json.Marshal(c)
	if err != nil { // the time cannot be encoded as JSON, so the claim was never signed
		return gmcrypto.Fingerprint{}
	}
	return gmcrypto.SM3(text)
}

// Sign signs a claim with a person's key, and has their site countersign it.
func Sign(c Claim, key *gmcrypto.PrivateKey, site assertion.Signer) (s *Signature, err error) {
	c.Key = key.Public().Bytes()
	c.At = c.At.UTC()
	s, digest := &Signature{Claim: c, Chain: site.Chain()}, c.Digest()
	s.Own, err = key.Sign(personLabel, digest[:])
	if err != nil {
		return nil, fmt.Errorf("sign %s: %w", c.Case, err)
	}
	s.Witness, err = site.Sign(countersignatureLabel, digest[:])
	if err != nil {
		return nil, fmt.Errorf("witness a signature under %s: %w", c.Case, err)
	}
	return s, nil
}

// Verify checks both signatures and the site's certificate chain. The caller must check that the Statement refers to
// the expected document.
func (s *Signature) Verify(trust assertion.Trust) error {
	digest := s.Digest()
	key, err := gmcrypto.ParsePublicKey(s.Key)
	if err != nil || key.Verify(personLabel, digest[:], s.Own) != nil {
		return errors.New("this is not what the person signed")
	}
	chain := make([]*identity.Certificate, min(len(s.Chain), identity.ChainMax))
	for i := range chain {
		chain[i], err = identity.ParseDER(s.Chain[i])
		if err != nil {
			return fmt.Errorf("read the attester of a signature: %w", err)
		}
	}
	site, err := trust.Verify(chain, s.At)
	if err != nil {
		return fmt.Errorf("no site of this tree attests the signature: %w", err)
	}
	if site.Role != identity.RoleSite || site.Site != s.Site ||
		site.Key.Verify(countersignatureLabel, digest[:], s.Witness) != nil {
		return fmt.Errorf("site %.12q does not attest the signature", s.Site)
	}
	return nil
}

// Line formats the signature for a printed document, where it follows the name of its step.
func (c *Claim) Line(zone *time.Location) string {
	who := c.Full
	if who == "" {
		who = c.Name
	}
	return fmt.Sprintf("%s　%s　SM2 签名，密钥 %.8x", who, c.At.In(zone).Format("2006-01-02 15:04"), gmcrypto.SM3(c.Key))
}
