package tlcp

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/emmansun/gmsm/sm2"
	"github.com/emmansun/gmsm/smx509"

	"fengsui/gmcrypto"
)

// ErrUntrusted means that none of the client's roots certifies the server for its name.
var ErrUntrusted = errors.New("the server's certificate is not trusted")

const (
	pemCertificate = "CERTIFICATE"
	pemRequest     = "CERTIFICATE REQUEST"
)

// Certificate is an immutable X.509 certificate for an SM2 key, issued by any authority. Fengsui's own certificates for
// sites and nodes have separate types in package identity.
type Certificate struct {
	x   *smx509.Certificate
	key *gmcrypto.PublicKey
}

// ParseCertificate parses a DER-encoded certificate. It checks neither the signature nor the validity period.
func ParseCertificate(der []byte) (*Certificate, error) {
	x, err := smx509.ParseCertificate(bytes.Clone(der))
	if err != nil {
		return nil, fmt.Errorf("read a certificate: %w", err)
	}
	key, err := sm2Key(x.PublicKey)
	if err != nil {
		return nil, fmt.Errorf("read the certificate of %.80q: %w", x.Subject.CommonName, err)
	}
	return &Certificate{x, key}, nil
}

var errNotSM2 = errors.New("its key is not an SM2 key")

func sm2Key(key any) (*gmcrypto.PublicKey, error) {
	point, ok := key.(*ecdsa.PublicKey)
	if !ok || point.Curve != sm2.P256() {
		return nil, errNotSM2
	}
	return gmcrypto.FromECDSA(point)
}

// ParsePEM parses the SM2 certificates in text, of which there must be at least one. It skips PEM blocks that are not
// certificates, such as keys. It also skips certificates for algorithms other than SM2.
func ParsePEM(text []byte) ([]*Certificate, error) {
	var list []*Certificate
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != pemCertificate {
			continue
		}
		switch c, err := ParseCertificate(block.Bytes); {
		case err == nil:
			list = append(list, c)
		case !errors.Is(err, errNotSM2):
			return nil, err
		}
	}
	if len(list) == 0 {
		return nil, errors.New("it holds no SM2 certificate as PEM")
	}
	return list, nil
}

// Raw returns a copy of the DER.
func (c *Certificate) Raw() []byte { return bytes.Clone(c.x.Raw) }

// PEM returns the certificate as text.
func (c *Certificate) PEM() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: pemCertificate, Bytes: c.x.Raw})
}

// Fingerprint is the SM3 digest of the DER.
func (c *Certificate) Fingerprint() gmcrypto.Fingerprint { return gmcrypto.SM3(c.x.Raw) }

// Name is the common name of the subject.
func (c *Certificate) Name() string { return c.x.Subject.CommonName }

// NotAfter is the last second of validity.
func (c *Certificate) NotAfter() time.Time { return c.x.NotAfter }

// ValidAt reports whether t is within the certificate's validity period.
func (c *Certificate) ValidAt(t time.Time) bool {
	return !t.Before(c.x.NotBefore) && !t.After(c.x.NotAfter)
}

// Signs reports whether the key usage permits signatures.
func (c *Certificate) Signs() bool { return c.allowsUsage(smx509.KeyUsageDigitalSignature) }

// Encrypts reports whether the key usage permits encipherment or key agreement.
func (c *Certificate) Encrypts() bool {
	return c.allowsUsage(smx509.KeyUsageKeyEncipherment | smx509.KeyUsageDataEncipherment | smx509.KeyUsageKeyAgreement)
}

// allowsUsage reports whether the certificate permits one of the usages. A certificate without a key usage permits all.
func (c *Certificate) allowsUsage(oneOf smx509.KeyUsage) bool {
	return c.x.KeyUsage == 0 || c.x.KeyUsage&oneOf != 0
}

func (c *Certificate) verify(message, signature []byte) error {
	switch {
	case !c.Signs():
		return failf(alertBadCertificate, "the certificate of %.80q is not one for signatures", c.Name())
	case !sm2.VerifyASN1WithSM2(c.key.SM2(), nil, message, signature):
		return failf(alertDecryptError, "the other end does not hold the key of %.80q", c.Name())
	}
	return nil
}

// verifyServerChain checks that a chain leads from the server certificate c to one of the roots.
func (c *Certificate) verifyServerChain(roots, issuers []*Certificate) error {
	pool := func(list []*Certificate) *smx509.CertPool {
		p := smx509.NewCertPool()
		for _, c := range list {
			p.AddCert(c.x)
		}
		return p
	}
	_, err := c.x.Verify(smx509.VerifyOptions{Roots: pool(roots), Intermediates: pool(issuers)})
	return err
}

// Credential is a certificate with its key.
type Credential struct {
	Certificate *Certificate
	Issuers     []*Certificate // intermediate certificates
	Key         *gmcrypto.PrivateKey
}

// LoadCredential loads a certificate followed by its issuers, and its key, from PEM files.
func LoadCredential(certificateFile, keyFile string, passphrase []byte) (*Credential, error) {
	text, err := os.ReadFile(certificateFile)
	if err != nil {
		return nil, fmt.Errorf("load certificate: %w", err)
	}
	chain, err := ParsePEM(text)
	if err != nil {
		return nil, fmt.Errorf("load certificate %s: %w", certificateFile, err)
	}
	key, err := gmcrypto.LoadKey(keyFile, passphrase)
	if err != nil {
		return nil, err
	}
	if !key.Public().Equal(chain[0].key) {
		return nil, fmt.Errorf("%s is not the key of %s", keyFile, certificateFile)
	}
	return &Credential{Certificate: chain[0], Issuers: chain[1:], Key: key}, nil
}

// sign signs message with SM2. An SM2 signature also covers a user ID, and TLCP requires the default ID that GB/T 35276
// defines.
func (c *Credential) sign(message []byte) ([]byte, error) {
	signature, err := c.Key.CertificateSigner().Sign(rand.Reader, message, sm2.DefaultSM2SignerOpts)
	if err != nil {
		return nil, failf(alertInternalError, "sign: %w", err)
	}
	return signature, nil
}
