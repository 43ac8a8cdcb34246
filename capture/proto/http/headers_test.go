package http

import "testing"

func TestHeadersEndIsFoundWhereverTheBlockIsSplit(t *testing.T) {
	for _, block := range []string{"A: b\r\n\r\n", "A: b\n\n", "A: b\r\nC: d\r\n\r\r\r\r\r\n"} {
		data := []byte(block + "body\n\n")
		for split := range len(block) {
			if got := headersEnd(data[:split], 0); got != -1 {
				t.Errorf("%q: found an end at %d", data[:split], got)
			}
			if got := headersEnd(data, split); got != len(block) {
				t.Errorf("%q resumed at %d: got %d, want %d", block, split, got, len(block))
			}
		}
	}
}
