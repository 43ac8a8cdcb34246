package journal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// These are the kinds of statements. The numbers are stored on disk and must not change.
//
// A stream is the hash chain of the records that one site (the origin) has produced in one class and one epoch. The
// type Lane, and its alias Stream, identify a stream. A class is a kind of record, such as alerts or incidents. An
// epoch is a numbered period of a site's history; a restore begins a new one. An epoch ID is a hash that distinguishes
// two epochs with the same number. A head is the hash of a chain up to a sequence number.
const (
	StatementGrant   byte = 1 // a grant: the parent recognizes this epoch of a child; Head is the epoch ID
	StatementHead    byte = 2 // a signed head: the origin had this head at this sequence number
	StatementReceipt byte = 3 // a receipt: the parent holds the stream up to this sequence number, with this head
)

// signatureLabels gives each kind of statement its own signature domain, so that a signature of one kind is not valid
// for another.
var signatureLabels = map[byte]gmcrypto.Label{
	StatementGrant:   "fengsui grant v1",
	StatementHead:    "fengsui head v1",
	StatementReceipt: "fengsui receipt v1",
}

// Statement is a claim that a site signs about a stream. A head depends on all records before it, so one signature
// covers them all.
type Statement struct {
	Kind byte
	By   identity.Site // the signer
	Lane               // the stream; a grant sets only origin and epoch
	Seq  uint64
	Head Hash
	At   int64 // the signer's clock
}

// Signed is a statement with its signature and the certificates that lead from the signer to the root.
type Signed struct {
	Statement
	Signature []byte
	Chain     [][]byte
}

// Signer signs with the site's key; Chain is the site's certificate and those above it.
type Signer interface {
	Sign(label gmcrypto.Label, msg []byte) ([]byte, error)
	Chain() [][]byte
}

// Verifier checks a chain of certificates, leaf first, against trust anchors.
type Verifier interface {
	Verify(chain []*identity.Certificate, now time.Time) (identity.Peer, error)
}

// bytes returns the encoding that is signed and stored: kind u8 ‖ by str8 ‖ origin str8 ‖ epoch u32 ‖ class u8 ‖
// sequence u64 ‖ head ‖ clock i64.
func (s *Statement) bytes() []byte {
	b := appendStr8([]byte{s.Kind}, string(s.By))
	b = append(appendStream(b, s.Lane), byte(s.Class))
	b = binary.BigEndian.AppendUint64(b, s.Seq)
	b = append(b, s.Head[:]...)
	return binary.BigEndian.AppendUint64(b, uint64(s.At))
}

func readStatement(r *reader) (s Statement) {
	s.Kind = r.u8("kind")
	s.By = identity.Site(r.str8("signer"))
	s.Origin, s.Epoch, s.Class = identity.Site(r.str8("origin")), r.u32("epoch"), wire.Class(r.u8("class"))
	s.Seq = r.u64("sequence")
	s.Head = r.hash("head")
	s.At = int64(r.u64("clock"))
	if r.err == nil && (signatureLabels[s.Kind] == "" || s.Epoch == 0) {
		r.fail("a statement of kind %d about %s", s.Kind, s.Lane)
	}
	return s
}

// Sign signs the statement with the key of the signer's site.
func (s Statement) Sign(by Signer) (*Signed, error) {
	digest := gmcrypto.SM3(s.bytes())
	for {
		chain := by.Chain()
		sig, err := by.Sign(signatureLabels[s.Kind], digest[:])
		if err != nil {
			return nil, fmt.Errorf("signing a statement about %s: %w", s.Lane, err)
		}
		// If the chain differs, the site's key changed between Chain and Sign, and the loop signs again.
		if slices.EqualFunc(chain, by.Chain(), bytes.Equal) {
			return &Signed{Statement: s, Signature: sig, Chain: chain}, nil
		}
	}
}

