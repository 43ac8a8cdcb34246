package tls

import (
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Progress of one side of a handshake.
const (
	NotStarted     = iota
	HelloDone      // ClientHello or ServerHello parsed
	CertDone       // certificate message parsed, or known not to come
	HandshakeDone  // ServerHelloDone seen, or encryption has begun
	EncryptedPhase // application data or the end of the flow; nothing further is parsed
)

// Certificate is one X.509 certificate of a chain.
type Certificate struct {
	DER         []byte
	Subject     string // "C=CN, O=…, CN=…" in the order of the certificate
	Issuer      string
	Serial      string // hexadecimal bytes joined by colons, upper case
	Fingerprint string // SHA-1, hexadecimal bytes joined by colons, lower case
	NotBefore   time.Time
	NotAfter    time.Time
	AltNames    []string // DNS names and addresses
	// KeyUsage is the key usage extension: bit 0 digital signature, 2 key encipherment, 3 data encipherment, 4 key
	// agreement (RFC 5280 4.2.1.3); 0 when it is not there.
	KeyUsage uint16
	// SM2 is set if the key is on the curve of GB/T 32918 (1.2.156.10197.1.301). Signature is the object identifier of
	// the issuer's signature algorithm, 1.2.156.10197.1.501 for SM2 with SM3.
	SM2       bool
	Signature string

	anomalies []string // found while parsing
}

// ListedNames returns the alternative names that appear in events and logs. Rules see all of them.
func (c *Certificate) ListedNames() []string {
	return c.AltNames[:min(len(c.AltNames), altNamesListed)]
}

// ClientHello holds the parameters that the client offered.
type ClientHello struct {
	Seen          bool
	LegacyVersion uint16
	Versions      []uint16 // supported_versions, without GREASE
	Random        []byte
	SessionID     []byte
	Ciphers       []uint16 // all, in order, GREASE included
	Extensions    []uint16 // all types, in order, GREASE included
	Groups        []uint16
	PointFormats  []uint8
	SigAlgs       []uint16
	SNI           []byte // host_name, as sent
	ALPN          [][]byte
	JA3, JA3Hash  string
	JA4           string

	transport byte     // first letter of JA4; 0 means 't'
	sawSNI    bool     // a server_name extension was seen
	anomalies []string // found in its extensions
}

// ServerHello holds the parameters that the server chose.
type ServerHello struct {
	Seen           bool
	LegacyVersion  uint16
	Version        uint16 // with supported_versions applied
	Random         []byte
	SessionID      []byte
	Cipher         uint16
	Extensions     []uint16
	ALPN           []byte
	JA3S, JA3SHash string
}

// Stage is a handshake message that rules can match with ssl_state.
type Stage uint8

// Stages.
const (
	NoStage Stage = iota // any other message, including encrypted ones
	ClientHelloStage
	ServerHelloStage
	ClientKeyStage
	ServerKeyStage
)

// Transaction is the one TLS handshake of a flow.
type Transaction struct {
	proto.State
	Client ClientHello
	Server ServerHello
	// Version is the negotiated version, or the record version while it is not known: 0x0300 … 0x0304, 0x0002 for
	// SSLv2.
	Version uint16
	// Chain holds the certificates that each side sent, by flow.Direction, leaf first. Only the first two are parsed;
	// the others have only DER.
	Chain [2][]Certificate
	// Resumed is set if the session was resumed (same non-empty session ID, or no certificate before encryption, TLS <=
	// 1.2).
	Resumed bool
	// Encrypted is set once each side has switched to encryption.
	Encrypted [2]bool
	// Established is set when both sides have finished the visible part of the handshake.
	Established bool
	// Latest is the stage of the most recent handshake message. Of messages that arrive together, the last one decides.
	Latest Stage
	// Alert is the last clear-text alert, level<<8 | description.
	Alert uint16
	// TLCP is set for a handshake of TLCP, the Chinese variant of TLS. Its chains begin with the signing certificate
	// and the encryption certificate.
	TLCP bool

	progress [2]int
}

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string {
	if t.TLCP {
		return "tlcp"
	}
	return "tls"
}

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int { return t.progress[dir] }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.progress[dir] == EncryptedPhase }

var _ proto.Transaction = (*Transaction)(nil)
