package index

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"time"

	"github.com/klauspost/compress/s2"

	"fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
)

// Limits of a part. A part is one compressed block of claims, and a claim is a source's statement about one indicator
// value, such as an address or a domain.
const (
	PartClaims = 1 << 16
	PartBytes  = 16 << 20 // applies both before and after compression
)

// formatVersion is the first byte of a part. The rest is compressed with S2, and holds these items for each claim:
// the number of its profile (a set of attributes that many claims share), the profile as JSON if that number is new,
// the value, and two times in Unix seconds: when the source last asserted the claim (Seen), and its expiry (Until).
// Numbers are varints, and strings are length-prefixed.
const formatVersion = 1

// ErrDamaged is the error for bytes that are not a valid part.
var ErrDamaged = errors.New("not an intelligence store shard, or written by a later version")

// Pack encodes claims into one part, and returns their number. It stops after PartClaims claims, or once the
// uncompressed size reaches half of PartBytes, which leaves a margin for the last claim.
func Pack(claims []claim.Claim) (part []byte, taken int) {
	var plain []byte
	var profileNumber uint64
	profileNumbers := map[string]uint64{}
	for ; taken < min(len(claims), PartClaims) && len(plain) < PartBytes/2; taken++ {
		c, profileWritten := &claims[taken], true
		var profile []byte
		// A claim with the same profile as the previous claim reuses profileNumber.
		if taken == 0 || !reflect.DeepEqual(&c.Profile, &claims[taken-1].Profile) {
			profile, _ = json.Marshal(c.Profile) // a profile has only strings and numbers, so this cannot fail
			profileNumber, profileWritten = profileNumbers[string(profile)]
			if !profileWritten {
				profileNumber = uint64(len(profileNumbers))
				profileNumbers[string(profile)] = profileNumber
			}
		}
		plain = binary.AppendUvarint(plain, profileNumber)
		if !profileWritten {
			plain = append(binary.AppendUvarint(plain, uint64(len(profile))), profile...)
		}
		plain = append(binary.AppendUvarint(plain, uint64(len(c.Value))), c.Value...)
		plain = binary.AppendUvarint(binary.AppendUvarint(plain, uint64(unixSeconds(c.Seen))),
			uint64(unixSeconds(c.Until)))
	}
	return append([]byte{formatVersion}, s2.EncodeBetter(nil, plain)...), taken
}

// Same reports whether two claims about a value would be stored identically.
func Same(a, b *claim.Claim) bool {
	return unixSeconds(a.Seen) == unixSeconds(b.Seen) && unixSeconds(a.Until) == unixSeconds(b.Until) &&
		reflect.DeepEqual(&a.Profile, &b.Profile)
}

// unixSeconds converts t to its stored form. 0 stands for the zero time, so every other time is clamped to at least 1.
func unixSeconds(t time.Time) uint32 {
	if t.IsZero() {
		return 0
	}
	return uint32(min(max(t.Unix(), 1), math.MaxUint32))
}

func timeFromSeconds(seconds uint32) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(int64(seconds), 0).UTC()
}

// Values returns the indicator values of a part, in the order in which its claims are stored.
func Values(part []byte) (values []string, err error) {
	_, err = unpack(part, func(_ *profile, value []byte, _ row) { values = append(values, string(value)) })
	return values, err
}

// profile is a decoded profile, together with its parsed indicator kind.
type profile struct {
	claim.Profile
	kind intel.Kind
}

// unpack decodes a part, and calls yield for each claim with its profile, its value, and a row that holds its profile
// number and times. It returns all profiles, indexed by number.
func unpack(part []byte, yield func(p *profile, value []byte, r row)) (profiles []profile, err error) {
	if len(part) == 0 || part[0] != formatVersion {
		return nil, ErrDamaged
	}
	if size, err := s2.DecodedLen(part[1:]); err != nil || size > PartBytes {
		return nil, ErrDamaged
	}
	var in decoder
	in.rest, err = s2.Decode(nil, part[1:])
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	for n := 0; len(in.rest) > 0; n++ {
		r := row{profile: in.readUvarint()}
		// The next unused number introduces a new profile, whose JSON follows.
		if int(r.profile) == len(profiles) {
			var p profile
			var knownKind bool
			err := json.Unmarshal(in.readBytes(), &p.Profile)
			p.kind, knownKind = intel.KindOf(p.Kind)
			if err != nil || !knownKind || p.Confidence < 0 || p.Confidence > 100 || p.Severity < 0 || p.Severity > 4 {
				return nil, ErrDamaged
			}
			profiles = append(profiles, p)
		}
		value := in.readBytes()
		r.seen = in.readUvarint()
		r.until = in.readUvarint()
		if in.truncated || int(r.profile) >= len(profiles) || n == PartClaims {
			return nil, ErrDamaged
		}
		yield(&profiles[r.profile], value, r)
	}
	return profiles, nil
}

// decoder reads varints and length-prefixed strings from rest. A failed read sets truncated, which stays set.
type decoder struct {
	rest      []byte
	truncated bool
}

func (d *decoder) readUvarint() uint32 {
	n, size := binary.Uvarint(d.rest)
	d.rest = d.rest[max(size, 0):]
	d.truncated = d.truncated || size <= 0 || n > math.MaxUint32
	return uint32(n)
}

func (d *decoder) readBytes() []byte {
	size := int(d.readUvarint())
	text := d.rest[:min(size, len(d.rest))]
	d.rest = d.rest[len(text):]
	d.truncated = d.truncated || len(text) < size
	return text
}
