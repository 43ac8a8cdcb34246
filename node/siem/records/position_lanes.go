package records

import (
	"encoding/base64"
	"encoding/binary"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// maxLegacyPositionBytes bounds a position that names lanes.
const maxLegacyPositionBytes = 96 << 10

// startOf is where a page or a tail begins. Behind a position that names lanes that is the beginning, and the judge passes over what was seen.
func (m *matcher) startOf(after string) (cursor, error) {
	var isLegacy bool
	if m.seen, isLegacy = parseLegacyPosition(after); isLegacy {
		after = ""
	}
	return startOf(after)
}

// parseLegacyPosition reads a position as the first release gave them away, so that a program which follows the alerts goes on after the upgrade
// where it was. It is base64url of 1, then for each lane: n(1) origin(n) class(1), epoch and last sequence seen as varints.
func parseLegacyPosition(s string) (seen map[journal.Lane]uint64, ok bool) {
	if len(s) > maxLegacyPositionBytes {
		return nil, false
	}
	b, err := base64.RawURLEncoding.DecodeString(s)
	if err != nil || len(b) == 0 || b[0] != 1 {
		return nil, false
	}
	seen = map[journal.Lane]uint64{}
	for b = b[1:]; len(b) > 0; {
		n := int(b[0])
		if len(b) < n+2 {
			return nil, false
		}
		origin, err := identity.ParseSite(string(b[1 : 1+n]))
		class := wire.Class(b[1+n])
		b = b[n+2:]
		epoch, first := binary.Uvarint(b)
		if err != nil || first <= 0 {
			return nil, false
		}
		seq, second := binary.Uvarint(b[first:])
		if second <= 0 {
			return nil, false
		}
		b = b[first+second:]
		seen[journal.Lane{Origin: origin, Epoch: uint32(epoch), Class: class}] = seq
	}
	return seen, true
}
