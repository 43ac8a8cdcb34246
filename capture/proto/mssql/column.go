package mssql

import (
	"slices"

	"fengsui/capture/proto/wire"
)

// These are the data types ([MS-TDS] 2.2.5.4). null16, null32 and null64 are the lengths that stand for a NULL value.
const (
	typeImage    = 0x22
	typeText     = 0x23
	typeVarBin8  = 0x25
	typeVarChar8 = 0x27
	typeDate     = 0x28
	typeTime     = 0x29
	typeDateTime = 0x2a
	typeOffset   = 0x2b
	typeBin8     = 0x2d
	typeChar8    = 0x2f
	typeDecimal  = 0x37
	typeNumeric  = 0x3f
	typeVariant  = 0x62
	typeNText    = 0x63
	typeDecimalN = 0x6a
	typeNumericN = 0x6c
	typeBigVarB  = 0xa5
	typeBigVarC  = 0xa7
	typeBigBin   = 0xad
	typeBigChar  = 0xaf
	typeNVarChar = 0xe7
	typeNChar    = 0xef
	typeXML      = 0xf1
	null16       = 0xffff
	null32       = 0xffffffff
	null64       = 0xffffffffffffffff
)

// encoding is the wire format of a column's values.
type encoding uint8

const (
	fixedLength   encoding = iota // the type determines the length
	length8                       // one-byte length prefix
	length16                      // two-byte length prefix
	length32                      // four-byte length prefix
	partialLength                 // sent in chunks, each with its length ("partially length-prefixed")
	textPointer                   // text pointer, time stamp, length
)

// column is one column or parameter.
type column struct {
	kind     uint8
	encoding encoding
	size     int // bytes of a fixed-length value
}

// fixedSizes maps fixed-length types to their size in bytes. In order, the types are null, tinyint, bit, smallint, int,
// smalldatetime, real, money, datetime, float, smallmoney and bigint. The map is never modified.
var fixedSizes = map[uint8]int{
	0x1f: 0, 0x30: 1, 0x32: 1, 0x34: 2, 0x38: 4, 0x3a: 4, 0x3b: 4, 0x3c: 8, 0x3d: 8, 0x3e: 8, 0x7a: 4, 0x7f: 8,
}

// readTypeInfo reads a TYPE_INFO. It does not read the table name of a text column, which follows only in column
// definitions.
func readTypeInfo(r *wire.Reader) (c column, ok bool) {
	c.kind = r.U8()
	if n, isFixed := fixedSizes[c.kind]; isFixed {
		c.size = n
		return c, !r.Short()
	}
	switch c.kind {
	// The unnamed types are GUID and the nullable integer, bit, float, money and datetime. One byte of length or scale
	// follows.
	case 0x24, 0x26, 0x68, 0x6d, 0x6e, 0x6f, typeVarBin8, typeVarChar8, typeBin8, typeChar8, typeTime, typeDateTime,
		typeOffset:
		r.Skip(1)
		c.encoding = length8
	case typeDate:
		c.encoding = length8
	case typeDecimal, typeNumeric, typeDecimalN, typeNumericN:
		// Skip the length, precision and scale.
		r.Skip(3)
		c.encoding = length8
	case typeBigVarB, typeBigBin, typeBigVarC, typeBigChar, typeNVarChar, typeNChar:
		c.encoding = length16
		// A maximum length of 0xffff marks a type such as varchar(max), whose values are sent in chunks.
		if r.LE16() == null16 {
			c.encoding = partialLength
		}
		if c.kind != typeBigVarB && c.kind != typeBigBin {
			r.Skip(5) // collation
		}
	case typeText, typeNText:
		// Skip the maximum length and the collation.
		r.Skip(4 + 5)
		c.encoding = textPointer
	case typeImage:
		r.Skip(4) // maximum length
		c.encoding = textPointer
	case typeVariant:
		r.Skip(4) // maximum length
		c.encoding = length32
	case typeXML:
		// If there is a schema, skip the names of its database, owner and collection. Each name is preceded by its
		// length in UTF-16 units.
		if r.U8() != 0 {
			r.Skip(2 * int(r.U8()))
			r.Skip(2 * int(r.U8()))
			r.Skip(2 * int(r.LE16()))
		}
		c.encoding = partialLength
	default:
		return c, false
	}
	return c, !r.Short()
}

// readValue reads one value. If isParameter is true, a text type has only a length and bytes, without a text pointer.
func (c column) readValue(r *wire.Reader, isParameter bool) []byte {
	switch c.encoding {
	case fixedLength:
		return r.Bytes(c.size)
	case length8:
		return r.Bytes(int(r.U8()))
	case length16:
		n := r.LE16()
		if n == null16 {
			return nil
		}
		return r.Bytes(int(n))
	case length32:
		return r.Bytes(int(int32(r.LE32())))
	case textPointer:
		if !isParameter {
			n := r.U8()
			if n == 0 {
				return nil
			}
			// Skip the text pointer and the 8-byte time stamp.
			r.Skip(int(n) + 8)
		}
		n := r.LE32()
		if n == null32 {
			return nil
		}
		return r.Bytes(int(int32(n)))
	}
	// The remaining encoding is partialLength: a total length, then chunks with a length prefix, ended by an empty
	// chunk.
	if r.LE64() == null64 {
		return nil
	}
	var all []byte
	for !r.Short() {
		n := r.LE32()
		if n == 0 {
			break
		}
		piece := r.Bytes(int(int32(n)))
		if all == nil {
			// The first chunk aliases the input. Without spare capacity, append copies it and leaves the input alone.
			all = slices.Clip(piece)
		} else {
			all = append(all, piece...)
		}
	}
	return all
}

// isUTF16 reports whether the column's values are UTF-16 text.
func (c column) isUTF16() bool {
	return c.kind == typeNVarChar || c.kind == typeNChar || c.kind == typeNText
}

// isCodePageText reports whether the column's values are text in a code page.
func (c column) isCodePageText() bool {
	return c.kind == typeBigVarC || c.kind == typeBigChar || c.kind == typeText || c.kind == typeVarChar8 ||
		c.kind == typeChar8
}
