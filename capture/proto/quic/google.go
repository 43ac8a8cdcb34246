package quic

import (
	"bytes"
	"crypto/md5"
	"encoding/binary"
	"encoding/hex"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

const (
	tagsMax         = 64
	chloSearchBytes = 64 // allows for the frame headers before a CHLO
)

// readPublicHeader parses the public header of Google QUIC up to Q043: flags, connection ID and version. rest starts at
// the packet number.
func readPublicHeader(b []byte) (version [4]byte, rest []byte, ok bool) {
	if len(b) < 14 || b[0]&0xc9 != 0x09 { // version and 8-byte connection ID, no reserved bit
		return version, nil, false
	}
	copy(version[:], b[9:13])
	return version, b[13:], version[0] == 'Q' && version[1] == '0'
}

// readPackedLengthHeader parses the long header of Q044 to Q048, in which one byte holds the lengths of both connection
// IDs. Each nibble is 0, or the length minus 3.
func readPackedLengthHeader(version uint32, b []byte) (header, bool) {
	size := func(n byte) int {
		if n == 0 {
			return 0
		}
		return int(n) + 3
	}
	// The byte with the lengths follows one byte of flags and four of version. The destination ID comes first.
	idEnd := 6 + size(b[5]>>4)
	at := idEnd + size(b[5]&15)
	if at > len(b) {
		return header{version: version}, false
	}
	return header{version: version, destID: b[6:idEnd], pnOffset: at}, true
}

// parseGoogleQUIC parses the client hello (CHLO) in a packet: a table of four-byte tags, each with the end offset of
// its value. A client sends another CHLO after the server's rejection (REJ).
func (p *Parser) parseGoogleQUIC(c *proto.Context, dir flow.Direction, version uint32, b []byte) {
	t := p.beginTransaction(c, dir, version)
	if dir == flow.ToClient {
		return
	}
	i := bytes.Index(b[:min(len(b), chloSearchBytes)], []byte("CHLO"))
	if i < 0 {
		return
	}
	b = b[i+4:]
	if len(b) < 4 {
		return
	}
	// The number of tags takes two bytes, and two bytes of padding follow. Each table entry then takes eight bytes.
	n := min(int(binary.LittleEndian.Uint16(b)), tagsMax)
	b = b[4:]
	if len(b) < 8*n {
		t.Anomaly("error_on_data")
		return
	}
	table, values := b[:8*n], b[8*n:]
	tags := make([]byte, 0, 5*n)
	from := 0
	for i := range n {
		tag := bytes.TrimRight(table[8*i:8*i+4], "\x00")
		end := int(binary.LittleEndian.Uint32(table[8*i+4:]))
		if i > 0 {
			tags = append(tags, '-')
		}
		tags = append(tags, tag...)
		if end < from || end > len(values) {
			end = min(max(end, from), len(values)) // the rest is in the next packet
		}
		switch string(tag) {
		case "SNI":
			t.SNI = bytes.Clone(values[min(from, end):end])
		case "UAID":
			t.UserAgent = bytes.Clone(values[min(from, end):end])
		}
		from = end
	}
	// CYU is a client fingerprint similar to JA3. It consists of the version and the tags in their order.
	if name := cyuVersion(version); name != "" {
		t.CYU = name + "," + string(tags)
		sum := md5.Sum([]byte(t.CYU))
		t.CYUHash = hex.EncodeToString(sum[:])
	}
}

// cyuVersion returns the version as it appears in the CYU fingerprint, or "" if the version has no fingerprint.
func cyuVersion(version uint32) string {
	switch version {
	case 0x51303433: // Q043
		return "43"
	case 0x51303434, 0x51303435: // Q044, Q045
		return "44"
	case 0x51303436: // Q046
		return "46"
	}
	return ""
}
