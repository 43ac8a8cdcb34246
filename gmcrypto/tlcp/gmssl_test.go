package tlcp

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/emmansun/gmsm/sm2"
	"golang.org/x/crypto/cryptobyte"
)

// gmssl is a client that makes the checks of GmSSL 3.2's client (src/tlcp.c) where they go beyond those of Client.
type gmssl struct {
	*handshake
	cfg   ClientConfig
	suite Suite
}

// gmsslChainMax is the smallest buffer that a version of GmSSL 3 has for the server's certificates.
const gmsslChainMax = 2048

// record reads a record that must be one whole message, and leaves the message to be received.
func (g gmssl) record() (messageType, cryptobyte.String, error) {
	content, err := g.expectRecord(recordHandshake)
	if err != nil {
		return 0, nil, err
	}
	g.unread = bytes.Clone(content)
	var kind uint8
	var body cryptobyte.String
	if s := cryptobyte.String(g.unread); !s.ReadUint8(&kind) || !s.ReadUint24LengthPrefixed(&body) || !s.Empty() {
		return 0, nil, malformed("record: it is not one message")
	}
	return messageType(kind), body, nil
}

func (g gmssl) next(want messageType) (cryptobyte.String, error) {
	if _, _, err := g.record(); err != nil {
		return nil, err
	}
	return g.receive(want)
}

// hello offers the extensions of GmSSL, which refuses an answer with any that it has not offered.
func (g gmssl) hello() error {
	extension := func(number uint16, content []byte) []byte {
		return append(uint16Bytes(number), lengthPrefixed(2, content)...)
	}
	const serverName, supportedGroups, signatureAlgorithms, curveSM2, sm2WithSM3 = 0, 10, 13, 41, 0x0708
	g.clientRandom = helloRandom()
	g.send(typeClientHello, uint16Bytes(version), g.clientRandom, lengthPrefixed(1, nil),
		lengthPrefixed(2, uint16Bytes(uint16(g.suite))), lengthPrefixed(1, []byte{noCompression}),
		lengthPrefixed(2, slices.Concat(
			extension(serverName, lengthPrefixed(2, append([]byte{0}, lengthPrefixed(2, []byte(g.cfg.ServerName))...))),
			extension(supportedGroups, lengthPrefixed(2, uint16Bytes(curveSM2))),
			extension(signatureAlgorithms, lengthPrefixed(2, uint16Bytes(sm2WithSM3))))))
	if err := g.flush(); err != nil {
		return err
	}
	body, err := g.next(typeServerHello)
	if err != nil {
		return err
	}
	var spoken uint16
	var session cryptobyte.String
	if !body.ReadUint16(&spoken) || !body.ReadBytes(&g.serverRandom, randomSize) ||
		!body.ReadUint8LengthPrefixed(&session) ||
		spoken != version || !bytes.Equal(body, append(uint16Bytes(uint16(g.suite)), noCompression)) {
		return malformed("ServerHello")
	}
	g.Conn.suite = g.suite
	return nil
}

// server returns the certificate for encryption.
func (g gmssl) server() (*Certificate, error) {
	if _, body, err := g.record(); err != nil || len(body) > gmsslChainMax {
		return nil, errors.Join(err, malformed("list of certificates"))
	}
	chain, err := g.receiveCertificates()
	if err != nil {
		return nil, err
	}
	signing, encryption := chain[0], chain[1]
	if err := errors.Join(signing.verifyServerChain(g.cfg.Roots, chain[2:]),
		encryption.verifyServerChain(g.cfg.Roots, chain[2:]), signing.x.VerifyHostname(g.cfg.ServerName)); err != nil {
		return nil, &alertError{alertBadCertificate, err}
	}
	if _, _, err := g.record(); err != nil {
		return nil, err
	}
	signature, err := g.receiveVector(typeServerKeyExchange)
	if err != nil {
		return nil, err
	}
	return encryption, signing.verify(slices.Concat(g.clientRandom, g.serverRandom,
		lengthPrefixed(3, encryption.x.Raw)),
		signature)
}

// request gives up unless the client has a certificate, and the issuer of the last one in its chain is named.
func (g gmssl) request() (asked bool, err error) {
	kind, _, err := g.record()
	if err != nil {
		return false, err
	}
	if kind != typeCertificateRequest {
		_, err = g.receive(typeServerHelloDone)
		return false, err
	}
	var types, names, name cryptobyte.String
	if body := must(g.receive(kind)); !body.ReadUint8LengthPrefixed(&types) || !body.ReadUint16LengthPrefixed(&names) ||
		!body.Empty() || string(types) != "\x40" {
		return true, malformed("CertificateRequest")
	}
	own := g.cfg.Credential
	if own == nil {
		return true, failf(alertInternalError, "no certificate")
	}
	last := append([]*Certificate{own.Certificate}, own.Issuers...)[len(own.Issuers)]
	for names.ReadUint16LengthPrefixed(&name) {
		if bytes.Equal(name, last.x.RawIssuer) {
			_, err = g.next(typeServerHelloDone)
			return true, err
		}
	}
	return true, failf(alertUnsupportedCertificate, "its authority is not named")
}

