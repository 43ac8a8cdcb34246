package tlcp

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"slices"

	"github.com/emmansun/gmsm/smx509"
)

var (
	oidSubjectKeyID   = asn1.ObjectIdentifier{2, 5, 29, 14}
	oidAuthorityKeyID = asn1.ObjectIdentifier{2, 5, 29, 35}
)

// convertTemplate returns a template of the standard library as one of smx509, whose types differ. It encodes a draft
// with a throwaway key, so that every field carries over.
func convertTemplate(template x509.Certificate) (*smx509.Certificate, error) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template.SignatureAlgorithm = x509.PureEd25519
	template.PublicKey = nil
	der, err := x509.CreateCertificate(rand.Reader, &template, &template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	draft, err := smx509.ParseCertificate(der)
	if err != nil {
		return nil, err
	}
	draft.SignatureAlgorithm = smx509.SM2WithSM3
	draft.PublicKey = nil
	draft.SubjectKeyId = template.SubjectKeyId
	draft.ExtraExtensions = slices.DeleteFunc(draft.Extensions, func(e pkix.Extension) bool {
		return e.Id.Equal(oidSubjectKeyID) || e.Id.Equal(oidAuthorityKeyID)
	})
	return draft, nil
}
