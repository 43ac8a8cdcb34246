package user

import (
	"bytes"
	"context"
	"net/netip"
	"slices"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/tlcp"
	"fengsui/node/infra/beijing"
)

// FactorCertificate is an SM2 certificate, as a rule on a USB key, whose key a browser has proved to hold in the TLCP handshake.
//
// A certificate is believed because it was bound to the account, byte for byte, and not for its issuer or the name in it: so a county needs no line to an
// authority, and unbinding revokes at once. It does not open a locked session, since a connection goes on showing it when its owner has left the desk.
const FactorCertificate = "certificate"

// BindCertificate makes the certificate that somebody's connection shows one of their second factors.
func (svc *Service) BindCertificate(ctx context.Context, s *Session, name string, cert *tlcp.Certificate) (recovery []string, err error) {
	if !cert.ValidAt(time.Now()) {
		return nil, invalidf("the certificate is not valid now: its end is %s", beijing.Format(cert.NotAfter(), time.DateOnly))
	}
	digest := certificateDigest(cert)
	return svc.bindFactor(ctx, s, FactorCertificate, name, digest[:], 0)
}

// AnswerCertificate is the second step of a login, by the certificate that the connection shows.
func (svc *Service) AnswerCertificate(ctx context.Context, ticket string, cert *tlcp.Certificate, from netip.Addr) (LoginResult, error) {
	digest := certificateDigest(cert)
	return svc.finishLogin(ctx, ticket, from, func(_ context.Context, a *storedAccount, now time.Time) (string, error) {
		bound, err := svc.factors(a, FactorCertificate)
		if !cert.ValidAt(now) || !slices.ContainsFunc(bound, func(f storedFactor) bool { return bytes.Equal(f.Secret, digest[:]) }) {
			return "", err
		}
		return FactorCertificate, nil
	})
}

// GrantCertificate is MakeToken for a program that shows a certificate, which the site has just issued, instead of a secret. It is listed and ends like a token.
func (svc *Service) GrantCertificate(ctx context.Context, user uint32, name string, rights []Right, c *tlcp.Certificate) error {
	return svc.createToken(ctx, certificateDigest(c), tokenRecord{User: user, Name: name, Rights: rights, Until: c.NotAfter().UnixNano(), Certificate: true})
}

// CertificateSession returns the session of the program that was granted a certificate. One that is a second factor opens nothing by itself.
func (svc *Service) CertificateSession(cert *tlcp.Certificate) (*Session, error) {
	return svc.tokenSession(certificateDigest(cert))
}

// certificateDigest is not that of any token, for those begin otherwise: a certificate is public, and must be worth nothing as a bearer's secret.
func certificateDigest(c *tlcp.Certificate) [32]byte {
	return gmcrypto.SM3([]byte("certificate "), c.Raw())
}

// credentialKind says by what a program proves itself.
func (t *tokenRecord) credentialKind() string {
	if t.Certificate {
		return FactorCertificate
	}
	return "token"
}
