package ca

import (
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/tlcp"
)

// sm2KeyContext is the additional authenticated data with which the stored key of the SM2 root is encrypted. That root
// issues the site's certificates for TLCP, the Chinese counterpart of TLS (GB/T 38636-2020).
const sm2KeyContext = "fengsui TLCP root v1"

// tlcpKeyLifetime is how long a node uses its TLCP keys. TLCP has no forward secrecy, so the node limits the exposure
// by keeping the keys only in memory, and only for one day.
const tlcpKeyLifetime = 24 * time.Hour

// Identity returns the two SM2 certificates that this node currently presents over TLCP: one for signing and one for
// encryption.
func (a *Authority) Identity() (*tlcp.Identity, error) { return a.identityAt(time.Now()) }

func (a *Authority) identityAt(now time.Time) (*tlcp.Identity, error) {
	// If the organization has configured its own certificates, they are used instead of those that the site issues.
	if a.cfg.Own.SigningCertificate != "" {
		if own, _ := a.ownTLCP.reload(); own != nil {
			return own, nil
		}
	}
	a.sm2.Lock()
	defer a.sm2.Unlock()
	// Clients use the wall clock, so the age is computed without the monotonic reading.
	age := now.Round(0).Sub(a.sm2.generatedAt)
	if a.sm2.identity != nil && age >= 0 && age < tlcpKeyLifetime {
		return a.sm2.identity, nil
	}
	root, err := a.sm2Root(now)
	if err != nil {
		return nil, err
	}
	t := certTemplate("烽燧 "+a.cfg.Site, now, leafValidity)
	t.DNSNames, t.IPAddresses = hostNamesAndAddrs(a.cfg.Names)
	a.sm2.identity, err = root.IssueServer(*t)
	a.sm2.generatedAt = now
	return a.sm2.identity, err
}

// SM2Root returns the root certificate that TLCP clients install once, as PEM.
func (a *Authority) SM2Root() ([]byte, error) {
	root, err := a.sm2Root(time.Now())
	if err != nil {
		return nil, err
	}
	return root.Certificate.PEM(), nil
}

// IssueClient certifies a client's key. The certificate grants no access until it is bound to an account.
func (a *Authority) IssueClient(
	name string, key *gmcrypto.PublicKey, validity time.Duration,
) (*tlcp.Certificate, error) {
	now := time.Now()
	root, err := a.sm2Root(now)
	if err != nil {
		return nil, err
	}
	return root.IssueClient(*certTemplate(name, now, validity), key)
}

// sm2Root returns the site's SM2 root with its decrypted key. It generates a root if there is none, or if the stored
// one expires soon.
func (a *Authority) sm2Root(now time.Time) (*tlcp.Root, error) {
	der, plain, err := a.ensureRoot(KindSM2Root, sm2KeyContext, now, a.generateSM2Root)
	if err != nil {
		return nil, err
	}
	var root tlcp.Root
	root.Certificate, err = tlcp.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	root.Key, err = gmcrypto.ParseKey(plain, nil)
	return &root, err
}

func (a *Authority) generateSM2Root(now time.Time) (der, key []byte, err error) {
	root, err := tlcp.NewRoot(*certTemplate("烽燧 "+a.cfg.Site+" SM2 CA", now, rootValidity))
	if err != nil {
		return nil, nil, err
	}
	key, err = gmcrypto.MarshalKey(root.Key, nil)
	return root.Certificate.Raw(), key, err
}
