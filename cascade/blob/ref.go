package blob

import (
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"fengsui/cascade/wire"
)

// Ref names a blob by its content.
type Ref struct {
	Digest [32]byte // SM3
	Size   int64
}

// String returns the digest in hex, a dash, and the size.
func (r Ref) String() string { return fmt.Sprintf("%x-%d", r.Digest, r.Size) }

// ParseRef parses the format produced by [Ref.String].
func ParseRef(s string) (Ref, error) {
	head, tail, _ := strings.Cut(s, "-")
	digest, digestErr := hex.DecodeString(head)
	size, sizeErr := strconv.ParseInt(tail, 10, 64)
	if digestErr != nil || sizeErr != nil || len(digest) != wire.DigestBytes || size < 0 || size > wire.BlobBytesMax {
		return Ref{}, fmt.Errorf("%.100q is not a blob name: want 64 hex digits, a dash and a size up to %d", s,
			wire.BlobBytesMax)
	}
	return Ref{[32]byte(digest), size}, nil
}

// MarshalText implements encoding.TextMarshaler.
func (r Ref) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (r *Ref) UnmarshalText(text []byte) (err error) {
	*r, err = ParseRef(string(text))
	return err
}
