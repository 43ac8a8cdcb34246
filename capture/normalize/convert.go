package normalize

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// kind is how a value is read.
type kind uint8

const (
	asText kind = iota
	asInt
	asUint
	asFloat
	asBool
	asTime
	asUTC
	asIP
	asMAC
	asPort
	asBytes
	asDuration
	asCVE
	asHash
	asList
	asName   // a text that is no address
	asDomain // a name without the port or the dot behind it
)

// kinds are the types that a pack can name. Without one, the dictionary's type of the field is taken. Never written.
var kinds = map[string]kind{
	"text": asText, "int": asInt, "float": asFloat, "bool": asBool, "time": asTime, "utc": asUTC, "ip": asIP, "mac": asMAC, "port": asPort,
	"bytes": asBytes, "duration": asDuration, "cve": asCVE, "list": asList, "name": asName,
}

// kindOf returns the kind of a field that a pack does not say.
func kindOf(name string, t event.Type) kind {
	switch {
	case name == "@timestamp":
		return asTime
	case strings.HasSuffix(name, ".port"):
		return asPort
	case strings.Contains(name, ".hash."):
		return asHash
	case name == "vulnerability.id":
		return asCVE
	case strings.HasSuffix(name, ".domain") || name == "dns.question.name":
		return asDomain
	}
	return [...]kind{
		event.TypeText: asText, event.TypeInt: asInt, event.TypeUint: asUint, event.TypeFloat: asFloat, event.TypeBool: asBool,
		event.TypeTime: asTime, event.TypeIP: asIP, event.TypeMAC: asMAC,
	}[t]
}

// put writes a value under a name if it is of the kind.
func (m *emit) put(w *work, name event.Name, v []byte) bool {
	e := w.event
	if m.list && m.as != asCVE {
		return m.items(w, name, v)
	}
	switch m.as {
	case asInt, asUint, asBytes:
		n, rest, ok := number(v)
		if !ok {
			return false
		}
		if m.as == asBytes {
			n *= multiple(rest)
		}
		if n < 0 {
			e.Int(name, n)
		} else {
			e.Uint(name, uint64(n))
		}
	case asPort:
		n, ok := port(v)
		if !ok {
			return false
		}
		e.Uint(name, n)
	case asFloat, asDuration:
		f, err := strconv.ParseFloat(viewOf(numeral(v)), 64)
		if err != nil {
			return false
		}
		if m.as == asDuration {
			e.Int(name, int64(f*m.unit))
		} else {
			e.Float(name, f)
		}
	case asBool:
		e.Bool(name, len(v) > 0 && (v[0] == '1' || v[0]|0x20 == 't' || v[0]|0x20 == 'y'))
	case asTime, asUTC:
		at, _, ok := m.moment(w, v)
		e.At(name, at)
		return ok
	case asIP:
		a, ok := parseAddr(v)
		if !ok || a.IsUnspecified() {
			return false
		}
		e.Addr(name, a)
	case asMAC:
		mac, ok := parseMAC(v)
		if !ok {
			return false
		}
		e.MAC(name, mac[:])
	case asCVE:
		return putCVEs(w, name, v)
	case asHash:
		e.Bytes(name, lower(w, v))
	case asDomain:
		e.Bytes(name, trimDomain(v))
	case asName:
		if _, ok := parseAddr(v); ok {
			return false
		}
		e.Bytes(name, v)
	default:
		e.Bytes(name, v)
	}
	return true
}

// putCVEs writes all CVE numbers in v as a list, and reports whether there were any.
func putCVEs(w *work, name event.Name, v []byte) bool {
	e := w.event
	found := 0
	for {
		start := len(w.spare)
		rest := appendCVE(w, v)
		if rest == nil {
			break
		}
		if id := viewOf(w.spare[start:]); found == 0 {
			e.Strs(name, []string{id})
		} else {
			e.Further(id)
		}
		found, v = found+1, rest
	}
	return found > 0
}

// trimDomain removes a port and a final dot from a domain name.
func trimDomain(v []byte) []byte {
	if i := bytes.LastIndexByte(v, ':'); i > 0 && bytes.IndexByte(v[:i], ':') < 0 {
		if n, rest, ok := number(v[i+1:]); ok && n > 0 && len(rest) == 0 {
			v = v[:i]
		}
	}
	if len(v) > 1 && v[len(v)-1] == '.' {
		v = v[:len(v)-1]
	}
	return v
}

// port reads a port, alone or behind an address: 192.0.2.1:80(ge0/1), 192.0.2.1/80, 192.0.2.1(80).
func port(v []byte) (uint64, bool) {
	i := bytes.LastIndexByte(v, ':') + 1
	version6 := i > 0 && bytes.IndexByte(v[:i-1], ':') >= 0 && bytes.IndexByte(v, '.') < 0 && bytes.IndexByte(v, ']') < 0
	if i == 0 || version6 {
		i = bytes.LastIndexAny(v, "/(") + 1
	}
	n, rest, ok := number(v[i:])
	return uint64(n), ok && n > 0 && n <= 65535 && (len(rest) == 0 || rest[0] != '.' && rest[0] != ':')
}

