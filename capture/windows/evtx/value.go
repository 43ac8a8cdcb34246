package evtx

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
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
	kindList       = 0x80
)

// kindSizes holds the sizes of the fixed-size types that may occur in lists.
var kindSizes = map[byte]int{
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

// formatValue writes a value as Windows shows it; a list gives several.
func (w *walker) formatValue(v value) []string {
	if v.kind&kindList == 0 {
		if s := w.formatScalar(v); s != "" {
			return []string{s}
		}
		return nil
	}
	v.kind &^= kindList
	if v.kind == kindText {
		return strings.Split(strings.TrimRight(w.decodeUTF16(v.at, v.size), "\x00"), "\x00")
	}
	size := kindSizes[v.kind]
	var all []string
	for at := v.at; size > 0 && at+size <= v.at+v.size; at += size {
		all = append(all, w.formatScalar(value{kind: v.kind, at: at, size: size}))
	}
	return all
}

func (w *walker) formatScalar(v value) string {
	b := w.chunk[v.at : v.at+v.size]
	if want := kindSizes[v.kind]; want > len(b) {
		return ""
	}
	switch v.kind {
	case kindText:
		return w.decodeUTF16(v.at, v.size)
	case kindANSI:
		return strings.ToValidUTF8(string(b), "�")
	case kindInt8, kindInt16, kindInt32, kindInt64:
		// Shift left and back again to extend the sign.
		shift := 64 - 8*kindSizes[v.kind]
		return strconv.FormatInt(int64(littleEndianUint(b)<<shift)>>shift, 10)
	case kindUint8, kindUint16, kindUint32, kindUint64:
		return strconv.FormatUint(littleEndianUint(b), 10)
	case kindReal32:
		return strconv.FormatFloat(float64(math.Float32frombits(uint32(littleEndianUint(b)))), 'g', -1, 32)
	case kindReal64:
		return strconv.FormatFloat(math.Float64frombits(littleEndianUint(b)), 'g', -1, 64)
	case kindBool:
		return strconv.FormatBool(littleEndianUint(b) != 0)
	case kindBinary:
		return strings.ToUpper(hex.EncodeToString(b))
	case kindGUID:
		return fmt.Sprintf("{%08X-%04X-%04X-%X-%X}", binary.LittleEndian.Uint32(b), binary.LittleEndian.Uint16(b[4:]),
			binary.LittleEndian.Uint16(b[6:]), b[8:10], b[10:16])
	case kindSize, kindHex32, kindHex64:
		return fmt.Sprintf("0x%x", littleEndianUint(b))
	case kindTime:
		return filetime(littleEndianUint(b)).Format(time.RFC3339Nano)
	case kindSystemTime:
		part := func(i int) int { return int(binary.LittleEndian.Uint16(b[2*i:])) }
		return time.Date(part(0), time.Month(part(1)), part(3), part(4), part(5), part(6), part(7)*1e6,
			time.UTC).Format(time.RFC3339Nano)
	case kindSID:
		return formatSID(b)
	}
	return ""
}

// littleEndianUint reads up to eight bytes, the lowest first.
func littleEndianUint(b []byte) (n uint64) {
	for i := range min(len(b), 8) {
		n |= uint64(b[i]) << (8 * i)
	}
	return n
}

// formatSID formats a security identifier. It consists of a revision byte, the number of subauthorities, a big-endian
// authority of 6 bytes, and 4 bytes for each subauthority.
func formatSID(b []byte) string {
	if len(b) < 8 || len(b) < 8+4*int(b[1]) {
		return ""
	}
	authority := uint64(0)
	for _, c := range b[2:8] {
		authority = authority<<8 | uint64(c)
	}
	s := fmt.Sprintf("S-%d-%d", b[0], authority)
	for i := range int(b[1]) {
		s += fmt.Sprintf("-%d", binary.LittleEndian.Uint32(b[8+4*i:]))
	}
	return s
}
