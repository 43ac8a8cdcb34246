package mssql

import (
	"encoding/binary"
	"strconv"

	"fengsui/capture/proto/wire"
	"fengsui/internal/strutil"
)

// Message types ([MS-TDS] 2.2.3.1.1).
const (
	msgBatch     = 0x01
	msgRPC       = 0x03
	msgResult    = 0x04
	msgAttention = 0x06
	msgBulk      = 0x07
	msgFedAuth   = 0x08
	msgTransact  = 0x0e
	msgLogin     = 0x10
	msgSSPI      = 0x11
	msgPrelogin  = 0x12
)

// Sizes and limits. A message is sent as one or more packets.
const (
	headerBytes    = 8        // size of a packet's header
	statusEOM      = 1        // status bit that marks the last packet of a message
	packetMax      = 32 << 10 // largest valid packet
	messageMax     = 64 << 10 // bytes kept of a message
	doneBytes      = 13       // size of a DONE token, which ends a response
	doneBytesPre72 = 9        // size of a DONE token before TDS 7.2
	textMax        = 256      // characters kept of a name
)

// Values of the pre-login encryption option ([MS-TDS] 2.2.6.5).
const (
	encryptOff = iota
	encryptOn
	encryptNone
	encryptRequired
)

// procedures maps IDs to the names of the well-known procedures ([MS-TDS] 2.2.6.6). It is never modified.
var procedures = map[uint16]string{
	1:  "sp_cursor",
	2:  "sp_cursoropen",
	3:  "sp_cursorprepare",
	4:  "sp_cursorexecute",
	5:  "sp_cursorprepexec",
	6:  "sp_cursorunprepare",
	7:  "sp_cursorfetch",
	8:  "sp_cursoroption",
	9:  "sp_cursorclose",
	10: "sp_executesql",
	11: "sp_prepare",
	12: "sp_execute",
	13: "sp_prepexec",
	14: "sp_prepexecrpc",
	15: "sp_unprepare",
}

// statementParamIndex maps a procedure to the index of the SQL statement among its text parameters. It is never
// modified.
var statementParamIndex = map[string]int{
	"sp_executesql":     0,
	"sp_cursoropen":     0,
	"sp_prepare":        1,
	"sp_prepexec":       1,
	"sp_cursorprepare":  1,
	"sp_cursorprepexec": 1,
}

// parsePrelogin parses the version and encryption options of a pre-login message.
func parsePrelogin(b []byte) (version string, encryption uint8, ok bool) {
	encryption = encryptNone
	// Each option has five bytes: its type (0 version, 1 encryption), and the offset and length of its value. The type
	// 0xff ends the list.
	for at := 0; at < len(b) && b[at] != 0xff; at += 5 {
		if at+5 > len(b) {
			return "", 0, false
		}
		valueOffset := int(binary.BigEndian.Uint16(b[at+1:]))
		valueLen := int(binary.BigEndian.Uint16(b[at+3:]))
		if valueOffset+valueLen > len(b) {
			return "", 0, false
		}
		switch value := b[valueOffset : valueOffset+valueLen]; {
		case b[at] == 0 && valueLen >= 4:
			version = strconv.Itoa(int(value[0])) + "." + strconv.Itoa(int(value[1])) +
				"." + strconv.Itoa(int(binary.BigEndian.Uint16(value[2:])))
		case b[at] == 1 && valueLen >= 1:
			// The two low bits hold one of the encrypt constants.
			encryption = value[0] & 3
		}
		ok = true
	}
	return version, encryption, ok
}

// login7 holds the fields of a client's LOGIN7 message ([MS-TDS] 2.2.6.4).
type login7 struct {
	host, user, program, server, database string
	integrated                            bool
	tds72                                 bool // the client speaks TDS 7.2 or later
}

