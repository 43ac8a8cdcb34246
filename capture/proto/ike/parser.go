package ike

import (
	"encoding/binary"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Progress of a message.
const (
	NotStarted = iota
	Done
)

const portNAT = 4500

// Anomalies lists the app-layer events that the parser raises. It must not be modified.
var Anomalies = []string{
	"malformed_data", "weak_crypto_enc", "weak_crypto_prf",
	"weak_crypto_dh", "weak_crypto_auth", "weak_crypto_nodh", "weak_crypto_noauth",
	"no_encryption", "invalid_proposal", "unknown_proposal", "multiple_server_proposal",
}

// Transaction is one message.
type Transaction struct {
	proto.State
	Message
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "ike" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(flow.Direction) int { return Done }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(flow.Direction) bool { return true }

// Chosen returns the attributes of the proposal that the responder chose. It returns nil if the message is from the
// initiator or has no proposal.
func (t *Transaction) Chosen() []Attribute {
	// Only is the direction in which the message was sent. The responder is the flow's server, so it sends ToClient.
	if t.Only != flow.ToClient || len(t.Proposals) == 0 {
		return nil
	}
	var all []Attribute
	for _, list := range t.Proposals[0].Transforms {
		all = append(all, list...)
	}
	return all
}

// checkProposals raises anomalies for the proposals of either side.
func (t *Transaction) checkProposals() {
	if len(t.Proposals) == 0 {
		return
	}
	if !t.proposalsValid {
		t.Anomaly("invalid_proposal")
	}
	if !t.protocolsKnown {
		t.Anomaly("unknown_proposal")
	}
	fromResponder := t.Only == flow.ToClient
	if fromResponder && len(t.Proposals) > 1 {
		t.Anomaly("multiple_server_proposal")
	}
	for _, p := range t.Proposals {
		// AH authenticates but does not encrypt. In IKEv1, it is reported only if the responder chose it.
		if p.Protocol == protoAH && (fromResponder || t.Major == 2) {
			t.Anomaly("no_encryption")
		}
		if t.Major == 2 && len(p.Transforms) > 0 { // as in Suricata, the weak_crypto events apply only to IKEv2
			t.checkProposal(p)
		}
	}
}

// checkProposal checks an offered or chosen IKEv2 proposal for weak and missing transforms.
func (t *Transaction) checkProposal(p Proposal) {
	var hasGroup, hasIntegrity bool
	for _, list := range p.Transforms {
		for _, a := range list {
			t.checkTransform(a)
			hasGroup = hasGroup || a.Name == "alg_dh"
			isIntegrityAlgorithm := a.Name == "alg_auth" && a.Value != 0
			isAEADCipher := a.Name == "alg_enc" && isAEAD(a.Value)
			hasIntegrity = hasIntegrity || isIntegrityAlgorithm || isAEADCipher
		}
	}
	if !hasGroup {
		t.Anomaly("weak_crypto_nodh")
	}
	if !hasIntegrity {
		t.Anomaly("weak_crypto_noauth")
	}
}

// isAEAD reports whether a cipher needs no integrity algorithm: CCM, GCM and ChaCha20-Poly1305.
func isAEAD(cipher uint32) bool {
	isAESCCM := cipher >= 14 && cipher <= 16
	isAESGCM := cipher >= 18 && cipher <= 20
	isLaterAEAD := cipher >= 25 && cipher <= 31 // Camellia-CCM, ChaCha20-Poly1305 and the implicit-IV variants
	return isAESCCM || isAESGCM || isLaterAEAD
}

// checkTransform raises an anomaly for a weak IKEv2 transform (IANA ikev2-parameters; RFC 8247).
func (t *Transaction) checkTransform(a Attribute) {
	switch a.Name {
	case "alg_enc":
		if (a.Value >= 1 && a.Value <= 9) || a.Value == 11 { // 1–9 are ciphers with 64-bit blocks, and 11 is NULL
			t.Anomaly("weak_crypto_enc")
		}
	case "alg_prf":
		if a.Value <= 2 { // none, MD5, SHA-1
			t.Anomaly("weak_crypto_prf")
		}
	case "alg_auth":
		// 1–4, 6 and 7 are based on MD5, SHA-1, DES or KPDK; 5 is AES-XCBC, which is not weak
		if a.Value >= 1 && a.Value <= 7 && a.Value != 5 {
			t.Anomaly("weak_crypto_auth")
		}
	case "alg_dh":
		t.checkDHGroup(a.Value)
	}
}

// checkDHGroup raises an anomaly for a missing or weak Diffie-Hellman group.
func (t *Transaction) checkDHGroup(n uint32) {
	switch n {
	case 0:
		t.Anomaly("weak_crypto_nodh")
	case 1, 2, 5, 22: // groups 1, 2 and 5 have 768, 1024 and 1536 bits; group 22 has 1024 bits and a small subgroup
		t.Anomaly("weak_crypto_dh")
	}
}

// stripNonESPMarker removes the four zero bytes that precede an IKE message on port 4500.
func stripNonESPMarker(b []byte) []byte {
	if len(b) > 4 && binary.BigEndian.Uint32(b) == 0 {
		return b[4:]
	}
	return b
}

// Recognise is the proto.Recogniser.
func Recognise(p *proto.Probe) proto.Match {
	if p.Datagram && isPlausibleHeader(stripNonESPMarker(p.Data)) {
		return proto.Yes
	}
	return proto.No
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct{}

var _ proto.Parser = Parser{}

// New returns a parser. Its argument, whether the flow consists of datagrams, is unused because IKE is recognised only
// in datagrams.
func New(bool) proto.Parser { return Parser{} }

// Data implements proto.Parser.
func (Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	n := len(b)
	message := stripNonESPMarker(b)
	if len(message) == len(b) && (c.Flow.Server.Port() == portNAT || c.Flow.Client.Port() == portNAT) {
		return n, proto.Continue // without the marker, a datagram on port 4500 is ESP or a keep-alive
	}
	t := &Transaction{}
	t.SetOneSide(dir)
	if !t.parse(message) {
		c.Malformed++
		t.Anomaly("malformed_data")
	}
	t.checkProposals()
	c.Begin(t)
	// Touch marks the direction as changed, so that the message is inspected.
	t.Touch(dir)
	return n, proto.Continue
}

// Gap implements proto.Parser.
func (Parser) Gap(*proto.Context, flow.Direction, []byte, int64) proto.Verdict { return proto.Continue }

// End implements proto.Parser.
func (Parser) End(*proto.Context, flow.Direction, []byte) {}
