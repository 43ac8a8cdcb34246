package tlcp

import (
	"crypto/cipher"
	"crypto/hmac"
	"crypto/rand"
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"hash"
	"slices"

	"github.com/emmansun/gmsm/sm3"
	"github.com/emmansun/gmsm/sm4"

	"fengsui/gmcrypto"
)

// Suite is a cipher suite, by its number on the wire.
type Suite uint16

// The supported cipher suites.
const (
	SuiteGCM Suite = 0xe053 // ECC_SM4_GCM_SM3
	SuiteCBC Suite = 0xe013 // ECC_SM4_CBC_SM3
)

const (
	keySize      = 16
	saltSize     = 4 // part of a GCM nonce that comes from the key block
	explicitSize = 8 // part of a GCM nonce that is sent with the record
	paddingMax   = 255
)

// prf is the pseudorandom function P_SM3. It expands secret, label and seed to n bytes, like the PRF of TLS 1.2. See
// §5.2.4 and §5.2.5 of GB/T 38636-2020, to which all section numbers in this file refer.
func prf(secret []byte, label string, seed []byte, n int) []byte {
	seed = slices.Concat([]byte(label), seed)
	var out []byte
	for a := gmcrypto.HMACSM3(secret, seed); len(out) < n; a = gmcrypto.HMACSM3(secret, a[:]) {
		block := gmcrypto.HMACSM3(secret, a[:], seed)
		out = append(out, block[:]...)
	}
	return out[:n]
}

// protection encrypts and authenticates the records of one direction.
type protection interface {
	// seal appends the body of a record to dst.
	seal(dst []byte, seq uint64, kind recordType, plain []byte) []byte
	// open decrypts a body in place. It never reveals why decryption failed.
	open(seq uint64, kind recordType, body []byte) ([]byte, bool)
}

// protections splits the key block (§6.5.2) into the record protection of the client and that of the server.
func (s Suite) protections(master, clientRandom, serverRandom []byte) (client, server protection, err error) {
	// The length is what CBC needs. GCM uses only the beginning.
	keyBlock := prf(master, "key expansion", slices.Concat(serverRandom, clientRandom), 2*(sm3.Size+keySize))
	// takePair takes the next two values of n bytes from the key block: the client's, then the server's.
	takePair := func(n int) [2][]byte {
		both := [2][]byte{keyBlock[:n], keyBlock[n : 2*n]}
		keyBlock = keyBlock[2*n:]
		return both
	}
	var macKeys, keys, salts [2][]byte
	if s == SuiteCBC {
		macKeys = takePair(sm3.Size)
		keys = takePair(keySize)
	} else {
		keys = takePair(keySize)
		salts = takePair(saltSize)
	}
	var both [2]protection
	for i := range both {
		c, err := sm4.NewCipher(keys[i])
		if err != nil {
			return nil, nil, fmt.Errorf("key SM4: %w", err)
		}
		if s == SuiteCBC {
			both[i] = &cbc{block: c, mac: hmac.New(sm3.New, macKeys[i])}
			continue
		}
		aead, err := cipher.NewGCM(c)
		if err != nil {
			return nil, nil, fmt.Errorf("key SM4-GCM: %w", err)
		}
		both[i] = &gcm{aead: aead, salt: salts[i]}
	}
	return both[0], both[1], nil
}

// additionalData returns the data that is authenticated with a record besides its content.
func additionalData(seq uint64, kind recordType, length int) []byte {
	return appendHeader(binary.BigEndian.AppendUint64(make([]byte, 0, 8+headerSize), seq), kind, length)
}

// unprotected is the null protection used before ChangeCipherSpec.
type unprotected struct{}

func (unprotected) seal(dst []byte, _ uint64, _ recordType, plain []byte) []byte {
	return append(dst, plain...)
}

func (unprotected) open(_ uint64, _ recordType, body []byte) ([]byte, bool) { return body, true }

