package identity

import (
	"bytes"
	"crypto/ecdsa"
	"fmt"
	"time"

	"fengsui/gmcrypto"

	"github.com/emmansun/gmsm/smx509"
)

const (
	// ChainMax is the maximum number of certificates in a chain, including the root. It leaves space for two earlier
	// roots: when the root is rotated, the previous root signs the new one, so a peer that only knows an earlier root
	// can still verify the chain.
	ChainMax = 10
	// CertificateBytesMax is the maximum size of one certificate or certificate request.
	CertificateBytesMax = 8 << 10
)

// pathLengthMax is the path length constraint of a root: at most six levels of certificate authorities may follow it.
const pathLengthMax = 6

const (
	// Each site is a certificate authority, which signs for its nodes and for the sites below it. A node only signs
	// messages and takes part in key exchanges.
	usageSite = smx509.KeyUsageCertSign | smx509.KeyUsageCRLSign | smx509.KeyUsageDigitalSignature
	usageNode = smx509.KeyUsageDigitalSignature | smx509.KeyUsageKeyAgreement
)

// Certificate is an SM2 certificate that fits the profile of this package, that is, it has passed the checks in
// fromX509. It is immutable and safe to share.
type Certificate struct {
	x           *smx509.Certificate
	subject     subject
	displayName string
	key         *gmcrypto.PublicKey
	fingerprint gmcrypto.Fingerprint
}

// ParseDER reads one certificate of at most CertificateBytesMax bytes and checks
// that it fits the profile. It checks no signature and no time. Errors are
// ErrMalformed or ErrKeyUsage.
func ParseDER(der []byte) (*Certificate, error) {
	if len(der) > CertificateBytesMax {
		return nil, fmt.Errorf("%w: %d bytes, at most %d", ErrMalformed, len(der), CertificateBytesMax)
	}
	x, err := smx509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return fromX509(x)
}

// fromX509 checks a parsed certificate against the profile: its version, algorithms, serial number, extensions, names
// and key usage.
func fromX509(x *smx509.Certificate) (*Certificate, error) {
	pub, isEllipticKey := x.PublicKey.(*ecdsa.PublicKey)
	switch {
	case x.Version != 3:
		return nil, fmt.Errorf("%w: version %d, want 3", ErrMalformed, x.Version)
	case x.SignatureAlgorithm != smx509.SM2WithSM3:
		return nil, fmt.Errorf("%w: signature algorithm %v, want SM2 with SM3", ErrMalformed, x.SignatureAlgorithm)
	case !isEllipticKey:
		return nil, fmt.Errorf("%w: public key is %T, want SM2", ErrMalformed, x.PublicKey)
	case x.SerialNumber.Sign() <= 0 || len(x.SerialNumber.Bytes()) > serialBytesMax:
		return nil, fmt.Errorf("%w: serial number must be positive, at most %d bytes", ErrMalformed, serialBytesMax)
	case len(x.UnhandledCriticalExtensions) > 0:
		return nil, fmt.Errorf("%w: critical extension %v is not known here", ErrMalformed,
			x.UnhandledCriticalExtensions[0])
	case !x.NotBefore.Before(x.NotAfter):
		return nil, fmt.Errorf("%w: validity ends before it begins", ErrMalformed)
	}
	key, err := gmcrypto.FromECDSA(pub)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	sub, err := parseSubject(x.URIs, x.Extensions)
	if err != nil {
		return nil, err
	}
	if x.Subject.CommonName != sub.commonName() {
		return nil, fmt.Errorf("%w: common name %.80q differs from %s", ErrMalformed, x.Subject.CommonName, sub)
	}
	c := &Certificate{x: x, subject: sub, key: key, fingerprint: gmcrypto.SM3(x.Raw)}
	if len(x.Subject.Organization) > 0 {
		c.displayName = x.Subject.Organization[0]
	}
	if err := checkDisplayName(c.displayName); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	if err := c.checkUsage(); err != nil {
		return nil, err
	}
	return c, nil
}

// checkUsage checks the basic constraints, key usage and key identifier against the requirements of the certificate's
// role.
func (c *Certificate) checkUsage() error {
	x := c.x
	if !bytes.Equal(x.SubjectKeyId, keyID(c.key)) {
		return fmt.Errorf("%w: key identifier is not that of the key", ErrMalformed)
	}
	// The certificate belongs to a node, or to a peer that is enrolling and has no certificate from a site yet.
	if c.subject.role != RoleSite {
		if x.IsCA || !x.BasicConstraintsValid || x.KeyUsage != usageNode {
			return fmt.Errorf("%w: a %s must have key usage signature and key agreement, and not be an authority",
				ErrKeyUsage, c.subject.role)
		}
		if c.subject.role == RoleEnrolling && !bytes.Equal(x.RawIssuer, x.RawSubject) {
			return fmt.Errorf("%w: an enrolling peer must use a self-signed certificate", ErrMalformed)
		}
		return nil
	}
	if !x.IsCA || !x.BasicConstraintsValid || x.KeyUsage != usageSite {
		return fmt.Errorf("%w: a site must be an authority that signs certificates and documents", ErrKeyUsage)
	}
	pathLengthUnset := x.MaxPathLen < 0 || (x.MaxPathLen == 0 && !x.MaxPathLenZero)
	if pathLengthUnset || x.MaxPathLen > pathLengthMax {
		return fmt.Errorf("%w: a site must have a path length of 0 to %d", ErrMalformed, pathLengthMax)
	}
	return nil
}

// keyID is the subject key identifier: the first 20 bytes of the key's SM3.
func keyID(k *gmcrypto.PublicKey) []byte {
	f := k.Fingerprint()
	return f[:keyIdentifierLen]
}

// Raw returns a copy of the DER bytes.
func (c *Certificate) Raw() []byte { return bytes.Clone(c.x.Raw) }

// Site returns the site that the authority or node belongs to.
func (c *Certificate) Site() Site { return c.subject.site }

// Node is the node's name, empty for a site authority.
func (c *Certificate) Node() string { return c.subject.node }

// Role returns the certificate's role.
func (c *Certificate) Role() Role { return c.subject.role }

// Name is the human name of a site, such as 广东省; it may be empty.
func (c *Certificate) Name() string { return c.displayName }

// NotBefore is the first second of validity.
func (c *Certificate) NotBefore() time.Time { return c.x.NotBefore }

// NotAfter is the last second of validity.
func (c *Certificate) NotAfter() time.Time { return c.x.NotAfter }

// PublicKey is the certified key.
func (c *Certificate) PublicKey() *gmcrypto.PublicKey { return c.key }

// Fingerprint is the SM3 digest of the DER bytes.
func (c *Certificate) Fingerprint() gmcrypto.Fingerprint { return c.fingerprint }

// Equal reports whether both are the same certificate, byte for byte.
func (c *Certificate) Equal(other *Certificate) bool {
	return c != nil && other != nil && c.fingerprint == other.fingerprint
}

// String is the certificate's name, such as "fengsui:node:440106:n1".
func (c *Certificate) String() string {
	if c == nil {
		return "no certificate"
	}
	return c.subject.String()
}

// checkSignedBy verifies c's signature with parent's key.
func (c *Certificate) checkSignedBy(parent *Certificate) error {
	if err := c.x.CheckSignatureFrom(parent.x); err != nil {
		return ErrSignature
	}
	return nil
}
