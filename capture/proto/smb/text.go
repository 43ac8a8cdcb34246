package smb

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
	"unicode/utf8"
)

var le = binary.LittleEndian

// decodeUTF16 converts UTF-16LE to at most nameMax bytes of UTF-8, without trailing NULs.
func decodeUTF16(b []byte) []byte {
	b = b[:min(len(b), 2*nameMax)&^1]
	out := make([]byte, 0, len(b)/2)
	for i := 0; i+1 < len(b); i += 2 {
		r := rune(le.Uint16(b[i:]))
		if utf16.IsSurrogate(r) && i+3 < len(b) {
			if both := utf16.DecodeRune(r, rune(le.Uint16(b[i+2:]))); both != utf8.RuneError {
				r = both
				i += 2
			}
		}
		out = utf8.AppendRune(out, r)
		if len(out) >= nameMax {
			out = out[:nameMax]
			break
		}
	}
	return bytes.TrimRight(out, "\x00")
}

// decodeString reads a string of a known length.
func decodeString(b []byte, wide bool) []byte {
	if wide {
		return decodeUTF16(b)
	}
	return append([]byte(nil), bytes.TrimRight(b[:min(len(b), nameMax)], "\x00")...)
}

// readCString reads the NUL-terminated string at offset at, and returns the offset after it. It needs the entire
// message because UTF-16 strings begin at even offsets.
func readCString(msg []byte, at int, wide bool) (s []byte, next int) {
	if !wide {
		if at >= len(msg) {
			return nil, len(msg)
		}
		n := bytes.IndexByte(msg[at:], 0)
		if n < 0 {
			return decodeString(msg[at:], false), len(msg)
		}
		return decodeString(msg[at:at+n], false), at + n + 1
	}
	at += at & 1
	for i := at; i+1 < len(msg); i += 2 {
		if msg[i] == 0 && msg[i+1] == 0 {
			return decodeUTF16(msg[at:i]), i + 2
		}
	}
	if at >= len(msg) {
		return nil, len(msg)
	}
	return decodeUTF16(msg[at:]), len(msg)
}

// clampedSlice returns up to n bytes at an offset of a message.
func clampedSlice(msg []byte, at, n int) []byte {
	if at < 0 || n <= 0 || at >= len(msg) {
		return nil
	}
	return msg[at:min(len(msg), at+n)]
}

// isIPC reports whether a share is IPC$, the share of named pipes.
func isIPC(share []byte) bool {
	const ipc = "IPC$"
	n := len(share) - len(ipc)
	return n >= 0 && bytes.EqualFold(share[n:], []byte(ipc)) && (n == 0 || share[n-1] == '\\')
}
