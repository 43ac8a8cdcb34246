package ferry

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"math"

	"github.com/klauspost/compress/s2"
	"golang.org/x/crypto/cryptobyte"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const (
	magic                         = "FSFERRY"
	formatVersion                 = 1
	signatureLabel gmcrypto.Label = "fengsui ferry v1"

	// FileBytesMax limits a file, and its content after decompression. It fits two policies of the largest size,
	// because a version travels with its base version.
	FileBytesMax = 160 << 20
	// signatureBytesMax limits the signature that follows those bytes, with its length.
	signatureBytesMax = 1 + math.MaxUint8
	// labelBytesMax is enough of a file's beginning to read its label.
	labelBytesMax = 128
)

// These are the kinds of file.
const (
	kindData    = 1
	kindRequest = 2 // asks to enrol
	kindAnswer  = 3 // answers a request
)

var (
	errStray    = errors.New("it is not a file of a link")
	errCutOff   = errors.New("it is cut off")
	errAltered  = errors.New("it was altered or damaged on the way")
	errTooLarge = errors.New("it is too large: a file of a link has at most 160 MiB")
	errNewer    = errors.New("a newer release wrote it, or it is damaged: upgrade this site")
)

// label is the readable beginning of a file. Nothing in it can be trusted until the signature has been checked.
type label struct {
	kind        uint8
	signedBytes uint32 // length of the file without its signature
	written     int64  // Unix nanoseconds by the sender's clock
	from, to    identity.Site
}

// envelope is a parsed file, still encrypted.
type envelope struct {
	label
	keyID      []byte // the fingerprint of the recipient's key, or the ID of an invitation
	wrappedKey []byte // the content's key, encrypted with SM2; empty if it is derived from an invitation
	chain      []*identity.Certificate
	sealed     []byte
}

// Signer is the key and the certificate chain of the node that writes a file.
type Signer struct {
	Key   *gmcrypto.PrivateKey
	Chain []*identity.Certificate
}

// newContentKey returns a random key for the content, and records in e how the recipient finds it.
func (e *envelope) newContentKey(recipient *gmcrypto.PublicKey) (key []byte, err error) {
	key = make([]byte, gmcrypto.DataKeySize)
	if _, err := rand.Read(key); err != nil {
		return nil, err
	}
	fingerprint := recipient.Fingerprint()
	e.keyID = fingerprint[:]
	e.wrappedKey, err = recipient.Encrypt(key)
	return key, err
}

// associatedData ties the content to its signer, so that nobody else can sign it as theirs.
func (e *envelope) associatedData() []byte {
	signer := e.chain[0].Fingerprint()
	return fmt.Appendf(nil, "%s %d %s %s %x", signatureLabel, e.kind, e.from, e.to, signer[:])
}

// seal encrypts and signs content, and returns the file.
func (e *envelope) seal(signer Signer, key, content []byte) ([]byte, error) {
	sealer, err := gmcrypto.NewSealer(key)
	if err != nil {
		return nil, err
	}
	e.chain = signer.Chain
	e.sealed = sealer.Seal(nil, s2.Encode(nil, content), e.associatedData())

	var fields cryptobyte.Builder
	fields.AddUint64(uint64(max(e.written, 0)))
	for _, field := range [][]byte{[]byte(e.from), []byte(e.to), e.keyID, e.wrappedKey} {
		fields.AddUint8LengthPrefixed(func(b *cryptobyte.Builder) { b.AddBytes(field) })
	}
	fields.AddUint24LengthPrefixed(func(b *cryptobyte.Builder) {
		for _, c := range e.chain {
			b.AddUint16LengthPrefixed(func(b *cryptobyte.Builder) { b.AddBytes(c.Raw()) })
		}
	})
	header, err := fields.Bytes()
	if err != nil {
		return nil, err
	}
	size := len(magic) + 2 + 4 + len(header) + len(e.sealed)
	if size > FileBytesMax || len(content) > FileBytesMax {
		return nil, fmt.Errorf("a file cannot hold more than %d bytes", FileBytesMax)
	}
	file := cryptobyte.NewBuilder(make([]byte, 0, size+signatureBytesMax))
	file.AddBytes(append([]byte(magic), formatVersion, e.kind))
	file.AddUint32(uint32(size)) //nolint:gosec // The size is limited above.
	file.AddBytes(header)
	file.AddBytes(e.sealed)
	signed, err := file.Bytes()
	if err != nil {
		return nil, err
	}
	digest := gmcrypto.SM3(signed)
	signature, err := signer.Key.Sign(signatureLabel, digest[:])
	if err != nil {
		return nil, err
	}
	file.AddUint8LengthPrefixed(func(b *cryptobyte.Builder) { b.AddBytes(signature) })
	return file.Bytes()
}