func (g gmssl) run() error {
	if err := g.hello(); err != nil {
		return err
	}
	encryption, err := g.server()
	if err != nil {
		return err
	}
	asked, err := g.request()
	if err != nil {
		return err
	}
	secret, own := append(uint16Bytes(version), randomBytes(secretSize-2)...), g.cfg.Credential
	if asked {
		g.sendCertificates(append([]*Certificate{own.Certificate}, own.Issuers...))
	}
	g.send(typeClientKeyExchange, lengthPrefixed(2, must(encryption.key.Encrypt(secret))))
	if asked { // over the messages, not their digest
		g.send(typeCertificateVerify,
			lengthPrefixed(2,
				must(own.Key.CertificateSigner().Sign(rand.Reader, g.rawTranscript, sm2.DefaultSM2SignerOpts))))
	}
	client, server, err := g.deriveKeys(secret)
	if err != nil {
		return err
	}
	return errors.Join(g.sendFinished(clientFinished, client), g.receiveFinished(serverFinished, server))
}

func TestAClientThatBehavesLikeGmSSL(t *testing.T) {
	other := must(NewRoot(named("another authority"))).Certificate
	for name, c := range map[string]struct {
		change func(*parties)
		served bool
		hinted bool // the server's error is ErrRequestRefused
	}{
		"not asked, without a certificate": {
			change: func(p *parties) { p.server.AskClients, p.client.Credential = false, nil },
			served: true,
		},
		"not asked, with a certificate": {change: func(p *parties) { p.server.AskClients = false }, served: true},
		"its authority is named": {
			change: func(p *parties) { p.server.Authorities = []*Certificate{other, p.root.Certificate} },
			served: true,
		},
		"asked, without a certificate": {change: func(p *parties) { p.client.Credential = nil }, hinted: true},
		"no authority is named":        {change: func(*parties) {}, hinted: true},
		"another authority is named": {
			change: func(p *parties) { p.server.Authorities = []*Certificate{other} },
			hinted: true,
		},
		"the root is not installed": {change: func(p *parties) { p.client.Roots = []*Certificate{other} }},
		"the key is not the certificate's": {change: func(p *parties) {
			p.server.Authorities, p.client.Credential.Key = []*Certificate{p.root.Certificate}, p.identity.Signing.Key
		}},
	} {
		for _, suite := range []Suite{SuiteGCM, SuiteCBC} {
			t.Run(fmt.Sprint(name, " ", suite), func(t *testing.T) {
				p, answer := newParties(), randomBytes(3*plainMax)
				c.change(p)
				near, far := line(t)
				served := make(chan error, 1)
				go func() { served <- answerOnce(t.Context(), far, p.server, answer) }()
				client, err := runHandshake(t.Context(), near, func(h *handshake) error {
					return gmssl{h, p.client, suite}.run()
				})
				if err == nil {
					if got, err := io.ReadAll(client); err != nil || !bytes.Equal(got, answer) {
						t.Errorf("read %d bytes of %d: %v", len(got), len(answer), err)
					}
				}
				if refusal := <-served; (err == nil) != c.served || (refusal == nil) != c.served ||
					errors.Is(refusal, ErrRequestRefused) != c.hinted {
					t.Errorf("client: %v; server: %v", err, refusal)
				}
			})
		}
	}
}

func answerOnce(ctx context.Context, raw net.Conn, cfg ServerConfig, answer []byte) error {
	c, err := Server(ctx, raw, cfg)
	if err != nil {
		return err
	}
	if (c.Peer() != nil) != cfg.AskClients {
		err = fmt.Errorf("the client's certificate is %v", c.Peer())
	} else {
		_, err = c.Write(answer)
	}
	return errors.Join(err, c.Close())
}

func TestAuthoritiesThatDoNotFitARequestAreRefused(t *testing.T) {
	long := must(NewRoot(named(strings.Repeat("a", 60)))).Certificate
	fit := authoritiesMax / (2 + len(long.x.RawSubject))
	if err := CheckAuthorities(slices.Repeat([]*Certificate{long}, fit)); err != nil {
		t.Error(err)
	}
	if err := CheckAuthorities(slices.Repeat([]*Certificate{long}, fit+1)); err == nil ||
		!strings.Contains(err.Error(), fmt.Sprint("the first ", fit)) {
		t.Errorf("one too many: %v", err)
	}
}
