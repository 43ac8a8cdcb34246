package normalize

import (
	"bytes"
	"net/netip"

	"fengsui/capture/event"
)

const hexDigits = "0123456789abcdef"

// writeList writes a list field. Items are separated by commas, semicolons or "|", and may be in quotes or brackets.
func (m *fieldMapping) writeList(w *parseState, name event.Name, v []byte) bool {
	var texts [16]string
	var addrs [16]netip.Addr
	n := 0
	for len(v) > 0 && n < len(texts) {
		one := v
		if i := bytes.IndexAny(v, ",;|"); i >= 0 {
			one, v = v[:i], v[i+1:]
		} else {
			v = nil
		}
		one = bytes.Trim(one, " \t\"'[]")
		if len(one) == 0 || isPlaceholder(one) {
			continue
		}
		if m.as == asIP {
			a, ok := parseAddr(one)
			if !ok || a.IsUnspecified() {
				continue
			}
			addrs[n] = a
		}
		if m.as == asMAC {
			if mac, ok := parseMAC(one); ok {
				start := len(w.scratch)
				for i, b := range mac {
					if i > 0 {
						w.scratch = append(w.scratch, ':')
					}
					w.scratch = append(w.scratch, hexDigits[b>>4], hexDigits[b&15])
				}
				one = w.scratch[start:]
			}
		}
		if i := bytes.IndexByte(one, '<'); i >= 0 && one[len(one)-1] == '>' {
			one = one[i+1 : len(one)-1] // "A name" <a@example.com>
		}
		texts[n] = unsafeString(one)
		n++
	}
	if m.as == asIP {
		w.event.Addrs(name, addrs[:n])
	} else {
		w.event.Strs(name, texts[:n])
	}
	return n > 0
}
