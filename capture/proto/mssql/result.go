package mssql

import (
	"encoding/binary"
	"strconv"
	"strings"

	"fengsui/capture/proto/wire"
	"fengsui/internal/strutil"
)

// Tokens of a response ([MS-TDS] 2.2.4).
const (
	tokReturnStatus = 0x79
	tokColumns      = 0x81
	tokReturnValue  = 0xac
	tokOrder        = 0xa9
	tokError        = 0xaa
	tokInfo         = 0xab
	tokLoginAck     = 0xad
	tokFeatureAck   = 0xae
	tokRow          = 0xd1
	tokNBCRow       = 0xd2
	tokEnvironment  = 0xe3
	tokSession      = 0xe4
	tokDone         = 0xfd
	tokDoneProc     = 0xfe
	tokDoneInProc   = 0xff

	// Status flags of a DONE token: the statement failed, and the row count is valid.
	doneError = 0x02
	doneCount = 0x10
	// envChangeDatabase is the type of ENVCHANGE token that announces a new current database.
	envChangeDatabase = 1
	columnsMax        = 4096
)

// result holds the information parsed from a response.
type result struct {
	tds72         bool // 7.2 or later, where row counts have 8 bytes
	loginAccepted bool
	server        string
	database      string
	errCode       string
	errText       []byte
	failed        bool
	rows          uint64
	hasRows       bool
	reachedEnd    bool // parseTokens reached the end of the response
}

// parseTokens parses the tokens of a response, up to the first one that it does not understand. Texts are UTF-16 and
// their lengths count characters, so the lengths are doubled. Values are read only to skip them; the boolean argument
// of readValue is true for a parameter and false for a column of a row.
func (re *result) parseTokens(b []byte) {
	r := wire.NewReader(b)
	var columns []column
	// Short reports whether any read so far has gone past the end of the data.
	for r.Len() > 0 && !r.Short() {
		switch tok := r.U8(); tok {
		case tokDone, tokDoneProc, tokDoneInProc:
			re.parseDone(&r)
		case tokReturnStatus:
			r.Skip(4)
		case tokColumns:
			var ok bool
			columns, ok = re.parseColumns(&r)
			if !ok {
				return
			}
		case tokRow:
			for _, c := range columns {
				c.readValue(&r, false)
			}
		// This row begins with a bitmap of its null columns, which have no value.
		case tokNBCRow:
			nulls := r.Bytes((len(columns) + 7) / 8)
			for i, c := range columns {
				if nulls != nil && nulls[i/8]&(1<<(i%8)) == 0 {
					c.readValue(&r, false)
				}
			}
		// The value follows its ordinal, name, status, user type and flags.
		case tokReturnValue:
			r.Skip(2)
			r.Skip(2 * int(r.U8()))
			r.Skip(1 + re.userTypeSize() + 2)
			c, ok := readTypeInfo(&r)
			if !ok {
				return
			}
			c.readValue(&r, true)
		case tokFeatureAck:
			// Each feature is an ID and data with a four-byte length. The ID 0xff ends the list. Here and below, a huge
			// length becomes negative as an int32, which makes Skip fail.
			for r.Len() > 0 && r.U8() != 0xff {
				r.Skip(int(int32(r.LE32())))
			}
		case tokSession:
			r.Skip(int(int32(r.LE32())))
		// These tokens have a two-byte length. The unnamed ones are TABNAME, COLINFO and SSPI.
		case tokError, tokInfo, tokLoginAck, tokEnvironment, tokOrder, 0xa4, 0xa5, 0xed:
			re.parseSizedToken(tok, r.Bytes(int(r.LE16())))
		default:
			return
		}
	}
	re.reachedEnd = !r.Short()
}

func (re *result) userTypeSize() int {
	if re.tds72 {
		return 4
	}
	return 2
}

func (re *result) parseDone(r *wire.Reader) {
	status := r.LE16()
	r.Skip(2) // the current command
	n := uint64(0)
	if re.tds72 {
		n = r.LE64()
	} else {
		n = uint64(r.LE32())
	}
	if r.Short() {
		return
	}
	re.addDone(status, n)
}

func (re *result) addDone(status uint16, n uint64) {
	if status&doneCount != 0 {
		re.rows += n
		re.hasRows = true
	}
	if status&doneError != 0 {
		re.failed = true
	}
}

// parseFinalDone parses the DONE token at the end of a response that could not be parsed completely.
func (re *result) parseFinalDone(b []byte) {
	n := doneBytes
	if !re.tds72 {
		n = doneBytesPre72
	}
	// The three DONE tokens have the highest token values.
	if len(b) < n || b[len(b)-n] < tokDone {
		return
	}
	r := wire.NewReader(b[len(b)-n+1:])
	re.parseDone(&r)
}

// parseColumns parses the column definitions of a result set.
func (re *result) parseColumns(r *wire.Reader) (list []column, ok bool) {
	n := r.LE16()
	// A count of 0xffff means that no column definitions are sent.
	if n == null16 {
		return nil, true
	}
	if n > columnsMax {
		return nil, false
	}
	for range n {
		// A definition holds the user type, flags, type information and the column's name.
		r.Skip(re.userTypeSize() + 2)
		c, known := readTypeInfo(r)
		if !known {
			return nil, false
		}
		// a text or image column is followed by its table's name, which has several parts from TDS 7.2 on
		if c.encoding == textPointer {
			parts := 1
			if re.tds72 {
				parts = int(r.U8())
			}
			for range parts {
				r.Skip(2 * int(r.LE16()))
			}
		}
		r.Skip(2 * int(r.U8()))
		if r.Short() {
			return nil, false
		}
		list = append(list, c)
	}
	return list, true
}

// parseSizedToken parses the body of a token that has a length prefix.
func (re *result) parseSizedToken(tok uint8, b []byte) {
	r := wire.NewReader(b)
	switch tok {
	case tokError:
		number := r.LE32()
		r.Skip(2) // the state and the class
		text := []byte(strutil.DecodeUTF16LE(r.Bytes(2 * int(r.LE16()))))
		if !r.Short() && !re.failed {
			re.failed = true
			re.errCode = strconv.FormatUint(uint64(number), 10)
			re.errText = text
		}
	case tokLoginAck:
		r.Skip(1)
		// The interface byte is followed by the TDS version, the product name and the product version.
		tdsVersion := r.Bytes(4)
		productName := strutil.DecodeUTF16LE(r.Bytes(2 * int(r.U8())))
		productVersion := r.Bytes(4)
		if r.Short() {
			return
		}
		re.loginAccepted = true
		// The first byte of the version has the major and minor version in its two halves, so 0x72 is 7.2.
		re.tds72 = tdsVersion[0] >= 0x72 && tdsVersion[0] < 0x80
		re.server = strings.TrimRight(productName, "\x00") + " " + strconv.Itoa(int(productVersion[0])) +
			"." + strconv.Itoa(int(productVersion[1])) +
			"." + strconv.Itoa(int(binary.BigEndian.Uint16(productVersion[2:])))
	case tokEnvironment:
		if r.U8() == envChangeDatabase {
			if databaseName := strutil.DecodeUTF16LE(r.Bytes(2 * int(r.U8()))); !r.Short() {
				re.database = databaseName
			}
		}
	}
}
