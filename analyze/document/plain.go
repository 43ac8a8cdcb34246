package document

import (
	"bytes"

	"fengsui/analyze/document/internal/text"
)

// Decode converts a text file to UTF-8 with LF line ends, and also returns the name of its original encoding. It
// accepts the forms in which an editor may save a file: with a byte order mark, as UTF-16 or GB 18030, and with CRLF or
// CR line ends. Lines keep their numbers.
//
// The error either says that the file has another format, or gives the line of a byte that cannot be decoded.
func Decode(raw []byte) (decoded []byte, encoding string, err error) { return text.Decode(raw) }

// PlainText is like Decode, for parsers that report the position of an invalid byte themselves. Input that is valid in
// none of the encodings keeps its bytes.
func PlainText(raw []byte) []byte {
	decoded, _, invalidChars := text.Convert(raw)
	if invalidChars > 0 {
		decoded = bytes.TrimPrefix(raw, []byte("\ufeff"))
	}
	return text.NormalizeLineEnds(decoded)
}

// Fold normalizes a value for matching: it converts full-width forms and dashes to ASCII, and removes invisible marks
// and outer spaces. It leaves "。" and "、" alone.
func Fold(s string) string { return text.Fold(s) }

// FoldName normalizes a name for display: on one line, with ASCII letters and digits, without invisible marks and
// without spaces between Chinese characters.
func FoldName(s string) string { return text.FoldName(s) }

// Heading returns the form in which the headings of columns are compared: folded, in lower case, without spaces, "_-.",
// "*" and "（必填）".
func Heading(s string) string { return text.Heading(s) }