// Verify checks that the site named in the statement has signed it. The certificate must lead to a trusted root, and
// have been valid at the statement's time.
//
// For a grant or a receipt, Verify accepts as the signer any site whose tier, its level in the hierarchy of sites, is
// above the origin's. Only the topology shows whether that site really was the origin's parent.
func (s *Signed) Verify(trust Verifier) error {
	return s.VerifyWith(trust, func(signer identity.Peer, label gmcrypto.Label, message, signature []byte) error {
		return signer.Key.Verify(label, message, signature)
	})
}

// VerifyWith is like Verify, but leaves the check of the signature itself to verify.
func (s *Signed) VerifyWith(
	trust Verifier, verify func(signer identity.Peer, label gmcrypto.Label, message, signature []byte) error,
) error {
	chain := make([]*identity.Certificate, 0, len(s.Chain))
	for i, der := range s.Chain {
		c, err := identity.ParseDER(der)
		if err != nil {
			return fmt.Errorf("certificate %d: %w", i, err)
		}
		chain = append(chain, c)
	}
	peer, err := trust.Verify(chain, time.Unix(0, s.At))
	if err != nil {
		return fmt.Errorf("certificates of %s: %w", s.By, err)
	}
	if peer.Role != identity.RoleSite || peer.Site != s.By {
		return fmt.Errorf("signed by %s (%s), not by %s", peer.Site, peer.Role, s.By)
	}
	// Only the origin may sign a head. A site of a higher tier may also sign grants and receipts.
	if s.By != s.Origin && (s.Kind == StatementHead || !topology.Outranks(s.By, s.Origin)) {
		return fmt.Errorf("%s is not authorized to make statements about %s", s.By, s.Lane)
	}
	digest := gmcrypto.SM3(s.bytes())
	if err := verify(peer, signatureLabels[s.Kind], digest[:], s.Signature); err != nil {
		return fmt.Errorf("signature of %s: %w", s.By, err)
	}
	return nil
}

// Limits of a signed statement.
const (
	signatureBytesMax = 128
	signedBytesMax    = 1024 + wire.ChainCertsMax*(wire.CertBytesMax+4)
)

// Encode encodes the signed statement for another site or an export.
func (s *Signed) Encode() []byte {
	b := appendStr8(s.bytes(), string(s.Signature))
	return append(b, encodeChain(s.Chain)...)
}

func encodeChain(chain [][]byte) []byte {
	b := []byte{byte(len(chain))}
	for _, der := range chain {
		b = binary.BigEndian.AppendUint32(b, uint32(len(der)))
		b = append(b, der...)
	}
	return b
}

func readChain(r *reader) (chain [][]byte) {
	n := int(r.u8("certificates"))
	if n > wire.ChainCertsMax {
		r.fail("%d certificates, at most %d", n, wire.ChainCertsMax)
	}
	for ; n > 0 && r.err == nil; n-- {
		size := int(r.u32("certificate length"))
		if size > wire.CertBytesMax {
			r.fail("a certificate of %d bytes", size)
		}
		chain = append(chain, r.take(size, "certificate"))
	}
	return chain
}

// DecodeSigned decodes the output of [Signed.Encode], treating b as untrusted. It does not verify the signature.
func DecodeSigned(b []byte) (*Signed, error) {
	if len(b) > signedBytesMax {
		return nil, fmt.Errorf("a signed statement of %d bytes, at most %d", len(b), signedBytesMax)
	}
	r := reader{b: b}
	s := &Signed{Statement: readStatement(&r)}
	s.Signature = []byte(r.str8("signature"))
	if len(s.Signature) > signatureBytesMax {
		return nil, errors.New("a signed statement: the signature is too long")
	}
	s.Chain = readChain(&r)
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("a signed statement: %w", err)
	}
	return s, nil
}

// maxStatementsPerStream is the number of most recent statements of each kind that are kept for a stream.
const maxStatementsPerStream = 16

