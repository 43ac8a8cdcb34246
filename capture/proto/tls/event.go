package tls

import (
	"fmt"
	"strconv"
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/flow"
)

// VersionName returns a version as rules and records write it: "TLS 1.2", "SSLv3".
func VersionName(v uint16) string {
	switch v {
	case 0:
		return ""
	case 0x0002:
		return "SSLv2"
	case VersionTLCP:
		return "TLCP 1.1"
	case 0x0300:
		return "SSLv3"
	case 0x0301:
		return "TLS 1.0"
	case 0x0302:
		return "TLS 1.1"
	case 0x0303:
		return "TLS 1.2"
	case 0x0304:
		return "TLS 1.3"
	}
	return fmt.Sprintf("0x%04x", v)
}

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	if name := VersionName(t.Version); name != "" {
		kind, number, found := strings.Cut(name, " ")
		if !found {
			kind = "ssl"
			number = strings.TrimPrefix(name, "SSLv")
		}
		e.Str(event.TLSVersionProtocol, strings.ToLower(kind))
		e.Str(event.TLSVersion, number)
	}
	c, s := &t.Client, &t.Server // the ClientHello and the ServerHello
	e.Bytes(event.TLSClientServerName, c.SNI)
	if c.Seen {
		e.Str(event.TLSClientJA3, c.JA3Hash)
		e.Str(event.TLSClientJA3String, c.JA3)
		e.Str(event.TLSClientJA4, c.JA4)
		alpn := make([]string, len(c.ALPN))
		for i, a := range c.ALPN {
			alpn[i] = string(a)
		}
		e.Strs(event.TLSClientALPN, alpn)
	}
	if s.Seen {
		e.Str(event.TLSServerJA3S, s.JA3SHash)
		e.Str(event.TLSServerJA3SString, s.JA3S)
		e.Str(event.TLSCipher, fmt.Sprintf("0x%04x", s.Cipher))
		e.Bytes(event.TLSNextProtocol, s.ALPN)
	}
	if t.TLCP {
		t.addTLCPFields(e)
	}
	e.Bool(event.TLSEstablished, t.Established)
	e.Str(event.TLSAlert, t.AlertName())
	if t.Resumed {
		e.Bool(event.TLSResumed, true)
	}
	// Chain is indexed by the direction in which the certificates were sent, so ToClient selects those of the server.
	if chain := t.Chain[flow.ToClient]; len(chain) > 0 {
		leaf := &chain[0]
		e.Str(event.TLSServerSubject, leaf.Subject)
		e.Str(event.TLSServerIssuer, leaf.Issuer)
		e.Str(event.TLSServerX509SerialNumber, leaf.Serial)
		e.Str(event.TLSServerHashSHA1, leaf.Fingerprint)
		e.At(event.TLSServerNotBefore, leaf.NotBefore)
		e.At(event.TLSServerNotAfter, leaf.NotAfter)
		e.Strs(event.TLSServerX509AlternativeNames, leaf.ListedNames()) // a long list is truncated
	}
	if chain := t.Chain[flow.ToServer]; len(chain) > 0 {
		e.Str(event.TLSClientSubject, chain[0].Subject)
		e.Str(event.TLSClientIssuer, chain[0].Issuer)
	}
}

// alertNames maps alert descriptions to their names (RFC 8446 6, RFC 5246 7.2). It is read-only.
var alertNames = map[uint16]string{
	0: "close_notify", 10: "unexpected_message", 20: "bad_record_mac",
	21: "decryption_failed", 22: "record_overflow", 30: "decompression_failure",
	40: "handshake_failure", 41: "no_certificate",
	42: "bad_certificate", 43: "unsupported_certificate", 44: "certificate_revoked",
	45: "certificate_expired", 46: "certificate_unknown", 47: "illegal_parameter",
	48: "unknown_ca", 49: "access_denied", 50: "decode_error",
	51: "decrypt_error", 60: "export_restriction",
	70: "protocol_version", 71: "insufficient_security", 80: "internal_error",
	86: "inappropriate_fallback", 90: "user_canceled",
	100: "no_renegotiation", 109: "missing_extension", 110: "unsupported_extension",
	111: "certificate_unobtainable",
	112: "unrecognized_name",
	113: "bad_certificate_status_response",
	114: "bad_certificate_hash_value",
	115: "unknown_psk_identity", 116: "certificate_required", 120: "no_application_protocol", 121: "ech_required",
}

