package rdp

import (
	"bytes"
	"strings"

	"fengsui/capture/flow"
	"fengsui/capture/proto/wire"
	"fengsui/internal/strutil"
)

// Blocks of settings ([MS-RDPBCGR] 2.2.1.3.1).
const (
	blockClientCore     = 0xc001
	blockClientNet      = 0xc003
	blockServerCore     = 0x0c01
	blockServerSecurity = 0x0c02
	blocksMax           = 16
	channelsMax         = 31
	blockHeaderBytes    = 4
)

// The H.221 keys that precede the settings in the conference request and response (T.124).
const (
	clientKey = "Duca"
	serverKey = "McDn"
)

// parseSettings parses the settings blocks of an MCS connect PDU, and reports whether there were any.
func (t *Transaction) parseSettings(dir flow.Direction, b []byte) bool {
	key := clientKey
	if dir == flow.ToClient {
		key = serverKey
	}
	at := bytes.Index(b, []byte(key))
	if at < 0 {
		return false
	}
	r := wire.NewReader(b[at+len(key):])
	if n := r.U8(); n&0x80 != 0 { // PER length of one byte or two
		r.Skip(1)
	}
	found := false
	for range blocksMax {
		kind, size := r.LE16(), int(r.LE16())
		if r.Short() || size < blockHeaderBytes {
			break
		}
		body := r.Bytes(min(size-blockHeaderBytes, r.Len()))
		found = true
		switch kind {
		case blockClientCore:
			t.parseClientCore(body)
		case blockClientNet:
			t.parseClientNet(body)
		case blockServerCore:
			x := wire.NewReader(body)
			t.Server.Version = x.LE32()
			t.Server.Seen = !x.Short()
		case blockServerSecurity:
			x := wire.NewReader(body)
			t.Server.Method, t.Server.Level = x.LE32(), x.LE32()
			t.Server.SecuritySeen = !x.Short()
		}
	}
	return found
}

// parseClientCore parses the client core data ([MS-RDPBCGR] 2.2.1.3.2).
func (t *Transaction) parseClientCore(b []byte) {
	r := wire.NewReader(b)
	var c Core
	c.Version = r.LE32()
	c.Width = r.LE16()
	c.Height = r.LE16()
	// The colour depth is encoded as 0xca00 for 4 bits per pixel, or 0xca01 for 8. Two optional fields below can
	// override it.
	depths := [...]uint16{4, 8}
	if n := int(r.LE16()) - 0xca00; n >= 0 && n < len(depths) {
		c.Depth = depths[n]
	}
	r.Skip(2) // SASSequence
	c.KeyboardLayout = r.LE32()
	c.Build = r.LE32()
	c.Name = utf16Text(r.Bytes(32))
	c.KeyboardType = r.LE32()
	c.Seen = !r.Short()
	t.Client = c
	if !c.Seen {
		return
	}
	// The remaining fields are optional. Each is present only if all earlier ones are.
	r.Skip(8 + 64) // subtype, function keys, input method
	postBeta2Depths := map[uint16]uint16{0xca00: 4, 0xca01: 8, 0xca02: 15, 0xca03: 16, 0xca04: 24}
	if d := postBeta2Depths[r.LE16()]; d != 0 && !r.Short() {
		t.Client.Depth = d
	}
	r.Skip(6) // product number, serial number
	// highColorDepth gives the bits per pixel directly.
	if high := r.LE16(); high >= 4 && high <= 24 && !r.Short() {
		t.Client.Depth = high
	}
	r.Skip(4) // supported depths, early capabilities
	t.Client.ProductID = utf16Text(r.Bytes(64))
}

// parseClientNet parses the channel names ([MS-RDPBCGR] 2.2.1.3.4).
func (t *Transaction) parseClientNet(b []byte) {
	r := wire.NewReader(b)
	n := r.LE32()
	for range min(n, channelsMax) {
		name, _, _ := bytes.Cut(r.Bytes(8), []byte{0})
		r.Skip(4) // the channel's options
		if r.Short() {
			return
		}
		t.Channels = append(t.Channels, string(name))
	}
}

// utf16Text decodes little-endian UTF-16 up to its NUL.
func utf16Text(b []byte) string {
	text, _, _ := strings.Cut(strutil.DecodeUTF16LE(b), "\x00")
	return text
}
