package records

import (
	"encoding/base64"
	"encoding/binary"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// maxLegacyPositionBytes limits the size of a legacy position, which lists streams.
const maxLegacyPositionBytes = 96 << 10

// startOf returns the cursor at which a page or a tail begins. For a legacy position that is the start of the journals,
// and the matcher skips the records already seen.
func (m *matcher) startOf(after string) (Position, error) {
	var isLegacy bool
	m.skipThrough, isLegacy = parseLegacyPosition(after)
	if isLegacy {
		after = ""
	}
	return parseStartPosition(after)
}

// parseLegacyPosition parses a position issued by the first release, so that a program that follows the alerts resumes
// at the same place after an upgrade. The format is base64url of the byte 1, followed for each stream by n(1) origin(n)
// class(1), and the epoch and the last sequence seen as varints.
func parseLegacyPosition(s string) (seen map[journal.Stream]uint64, ok bool) {
	if len(s) > maxLegacyPositionBytes {
		return nil, false
	}
	b, err := base64.RawURLEncoding.DecodeString(s)
	if err != nil || len(b) == 0 || b[0] != 1 {
		return nil, false
	}
	seen = map[journal.Stream]uint64{}
	for b = b[1:]; len(b) > 0; {
		originBytes := int(b[0])
		if len(b) < originBytes+2 {
			return nil, false
		}
		origin, err := identity.ParseSite(string(b[1 : 1+originBytes]))
		class := wire.Class(b[1+originBytes])
		b = b[originBytes+2:]
		epoch, epochBytes := binary.Uvarint(b)
		if err != nil || epochBytes <= 0 {
			return nil, false
		}
		seq, seqBytes := binary.Uvarint(b[epochBytes:])
		if seqBytes <= 0 {
			return nil, false
		}
		b = b[epochBytes+seqBytes:]
		seen[journal.Stream{Origin: origin, Epoch: uint32(epoch), Class: class}] = seq
	}
	return seen, true
}
