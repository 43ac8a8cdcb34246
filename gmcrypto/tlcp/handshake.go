package tlcp

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"hash"
	"net"
	"slices"
	"time"

	"golang.org/x/crypto/cryptobyte"

	"fengsui/gmcrypto"
)

type messageType uint8

const (
	typeClientHello        messageType = 1
	typeServerHello        messageType = 2
	typeCertificate        messageType = 11
	typeServerKeyExchange  messageType = 12
	typeCertificateRequest messageType = 13
	typeServerHelloDone    messageType = 14
	typeCertificateVerify  messageType = 15
	typeClientKeyExchange  messageType = 16
	typeFinished           messageType = 20
)

const (
	messageHeaderSize = 4
	messageMax        = 32 << 10 // bounds the memory that an unauthenticated peer can consume
	chainMax          = 10
	randomSize        = 32
	secretSize        = 48
	finishedSize      = 12
	noCompression     = 0

	clientFinished = "client finished"
	serverFinished = "server finished"
)

// handshake is the state of a handshake in progress, on either side. Section numbers in this file refer to GB/T
// 38636-2020.
//
// Each side is written as sequential code that names the message it expects next. There is thus no state machine that
// an out-of-order message could confuse.
type handshake struct {
	*Conn
	unread     []byte    // buffered message bytes; messages need not align with records
	transcript hash.Hash // hash of all handshake messages so far
	// the same messages unhashed, because some clients sign these instead of their hash
	rawTranscript              []byte
	clientRandom, serverRandom []byte
	masterSecret               []byte
}

// runHandshake runs one side's handshake steps. It closes raw if they fail or ctx ends first.
func runHandshake(ctx context.Context, raw net.Conn, steps func(*handshake) error) (*Conn, error) {
	h := &handshake{Conn: newConn(raw), transcript: gmcrypto.NewSM3()}
	stop := context.AfterFunc(ctx, func() { _ = raw.Close() })
	err := steps(h)
	if !stop() {
		err = context.Cause(ctx)
	}
	if err != nil {
		h.sendFatalAlert(err)
		_ = raw.Close() // err is the more useful error
		return nil, fmt.Errorf("handshake: %w", err)
	}
	return h.Conn, nil
}

// lengthPrefixed returns content with a big-endian length prefix of lengthSize bytes.
func lengthPrefixed(lengthSize int, content []byte) []byte {
	length := binary.BigEndian.AppendUint32(nil, uint32(len(content)))
	return append(length[4-lengthSize:], content...)
}

func uint16Bytes(v uint16) []byte { return binary.BigEndian.AppendUint16(nil, v) }

func randomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails
	return b
}

// helloRandom returns the random value for a hello message. It begins with the time, as §6.4.5.2 requires.
func helloRandom() []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(time.Now().Unix())), randomBytes(randomSize-4)...)
}

// send queues a message. The queued messages are sent together by flush.
func (h *handshake) send(kind messageType, parts ...[]byte) {
	message := append([]byte{byte(kind)}, lengthPrefixed(3, slices.Concat(parts...))...)
	h.transcript.Write(message)
	h.rawTranscript = append(h.rawTranscript, message...)
	h.queue(recordHandshake, message)
}

// fill reads until at least n bytes of messages are buffered.
func (h *handshake) fill(n int) error {
	for len(h.unread) < n {
		content, err := h.expectRecord(recordHandshake)
		if err != nil {
			return err
		}
		h.unread = append(h.unread, content...)
	}
	return nil
}

// receive returns the body of the next message.
func (h *handshake) receive(want messageType) (cryptobyte.String, error) {
	if err := h.fill(messageHeaderSize); err != nil {
		return nil, err
	}
	kind := messageType(h.unread[0])
	// The header is the type byte followed by a 24-bit length.
	size := messageHeaderSize + int(binary.BigEndian.Uint32(h.unread)&0xffffff)
	switch {
	case kind != want:
		return nil, failf(alertUnexpectedMessage, "a message of type %d where %d is due", kind, want)
	case size > messageMax:
		return nil, failf(alertIllegalParameter, "a message of %d bytes, at most %d", size, messageMax)
	}
	if err := h.fill(size); err != nil {
		return nil, err
	}
	message := h.unread[:size:size]
	h.unread = h.unread[size:]
	h.transcript.Write(message)
	h.rawTranscript = append(h.rawTranscript, message...)
	return message[messageHeaderSize:], nil
}

// receiveVector reads a message whose body is one value with a 16-bit length prefix: a signature or a ciphertext.
func (h *handshake) receiveVector(want messageType) ([]byte, error) {
	body, err := h.receive(want)
	if err != nil {
		return nil, err
	}
	var content cryptobyte.String
	if !body.ReadUint16LengthPrefixed(&content) || content.Empty() || !body.Empty() {
		return nil, malformed(fmt.Sprintf("message of type %d", want))
	}
	return content, nil
}

func (h *handshake) sendCertificates(chain []*Certificate) {
	var list []byte
	for _, c := range chain {
		// c.x is the parsed X.509 certificate, and Raw is its DER encoding.
		list = append(list, lengthPrefixed(3, c.x.Raw)...)
	}
	h.send(typeCertificate, lengthPrefixed(3, list))
}

func (h *handshake) receiveCertificates() ([]*Certificate, error) {
	body, err := h.receive(typeCertificate)
	if err != nil {
		return nil, err
	}
	var list, der cryptobyte.String
	if !body.ReadUint24LengthPrefixed(&list) || !body.Empty() {
		return nil, malformed("list of certificates")
	}
	var chain []*Certificate
	for !list.Empty() {
		if !list.ReadUint24LengthPrefixed(&der) || len(chain) == chainMax {
			return nil, malformed("list of certificates")
		}
		c, err := ParseCertificate(der)
		if err != nil {
			return nil, &alertError{alertBadCertificate, err}
		}
		chain = append(chain, c)
	}
	return chain, nil
}

// exchangeParams returns the data that the server signs to bind the encryption certificate to this connection
// (§6.4.5.4).
func (h *handshake) exchangeParams(encryption *Certificate) []byte {
	return slices.Concat(h.clientRandom, h.serverRandom, lengthPrefixed(3, encryption.x.Raw))
}

// deriveKeys derives the connection's keys from the premaster secret.
func (h *handshake) deriveKeys(secret []byte) (client, server protection, err error) {
	h.masterSecret = prf(secret, "master secret", slices.Concat(h.clientRandom, h.serverRandom), secretSize)
	return h.suite.protections(h.masterSecret, h.clientRandom, h.serverRandom)
}

func (h *handshake) sendFinished(label string, p protection) error {
	h.queue(recordChangeCipherSpec, []byte{1})
	h.out.setProtection(p)
	h.send(typeFinished, prf(h.masterSecret, label, h.transcript.Sum(nil), finishedSize))
	return h.flush()
}

func (h *handshake) receiveFinished(label string, p protection) error {
	change, err := h.expectRecord(recordChangeCipherSpec)
	if err != nil {
		return err
	}
	// The record must be the single byte 1. No handshake bytes may be left in the buffer either: they arrived in
	// plaintext, and must not be treated as protected.
	if len(change) != 1 || change[0] != 1 || len(h.unread) > 0 {
		return malformed("change of cipher")
	}
	h.in.setProtection(p)
	want := prf(h.masterSecret, label, h.transcript.Sum(nil), finishedSize)
	got, err := h.receive(typeFinished)
	if err != nil {
		return err
	}
	if !hmac.Equal(got, want) || len(h.unread) > 0 {
		return failf(alertDecryptError, "the two ends have not seen the same handshake")
	}
	return nil
}
