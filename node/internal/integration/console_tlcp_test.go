package integration

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tjfoc/gmsm/gmtls"
	gmx509 "github.com/tjfoc/gmsm/x509"

	"fengsui/gmcrypto/tlcp"
)

// The settings reach the handshake, as a client with none of our code sees it.
func TestTLCPAsksForCertificatesAsConfigured(t *testing.T) {
	t.Parallel()
	authority := sure(tlcp.NewRoot(x509.Certificate{Subject: pkix.Name{CommonName: "广东省电子政务 CA"}})).Certificate
	file := filepath.Join(t.TempDir(), "authorities.pem")
	sure(0, os.WriteFile(file, authority.PEM(), 0o600))
	for name, c := range map[string]struct {
		skip        bool
		authorities string
		named       [][]byte
	}{
		"default": {},
		"skipped": {skip: true},
		"named":   {authorities: file, named: [][]byte{sure(gmx509.ParseCertificate(authority.Raw())).RawSubject}},
	} {
		t.Run(name, func(t *testing.T) {
			p := planPortal(newWorld(t))
			p.cfg.Console.SkipClientCertificates, p.cfg.Console.ClientAuthorities = c.skip, c.authorities
			p.start()
			roots := gmx509.NewCertPool()
			roots.AppendCertsFromPEM([]byte(p.opened().roots.SM2))
			var request *gmtls.CertificateRequestInfo
			conn, err := gmtls.Dial("tcp", strings.TrimPrefix(p.url, "https://"), &gmtls.Config{
				GMSupport: &gmtls.GMSupport{}, RootCAs: roots, ServerName: "127.0.0.1",
				GetClientCertificate: func(r *gmtls.CertificateRequestInfo) (*gmtls.Certificate, error) {
					request = r
					return &gmtls.Certificate{}, nil
				},
			})
			p.check(err)
			p.check(conn.Close())
			if (request == nil) != c.skip ||
				request != nil && !slices.EqualFunc(request.AcceptableCAs, c.named, bytes.Equal) {
				t.Errorf("the request: %+v", request)
			}
		})
	}

	p := planPortal(newWorld(t))
	sure(0, os.WriteFile(file, bytes.Repeat(authority.PEM(), 300), 0o600))
	p.cfg.Console.ClientAuthorities = file
	n, err := run(p.cfg)
	if err == nil {
		p.check(n.Stop())
	}
	if err == nil || !strings.Contains(err.Error(), "console.tlcp_client_authorities: only the first") {
		t.Errorf("with 300 authorities: %v", err)
	}
}