// applyAttest applies a KindAttest command, whose body is built by AttestBody. It stores the signed statements, which
// the node that proposed the command has already verified. Each certificate chain is stored only once.
//
// enrolled means that the grants are for children that an operator has invited to this site. Such grants are exempt
// from OriginsMax, the limit on the number of children to which one site may grant epochs.
func (s store) applyAttest(committedAt int64, body []byte, enrolled bool) error {
	r := reader{b: body}
	var list []*Signed
	for n := int(r.u16("statements")); n > 0 && r.err == nil; n-- {
		decoded, err := DecodeSigned(r.take(int(r.u32("length")), "statement"))
		if err != nil {
			return err
		}
		list = append(list, decoded)
	}
	if err := r.end(); err != nil {
		return fmt.Errorf("vouch: %w", err)
	}
	for _, signed := range list { // check all statements before writing any
		// A grant for an epoch that is not stored yet must stay within the limits on the number of epochs.
		if signed.Kind == StatementGrant &&
			s.get(bucketEpochs, epochKey(signed.Origin, signed.Epoch, signed.Head)) == nil {
			if err := s.checkEpochBudget(signed, committedAt, enrolled); err != nil {
				return err
			}
		}
	}
	for _, signed := range list {
		if signed.Kind == StatementGrant {
			if err := s.putEpoch(signed, committedAt); err != nil {
				return err
			}
			continue
		}
		if err := s.putStatement(signed); err != nil {
			return err
		}
	}
	return nil
}

// AttestBody returns the body of a KindAttest command.
func AttestBody(list ...*Signed) []byte {
	b := binary.BigEndian.AppendUint16(nil, uint16(len(list)))
	for _, signed := range list {
		encoded := signed.Encode()
		b = binary.BigEndian.AppendUint32(b, uint32(len(encoded)))
		b = append(b, encoded...)
	}
	return b
}

func statementKeyPrefix(kind byte, stream Stream) []byte {
	return append([]byte{kind}, streamKey(stream)...)
}

// encodeStored returns the storage format of a signed statement, which refers to its certificate chain by hash. It
// stores the chain if it is new.
func (s store) encodeStored(signed *Signed) ([]byte, error) {
	chain := encodeChain(signed.Chain)
	chainHash := gmcrypto.SM3(chain)
	if s.get(bucketChains, chainHash[:]) == nil {
		if err := s.put(bucketChains, chainHash[:], chain); err != nil {
			return nil, err
		}
	}
	return append(appendStr8(signed.bytes(), string(signed.Signature)), chainHash[:]...), nil
}

func (s store) readStored(b []byte) (*Signed, error) {
	r := reader{b: b}
	signed := &Signed{Statement: readStatement(&r)}
	signed.Signature = []byte(r.str8("signature"))
	chainHash := r.hash("chain")
	if err := r.end(); err != nil {
		return nil, fmt.Errorf("a stored statement: %w", err)
	}
	chainReader := reader{b: append([]byte(nil), s.get(bucketChains, chainHash[:])...)}
	signed.Chain = readChain(&chainReader)
	if err := chainReader.end(); err != nil {
		return nil, fmt.Errorf("certificates of a stored statement: %w", err)
	}
	return signed, nil
}

// putStatement stores a signed head or a receipt. If the stream then has more than maxStatementsPerStream of that kind,
// it deletes the one with the lowest sequence number.
func (s store) putStatement(signed *Signed) error {
	row, err := s.encodeStored(signed)
	if err != nil {
		return err
	}
	prefix := statementKeyPrefix(signed.Kind, signed.Lane)
	if err := s.put(bucketStatements, binary.BigEndian.AppendUint64(append([]byte(nil), prefix...), signed.Seq),
		row); err != nil {
		return err
	}
	var keys [][]byte
	err = s.each(bucketStatements, prefix, func(k, _ []byte) (bool, error) {
		keys = append(keys, append([]byte(nil), k...))
		return true, nil
	})
	if err != nil || len(keys) <= maxStatementsPerStream {
		return err
	}
	b, err := s.subBucket(bucketStatements)
	if err != nil {
		return err
	}
	return b.Delete(keys[0])
}
