package mime

import (
	"bytes"
	"html"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

const (
	linkBytesMax    = 128 << 10 // of all links of one mail
	linkAttemptsMax = 20_000    // links of one mail that are examined, repeats included
)

// linkSet collects the distinct links of a mail.
type linkSet struct {
	seen     map[string]bool
	bytes    int
	attempts int
}

// characterReference matches the references that a browser decodes in an attribute. A name needs its semicolon there,
// so the query "?a=1&copy=2" stays as it is.
var characterReference = lazyregexp.New(`&(?:#[xX][0-9a-fA-F]+;?|#[0-9]+;?|[a-zA-Z]+;)`)

// extractLinks adds the links in a line to m.Links. Unlike extractURLs, which yields what Suricata's rules expect, it
// finds the links as a mail client does.
func (m *Mail) extractLinks(line []byte) {
	if bytes.IndexByte(line, '&') >= 0 {
		line = characterReference.ReplaceAllFunc(line, func(reference []byte) []byte {
			return []byte(html.UnescapeString(string(reference)))
		})
	}
	for at := range findAll(line, "//") {
		if scheme, ok := schemeBefore(line[:at]); ok {
			m.addLink(scheme, line[at+len("//"):])
		}
	}
	// Mail clients also make a link of a name that begins with "www".
	for _, prefix := range [...]string{"www.", "WWW."} {
		for at := range findAll(line, prefix) {
			if at == 0 || !continuesName(line[at-1]) {
				m.addLink("http://", line[at:])
			}
		}
	}
}

// findAll yields the position of each occurrence of text in b.
func findAll(b []byte, text string) func(yield func(int) bool) {
	return func(yield func(int) bool) {
		for from := 0; ; {
			i := bytes.Index(b[from:], []byte(text))
			if i < 0 || !yield(from+i) {
				return
			}
			from += i + len(text)
		}
	}
}

// schemeBefore returns the scheme of the link whose "//" follows the text. It reports false if no link begins there.
func schemeBefore(text []byte) (string, bool) {
	for _, scheme := range schemes {
		name := scheme[:len(scheme)-len("//")]
		if len(text) >= len(name) && strutil.EqualFold(text[len(text)-len(name):], name) {
			return scheme, true
		}
	}
	// An attribute may leave the scheme out, as in href="//example.org/".
	return "https://", bytes.HasSuffix(text, []byte(`="`)) || bytes.HasSuffix(text, []byte(`='`))
}

func continuesName(c byte) bool {
	isLetter := c|0x20 >= 'a' && c|0x20 <= 'z'
	return isLetter || c >= '0' && c <= '9' || c == '.' || c == '-' || c == '/' || c == '@'
}

func endsLink(r rune) bool {
	return r <= ' ' || r == '"' || r == '\'' || r == '<' || r == '>' || r == 0x7f
}

// addLink adds the link at the start of text, unless the mail has it already or has too many.
func (m *Mail) addLink(scheme string, text []byte) {
	set := &m.linkSet
	if set.attempts >= linkAttemptsMax || set.bytes >= linkBytesMax {
		return
	}
	set.attempts++
	text = text[:min(len(text), urlBytesMax)]
	end := bytes.IndexFunc(text, endsLink)
	if end >= 0 {
		text = text[:end]
	}
	link := scheme + string(text)
	if len(text) == 0 || set.seen[link] {
		return
	}
	if set.seen == nil {
		set.seen = map[string]bool{}
	}
	set.seen[link] = true
	set.bytes += len(link)
	m.Links = append(m.Links, link)
}
