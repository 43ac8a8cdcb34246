// Package signaturetest lets tests sign as a site, or as a person of that site.
package signaturetest

import (
	"time"

	"fengsui/federation/link/linktest"
	"fengsui/gmcrypto"
	"fengsui/node/auth/user/signature"
)

// Site implements assertion.Signer with a test CA.
type Site struct{ CA *linktest.CA }

// Sign signs with the site's key.
func (s Site) Sign(l gmcrypto.Label, msg []byte) ([]byte, error) { return s.CA.Key.Sign(l, msg) }

// Chain returns the site's certificates.
func (s Site) Chain() (raw [][]byte) {
	for _, c := range s.CA.Chain {
		raw = append(raw, c.Raw())
	}
	return raw
}

// SignAsPerson signs a statement as the test user 许静, with a new key each time.
func (s Site) SignAsPerson(statement signature.Statement) (*signature.Signature, error) {
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		return nil, err
	}
	return signature.Sign(signature.Claim{
		Statement: statement,
		Site:      s.CA.Chain[0].Site(),
		Name:      "xu",
		Full:      "许静",
		At:        time.Now(),
	}, key, s)
}