// moment reads a point in time by the layout, or as any device writes it. zoned tells that the text names its zone.
func (m *emit) moment(w *work, v []byte) (at time.Time, zoned, ok bool) {
	zone := w.hints.zone()
	if m.as == asUTC {
		zone = time.UTC
	}
	if m.layout != "" {
		if len(v) > len(m.layout) {
			v = v[:len(m.layout)]
		}
		at, err := time.ParseInLocation(m.layout, string(v), zone)
		return at, strings.Contains(m.layout, "-07") || strings.Contains(m.layout, "Z07"), err == nil
	}
	at, zoned, n := logs.ReadTime(v, w.hints.now(), zone)
	return at, zoned, n > 0
}

// trim takes spaces from both ends.
func trim(v []byte) []byte {
	for len(v) > 0 && v[0] <= ' ' {
		v = v[1:]
	}
	for len(v) > 0 && v[len(v)-1] <= ' ' {
		v = v[:len(v)-1]
	}
	return v
}

// nothing tells that a value is one of the words for none.
func nothing(v []byte) bool {
	if len(v) > 9 {
		return false
	}
	switch v[0] {
	case '-', '*':
		return len(bytes.Trim(v, "-@*")) == 0
	case '?':
		return len(v) == 1
	case 0xe6:
		return string(v) == "未知"
	case 'n', 'N', 'u', 'U', '(', '<':
		var small [9]byte
		for i, c := range v {
			small[i] = folded[c]
		}
		switch string(small[:len(v)]) {
		case "null", "none", "nil", "n/a", "(null)", "(none)", "<null>", "unknown", "undefined":
			return true
		}
		return string(v) == "NA"
	}
	return false
}

// number reads the number a value begins with: decimal, or hexadecimal with 0x.
func number(v []byte) (n int64, rest []byte, ok bool) {
	if len(v) > 2 && v[0] == '0' && v[1]|0x20 == 'x' {
		u, err := strconv.ParseUint(viewOf(v[2:]), 16, 63)
		return int64(u), nil, err == nil
	}
	negative := len(v) > 0 && v[0] == '-'
	i := 0
	if negative {
		i = 1
	}
	from := i
	for ; i < len(v) && v[i]-'0' < 10; i++ {
		if n = n*10 + int64(v[i]-'0'); n < 0 {
			return 0, nil, false
		}
	}
	if negative {
		n = -n
	}
	return n, v[i:], i > from
}

// numeral returns the decimal number a value begins with.
func numeral(v []byte) []byte {
	for i, c := range v {
		if c-'0' > 9 && c != '.' && c != '-' {
			return v[:i]
		}
	}
	return v
}

// multiple reads the unit of a number of bytes.
func multiple(unit []byte) int64 {
	if unit = trim(unit); len(unit) == 0 {
		return 1
	}
	switch unit[0] | 0x20 {
	case 'k':
		return 1 << 10
	case 'm':
		return 1 << 20
	case 'g':
		return 1 << 30
	}
	return 1
}

// parseAddr reads an address as devices write it: with a port, an interface or a length behind it, in brackets, mapped into version 6, and as
// DPtech does, 4-0a010164.
func parseAddr(v []byte) (netip.Addr, bool) {
	if n, used, ok := dotted(v); ok && (used == len(v) || !wordByte(v[used])) {
		var b [4]byte
		binary.BigEndian.PutUint32(b[:], n)
		return netip.AddrFrom4(b), true
	}
	if len(v) == 10 && v[0] == '4' && v[1] == '-' {
		n, err := strconv.ParseUint(viewOf(v[2:]), 16, 32)
		var b [4]byte
		binary.BigEndian.PutUint32(b[:], uint32(n))
		return netip.AddrFrom4(b), err == nil
	}
	if len(v) > 1 && v[0] == '[' {
		v = v[1:]
	}
	v = bytes.TrimPrefix(v, []byte("IPv6:"))
	end := 0
	for end < len(v) && (unhex(v[end]) < 16 || v[end] == ':' || v[end] == '.') {
		end++
	}
	if end < 2 || end > 45 || bytes.IndexByte(v[:end], ':') < 0 || end < len(v) && wordByte(v[end]) {
		return netip.Addr{}, false
	}
	if four, ok := bytes.CutPrefix(v, []byte("::ffff:")); ok && bytes.IndexByte(four, '.') > 0 {
		return parseAddr(four) // a port may follow
	}
	if four, ok := bytes.CutPrefix(v[:end], []byte("::")); ok && bytes.Count(four, []byte(".")) == 3 && bytes.IndexByte(four, ':') < 0 {
		v, end = four, len(four) // as Qi'anxin writes version 4
	}
	a, err := netip.ParseAddr(viewOf(v[:end]))
	return a.Unmap(), err == nil
}

func wordByte(c byte) bool {
	return c-'0' < 10 || c|0x20 >= 'a' && c|0x20 <= 'z' || c == '.' || c == '-' || c == '_'
}

