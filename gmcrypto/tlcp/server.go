package tlcp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"golang.org/x/crypto/cryptobyte"
)

// Identity is the two credentials of a server. TLCP, the Chinese counterpart of TLS (GB/T 38636-2020), uses separate
// certificates for signing and for encryption.
type Identity struct{ Signing, Encryption *Credential }

// ServerConfig holds a server's credentials and its client authentication settings.
type ServerConfig struct {
	Identity   func() (*Identity, error) // called for every handshake, so that certificates can be rotated
	AskClients bool                      // request a client certificate; a client without one is still served

	// Authorities are listed in the certificate request, so that a client can choose its certificate; empty means any.
	// Nothing is verified against them. CheckAuthorities checks that all of them fit.
	Authorities []*Certificate
}

// ErrRequestRefused means that a client aborted the handshake when asked for a certificate. GmSSL does so unless it has
// one from a listed authority.
var ErrRequestRefused = errors.New("the client aborted when asked for its certificate")

// CheckAuthorities refuses a list whose names do not all fit in a request for a certificate.
func CheckAuthorities(list []*Certificate) error {
	size := 0
	for i, c := range list {
		// Each name is sent with a two-byte length. c.x is the parsed X.509 certificate.
		size += 2 + len(c.x.RawSubject)
		if size > authoritiesMax {
			return fmt.Errorf("only the first %d of %d authorities fit in the %d bytes of a request: keep those that issue your clients' certificates",
				i, len(list), authoritiesMax)
		}
	}
	return nil
}

const (
	sessionIDMax       = 32
	authoritiesMax     = 8 << 10 // total bytes of the authorities' names
	certificateTypeSM2 = 64      // ecdsa_sign

	// These are the two ways in which a client signals secure renegotiation (RFC 5746). Clients built on OpenSSL 3
	// disconnect if the server does not respond.
	suiteRenegotiation     = Suite(0x00ff)
	extensionRenegotiation = 0xff01
)

// Server performs the server handshake on raw, and closes raw if it fails. ctx applies only to the handshake.
func Server(ctx context.Context, raw net.Conn, cfg ServerConfig) (*Conn, error) {
	return runHandshake(ctx, raw, func(h *handshake) error {
		hello, err := h.receiveClientHello()
		if err != nil {
			return err
		}
		own, err := cfg.Identity()
		if err != nil {
			return &alertError{alertInternalError, err}
		}
		if err := h.sendServerFlight(hello, own, cfg); err != nil {
			return err
		}
		secret, err := h.receiveSecret(own, cfg.AskClients)
		if err != nil {
			return err
		}
		clientKeys, serverKeys, err := h.deriveKeys(secret)
		if err != nil {
			return err
		}
		if err := h.receiveFinished(clientFinished, clientKeys); err != nil {
			return err
		}
		return h.sendFinished(serverFinished, serverKeys)
	})
}

type clientHello struct {
	version             uint16
	random              []byte
	suites              []Suite
	compressions        cryptobyte.String
	secureRenegotiation bool
}

func (h *clientHello) parse(body cryptobyte.String) bool {
	var sessionID, suites, extensions, ignored cryptobyte.String
	if !body.ReadUint16(&h.version) || !body.ReadBytes(&h.random, randomSize) ||
		!body.ReadUint8LengthPrefixed(&sessionID) || len(sessionID) > sessionIDMax ||
		!body.ReadUint16LengthPrefixed(&suites) || !body.ReadUint8LengthPrefixed(&h.compressions) {
		return false
	}
	var number uint16
	for suites.ReadUint16(&number) {
		h.suites = append(h.suites, Suite(number))
	}
	h.secureRenegotiation = slices.Contains(h.suites, suiteRenegotiation)
	// the standard defines no extensions, but browsers send those of TLS
	if !body.Empty() && !body.ReadUint16LengthPrefixed(&extensions) {
		return false
	}
	for !extensions.Empty() {
		if !extensions.ReadUint16(&number) || !extensions.ReadUint16LengthPrefixed(&ignored) {
			return false
		}
		h.secureRenegotiation = h.secureRenegotiation || number == extensionRenegotiation
	}
	return suites.Empty() && body.Empty()
}

