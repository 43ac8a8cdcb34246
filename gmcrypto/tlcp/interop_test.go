package tlcp

import (
	"crypto/cipher"
	"slices"
	"testing"

	"github.com/tjfoc/gmsm/gmtls"
	theirsm4 "github.com/tjfoc/gmsm/sm4"
	theirx509 "github.com/tjfoc/gmsm/x509"

	"fengsui/gmcrypto"
)

// theirs is the settings of the second implementation.
func (p *parties) theirs(own ...*Credential) *gmtls.Config {
	roots := theirx509.NewCertPool()
	roots.AppendCertsFromPEM(p.root.Certificate.PEM())
	cfg := &gmtls.Config{
		GMSupport:  &gmtls.GMSupport{},
		RootCAs:    roots,
		ClientCAs:  roots,
		ServerName: host,
		ClientAuth: gmtls.RequireAndVerifyClientCert,
	}
	for _, c := range own {
		key := must(theirx509.ReadPrivateKeyFromPem(must(gmcrypto.MarshalKey(c.Key, nil)), nil))
		cfg.Certificates = append(cfg.Certificates, gmtls.Certificate{
			Certificate: [][]byte{c.Certificate.Raw()},
			PrivateKey:  key,
		})
	}
	return cfg
}

func TestGmtlsAsClient(t *testing.T) {
	p := newParties()
	for _, own := range [][]*Credential{nil, {p.client.Credential}} {
		near, far := line(t)
		client := gmtls.Client(near, p.theirs(own...))
		done := make(chan error, 1)
		go func() { done <- client.Handshake() }()
		server, err := Server(t.Context(), far, p.server)
		if theirs := <-done; err != nil || theirs != nil {
			t.Fatalf("ours: %v; theirs: %v", err, theirs)
		}
		if (server.Peer() != nil) != (own != nil) {
			t.Errorf("%d certificates shown, and the peer is %v", len(own), server.Peer())
		}
		converse(t, client, server)
	}
}

func TestGmtlsAsServer(t *testing.T) {
	p := newParties()
	near, far := line(t)
	server := gmtls.Server(far, p.theirs(p.identity.Signing, p.identity.Encryption))
	done := make(chan error, 1)
	go func() { done <- server.Handshake() }()
	client, err := Client(t.Context(), near, p.client)
	if theirs := <-done; err != nil || theirs != nil {
		t.Fatalf("ours: %v; theirs: %v", err, theirs)
	}
	converse(t, client, server)
}

// gmtls has no GCM suite. So a record is taken apart by hand, with its SM4 and the GCM of the standard library.
func TestAGCMRecordByHand(t *testing.T) {
	block := prf([]byte("master"), "key expansion", []byte("serverclient"), 40)
	key, salt := block[:16], block[32:36]
	second := sealed(SuiteGCM, "one", "two")[5+8+3+16:]
	aead := must(cipher.NewGCM(must(theirsm4.NewCipher(key))))
	got, err := aead.Open(nil, slices.Concat(salt, second[5:13]), second[13:],
		[]byte{0, 0, 0, 0, 0, 0, 0, 1, 23, 1, 1, 0, 3})
	if err != nil || string(got) != "two" {
		t.Errorf("%q, %v", got, err)
	}
}
