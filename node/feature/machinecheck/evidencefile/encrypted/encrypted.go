// Package encrypted encrypts an evidence file for the site that has handed out the program.
//
//	file = magic ‖ u16 length ‖ header (JSON) ‖ the evidence file, as package sealfile encrypts it
//
// Each file has its own SM4 key, which the header holds encrypted with SM2. The private SM2 key travels along, sealed
// with the site's data key. So the site stores nothing, and opens a file after a key change or a restore too.
// Whoever has a Recipient can write such a file, so it does not prove its writer.
package encrypted

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/sealfile"
)

const (
	// Suffix ends a file's name in place of ".zip".
	Suffix = ".enc"
	// MaxHeaderBytes is how much of a file's beginning OpenKey needs at most.
	MaxHeaderBytes = 2048

	magic       = "FSEVIDENCE\x01"
	prefixBytes = len(magic) + 2
	purpose     = "fengsui evidence file v1"
)

// ErrNotEncrypted means that a file has another format.
var ErrNotEncrypted = errors.New("it is not an encrypted evidence file")

var errHeader = errors.New("the beginning of the encrypted evidence file is damaged")

// Recipient is what a site hands out, so that files can be encrypted for it. It holds nothing secret.
type Recipient struct {
	Site      string `json:"site"`
	PublicKey []byte `json:"public_key"`
	SealedKey []byte `json:"sealed_key"`
}

type header struct {
	Recipient
	FileKey []byte `json:"file_key"`
}

// NewRecipient makes a new key pair for a site.
func NewRecipient(site string, siteSealer *gmcrypto.Sealer) (*Recipient, error) {
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		return nil, err
	}
	sealed := siteSealer.Seal(nil, key.ECDH().Bytes(), []byte(purpose))
	return &Recipient{Site: site, PublicKey: key.Public().Bytes(), SealedKey: sealed}, nil
}

// Encrypt writes a file whose content comes from write, and returns the file's key.
func (r *Recipient) Encrypt(w io.Writer, write func(io.Writer) error) (fileKey []byte, _ error) {
	publicKey, err := gmcrypto.ParsePublicKey(r.PublicKey)
	if err != nil {
		return nil, err
	}
	fileKey = make([]byte, gmcrypto.DataKeySize)
	rand.Read(fileKey)
	wrapped, wrapErr := publicKey.Encrypt(fileKey)
	sealer, sealerErr := gmcrypto.NewSealer(fileKey)
	text, jsonErr := json.Marshal(header{Recipient: *r, FileKey: wrapped})
	if err := errors.Join(wrapErr, sealerErr, jsonErr); err != nil {
		return nil, err
	}
	if prefixBytes+len(text) > MaxHeaderBytes {
		return nil, errHeader
	}
	if _, err := w.Write(append(binary.BigEndian.AppendUint16([]byte(magic), uint16(len(text))), text...)); err != nil {
		return nil, err
	}
	content, err := sealfile.NewWriter(w, sealer, purpose)
	if err != nil {
		return nil, err
	}
	return fileKey, errors.Join(write(content), content.Close())
}

// HasMagic reports whether head is the beginning of an encrypted evidence file.
func HasMagic(head []byte) bool { return bytes.HasPrefix(head, []byte(magic)) }

// ReadHead returns the beginning of a file. It is short if the file cannot be read.
func ReadHead(file io.ReaderAt) []byte {
	head := make([]byte, MaxHeaderBytes)
	n, _ := file.ReadAt(head, 0)
	return head[:n]
}

func parseHeader(head []byte) (h header, end int, _ error) {
	if !HasMagic(head) {
		return h, 0, ErrNotEncrypted
	}
	if len(head) < prefixBytes {
		return h, 0, errHeader
	}
	end = prefixBytes + int(binary.BigEndian.Uint16(head[len(magic):]))
	if end > len(head) || json.Unmarshal(head[prefixBytes:end], &h) != nil {
		return h, 0, errHeader
	}
	return h, end, nil
}

// OpenKey returns the key of the file that begins with head.
func OpenKey(head []byte, siteSealer *gmcrypto.Sealer) ([]byte, error) {
	h, _, err := parseHeader(head)
	if err != nil {
		return nil, err
	}
	scalar, err := siteSealer.Open(nil, h.SealedKey, []byte(purpose))
	if err != nil {
		return nil, fmt.Errorf("it is encrypted for site %.12q, and this site does not have its key", h.Site)
	}
	key, err := gmcrypto.ParsePrivateKey(scalar)
	if err != nil {
		return nil, err
	}
	return key.Decrypt(h.FileKey)
}

// Open returns the content of a file. Without fileKey, its error says how to get at the content.
func Open(file io.ReaderAt, size int64, fileKey []byte) (*io.SectionReader, error) {
	h, end, err := parseHeader(ReadHead(file))
	if err != nil {
		return nil, err
	}
	if fileKey == nil {
		return nil, fmt.Errorf(
			"it is encrypted for site %.12q: upload it there by itself, or run fengsui compromised decrypt there", h.Site)
	}
	sealer, err := gmcrypto.NewSealer(fileKey)
	if err != nil {
		return nil, err
	}
	size -= int64(end)
	return sealfile.NewSectionReader(io.NewSectionReader(file, int64(end), size), size, sealer, purpose)
}