// dotted reads 192.0.2.1 at the beginning and tells how long it is.
func dotted(v []byte) (n uint32, used int, ok bool) {
	for part := range 4 {
		if part > 0 {
			if used >= len(v) || v[used] != '.' {
				return 0, 0, false
			}
			used++
		}
		m, from := uint32(0), used
		for used < len(v) && used < from+3 && v[used]-'0' < 10 {
			m = m*10 + uint32(v[used]-'0')
			used++
		}
		if used == from || m > 255 {
			return 0, 0, false
		}
		n = n<<8 | m
	}
	return n, used, true
}

// parseMAC reads twelve hexadecimal digits with any signs between them.
func parseMAC(v []byte) (mac [6]byte, ok bool) {
	n := 0
	group := 0 // digits since the last sign: 0:0:5e leaves out zeros
	for i := 0; i <= len(v); i++ {
		if i == len(v) || v[i] == ':' || v[i] == '-' || v[i] == '.' {
			if group == 1 && n < 12 {
				mac[n/2] >>= 4
				n++
			}
			group = 0
			continue
		}
		d := unhex(v[i])
		if d > 15 || n == 12 {
			return mac, false
		}
		if n%2 == 0 {
			mac[n/2] = d << 4
		} else {
			mac[n/2] |= d
		}
		n++
		group++
	}
	return mac, n == 12 && mac != [6]byte{}
}

// appendCVE finds CVE-2021-44228 in a value, or takes one that is only the numbers, and returns what follows it.
func appendCVE(w *work, v []byte) []byte {
	for i := 0; i+13 <= len(v); i++ {
		if v[i]|0x20 == 'c' && v[i+1]|0x20 == 'v' && v[i+2]|0x20 == 'e' && v[i+3] == '-' {
			v = v[i+4:]
			break
		}
	}
	end := 0
	for end < len(v) && (v[end]-'0' < 10 || v[end] == '-' && end == 4) {
		end++
	}
	if end < 9 || v[4] != '-' || v[0] != '1' && v[0] != '2' {
		return nil
	}
	w.spare = append(append(w.spare, "CVE-"...), v[:end]...)
	return v[end:]
}

// turn makes another text of a value.
type turn func(w *work, v []byte) []byte

// turns are the decodings that a pack can name. Never written.
var turns = map[string]turn{"lower": lower, "upper": upper, "url": percent, "hex": hexadecimal, "base64": base64Text, "unescape": unescape, "username": account}

func lower(w *work, v []byte) []byte {
	start := len(w.spare)
	for _, c := range v {
		if c >= 'A' && c <= 'Z' {
			c += 'a' - 'A'
		}
		w.spare = append(w.spare, c)
	}
	return w.spare[start:]
}

func upper(w *work, v []byte) []byte {
	start := len(w.spare)
	for _, c := range v {
		if c >= 'a' && c <= 'z' {
			c -= 'a' - 'A'
		}
		w.spare = append(w.spare, c)
	}
	return w.spare[start:]
}

// percent decodes %2f. What is no such code stays.
func percent(w *work, v []byte) []byte {
	start := len(w.spare)
	for i := 0; i < len(v); i++ {
		if v[i] == '%' && i+2 < len(v) && unhex(v[i+1]) < 16 && unhex(v[i+2]) < 16 {
			w.spare = append(w.spare, unhex(v[i+1])<<4|unhex(v[i+2]))
			i += 2
		} else {
			w.spare = append(w.spare, v[i])
		}
	}
	return w.spare[start:]
}

// hexadecimal decodes a text in digits, as auditd writes what holds spaces. Zeros between arguments become spaces; any other value stays, and so does
// one in quotes: they say that it is written as it is.
func hexadecimal(w *work, v []byte) []byte {
	if len(v)%2 != 0 || len(v) < 4 {
		return v
	}
	if at := w.place(v); at.from > 0 && w.line[at.from-1] == '"' {
		return v
	}
	start := len(w.spare)
	for i := 0; i < len(v); i += 2 {
		a, b := unhex(v[i]), unhex(v[i+1])
		if a > 15 || b > 15 {
			w.spare = w.spare[:start]
			return v
		}
		c := a<<4 | b
		if c == 0 {
			c = ' '
		}
		w.spare = append(w.spare, c)
	}
	return w.spare[start:]
}

// base64Text decodes base64; what is none stays.
func base64Text(w *work, v []byte) []byte {
	start := len(w.spare)
	w.spare = append(w.spare, make([]byte, base64.StdEncoding.DecodedLen(len(v)))...)
	n, err := base64.StdEncoding.Decode(w.spare[start:], v)
	if err != nil {
		w.spare = w.spare[:start]
		return v
	}
	w.spare = w.spare[:start+n]
	return w.spare[start:]
}

// unescape takes the backslash from \= \| \\, as CEF writes them.
func unescape(w *work, v []byte) []byte {
	if bytes.IndexByte(v, '\\') < 0 {
		return v
	}
	start := len(w.spare)
	for i := 0; i < len(v); i++ {
		if v[i] == '\\' && i+1 < len(v) && strings.IndexByte(`=|\`, v[i+1]) >= 0 {
			i++
		}
		w.spare = append(w.spare, v[i])
	}
	return w.spare[start:]
}
