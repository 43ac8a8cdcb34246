package victorialogs

import "time"

// timeFormatter formats times in UTC like time.RFC3339Nano. It caches the text up to the second, which consecutive
// events usually share.
type timeFormatter struct {
	second int64
	text   []byte // the formatted second; empty before the first use
}

func (t *timeFormatter) append(b []byte, nanos int64) []byte {
	at := time.Unix(0, nanos).UTC()
	if len(t.text) == 0 || at.Unix() != t.second {
		t.second, t.text = at.Unix(), at.AppendFormat(t.text[:0], "2006-01-02T15:04:05")
	}
	b = append(b, t.text...)
	if fraction := uint32(at.Nanosecond()); fraction != 0 {
		// Write the nine fractional digits from the right. end marks where the trailing zeros begin.
		digits, end := [10]byte{'.'}, 0
		for i := len(digits) - 1; i > 0; i-- {
			digits[i] = byte('0' + fraction%10)
			if end == 0 && digits[i] != '0' {
				end = i + 1
			}
			fraction /= 10
		}
		b = append(b, digits[:end]...)
	}
	return append(b, 'Z')
}
