package register

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// A token is the invitation with which a new site joins a parent site. People copy it as text.
//
// The text form is "fs1." followed by unpadded base64url of 24-byte blocks, 32 characters each. A block has 22 bytes of
// content and a 16-bit checksum over its number and content. A typing error is thus detected, and located to within 32
// characters.
//
// The contents of all blocks, joined together, hold the token's length (2 bytes), its CRC-32 (4 bytes), the token as a
// protobuf message, and zeros up to the end of the last block.
const (
	tokenPrefix       = "fs1."
	tokenBlockBytes   = 24
	tokenContentBytes = tokenBlockBytes - 2
	tokenBlockChars   = tokenBlockBytes / 3 * 4
	tokenHeaderBytes  = 6
	tokenCharsMax     = 8 << 10
)

// TokenError describes an invalid token and gives the position of the error, in characters counted from 1.
type TokenError struct {
	From, To int // both are 0 if the error has no particular position
	Reason   string
}

// Error implements error.
func (e *TokenError) Error() string {
	switch {
	case e.From == 0:
		return "invite token: " + e.Reason
	case e.From == e.To:
		return fmt.Sprintf("invite token: character %d: %s", e.From, e.Reason)
	}
	return fmt.Sprintf("invite token: characters %d to %d: %s", e.From, e.To, e.Reason)
}

func blockChecksum(index int, content []byte) uint16 {
	sum := crc32.ChecksumIEEE(binary.BigEndian.AppendUint32(nil, uint32(index)))
	return uint16(crc32.Update(sum, crc32.IEEETable, content))
}

// FormatToken returns the text form of a token.
func FormatToken(t *wire.Token) (string, error) {
	if err := t.Check(); err != nil {
		return "", fmt.Errorf("invite token: %w", err)
	}
	body, err := proto.MarshalOptions{Deterministic: true}.Marshal(t)
	if err != nil {
		return "", fmt.Errorf("invite token: %w", err)
	}
	b := binary.BigEndian.AppendUint16(nil, uint16(len(body)))
	b = binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(body))
	b = append(b, body...)
	for len(b)%tokenContentBytes != 0 {
		b = append(b, 0)
	}
	var out []byte
	for i := 0; i*tokenContentBytes < len(b); i++ {
		content := b[i*tokenContentBytes : (i+1)*tokenContentBytes]
		out = append(out, content...)
		out = binary.BigEndian.AppendUint16(out, blockChecksum(i, content))
	}
	return tokenPrefix + base64.RawURLEncoding.EncodeToString(out), nil
}

// ParseToken parses the text form of a token, ignoring surrounding white space. An invalid token yields a *TokenError.
// Expiry is checked by the inviting site, not here.
func ParseToken(s string) (*wire.Token, error) {
	s = strings.TrimSpace(s)
	if len(s) > tokenCharsMax {
		return nil, &TokenError{Reason: fmt.Sprintf("%d characters, at most %d", len(s), tokenCharsMax)}
	}
	if !strings.HasPrefix(s, tokenPrefix) {
		return nil, &TokenError{
			Reason: fmt.Sprintf("does not begin with %q: copy the whole line that the inviting site printed",
				tokenPrefix),
		}
	}
	text := s[len(tokenPrefix):]
	for i := range len(text) {
		c := text[i]
		isLetter := (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
		isDigit := c >= '0' && c <= '9'
		if !isLetter && !isDigit && c != '-' && c != '_' {
			at := len(tokenPrefix) + i + 1
			return nil, &TokenError{From: at, To: at, Reason: fmt.Sprintf("%q is not part of a token", rune(c))}
		}
	}
	var content []byte
	for i := 0; i*tokenBlockChars < len(text); i++ {
		from := i * tokenBlockChars
		to := min((i+1)*tokenBlockChars, len(text))
		block, err := base64.RawURLEncoding.Strict().DecodeString(text[from:to])
		isWholeBlock := err == nil && len(block) == tokenBlockBytes
		isIntact := isWholeBlock &&
			blockChecksum(i, block[:tokenContentBytes]) == binary.BigEndian.Uint16(block[tokenContentBytes:])
		if !isIntact {
			reason := "a character here is wrong, missing or too many"
			if to-from < tokenBlockChars {
				reason = "the token is cut off, or characters are missing"
			}
			return nil, &TokenError{From: len(tokenPrefix) + from + 1, To: len(tokenPrefix) + to, Reason: reason}
		}
		content = append(content, block[:tokenContentBytes]...)
	}
	return parseTokenContent(content)
}

func parseTokenContent(b []byte) (*wire.Token, error) {
	cutOff := &TokenError{Reason: "is cut off: copy the whole line that the inviting site printed"}
	if len(b) < tokenHeaderBytes {
		return nil, cutOff
	}
	n := int(binary.BigEndian.Uint16(b))
	if len(b) < tokenHeaderBytes+n {
		return nil, cutOff
	}
	body := b[tokenHeaderBytes : tokenHeaderBytes+n]
	rest := b[tokenHeaderBytes+n:]
	storedCRC := binary.BigEndian.Uint32(b[2:]) // follows the 2-byte length
	restIsPadding := len(rest) < tokenContentBytes && strings.Trim(string(rest), "\x00") == ""
	if crc32.ChecksumIEEE(body) != storedCRC || !restIsPadding {
		return nil, &TokenError{Reason: "its parts do not fit together"}
	}
	var t wire.Token
	if err := proto.Unmarshal(body, &t); err != nil {
		return nil, &TokenError{Reason: "does not decode"}
	}
	if len(t.ProtoReflect().GetUnknown()) > 0 {
		return nil, &TokenError{Reason: "was made by a newer version: upgrade this side first"}
	}
	if err := t.Check(); err != nil {
		return nil, &TokenError{Reason: err.Error()}
	}
	return &t, nil
}

// VerifyParent returns the function with which a joining site verifies the certificate chain of a node of the inviting
// site. The chain must end in the root certificate whose fingerprint is in the token. It must belong to a node of the
// site that the token names as the parent.
func VerifyParent(t *wire.Token, now func() time.Time) func([]*identity.Certificate) (identity.Peer, error) {
	return func(chain []*identity.Certificate) (identity.Peer, error) {
		trust := identity.NewPinned(gmcrypto.Fingerprint(t.GetRootFingerprint()))
		peer, err := trust.Verify(chain, now())
		if err != nil {
			return identity.Peer{}, fmt.Errorf("verifying the inviting site: %w", err)
		}
		if peer.Site != identity.Site(t.GetParent()) || peer.Role != identity.RoleNode {
			return identity.Peer{}, wire.Refuse(wire.CodeForbidden, "%s answered, the token is of %s", peer,
				t.GetParent())
		}
		return peer, nil
	}
}