// readLabel consumes the label at the beginning of a file.
func readLabel(s *cryptobyte.String) (l label, _ error) {
	if bytes.HasPrefix([]byte(magic), *s) {
		return l, errCutOff
	}
	if !bytes.HasPrefix(*s, []byte(magic)) {
		return l, errStray
	}
	var version uint8
	if s.Skip(len(magic)) && s.ReadUint8(&version) && version != formatVersion {
		return l, errNewer
	}
	var written uint64
	var from, to cryptobyte.String
	if !s.ReadUint8(&l.kind) || !s.ReadUint32(&l.signedBytes) || !s.ReadUint64(&written) ||
		!s.ReadUint8LengthPrefixed(&from) || !s.ReadUint8LengthPrefixed(&to) {
		return l, errCutOff
	}
	var fromErr, toErr error
	l.from, fromErr = identity.ParseSite(string(from))
	l.to, toErr = identity.ParseSite(string(to))
	if fromErr != nil || toErr != nil || written > math.MaxInt64 || l.signedBytes > FileBytesMax {
		return label{}, errAltered
	}
	l.written = int64(written)
	return l, nil
}

// parseEnvelope parses a file and checks that the first certificate in it has signed it. The caller must still verify
// the certificates.
func parseEnvelope(file []byte) (*envelope, error) {
	s := cryptobyte.String(file)
	l, err := readLabel(&s)
	if err != nil {
		return nil, err
	}
	labelBytes := len(file) - len(s)
	var signed []byte
	var signature cryptobyte.String
	s = file
	if !s.ReadBytes(&signed, int(l.signedBytes)) || !s.ReadUint8LengthPrefixed(&signature) {
		return nil, errCutOff
	}
	if !s.Empty() {
		return nil, errAltered
	}
	var keyID, wrappedKey, certificates cryptobyte.String
	s = signed
	if !s.Skip(labelBytes) || !s.ReadUint8LengthPrefixed(&keyID) || !s.ReadUint8LengthPrefixed(&wrappedKey) ||
		!s.ReadUint24LengthPrefixed(&certificates) || certificates.Empty() {
		return nil, errAltered
	}
	e := &envelope{label: l, keyID: keyID, wrappedKey: wrappedKey, sealed: s}
	for !certificates.Empty() {
		var der cryptobyte.String
		if !certificates.ReadUint16LengthPrefixed(&der) || len(e.chain) == identity.ChainMax {
			return nil, errAltered
		}
		// The copy keeps a certificate that is stored from holding the whole file in memory.
		c, err := identity.ParseDER(bytes.Clone(der))
		if err != nil {
			return nil, errAltered
		}
		e.chain = append(e.chain, c)
	}
	digest := gmcrypto.SM3(signed)
	if e.chain[0].PublicKey().Verify(signatureLabel, digest[:], signature) != nil || e.chain[0].Site() != e.from {
		return nil, errAltered
	}
	return e, nil
}

// open decrypts the content.
func (e *envelope) open(key []byte) ([]byte, error) {
	sealer, err := gmcrypto.NewSealer(key)
	// Sealed data begins with the number of its key. A sealer would wait for a key with any other number.
	if err != nil || !bytes.HasPrefix(e.sealed, sealer.Seal(nil, nil, nil)[:1]) {
		return nil, errAltered
	}
	compressed, err := sealer.Open(nil, e.sealed, e.associatedData())
	if err != nil {
		return nil, errAltered
	}
	if size, err := s2.DecodedLen(compressed); err != nil || size > FileBytesMax {
		return nil, errAltered
	}
	content, err := s2.Decode(nil, compressed)
	if err != nil {
		return nil, errAltered
	}
	return content, nil
}
