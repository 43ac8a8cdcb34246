package privacy

import "bytes"

// MasksPackets tells whether Overwrite can follow these rules. It cannot where they name single fields or accounts, which have no form to find them by.
func (t *Transforms) MasksPackets() bool {
	for _, way := range t.fields {
		if way != nil {
			return false
		}
	}
	return t.kinds[Account] == nil
}

// Overwrite puts asterisks over the personal data and passwords that a packet's payload holds in clear. Its length stays, as TCP needs.
func (t *Transforms) Overwrite(payload []byte) {
	blank := func(b []byte) {
		for i := range b {
			b[i] = '*'
		}
	}
	for _, f := range findMatches(nil, payload) {
		if t.kinds[f.kind] != nil {
			blank(payload[f.from:f.to])
		}
	}
	if t.kinds[Credential] == nil {
		return
	}
	for line := range bytes.Lines(payload) {
		for _, start := range []string{"pass ", "auth plain ", "cookie:", "set-cookie:"} {
			if len(line) > len(start) && bytes.EqualFold(line[:len(start)], []byte(start)) {
				blank(bytes.TrimRight(line[len(start):], "\r\n"))
			}
		}
	}
}
