package cmdline

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"encoding/base64"
	"io"
	"strings"
	"unicode/utf8"

	"fengsui/internal/strutil"
)

const (
	// minEncodedBytes is the length of the Base64 of a command of three letters.
	minEncodedBytes = 8
	// inflateCost is the number of bytes that each attempt to decompress takes from the normalizer's budget, because
	// the attempt allocates about that much.
	inflateCost = 32 << 10
)

// decodePayloads returns the decoded texts that a PowerShell command passes in Base64 to -EncodedCommand or to
// FromBase64String. It adds the kinds of obfuscation that it finds to n.found.
//
// The normalizer has a budget of bytes that it may still produce. n.charge and n.spend take bytes from that budget, and
// return false if too few are left.
func (n *normalizer) decodePayloads(text string) []string {
	const call = "base64string("
	var payloads []string
	for i := 0; i < len(text); i++ {
		var data []byte
		var payload string
		var disguise Disguises
		switch c := text[i]; {
		// An option that begins with "e" may be -ec, or -EncodedCommand in full or abbreviated. ORing with 0x20
		// converts a letter to lower case.
		case (c == '-' || c == '/') && isOneOf(byteAt(text, i-1), " \t\"',") && byteAt(text, i+1)|0x20 == 'e':
			option := strings.ToLower(leadingWord(text[i+1:]))
			if option == "ec" || strings.HasPrefix("encodedcommand", option) {
				data = decodeBase64(text[i+1+len(option):])
				payload, disguise = decodeUTF16(data), Encoded
			}
		case c|0x20 == 'b' && strutil.HasPrefixFold(text[i:], call):
			data = decodeBase64(text[i+len(call):])
			payload, disguise = n.decodeText(data), Base64
		}
		i += len(data) // skip most of the Base64, which is longer than data and need not be searched
		if payload != "" && n.charge(len(payload)) {
			n.found |= disguise
			payloads = append(payloads, payload)
		}
	}
	return payloads
}

// decodeBase64 decodes the Base64 at the start of text. It ignores quotes, which may split it.
func decodeBase64(text string) []byte {
	text = strings.TrimLeft(text, " \t\r\n\"',(")
	var encoded []byte
	for i := 0; i < len(text) && (isAlphanumeric(text[i]) || isOneOf(text[i], `+/"'`)); i++ {
		if !isQuote(text[i]) {
			encoded = append(encoded, text[i])
		}
	}
	if len(encoded) < minEncodedBytes {
		return nil
	}
	// Logs cut long commands, so whatever was decoded before an error is used.
	data, _ := base64.RawStdEncoding.AppendDecode(nil, encoded)
	return data
}

// decodeText returns the text in data, which may be compressed. It returns "" if data is not text.
func (n *normalizer) decodeText(data []byte) string {
	if text := decodePlainText(data); text != "" || len(data) == 0 || !n.spend(inflateCost) {
		return text
	}
	var reader io.Reader
	reader, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		reader = flate.NewReader(bytes.NewReader(data))
	}
	inflated, _ := io.ReadAll(io.LimitReader(reader, MaxBytes)) // a truncated stream yields its beginning
	return decodePlainText(inflated)
}

func decodePlainText(data []byte) string {
	if text := decodeUTF16(data); text != "" {
		return text
	}
	if text := string(data); isText(text) {
		return text
	}
	return ""
}

// decodeCommand returns the value of -EncodedCommand. It may be mostly a comment in another script than the Latin one.
func decodeCommand(encoded string) string {
	data := decodeBase64(strings.Join(strings.Fields(encoded), ""))
	if text := strutil.DecodeUTF16LE(data); isText(text) || strings.ContainsAny(text, " \n") {
		return text
	}
	return ""
}

// decodeUTF16 returns the text in little-endian data, or "" if it is not text.
func decodeUTF16(data []byte) string {
	if text := strutil.DecodeUTF16LE(data); isText(text) {
		return text
	}
	return ""
}

// isText reports whether text may be a script: a third or more of it is ASCII, and at most 5% of it is unreadable.
func isText(text string) bool {
	total, ascii, unreadable := 0, 0, 0
	for _, r := range text {
		total++
		switch {
		case r == utf8.RuneError, r < ' ' && !isOneOf(byte(r), "\t\r\n"):
			unreadable++
		case r < utf8.RuneSelf:
			ascii++
		}
	}
	return total > 0 && ascii*3 >= total && unreadable*20 <= total
}
