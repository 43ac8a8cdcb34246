package evtx

import (
	"bytes"
	"encoding/binary"
	"math"
	"strconv"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	"fengsui/capture/internal/xmltext"
)

// Value types. The bit 0x80 marks a list.
const (
	kindNull       = 0x00
	kindText       = 0x01
	kindANSI       = 0x02
	kindInt8       = 0x03
	kindUint8      = 0x04
	kindInt16      = 0x05
	kindUint16     = 0x06
	kindInt32      = 0x07
	kindUint32     = 0x08
	kindInt64      = 0x09
	kindUint64     = 0x0a
	kindReal32     = 0x0b
	kindReal64     = 0x0c
	kindBool       = 0x0d
	kindBinary     = 0x0e
	kindGUID       = 0x0f
	kindSize       = 0x10
	kindTime       = 0x11
	kindSystemTime = 0x12 // year, month, weekday, day, hour, minute, second, millisecond
	kindSID        = 0x13
	kindHex32      = 0x14
	kindHex64      = 0x15
	kindBinaryXML  = 0x21
	kindList       = 0x80
)

// kindSizes holds the sizes of the fixed-size types.
var kindSizes = [kindList]int{
	kindInt8:       1,
	kindUint8:      1,
	kindInt16:      2,
	kindUint16:     2,
	kindInt32:      4,
	kindUint32:     4,
	kindInt64:      8,
	kindUint64:     8,
	kindReal32:     4,
	kindReal64:     8,
	kindBool:       4,
	kindGUID:       16,
	kindTime:       8,
	kindSystemTime: 16,
	kindHex32:      4,
	kindHex64:      8,
}

// itemSize returns the size of the first item of a list, which is at least 1. A text includes its terminating NUL.
func itemSize(kind byte, list []byte) int {
	size := kindSizes[kind]
	switch kind {
	case kindText:
		for size = 2; size < len(list); size += 2 {
			if list[size-2] == 0 && list[size-1] == 0 {
				break
			}
		}
	case kindANSI:
		size = bytes.IndexByte(list, 0) + 1
	case kindSID:
		size = sidSize(list)
	}
	if size == 0 {
		return len(list)
	}
	return min(size, len(list))
}

// appendValue appends a value as Windows shows it in XML.
func appendValue(dst []byte, kind byte, b []byte, inAttribute bool) []byte {
	if len(b) == 0 || len(b) < kindSizes[kind] {
		return dst
	}
	switch kind {
	case kindText:
		return appendUTF16(dst, b, inAttribute)
	case kindANSI:
		for _, r := range string(bytes.TrimRight(b, "\x00")) {
			dst = xmltext.AppendRune(dst, r, inAttribute)
		}
	case kindInt8, kindInt16, kindInt32, kindInt64:
		// Shift left and back again to extend the sign.
		shift := 64 - 8*kindSizes[kind]
		return strconv.AppendInt(dst, int64(littleEndianUint(b)<<shift)>>shift, 10)
	case kindUint8, kindUint16, kindUint32, kindUint64:
		return strconv.AppendUint(dst, littleEndianUint(b), 10)
	case kindReal32:
		return strconv.AppendFloat(dst, float64(math.Float32frombits(uint32(littleEndianUint(b)))), 'g', -1, 32)
	case kindReal64:
		return strconv.AppendFloat(dst, math.Float64frombits(littleEndianUint(b)), 'g', -1, 64)
	case kindBool:
		return strconv.AppendBool(dst, littleEndianUint(b) != 0)
	case kindBinary:
		return appendHex(dst, b...)
	case kindGUID:
		return appendGUID(dst, b)
	case kindSize, kindHex32, kindHex64:
		return strconv.AppendUint(append(dst, "0x"...), littleEndianUint(b), 16)
	case kindTime:
		return filetime(littleEndianUint(b)).AppendFormat(dst, time.RFC3339Nano)
	case kindSystemTime:
		part := func(i int) int { return int(binary.LittleEndian.Uint16(b[2*i:])) }
		at := time.Date(part(0), time.Month(part(1)), part(3), part(4), part(5), part(6), part(7)*1e6, time.UTC)
		return at.AppendFormat(dst, time.RFC3339Nano)
	case kindSID:
		return appendSID(dst, b)
	}
	return dst
}