func (h *handshake) receiveClientHello() (*clientHello, error) {
	body, err := h.receive(typeClientHello)
	if err != nil {
		return nil, err
	}
	var hello clientHello
	switch {
	case !hello.parse(body):
		return nil, malformed("ClientHello")
	case hello.version != version:
		return nil, failf(alertProtocolVersion, "the client speaks version %#04x", hello.version)
	case !slices.Contains(hello.compressions, noCompression):
		return nil, failf(alertHandshakeFailure, "the client insists on compression")
	case slices.Contains(hello.suites, SuiteGCM):
		h.suite = SuiteGCM
	case slices.Contains(hello.suites, SuiteCBC):
		h.suite = SuiteCBC
	default:
		return nil, failf(alertHandshakeFailure, "the client offers neither ECC_SM4_GCM_SM3 nor ECC_SM4_CBC_SM3")
	}
	h.clientRandom, h.serverRandom = hello.random, helloRandom()
	return &hello, nil
}

func (h *handshake) sendServerFlight(hello *clientHello, own *Identity, cfg ServerConfig) error {
	signature, err := own.Signing.sign(h.exchangeParams(own.Encryption.Certificate))
	if err != nil {
		return err
	}
	var extensions []byte
	if hello.secureRenegotiation {
		// Answer with an empty renegotiation_info extension. lengthPrefixed(n, content) prefixes content with its
		// length in n bytes. From the outside in, the three vectors are the list of extensions, this extension's data,
		// and its empty value.
		extensions = lengthPrefixed(2,
			slices.Concat(uint16Bytes(extensionRenegotiation), lengthPrefixed(2, lengthPrefixed(1, nil))))
	}
	// The ServerHello has no session ID.
	emptySessionID := lengthPrefixed(1, nil)
	h.send(typeServerHello, uint16Bytes(version), h.serverRandom, emptySessionID, uint16Bytes(uint16(h.suite)),
		[]byte{noCompression}, extensions)
	h.sendCertificates(append([]*Certificate{own.Signing.Certificate, own.Encryption.Certificate},
		own.Signing.Issuers...))
	h.send(typeServerKeyExchange, lengthPrefixed(2, signature))
	if cfg.AskClients {
		var names []byte
		for _, c := range cfg.Authorities {
			if len(names)+2+len(c.x.RawSubject) <= authoritiesMax {
				names = append(names, lengthPrefixed(2, c.x.RawSubject)...)
			}
		}
		h.send(typeCertificateRequest, lengthPrefixed(1, []byte{certificateTypeSM2}), lengthPrefixed(2, names))
	}
	h.send(typeServerHelloDone)
	return h.flush()
}

// receiveSecret reads the client's flight up to its ChangeCipherSpec, and returns the pre-master secret.
func (h *handshake) receiveSecret(own *Identity, certRequested bool) (secret []byte, err error) {
	var chain []*Certificate
	if certRequested {
		chain, err = h.receiveCertificates()
		if errors.Is(err, alertInternalError) || errors.Is(err, alertUnsupportedCertificate) {
			return nil, fmt.Errorf("%w: %w", ErrRequestRefused, err)
		} else if err != nil {
			return nil, err
		}
	}
	encrypted, err := h.receiveVector(typeClientKeyExchange)
	if err != nil {
		return nil, err
	}
	if len(chain) > 0 {
		h.peer = chain[0]
		digest := h.transcript.Sum(nil)
		messages := h.rawTranscript
		signature, err := h.receiveVector(typeCertificateVerify)
		if err != nil {
			return nil, err
		}
		// GmSSL 3.2 signs the messages themselves, other clients their digest.
		if err := h.peer.verify(digest, signature); err != nil && h.peer.verify(messages, signature) != nil {
			return nil, err
		}
	}
	secret, err = own.Encryption.Key.Decrypt(encrypted)
	if err != nil || len(secret) != secretSize || !bytes.HasPrefix(secret, uint16Bytes(version)) {
		// Continue with a random secret. The handshake then fails at Finished, as with any wrong secret, so the client
		// learns nothing about the decryption.
		secret = randomBytes(secretSize)
	}
	return secret, nil
}
