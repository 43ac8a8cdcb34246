package specimen

import (
	"encoding/hex"
	"fmt"
	"math/bits"
	"strings"

	"github.com/glaslos/tlsh"
)

// TLSH distances up to which two files are nearly identical, and up to which they are still related.
const (
	nearIdenticalDistance = 30
	MaxSimilarDistance    = 60
)

// Files outside these sizes get no fuzzy hash: small ones carry too little information, and large programs are mostly
// their runtime.
const (
	fuzzyMin = 256
	fuzzyMax = 8 << 20
)

func fuzzyHash(data []byte) string {
	if len(data) < fuzzyMin || len(data) > fuzzyMax {
		return ""
	}
	defer func() { _ = recover() }() // the library divides by zero if a file has too few distinct bytes
	h, err := tlsh.HashBytes(data)
	const maxZeroDigits = 50 // of 70; a hash with more carries too little information to compare
	if err != nil || strings.Count(h.String(), "0") > maxZeroDigits {
		return ""
	}
	return "T1" + strings.ToUpper(h.String())
}

func parseFuzzy(text string) *tlsh.Tlsh {
	b, err := hex.DecodeString(strings.TrimPrefix(text, "T1"))
	if err != nil || len(b) != 35 {
		return nil
	}
	// The bytes are the checksum and the length, each with its nibbles swapped, the two quartile ratios, and the
	// 32-byte body.
	return tlsh.New(bits.RotateLeft8(b[0], 4), bits.RotateLeft8(b[1], 4), b[2]>>4, b[2]&15, b[2], [32]byte(b[3:]))
}

// Distance returns the TLSH distance between two fuzzy hashes. It is 0 for equal files, and more than
// MaxSimilarDistance for unrelated files or if a hash is missing.
func Distance(a, b string) int {
	x, y := parseFuzzy(a), parseFuzzy(b)
	if x == nil || y == nil {
		const missingHashDistance = 1000
		return missingHashDistance
	}
	return x.Diff(y)
}

// nearestFamily returns the malware family of the known sample whose fuzzy hash is nearest to hash, and a Reason that
// adds to the file's score. If no sample is within MaxSimilarDistance, name is empty and r is meaningless.
func (k *Knowledge) nearestFamily(hash string) (name string, r Reason) {
	h, nearest := parseFuzzy(hash), MaxSimilarDistance+1
	if h == nil {
		return "", r
	}
	for _, m := range k.familyHashes {
		d := h.Diff(m.hash)
		winsTie := d == nearest && m.family < name // makes the result independent of the order of members
		if d < nearest || winsTie {
			name = m.family
			nearest = d
		}
	}
	r = Reason{
		Trait:  "family",
		Weight: minSuspiciousScore,
		EN:     fmt.Sprintf("Resembles %s (distance %d)", name, nearest),
		ZH:     fmt.Sprintf("与 %s 家族相似（距离 %d）", name, nearest),
	}
	if nearest <= nearIdenticalDistance {
		r.Weight = minMaliciousScore
	}
	return name, r
}

type familyMember struct {
	family string
	hash   *tlsh.Tlsh
}