// appendUTF16 appends UTF-16 text as escaped UTF-8, without its trailing NULs.
func appendUTF16(dst, b []byte, inAttribute bool) []byte {
	b = b[:len(b)&^1]
	for len(b) >= 2 && b[len(b)-2] == 0 && b[len(b)-1] == 0 {
		b = b[:len(b)-2]
	}
	for ; len(b) >= 2; b = b[2:] {
		// Most text is ASCII, and is copied four characters at a time.
		for len(b) > 8 && b[1]|b[3]|b[5]|b[7] == 0 &&
			xmltext.IsPlain(b[0]) && xmltext.IsPlain(b[2]) && xmltext.IsPlain(b[4]) && xmltext.IsPlain(b[6]) {
			dst = append(dst, b[0], b[2], b[4], b[6])
			b = b[8:]
		}
		if b[1] == 0 && xmltext.IsPlain(b[0]) {
			dst = append(dst, b[0])
			continue
		}
		r := rune(binary.LittleEndian.Uint16(b))
		if utf16.IsSurrogate(r) && len(b) >= 4 {
			r = utf16.DecodeRune(r, rune(binary.LittleEndian.Uint16(b[2:])))
			if r != utf8.RuneError {
				b = b[2:]
			}
		}
		dst = xmltext.AppendRune(dst, r, inAttribute)
	}
	return dst
}

func appendHex(dst []byte, b ...byte) []byte {
	const digits = "0123456789ABCDEF"
	for _, c := range b {
		dst = append(dst, digits[c>>4], digits[c&0xf])
	}
	return dst
}

// appendGUID appends a GUID, whose first three groups are little-endian.
func appendGUID(dst, b []byte) []byte {
	dst = appendHex(append(dst, '{'), b[3], b[2], b[1], b[0])
	dst = appendHex(append(dst, '-'), b[5], b[4])
	dst = appendHex(append(dst, '-'), b[7], b[6])
	dst = appendHex(append(dst, '-'), b[8:10]...)
	dst = appendHex(append(dst, '-'), b[10:16]...)
	return append(dst, '}')
}

// sidHeaderSize covers a security identifier's revision, its number of subauthorities, and its big-endian authority of
// 6 bytes. Each subauthority then has 4 bytes.
const sidHeaderSize = 8

func sidSize(b []byte) int {
	if len(b) < sidHeaderSize {
		return sidHeaderSize
	}
	return sidHeaderSize + 4*int(b[1])
}

func appendSID(dst, b []byte) []byte {
	size := sidSize(b)
	if len(b) < size {
		return dst
	}
	dst = strconv.AppendUint(append(dst, "S-"...), uint64(b[0]), 10)
	dst = strconv.AppendUint(append(dst, '-'), binary.BigEndian.Uint64(b)&(1<<48-1), 10)
	for at := sidHeaderSize; at < size; at += 4 {
		dst = strconv.AppendUint(append(dst, '-'), uint64(binary.LittleEndian.Uint32(b[at:])), 10)
	}
	return dst
}

// littleEndianUint reads up to eight bytes, the lowest first.
func littleEndianUint(b []byte) (n uint64) {
	for i := range min(len(b), 8) {
		n |= uint64(b[i]) << (8 * i)
	}
	return n
}

// filetime converts a Windows FILETIME, which counts ticks of 100 ns since 1601.
func filetime(ticks uint64) time.Time {
	const ticksPerSecond, secondsBefore1970 = 10_000_000, 11_644_473_600
	return time.Unix(int64(ticks/ticksPerSecond)-secondsBefore1970, int64(ticks%ticksPerSecond)*100).UTC()
}