// AlertName returns the name of the last cleartext alert, or "" if there was none.
func (t *Transaction) AlertName() string {
	if t.Alert == 0 {
		return ""
	}
	// The low byte of Alert is the alert's description, and the high byte is its level.
	if name, ok := alertNames[t.Alert&0xff]; ok {
		return name
	}
	return strconv.Itoa(int(t.Alert & 0xff))
}

// tlcpSuiteNames names the cipher suites of TLCP (GB/T 38636-2020 6.4.5.2.1). It is read-only.
var tlcpSuiteNames = map[uint16]string{
	0xe011: "ECDHE_SM4_CBC_SM3", 0xe051: "ECDHE_SM4_GCM_SM3", 0xe013: "ECC_SM4_CBC_SM3", 0xe053: "ECC_SM4_GCM_SM3",
	0xe015: "IBSDH_SM4_CBC_SM3", 0xe055: "IBSDH_SM4_GCM_SM3", 0xe017: "IBC_SM4_CBC_SM3", 0xe057: "IBC_SM4_GCM_SM3",
	0xe019: "RSA_SM4_CBC_SM3", 0xe059: "RSA_SM4_GCM_SM3", 0xe01c: "RSA_SM4_CBC_SHA256", 0xe05a: "RSA_SM4_GCM_SHA256",
}

// SuiteNameTLCP returns the name of a TLCP cipher suite, or "0x…" for an unknown one.
func SuiteNameTLCP(suite uint16) string {
	if name, ok := tlcpSuiteNames[suite]; ok {
		return name
	}
	return fmt.Sprintf("0x%04x", suite)
}

// addTLCPFields adds the fields specific to TLCP: suite names, and the signing and encryption certificates.
func (t *Transaction) addTLCPFields(e *event.Event) {
	if t.Client.Seen {
		offered := make([]string, 0, len(t.Client.Ciphers))
		const maxListedSuites = 64
		for _, s := range t.Client.Ciphers[:min(len(t.Client.Ciphers), maxListedSuites)] {
			offered = append(offered, SuiteNameTLCP(s))
		}
		e.Strs(event.TLCPClientSupportedCiphers, offered)
	}
	if t.Server.Seen {
		e.Str(event.TLCPCipher, SuiteNameTLCP(t.Server.Cipher))
	}
	// sides holds the field names of the client's certificates, and then those of the server's. Like Chain, it is
	// indexed by flow.Direction.
	sides := [2]struct{ signSubject, signSerial, encryptSubject, encryptSerial, sm2 event.Name }{
		{
			signSubject:    event.TLCPClientSignSubject,
			signSerial:     event.TLCPClientSignSerial,
			encryptSubject: event.TLCPClientEncryptSubject,
			encryptSerial:  event.TLCPClientEncryptSerial,
			sm2:            event.TLCPClientSM2,
		},
		{
			signSubject:    event.TLCPServerSignSubject,
			signSerial:     event.TLCPServerSignSerial,
			encryptSubject: event.TLCPServerEncryptSubject,
			encryptSerial:  event.TLCPServerEncryptSerial,
			sm2:            event.TLCPServerSM2,
		},
	}
	for dir, names := range sides {
		chain := t.Chain[dir]
		if len(chain) > 0 {
			e.Str(names.signSubject, chain[0].Subject)
			e.Str(names.signSerial, chain[0].Serial)
			e.Bool(names.sm2, chain[0].SM2)
		}
		if c := t.EncryptionCertificate(flow.Direction(dir)); c != nil {
			e.Str(names.encryptSubject, c.Subject)
			e.Str(names.encryptSerial, c.Serial)
		}
	}
}

// EncryptionCertificate returns a side's TLCP encryption certificate, the second of its chain, or nil if there is none.
func (t *Transaction) EncryptionCertificate(dir flow.Direction) *Certificate {
	if chain := t.Chain[dir]; t.TLCP && len(chain) > 1 {
		return &chain[1]
	}
	return nil
}
