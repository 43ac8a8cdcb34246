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

// FactorCertificate is an SM2 certificate, usually on a USB key, whose private key the browser has proved to hold in
// the TLCP handshake.
//
// A certificate is trusted because exactly these bytes were bound to the account, not because of its issuer or subject.
// A county therefore needs no connection to a CA, and unbinding revokes a certificate immediately. A certificate does
// not unlock a locked session, because the connection keeps presenting it after the user has walked away.
const FactorCertificate = "certificate"

// BindCertificate adds the client certificate of a user's connection as one of the user's second factors. It returns
// new recovery codes if the account has none.
func (svc *Service) BindCertificate(
	ctx context.Context, s *Session, name string, cert *tlcp.Certificate,
) (recovery []string, err error) {
	if !cert.ValidAt(time.Now()) {
		return nil, invalidf("the certificate is not valid now: its end is %s",
			beijing.Format(cert.NotAfter(), time.DateOnly))
	}
	digest := certificateDigest(cert)
	const lastStep = 0 // unlike other factors, a certificate has no time step or signature counter
	return svc.bindFactor(ctx, s, FactorCertificate, name, digest[:], lastStep)
}

// AnswerCertificate performs the second step of a login with the connection's client certificate.
func (svc *Service) AnswerCertificate(
	ctx context.Context, ticket string, cert *tlcp.Certificate, from netip.Addr,
) (LoginResult, error) {
	digest := certificateDigest(cert)
	// The callback returns the kind of factor that it has verified, or "" to reject the certificate.
	return svc.finishLogin(ctx, ticket, from, func(_ context.Context, a *storedAccount, now time.Time) (string, error) {
		bound, err := svc.factors(a, FactorCertificate)
		if !cert.ValidAt(now) ||
			!slices.ContainsFunc(bound, func(f storedFactor) bool { return bytes.Equal(f.Secret, digest[:]) }) {
			return "", err
		}
		return FactorCertificate, nil
	})
}

// GrantCertificate is like MakeToken, for a program that authenticates with a certificate that the site has just issued
// instead of a secret. The grant is listed and revoked like a token.
func (svc *Service) GrantCertificate(
	ctx context.Context, user uint32, name string, rights []Right, c *tlcp.Certificate,
) error {
	return svc.createToken(ctx, certificateDigest(c), tokenRecord{
		User:        user,
		Name:        name,
		Rights:      rights,
		Until:       c.NotAfter().UnixNano(),
		Certificate: true,
	})
}

// CertificateSession returns the session of a program that was granted a certificate. A certificate that is only a
// second factor gives no session by itself.
func (svc *Service) CertificateSession(cert *tlcp.Certificate) (*Session, error) {
	return svc.tokenSession(certificateDigest(cert))
}

// certificateDigest hashes a certificate with a prefix that no token has. A certificate is public, so it must not be
// usable as a bearer token.
func certificateDigest(c *tlcp.Certificate) [32]byte {
	return gmcrypto.SM3([]byte("certificate "), c.Raw())
}

// credentialKind returns how the program authenticates: with a certificate or a token.
func (t *tokenRecord) credentialKind() string {
	if t.Certificate {
		return FactorCertificate
	}
	return "token"
}
