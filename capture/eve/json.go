package eve

import (
	"net/netip"
	"strconv"
	"time"

	"fengsui/capture/jsontext"
)

const hexDigits = "0123456789abcdef"

// appendKey appends a comma where one is needed, and a key.
func appendKey(dst []byte, key string) []byte {
	if last := dst[len(dst)-1]; last != '{' {
		dst = append(dst, ',')
	}
	dst = append(dst, '"')
	dst = append(dst, key...)
	return append(dst, '"', ':')
}

// appendString appends a string member unless v is empty.
func appendString[T string | []byte](dst []byte, key string, v T) []byte {
	if len(v) == 0 {
		return dst
	}
	return jsontext.WireText(appendKey(dst, key), v)
}

// beginObject appends a key and the opening brace of its object.
func beginObject(dst []byte, key string) []byte { return append(appendKey(dst, key), '{') }

func appendUint(dst []byte, key string, v uint64) []byte {
	return strconv.AppendUint(appendKey(dst, key), v, 10)
}

func appendBool(dst []byte, key string, v bool) []byte {
	return strconv.AppendBool(appendKey(dst, key), v)
}

// appendAddr appends an address as Suricata writes it, with IPv6 uncompressed.
func appendAddr(dst []byte, a netip.Addr) []byte {
	if !a.Is6() {
		return a.AppendTo(dst)
	}
	return appendAddr6(dst, a.As16())
}

func appendAddr6(dst []byte, b [16]byte) []byte {
	for i := 0; i < len(b); i += 2 {
		if i > 0 {
			dst = append(dst, ':')
		}
		dst = append(dst, hexDigits[b[i]>>4], hexDigits[b[i]&15], hexDigits[b[i+1]>>4], hexDigits[b[i+1]&15])
	}
	return dst
}

// timeFormatter formats timestamps. It caches the text of the most recent second.
type timeFormatter struct {
	second int64
	text   [32]byte
	n      int
}

// append appends a time as 2021-03-01T05:59:59.853184+0000, in UTC.
func (f *timeFormatter) append(dst []byte, at time.Time) []byte {
	if s := at.Unix(); s != f.second || f.n == 0 {
		f.second = s
		f.n = len(at.UTC().AppendFormat(f.text[:0], "2006-01-02T15:04:05."))
	}
	dst = append(dst, f.text[:f.n]...)
	micro := at.Nanosecond() / 1000
	dst = append(dst, byte('0'+micro/100000), byte('0'+micro/10000%10), byte('0'+micro/1000%10), byte('0'+micro/100%10),
		byte('0'+micro/10%10), byte('0'+micro%10))
	return append(dst, "+0000"...)
}
