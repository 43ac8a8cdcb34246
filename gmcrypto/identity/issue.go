package identity

import (
	"crypto/rand"
	"errors"
	"fmt"
	"math/big"
	"net/url"
	"time"

	"fengsui/gmcrypto"

	"github.com/emmansun/gmsm/smx509"
)

// enrolmentValidity is nominal. The validity period of an enrolment certificate is not checked, because the peer's
// clock may be wrong and the certificate grants no right that could expire.
const enrolmentValidity = 30 * 24 * time.Hour

// NewRoot makes the self-signed certificate of the topmost site's authority. name
// is the human name, and may be empty. valid must be positive.
func NewRoot(
	key *gmcrypto.PrivateKey, site Site, name string, from time.Time, valid time.Duration,
) (*Certificate, error) {
	sub := subject{role: RoleSite, site: site}
	template, err := newTemplate(sub, name, key.Public(), from, valid)
	if err != nil {
		return nil, fmt.Errorf("make root %s: %w", sub, err)
	}
	template.MaxPathLen = pathLengthMax
	return sign(template, template, key.Public(), key)
}

// IssueSite makes the certificate of an authority strictly below the issuing
// one. It ends no later than its issuer.
func IssueSite(
	ca *gmcrypto.PrivateKey,
	caCert *Certificate,
	child Site,
	name string,
	pub *gmcrypto.PublicKey,
	from time.Time,
	valid time.Duration,
) (*Certificate, error) {
	sub := subject{role: RoleSite, site: child}
	if err := checkIssuer(ca, caCert); err != nil {
		return nil, fmt.Errorf("issue %s: %w", sub, err)
	}
	if err := sub.check(); err != nil {
		return nil, fmt.Errorf("issue %s: %w", sub, err)
	}
	if !caCert.Site().Above(child) {
		return nil, fmt.Errorf("issue %s: %w: it is not below %s", sub, ErrLevel, caCert.Site())
	}
	if caCert.x.MaxPathLen == 0 {
		return nil, fmt.Errorf("issue %s: %w: %s allows none below", sub, ErrPathLength, caCert)
	}
	template, err := newTemplate(sub, name, pub, from, valid)
	if err != nil {
		return nil, fmt.Errorf("issue %s: %w", sub, err)
	}
	template.MaxPathLen = caCert.x.MaxPathLen - 1
	template.MaxPathLenZero = template.MaxPathLen == 0
	return issue(template, caCert, pub, ca)
}

// IssueNode makes the certificate of a node of the issuing authority's own site.
// It ends no later than its issuer.
func IssueNode(
	ca *gmcrypto.PrivateKey,
	caCert *Certificate,
	node string,
	pub *gmcrypto.PublicKey,
	from time.Time,
	valid time.Duration,
) (*Certificate, error) {
	if err := checkIssuer(ca, caCert); err != nil {
		return nil, fmt.Errorf("issue node %q: %w", node, err)
	}
	sub := subject{role: RoleNode, site: caCert.Site(), node: node}
	template, err := newTemplate(sub, "", pub, from, valid)
	if err != nil {
		return nil, fmt.Errorf("issue %s: %w", sub, err)
	}
	return issue(template, caCert, pub, ca)
}

// NewEnrolmentCertificate creates the self-signed certificate with which an enrolling peer proves possession of its
// key. The site and node name in it are unproven claims.
func NewEnrolmentCertificate(key *gmcrypto.PrivateKey, site Site, node string, from time.Time) (*Certificate, error) {
	sub := subject{role: RoleEnrolling, site: site, node: node}
	template, err := newTemplate(sub, "", key.Public(), from, enrolmentValidity)
	if err != nil {
		return nil, fmt.Errorf("make %s: %w", sub, err)
	}
	return sign(template, template, key.Public(), key)
}

func checkIssuer(ca *gmcrypto.PrivateKey, caCert *Certificate) error {
	switch {
	case ca == nil || caCert == nil:
		return errors.New("no issuing authority")
	case caCert.Role() != RoleSite:
		return fmt.Errorf("%w: %s is not an authority", ErrKeyUsage, caCert)
	case !ca.Public().Equal(caCert.PublicKey()):
		return fmt.Errorf("the key does not belong to %s", caCert)
	}
	return nil
}

func newTemplate(
	sub subject, display string, pub *gmcrypto.PublicKey, from time.Time, valid time.Duration,
) (*smx509.Certificate, error) {
	if err := sub.check(); err != nil {
		return nil, err
	}
	if err := checkDisplayName(display); err != nil {
		return nil, err
	}
	if pub == nil {
		return nil, errors.New("no public key")
	}
	if valid < time.Second {
		return nil, fmt.Errorf("validity of %v is not positive", valid)
	}
	serial := make([]byte, 16)
	if _, err := rand.Read(serial); err != nil {
		return nil, fmt.Errorf("generate serial number: %w", err)
	}
	serial[0] = serial[0]&0x7f | 0x40 // positive, and of fixed length
	from = from.UTC().Truncate(time.Second)
	template := &smx509.Certificate{
		SerialNumber:          new(big.Int).SetBytes(serial),
		Subject:               sub.name(display),
		NotBefore:             from,
		NotAfter:              from.Add(valid).Truncate(time.Second),
		BasicConstraintsValid: true,
		MaxPathLen:            -1,
		KeyUsage:              usageNode,
		SubjectKeyId:          keyID(pub),
		URIs:                  []*url.URL{sub.uri()},
		SignatureAlgorithm:    smx509.SM2WithSM3,
	}
	if sub.role == RoleSite {
		template.IsCA = true
		template.KeyUsage = usageSite
	}
	return template, nil
}

func issue(
	template *smx509.Certificate, caCert *Certificate, pub *gmcrypto.PublicKey, ca *gmcrypto.PrivateKey,
) (*Certificate, error) {
	if end := caCert.NotAfter(); template.NotAfter.After(end) {
		template.NotAfter = end
	}
	if !template.NotBefore.Before(template.NotAfter) {
		return nil, fmt.Errorf("issue %s: %w: the authority ends at %s", template.URIs[0], ErrExpired,
			caCert.NotAfter().Format(time.RFC3339))
	}
	return sign(template, caCert.x, pub, ca)
}

// sign creates the certificate, then parses and verifies it, so that a faulty signature is never released and every
// issued certificate fits the profile.
func sign(template, parent *smx509.Certificate, pub *gmcrypto.PublicKey, ca *gmcrypto.PrivateKey) (*Certificate, error) {
	der, err := smx509.CreateCertificate(rand.Reader, template, parent, pub.SM2(), ca.CertificateSigner())
	if err != nil {
		return nil, fmt.Errorf("sign %s: %w", template.URIs[0], err)
	}
	c, err := ParseDER(der)
	if err != nil {
		return nil, fmt.Errorf("sign %s: %w", template.URIs[0], err)
	}
	signer := parent
	if parent == template {
		signer = c.x
	}
	if err := signer.CheckSignature(smx509.SM2WithSM3, c.x.RawTBSCertificate, c.x.Signature); err != nil {
		return nil, fmt.Errorf("sign %s: %w", template.URIs[0], ErrSignature)
	}
	return c, nil
}