// parseLogin parses a LOGIN7 message. Its fixed part has at least 86 bytes: the TDS version at offset 4, the flag for
// integrated security at 25, and for each text an offset and a length in UTF-16 characters.
func parseLogin(b []byte) (l login7, ok bool) {
	if len(b) < 86 {
		return l, false
	}
	l.tds72 = binary.LittleEndian.Uint32(b[4:]) >= 0x72000000
	l.integrated = b[25]&0x80 != 0
	ok = true
	field := func(at int) string {
		from := int(binary.LittleEndian.Uint16(b[at:]))
		n := 2 * int(binary.LittleEndian.Uint16(b[at+2:]))
		if from+n > len(b) {
			ok = false
			return ""
		}
		return strutil.DecodeUTF16LE(b[from : from+min(n, 2*textMax)])
	}
	// Each number is the position of that text's offset and length in the fixed part.
	l.host = field(36)
	l.user = field(40)
	l.program = field(48)
	l.server = field(52)
	l.database = field(68)
	return l, ok
}

// skipHeaders returns the data after the ALL_HEADERS block with which a request may begin, and whether that block is
// present. The block starts with 10 bytes: its total size (4), the size of its first header (4) and that header's type
// (2).
func skipHeaders(b []byte) (rest []byte, has bool) {
	if len(b) < 10 {
		return b, false
	}
	total := binary.LittleEndian.Uint32(b)
	firstHeaderSize := binary.LittleEndian.Uint32(b[4:])
	kind := binary.LittleEndian.Uint16(b[8:])
	// No flag announces the headers, so check that the total size and the first header's size and type are plausible.
	plausibleTotal := total >= 10 && total <= 4096 && uint64(total) <= uint64(len(b))
	plausibleFirstSize := firstHeaderSize >= 6 && firstHeaderSize+4 <= total
	knownKind := kind >= 1 && kind <= 3
	if !plausibleTotal || !plausibleFirstSize || !knownKind {
		return b, false
	}
	return b[total:], true
}

// parseRPC parses an RPC request, and returns the procedure's name and its SQL statement, if any.
func parseRPC(b []byte) (procedure string, statement []byte, ok bool) {
	r := wire.NewReader(b)
	// The procedure's name is preceded by its length in UTF-16 characters. The length null16 (0xffff) means that the ID
	// of a well-known procedure follows instead.
	if n := r.LE16(); n == null16 {
		id := r.LE16()
		procedure = procedures[id]
		if procedure == "" {
			procedure = "procedure " + strconv.Itoa(int(id))
		}
	} else {
		procedure = strutil.DecodeUTF16LE(r.Bytes(2 * int(n)))
	}
	r.Skip(2) // the option flags
	// Short reports whether a read has run past the end of the data.
	if r.Short() || len(procedure) > 2*textMax {
		return "", nil, false
	}
	textParamsToSkip, hasStatement := statementParamIndex[procedure]
	if !hasStatement {
		return procedure, nil, true
	}
	for r.Len() > 0 && !r.Short() {
		// Skip the parameter's name and status flags.
		r.Skip(2 * int(r.U8()))
		r.Skip(1)
		// paramType describes the parameter's data type. Only text parameters count towards the statement's index.
		paramType, known := readTypeInfo(&r)
		if !known {
			break
		}
		valueStart := r.Peek()
		const isParameter = true
		value := paramType.readValue(&r, isParameter)
		if !paramType.isUTF16() && !paramType.isCodePageText() {
			continue
		}
		if truncated := value == nil && r.Short(); truncated && len(valueStart) > 12 {
			// The message was truncated inside this value, so use the bytes that were kept. valueStart begins with the
			// value's length prefix, and skipping 8 bytes is enough to pass it. The partial-length encoding has a
			// prefix of 12 bytes: the total length (8) and the length of the first chunk (4).
			value = valueStart[8:]
			if paramType.encoding == partialLength {
				value = valueStart[12:]
			}
		}
		textParamsToSkip--
		if textParamsToSkip < 0 {
			if paramType.isUTF16() {
				value = []byte(strutil.DecodeUTF16LE(value))
			}
			return procedure, value, true
		}
	}
	return procedure, nil, true
}

// isTLS reports whether b begins with a TLS record, as a pre-login message does during the handshake. A record begins
// with a type from 0x14 to 0x17 and the major version 3.
func isTLS(b []byte) bool { return len(b) > 2 && b[0] >= 0x14 && b[0] <= 0x17 && b[1] == 3 }
