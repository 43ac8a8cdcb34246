package protocol

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"time"

	"fengsui/cascade/blob"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// These are all the actions that a site can order: isolate the host from the network, release it again, upgrade a
// package, and install a signature library for the host's scanner. None carries a command to execute.
const (
	DoIsolate = "isolate"
	DoRelease = "release"
	DoPatch   = "patch"
	DoLibrary = "library"
)

// Samples lets the agent send programs that appear on the host to the site. The host's owner grants it with --allow,
// like the actions above, but it is never a value of Order.Action.
const Samples = "samples"

// IsolationMax is how long one order may isolate a host.
const IsolationMax = 7 * 24 * time.Hour

const orderLabel gmcrypto.Label = "host order v1"

// Order is an instruction for one host. It is valid for one check-in: a connection in which the host's agent sends a
// report with a nonce, and the site answers.
type Order struct {
	ID     string `json:"id"`
	Host   string `json:"host"`
	Nonce  string `json:"nonce"` // nonce of the report that it answers; prevents replay without relying on clocks
	Action string `json:"do"`

	Decided time.Time `json:"decided,omitzero"` // when the isolation that this order starts or ends was decided
	// Duration is the duration of an isolation, and Allow lists the networks that stay reachable during it.
	Duration time.Duration  `json:"for,omitempty"`
	Allow    []netip.Prefix `json:"allow,omitempty"`

	// Name, Version and File describe the package of DoPatch or the library of DoLibrary.
	Name    string   `json:"name,omitempty"`
	Version string   `json:"version,omitempty"`
	File    blob.Ref `json:"file,omitzero"`
}

// Signed is an order with its issuer's signature. The host stores it.
type Signed struct {
	Order     json.RawMessage `json:"order"`
	Signature []byte          `json:"signature"`
	Chain     string          `json:"chain"` // PEM
}

// Sign signs the order with a site's key. chain is the certificate chain of that key.
func (o *Order) Sign(key *gmcrypto.PrivateKey, chain []*identity.Certificate) (*Signed, error) {
	text, err := json.Marshal(o)
	if err != nil {
		return nil, err
	}
	signature, err := key.Sign(orderLabel, text)
	return &Signed{text, signature, string(identity.MarshalPEM(chain))}, err
}

// Open verifies and returns the order. It must be signed by the given site under the given root, and be addressed to
// host in answer to nonce.
func (s *Signed) Open(root gmcrypto.Fingerprint, site identity.Site, host, nonce string) (*Order, error) {
	chain, err := identity.ParsePEM([]byte(s.Chain))
	if err != nil {
		return nil, err
	}
	signer, err := identity.NewPinned(root).Verify(chain, time.Now())
	if err != nil {
		return nil, err
	}
	if signer.Role != identity.RoleSite || signer.Site != site {
		return nil, fmt.Errorf("%s has signed it, not the site %s", signer, site)
	}
	if err := signer.Key.Verify(orderLabel, s.Order, s.Signature); err != nil {
		return nil, err
	}
	var o Order
	if err := json.Unmarshal(s.Order, &o); err != nil {
		return nil, err
	}
	if o.Host != host || o.Nonce != nonce {
		return nil, fmt.Errorf("it was issued to %q, in another session", o.Host)
	}
	return &o, nil
}
