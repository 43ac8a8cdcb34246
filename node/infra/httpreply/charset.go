package httpreply

import (
	"strings"

	"fengsui/internal/charset"
	"fengsui/internal/lazyregexp"
)

// maxDeclarationBytes is how far into a body its own declaration of a character set is looked for.
const maxDeclarationBytes = 1024

// charsetPattern finds the name in a Content-Type header, an XML declaration or a meta element.
var charsetPattern = lazyregexp.New(`(?i)\b(?:charset|encoding)\s*=\s*["']?([\w-]+)`)

// Decode reads a body in the character set that its Content-Type header or its own text declares. Declarations are often
// wrong, so it is also read without them, and as GB 18030, of which a single character may look like a stray byte.
func Decode(contentType string, body []byte) Reply {
	var whole, damaged, latin []string
	head := string(body[:min(len(body), maxDeclarationBytes)])
	for _, declaration := range []string{contentType, head, "charset=none", "charset=gb18030"} {
		match := charsetPattern.FindStringSubmatch(declaration)
		if match == nil {
			continue
		}
		switch text, name, replaced := charset.Decode(body, match[1]); {
		case replaced > 0:
			damaged = append(damaged, string(text))
		// Servlet containers declare Latin-1 whatever the application writes, and any bytes are valid in it.
		case strings.EqualFold(name, "windows-1252") && declaration == contentType:
			latin = append(latin, string(text))
		default:
			whole = append(whole, string(text))
		}
	}
	return Reply{readings: append(append(whole, latin...), damaged...)}
}
