package user

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/gmcrypto/tlcp"
)

// certificate returns a new one that is good for an hour. All bear the same name.
func (s *site) certificate() *tlcp.Certificate {
	root, err := tlcp.NewRoot(x509.Certificate{
		Subject:   pkix.Name{CommonName: "li"},
		NotBefore: time.Now(),
		NotAfter:  time.Now().Add(time.Hour),
	})
	s.must(err)
	return root.Certificate
}

func TestACertificateIsASecondFactorAndNoFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, ctx := open(t), t.Context()
		token, lost, kept := s.hire("li", RoleDuty), s.certificate(), s.certificate()
		for _, c := range []*tlcp.Certificate{lost, kept} {
			_, err := s.BindCertificate(ctx, s.me(token), "UKey", c)
			s.must(err)
		}
		opens := func(c *tlcp.Certificate) bool {
			w, _ := s.AnswerCertificate(ctx, s.knock("li").Ticket, c, office)
			return w.Token != ""
		}
		if !opens(lost) || opens(s.certificate()) {
			t.Error("the bound one does not open, or another of its name does")
		}
		if _, err := s.CertificateSession(lost); err == nil {
			t.Error("it opens without the password")
		}
		s.must(s.UnbindFactor(ctx, s.me(token), s.me(token).Account.Factors[0].ID))
		if opens(lost) || !opens(kept) {
			t.Error("the revoked one opens, or the other does not")
		}
		if <-time.After(2 * time.Hour); opens(kept) {
			t.Error("it opens after its end")
		}
	})
}

func TestAProgramsCertificateIsNoSecretAndEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t)
		s.hire("li", RoleDuty)
		c := s.certificate()
		if s.GrantCertificate(t.Context(), 1, "laptop", []Right{RightAudit}, c) == nil {
			t.Error("a right that its owner has not was given")
		}
		if s.GrantCertificate(t.Context(), 1, "", []Right{RightViewSite}, c) == nil {
			t.Error("without a name it would pass for its owner")
		}
		s.must(s.GrantCertificate(t.Context(), 1, "laptop", []Right{RightViewSite}, c))
		if _, err := s.CertificateSession(c); err != nil || !s.ended("certificate "+string(c.Raw())) {
			t.Errorf("shown with its key: %v; or it opens as a bearer's secret", err)
		}
		<-time.After(2 * time.Hour)
		if _, err := s.CertificateSession(c); err == nil {
			t.Error("it opens after its end")
		}
	})
}
