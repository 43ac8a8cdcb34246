package assertion

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/beijing"
)

const (
	// Prefix begins every encoded pass.
	Prefix = "fsp_"
	// TTL is how long a pass is valid, and also the maximum clock skew between the two sites.
	TTL = 5 * time.Minute

	label    gmcrypto.Label = "fengsui visitor pass v1"
	bytesMax                = 16 << 10
)

// Pass holds the signed claims with which a user of one site, From, logs in at a site below it, To. Name is the account
// name, and Unit is the person's department.
type Pass struct {
	From     identity.Site `json:"from"`
	To       identity.Site `json:"to"`
	Name     string        `json:"name"`
	FullName string        `json:"full,omitempty"`
	Unit     string        `json:"unit,omitempty"`
	Roles    []string      `json:"roles"` // held at the home site
	Issued   time.Time     `json:"issued"`
}

// Signer signs with a site's key.
type Signer interface {
	Sign(label gmcrypto.Label, msg []byte) ([]byte, error)
	Chain() [][]byte
}

// Trust verifies a certificate chain and returns its owner.
type Trust interface {
	Verify(chain []*identity.Certificate, now time.Time) (identity.Peer, error)
}

type envelope struct {
	Pass      []byte   `json:"pass"`
	Chain     [][]byte `json:"chain"`
	Signature []byte   `json:"signature"`
}

// Sign signs the pass and returns it as URL-safe text.
func (p *Pass) Sign(s Signer) (string, error) {
	body, err := json.Marshal(p)
	if err != nil {
		return "", fmt.Errorf("encode a pass: %w", err)
	}
	signature, err := s.Sign(label, body)
	if err != nil {
		return "", fmt.Errorf("sign a pass: %w", err)
	}
	encoded, err := json.Marshal(envelope{Pass: body, Chain: s.Chain(), Signature: signature})
	return Prefix + base64.RawURLEncoding.EncodeToString(encoded), err
}

var errMalformed = errors.New("the pass is malformed or incomplete")

// Verify decodes a pass, and checks that a site above this one has signed it for this site within TTL.
func Verify(text string, here identity.Site, tree *topology.Lineage, trust Trust, now time.Time) (*Pass, error) {
	text, ok := strings.CutPrefix(text, Prefix)
	if !ok || len(text) > bytesMax {
		return nil, errMalformed
	}
	var e envelope
	var p Pass
	encoded, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || json.Unmarshal(encoded, &e) != nil || json.Unmarshal(e.Pass, &p) != nil {
		return nil, errMalformed
	}
	chain := make([]*identity.Certificate, len(e.Chain))
	for i, der := range e.Chain {
		chain[i], err = identity.ParseDER(der)
		if err != nil {
			return nil, errMalformed
		}
	}
	signer, err := trust.Verify(chain, now)
	switch {
	case err != nil:
		return nil, fmt.Errorf("the pass does not belong to this site tree: %w", err)
	case signer.Role != identity.RoleSite || signer.Site != p.From || !tree.Above(p.From, here) ||
		signer.Key.Verify(label, e.Pass, e.Signature) != nil:
		return nil, errors.New("the pass is not signed by a site above this one")
	case p.To != here:
		return nil, fmt.Errorf("the pass is for %s, this is %s", p.To, here)
	case now.Sub(p.Issued).Abs() > TTL:
		return nil, fmt.Errorf("the pass was made at %s and is good for %v: fetch another", beijing.Stamp(p.Issued),
			TTL)
	}
	return &p, nil
}
