package specimen

import (
	"encoding/hex"
	"fmt"
	"math/bits"
	"strings"

	"github.com/glaslos/tlsh"
)

// Distances of TLSH at which two files are the same but for details, and at which they are still akin.
const (
	nearIdenticalDistance = 30
	Akin                  = 60
)

// Files outside these sizes get no fuzzy hash: the small say too little, and large programs are mostly their runtime.
const (
	fuzzyMin = 256
	fuzzyMax = 8 << 20
)

func fuzzyHash(data []byte) string {
	if len(data) < fuzzyMin || len(data) > fuzzyMax {
		return ""
	}
	defer func() { _ = recover() }() // the library divides by zero where a file has too few different bytes
	h, err := tlsh.HashBytes(data)
	if err != nil || strings.Count(h.String(), "0") > 50 {
		return ""
	}
	return "T1" + strings.ToUpper(h.String())
}

func parseFuzzy(text string) *tlsh.Tlsh {
	b, err := hex.DecodeString(strings.TrimPrefix(text, "T1"))
	if err != nil || len(b) != 35 {
		return nil
	}
	return tlsh.New(bits.RotateLeft8(b[0], 4), bits.RotateLeft8(b[1], 4), b[2]>>4, b[2]&15, b[2], [32]byte(b[3:]))
}

// Distance is how unlike two files are by their fuzzy hashes: 0 for the same, more than Akin for strangers or where one has none.
func Distance(a, b string) int {
	x, y := parseFuzzy(a), parseFuzzy(b)
	if x == nil || y == nil {
		return 1000
	}
	return x.Diff(y)
}

// nearestFamily names the one with the nearest member, if that is near enough.
func (k *Knowledge) nearestFamily(hash string) (name string, r Reason) {
	h, nearest := parseFuzzy(hash), Akin+1
	if h == nil {
		return "", r
	}
	for _, m := range k.members {
		if d := h.Diff(m.hash); d < nearest || d == nearest && m.family < name {
			name, nearest = m.family, d
		}
	}
	r = Reason{Trait: "family", Weight: minSuspiciousScore, EN: fmt.Sprintf("Resembles %s (distance %d)", name, nearest), ZH: fmt.Sprintf("与 %s 家族相似（距离 %d）", name, nearest)}
	if nearest <= nearIdenticalDistance {
		r.Weight = minMaliciousScore
	}
	return name, r
}

type familyMember struct {
	family string
	hash   *tlsh.Tlsh
}