// gcm protects records with SM4-GCM. A record's body is explicit nonce ‖ ciphertext ‖ tag.
type gcm struct {
	aead cipher.AEAD
	salt []byte
}

func (g *gcm) seal(dst []byte, seq uint64, kind recordType, plain []byte) []byte {
	// the explicit nonce is the sequence number, which unlike a random value cannot repeat
	dst = binary.BigEndian.AppendUint64(dst, seq)
	return g.aead.Seal(dst, slices.Concat(g.salt, dst[len(dst)-explicitSize:]), plain,
		additionalData(seq, kind, len(plain)))
}

func (g *gcm) open(seq uint64, kind recordType, body []byte) ([]byte, bool) {
	length := len(body) - explicitSize - g.aead.Overhead()
	if length < 0 {
		return nil, false
	}
	explicit := body[:explicitSize]
	sealed := body[explicitSize:]
	plain, err := g.aead.Open(sealed[:0], slices.Concat(g.salt, explicit), sealed, additionalData(seq, kind, length))
	return plain, err == nil
}

// cbc protects records with SM4-CBC and HMAC-SM3. A record's body is IV ‖ SM4-CBC(content ‖ MAC ‖ padding ‖ length of
// the padding).
type cbc struct {
	block cipher.Block
	mac   hash.Hash
}

func (c *cbc) seal(dst []byte, seq uint64, kind recordType, plain []byte) []byte {
	iv := make([]byte, sm4.BlockSize)
	_, _ = rand.Read(iv) // never fails
	dst = append(dst, iv...)
	start := len(dst)
	c.mac.Reset()
	c.mac.Write(additionalData(seq, kind, len(plain)))
	c.mac.Write(plain)
	dst = c.mac.Sum(append(dst, plain...))
	// Pad to a whole block. Every padding byte, and the final length byte, holds the length of the padding without that
	// byte.
	paddingBytes := sm4.BlockSize - (len(dst)-start)%sm4.BlockSize
	for range paddingBytes {
		dst = append(dst, byte(paddingBytes-1))
	}
	cipher.NewCBCEncrypter(c.block, iv).CryptBlocks(dst[start:], dst[start:])
	return dst
}

// open must not leak the padding, or an attacker could decrypt a byte at a time (Vaudenay; Lucky Thirteen). It
// therefore checks the MAC at every possible content length, so that branches, memory addresses and the number of
// hashed bytes depend only on the record's length.
func (c *cbc) open(seq uint64, kind recordType, body []byte) ([]byte, bool) {
	if len(body)%sm4.BlockSize != 0 || len(body) <= sm4.BlockSize+sm3.Size {
		return nil, false
	}
	iv := body[:sm4.BlockSize]
	data := body[sm4.BlockSize:]
	cipher.NewCBCDecrypter(c.block, iv).CryptBlocks(data, data)

	padding := data[len(data)-1]
	// longest and shortest bound the length of the content. claimedLength is the length that the last byte implies.
	longest := len(data) - sm3.Size - 1
	shortest := max(longest-paddingMax, 0)
	claimedLength := longest - int(padding) // if negative, it is none of the lengths tried

	c.mac.Reset()
	c.mac.Write(additionalData(seq, kind, claimedLength))
	c.mac.Write(data[:shortest])
	sum := make([]byte, 0, sm3.Size)
	valid := 0
	for n := shortest; n <= longest; n++ {
		isClaimedLength := subtle.ConstantTimeEq(int32(n), int32(claimedLength))
		macMatches := subtle.ConstantTimeCompare(c.mac.Sum(sum), data[n:n+sm3.Size])
		valid |= isClaimedLength & macMatches
		// Every byte after the matching MAC must be padding. Each iteration checks one such byte. Before the match,
		// valid is still 0, so the check has no effect.
		valid &= subtle.ConstantTimeByteEq(data[n+sm3.Size], padding)
		c.mac.Write(data[n : n+1])
	}
	if valid != 1 {
		return nil, false
	}
	return data[:claimedLength], true
}
