package webattack

import (
	"bytes"
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

// ShellOutputBytes is how much of a response body [IsShellOutput] needs.
const ShellOutputBytes = 32

// IsShellOutput reports whether the response to a web shell client's request comes from a web shell. A server that
// has no web shell answers such a request with a page, JSON, a sentence or nothing, even if its status is 200.
func IsShellOutput(contentType, body []byte) bool {
	const shortestOutput = 12
	body = bytes.TrimLeft(body, " \t\r\n")
	if len(body) < shortestOutput || bytes.HasPrefix(contentType, []byte("image/")) {
		return false
	}
	start := body[:min(len(body), ShellOutputBytes)]
	// Text in any character set has none of these control characters, and encrypted data almost always has some.
	isEncrypted := bytes.ContainsFunc(start, func(r rune) bool { return r < '\t' || r > '\r' && r < ' ' })
	output := trimBOMAndSpace(unsafeString(start))
	for _, marks := range outputMarks {
		if strings.HasPrefix(output, marks.opening) {
			return true
		}
	}
	return isEncrypted || beginsWithTag(output) || isBase64Start(output)
}

// beginsWithTag reports whether s begins with a tag, a short random string of hexadecimal digits with which a web shell
// delimits its output. An identifier or a checksum also consists of such digits, but is followed by a hyphen, a space
// or nothing.
func beginsWithTag(s string) bool {
	n := leadingHexBytes(s)
	return isTag(s[:n]) && n < len(s) && s[n] != '-' && s[n] != ' '
}

var base64Text = lazyregexp.New(`^[A-Za-z0-9+/]{20,}=*$`)

// isBase64Start reports whether the start of a response is Base64, rather than words or a digest.
func isBase64Start(s string) bool {
	return base64Text.MatchString(s) && leadingHexBytes(s) < len(s) && strings.ContainsAny(s, "0123456789+/") && looksEncoded(s)
}

var reasonFramedOutput = text{
	ZH: "响应带有 WebShell 界定输出的起止标记",
	EN: "the response is delimited as a web shell delimits its output",
}

// outputMarks are the fixed delimiters of China Chopper and the clients that copy it.
var outputMarks = [...]struct{ opening, closing string }{{"->|", "|<-"}, {"X@Y", "X@Y"}}

// isFramedOutput reports whether a complete response ends with output between delimiters. The code that a web shell's
// client sends prints the delimiters, and then ends the script.
func isFramedOutput(body string) bool {
	body = strings.TrimSpace(trimBOMAndSpace(body))
	for _, marks := range outputMarks {
		if rest, isClosed := strings.CutSuffix(body, marks.closing); isClosed && strings.Contains(rest, marks.opening) {
			return true
		}
	}
	// Warnings of the script engine may come first, so try each line that begins within maxOutputOffset bytes.
	offset := 0
	for line := range strings.Lines(firstBytes(body, maxOutputOffset)) {
		if isInTags(body[offset:]) {
			return true
		}
		offset += len(line)
	}
	// If the shell was appended to an image or a page, the response begins with that content. Look for the output after
	// a GIF signature, and after the end of a page, a JPEG or a PNG.
	for _, ending := range [...]string{"GIF89a", "</html>", "\xff\xd9", "IEND\xae\x42\x60\x82"} {
		if _, output, found := strings.Cut(body, ending); found && isInTags(strings.TrimSpace(output)) {
			return true
		}
	}
	return false
}

// isInTags reports whether s is readable or encoded output between two hexadecimal tags.
func isInTags(s string) bool {
	// findOpaque looks for encoded or encrypted data. Its second argument is the content type, which is unknown here.
	return beginsWithTag(s) && (isTaggedText(s) || findOpaque(s, "").tagged)
}

// fileListing matches the output of ls or "dir /b": a name on each line.
var fileListing = lazyregexp.New(`^(?:[\w.-]+\r?\n)+[\w.-]+$`)

// isScriptListing reports whether a response is only the names in a directory that holds scripts.
func isScriptListing(body string) bool {
	// A shell that is disguised as an image prints a GIF signature before its output.
	body = strings.TrimPrefix(body, "GIF89a")
	body = strings.TrimSpace(strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(body), "<pre>"), "</pre>"))
	if len(body) > maxOutputOffset || !fileListing.MatchString(body) {
		return false
	}
	return slices.ContainsFunc(strings.Fields(body), isScriptPath)
}
