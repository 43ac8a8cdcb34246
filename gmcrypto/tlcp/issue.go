package tlcp

import (
	"cmp"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"

	"github.com/emmansun/gmsm/smx509"

	"fengsui/gmcrypto"
)

// Root is an authority that certifies servers and clients. Templates supply the name, validity period and hosts; its
// methods set the key usage and serial number.
type Root Credential

// NewRoot generates a key and a self-signed certificate for it.
func NewRoot(template x509.Certificate) (*Root, error) {
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		return nil, err
	}
	template.IsCA = true
	template.BasicConstraintsValid = true
	template.MaxPathLenZero = true
	template.KeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign
	c, err := certify(&template, nil /* self-signed */, key.Public(), key)
	if err != nil {
		return nil, err
	}
	return &Root{Certificate: c, Key: key}, nil
}

// IssueServer generates and certifies a server's signing and encryption keys.
func (r *Root) IssueServer(template x509.Certificate) (*Identity, error) {
	var both [2]*Credential
	for i, usage := range []x509.KeyUsage{
		x509.KeyUsageDigitalSignature | x509.KeyUsageContentCommitment,
		x509.KeyUsageKeyEncipherment | x509.KeyUsageDataEncipherment | x509.KeyUsageKeyAgreement,
	} {
		key, err := gmcrypto.GenerateKey()
		if err != nil {
			return nil, err
		}
		template.KeyUsage = usage
		template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
		c, err := certify(&template, r.Certificate.x, key.Public(), r.Key)
		if err != nil {
			return nil, err
		}
		both[i] = &Credential{Certificate: c, Key: key}
	}
	return &Identity{Signing: both[0], Encryption: both[1]}, nil
}

// IssueClient certifies the key of a client.
func (r *Root) IssueClient(template x509.Certificate, key *gmcrypto.PublicKey) (*Certificate, error) {
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	return certify(&template, r.Certificate.x, key, r.Key)
}

func certify(
	template *x509.Certificate, issuer *smx509.Certificate, key *gmcrypto.PublicKey, issuerKey *gmcrypto.PrivateKey,
) (*Certificate, error) {
	// nil selects a random serial number
	template.SerialNumber = nil
	converted, err := convertTemplate(*template)
	if err != nil {
		return nil, fmt.Errorf("make an SM2 certificate for %q: %w", template.Subject.CommonName, err)
	}
	der, err := smx509.CreateCertificate(rand.Reader, converted, cmp.Or(issuer, converted), key.SM2(), issuerKey.CertificateSigner())
	if err != nil {
		return nil, fmt.Errorf("make an SM2 certificate for %q: %w", template.Subject.CommonName, err)
	}
	return ParseCertificate(der)
}

// NewRequest returns a PEM-encoded PKCS#10 request for a client certificate.
func NewRequest(key *gmcrypto.PrivateKey) ([]byte, error) {
	template := &smx509.CertificateRequest{
		Subject:            pkix.Name{CommonName: "client"},
		SignatureAlgorithm: smx509.SM2WithSM3,
	}
	der, err := smx509.CreateCertificateRequest(rand.Reader, template, key.CertificateSigner())
	if err != nil {
		return nil, fmt.Errorf("make a certificate request: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: pemRequest, Bytes: der}), nil
}

// ParseRequest verifies a request's proof of possession and returns its key. The name in the request is ignored,
// because the issuer decides whose key it is.
func ParseRequest(text []byte) (*gmcrypto.PublicKey, error) {
	block, _ := pem.Decode(text)
	if block == nil || block.Type != pemRequest {
		return nil, errors.New("read a certificate request: it is not PKCS#10 as PEM")
	}
	request, err := smx509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return nil, fmt.Errorf("read a certificate request: %w", err)
	}
	key, err := sm2Key(request.PublicKey)
	if err == nil {
		err = request.CheckSignature()
	}
	if err != nil {
		return nil, fmt.Errorf("check a certificate request: %w", err)
	}
	return key, nil
}
