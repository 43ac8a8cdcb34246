package tlcp

import (
	"context"
	"net"
	"slices"

	"golang.org/x/crypto/cryptobyte"
)

// ClientConfig holds a client's trusted roots and its own credential.
type ClientConfig struct {
	Roots      []*Certificate
	ServerName string      // host name or address that the server must be certified for
	Credential *Credential // presented if the server requests a certificate; may be nil
	Suites     []Suite     // nil means both suites
}

// Client performs the client handshake on raw, and closes raw if it fails. ctx applies only to the handshake.
func Client(ctx context.Context, raw net.Conn, cfg ClientConfig) (*Conn, error) {
	if cfg.Suites == nil {
		cfg.Suites = []Suite{SuiteGCM, SuiteCBC}
	}
	return runHandshake(ctx, raw, func(h *handshake) error {
		if err := h.exchangeHellos(cfg.Suites); err != nil {
			return err
		}
		encryption, err := h.verifyServer(cfg)
		if err != nil {
			return err
		}
		certRequested, err := h.receiveHelloDone()
		if err != nil {
			return err
		}
		// The premaster secret begins with the two bytes of the protocol version.
		secret := append(uint16Bytes(version), randomBytes(secretSize-2)...)
		encrypted, err := encryption.key.Encrypt(secret)
		if err != nil {
			return err
		}
		if err := h.sendSecret(encrypted, certRequested, cfg.Credential); err != nil {
			return err
		}
		client, server, err := h.deriveKeys(secret)
		if err != nil {
			return err
		}
		if err := h.sendFinished(clientFinished, client); err != nil {
			return err
		}
		return h.receiveFinished(serverFinished, server)
	})
}

func (h *handshake) exchangeHellos(suites []Suite) error {
	var offer []byte
	for _, s := range suites {
		offer = append(offer, uint16Bytes(uint16(s))...)
	}
	h.clientRandom = helloRandom()
	// The first argument of lengthPrefixed is the size of the length field in bytes. The empty field is the session ID.
	h.send(typeClientHello, uint16Bytes(version), h.clientRandom, lengthPrefixed(1, nil), lengthPrefixed(2, offer),
		lengthPrefixed(1, []byte{noCompression}))
	if err := h.flush(); err != nil {
		return err
	}
	body, err := h.receive(typeServerHello)
	if err != nil {
		return err
	}
	var serverVersion uint16
	var session cryptobyte.String
	var compression uint8
	if !body.ReadUint16(&serverVersion) || !body.ReadBytes(&h.serverRandom, randomSize) ||
		!body.ReadUint8LengthPrefixed(&session) ||
		!body.ReadUint16((*uint16)(&h.suite)) || !body.ReadUint8(&compression) {
		return malformed("ServerHello")
	}
	if serverVersion != version || compression != noCompression || !slices.Contains(suites, h.suite) {
		return failf(alertIllegalParameter, "the server chose what was not offered")
	}
	return nil
}

// verifyServer authenticates the server and returns its encryption certificate.
func (h *handshake) verifyServer(cfg ClientConfig) (*Certificate, error) {
	chain, err := h.receiveCertificates()
	if err != nil {
		return nil, err
	}
	// A TLCP server sends its signing certificate, then its encryption certificate, and then their issuers.
	if len(chain) < 2 || !chain[1].Encrypts() {
		return nil, failf(alertBadCertificate, "the server shows no certificate for encryption")
	}
	signing, encryption := chain[0], chain[1]
	if err := signing.x.VerifyHostname(cfg.ServerName); err != nil {
		return nil, failf(alertBadCertificate, "%w: %w", ErrUntrusted, err)
	}
	for _, c := range chain[:2] {
		if err := c.verifyServerChain(cfg.Roots, chain[2:]); err != nil {
			return nil, failf(alertBadCertificate, "%w: %w", ErrUntrusted, err)
		}
	}
	signature, err := h.receiveVector(typeServerKeyExchange)
	if err != nil {
		return nil, err
	}
	h.peer = signing
	return encryption, signing.verify(h.exchangeParams(encryption), signature)
}

// receiveHelloDone reads the end of the server's flight and reports whether the server requests a certificate.
func (h *handshake) receiveHelloDone() (certRequested bool, err error) {
	// Buffer one byte to see the type of the next message.
	if err := h.fill(1); err != nil {
		return false, err
	}
	certRequested = messageType(h.unread[0]) == typeCertificateRequest
	if certRequested {
		// the listed authorities are ignored: there is only one credential
		if _, err := h.receive(typeCertificateRequest); err != nil {
			return false, err
		}
	}
	_, err = h.receive(typeServerHelloDone)
	return certRequested, err
}

// sendSecret queues the encrypted premaster secret. If a certificate was requested, it also queues the client's chain,
// which may be empty, and for a non-empty chain the proof that the client holds the key.
func (h *handshake) sendSecret(encrypted []byte, certRequested bool, own *Credential) error {
	var chain []*Certificate
	if certRequested {
		if own != nil {
			chain = append([]*Certificate{own.Certificate}, own.Issuers...)
		}
		h.sendCertificates(chain)
	}
	h.send(typeClientKeyExchange, lengthPrefixed(2, encrypted))
	if chain == nil {
		return nil
	}
	signature, err := own.sign(h.transcript.Sum(nil))
	if err != nil {
		return err
	}
	h.send(typeCertificateVerify, lengthPrefixed(2, signature))
	return nil
}
