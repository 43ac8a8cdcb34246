package mime

import "fengsui/internal/lazyregexp"

// guessBytes is how much of a body without a header is read before its form is guessed.
const guessBytes = 4 << 10

var (
	// firstDelimiter matches a boundary that the header of a part follows.
	firstDelimiter = lazyregexp.New(`(?mi)^--([^\s"]+)\r?\ncontent-`)
	// base64Text matches full lines of base64, and a last one that may be short.
	base64Text = lazyregexp.New(`^(?:[A-Za-z0-9+/]{60,}\r?\n)*[A-Za-z0-9+/=]*\s*$`)
	// quotedPrintableSign matches a soft line break, an escaped "=", or the escapes of a character outside ASCII.
	quotedPrintableSign = lazyregexp.New(`=\r?\n|=3D|=[89A-F][0-9A-F]=[0-9A-F]{2}`)
)

// NewBodyReader returns a Reader for a body or a part that comes without its header, as IMAP can deliver it. The Reader
// guesses the structure and the encoding from the first bytes, and extracts only links. Use Write, and not Line.
func NewBodyReader() *Reader {
	r := NewReader(Options{})
	r.topLevel = false
	r.lacksHeader = true
	return r
}

// supplyHeader parses the bytes that have waited for a guess, behind a header that fits them.
func (r *Reader) supplyHeader() {
	if !r.lacksHeader {
		return
	}
	start := r.awaitingGuess
	r.lacksHeader, r.awaitingGuess = false, nil
	r.Write([]byte(guessHeader(start[:min(len(start), guessBytes)]) + "\r\n\r\n"))
	r.Write(start)
}

func guessHeader(start []byte) string {
	delimiter := firstDelimiter.FindSubmatch(start)
	switch {
	case delimiter != nil:
		return `Content-Type: multipart/mixed; boundary="` + string(delimiter[1]) + `"`
	case base64Text.Match(start):
		return "Content-Transfer-Encoding: base64"
	case quotedPrintableSign.Match(start):
		return "Content-Transfer-Encoding: quoted-printable"
	}
	return "Content-Type: text/plain"
}
