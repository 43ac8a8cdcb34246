package webattack

import (
	"strings"

	"fengsui/analyze/webattack/syntax"
	"fengsui/internal/strutil"
)

// This file decides whether a message is opaque: whether its content is ciphertext or encoded data rather than a page,
// a form, a document or a file of a known format. Web shells use such content to hide their commands and output.

const (
	opaqueSampleBytes = 8 << 10 // how much of a body is examined
	binarySampleBytes = 512
	minOpaqueBytes    = 16 // one block of AES
	// Encoded data that is less than half of a body counts if it has at least minEmbeddedBytes, and the text around it
	// at most maxWrapperBytes.
	minEmbeddedBytes = 64
	maxWrapperBytes  = 1024
	// Web shells delimit their output with tags, which are short random strings of hexadecimal digits. Longer strings
	// are checksums and signatures.
	minTagBytes = 5
	maxTagBytes = 24
)

// opaqueForm says how a message carries opaque data.
type opaqueForm uint8

const (
	notOpaque      opaqueForm = iota
	opaqueBinary              // raw bytes
	opaqueEncoded             // Base64, hex or the like, as most of the body
	opaqueEmbedded            // the same, as a small part of a page or document
	opaqueInImage             // data that follows an image or an image's header
)

// opaqueData is the opaque part of a message. data is valid until the buffer of its opaqueFinder is used again.
type opaqueData struct {
	form   opaqueForm
	data   string
	tagged bool // data begins and ends with hexadecimal tags
}

// opaqueFinder finds opaque data in bodies. It keeps a buffer so that it does not allocate.
type opaqueFinder struct{ decoded []byte }

// fileMagics begin files and serialized objects, which applications exchange as raw bytes.
var fileMagics = []string{
	"%PDF", "PK\x03\x04", "\xd0\xcf\x11\xe0", "Rar!", "7z\xbc\xaf", "MSCF", "\x7fELF", "MZ\x90", "RIFF", "ID3", "OggS",
	"\xac\xed\x00\x05", "\x30\x82", "\x16\x03\x01", "\x16\x03\x03", "\x17\x03\x03",
}

// encodedFileMagics begin the Base64 of JPEG, PNG, GIF, PDF, ZIP, OLE, DER, Java objects and ASP.NET's view state.
var encodedFileMagics = []string{"/9j/", "iVBORw", "R0lGOD", "JVBER", "UEsDB", "0M8R4", "MII", "rO0AB", "/wE"}

// stateFields hold opaque data in the forms of ordinary frameworks.
var stateFields = []string{"__VIEWSTATE", "faces.ViewState", "SAMLRe"}

// findInRequest returns the opaque data in the body of a request.
func (o *opaqueFinder) findInRequest(body, contentType string) opaqueData {
	sample := body[:min(len(body), opaqueSampleBytes)]
	if strutil.ContainsAny(sample, stateFields...) {
		return opaqueData{}
	}
	if strutil.HasPrefixFold(contentType, "multipart/") {
		// The part's own type is not examined. It is assumed to be an image type, so that an image in a part counts as
		// an ordinary upload.
		body = largestPart(sample)
		contentType = "image/"
	} else if strings.IndexByte(sample, '%') >= 0 && !isBinary(sample, binarySniffBytes) {
		// Undo percent-encoding as for a URL path, which keeps the "+" of Base64.
		o.decoded = decodePath(o.decoded[:0], sample)
		body = unsafeString(o.decoded)
	}
	found := findOpaque(body, contentType)
	found.data, _ = cutFieldName(found.data)
	// "eyJ" begins JSON in Base64, such as the state of a session. A request to a web shell carries code instead.
	if strings.HasPrefix(found.data, "eyJ") {
		return opaqueData{}
	}
	return found
}

// cutFieldName returns the value of "name=value", or s if it has another form. It does not take the padding of Base64
// for the equals sign.
func cutFieldName(s string) (value string, found bool) {
	const maxNameBytes = 40
	i := strings.IndexByte(s[:min(len(s), maxNameBytes)], '=')
	if i <= 0 || i+1 == len(s) || s[i+1] == '=' || !isPlainName(s[:i]) {
		return s, false
	}
	return s[i+1:], true
}

// largestPart returns the content of the largest part of a multipart body, which may be cut off.
func largestPart(body string) (largest string) {
	boundary, rest, _ := strings.Cut(body, "\r\n")
	if len(boundary) < 3 || !strings.HasPrefix(boundary, "--") {
		return body
	}
	for rest != "" {
		var part string
		part, rest, _ = strings.Cut(rest, boundary)
		_, content, _ := strings.Cut(part, "\r\n\r\n")
		if len(content) > len(largest) {
			largest = content
		}
	}
	return strings.TrimSuffix(largest, "\r\n")
}

// findOpaque returns the opaque data in a body.
func findOpaque(body, contentType string) opaqueData {
	body = trimBOMAndSpace(body)
	if len(body) < minOpaqueBytes || strutil.HasAnyPrefix(body, fileMagics...) {
		return opaqueData{}
	}
	if strutil.HasAnyPrefix(body, imageMagics...) {
		return findInImage(body, contentType)
	}
	sample := body[:min(len(body), opaqueSampleBytes)]
	run, isEncoded := longestEncodedRun(sample)
	switch {
	case isEncoded && 2*len(run) >= len(sample):
		// The closing tag of a long body lies beyond the sample.
		tagged := hasTags(run) || (len(body) > len(sample) && hasTags(strings.TrimSpace(body)))
		return opaqueData{form: opaqueEncoded, data: run, tagged: tagged || isInTagElement(body)}
	case isCiphertext(sample):
		return opaqueData{form: opaqueBinary, data: sample}
	case isEncoded && hasTags(run):
		return opaqueData{form: opaqueEmbedded, data: run, tagged: true}
	case isEncoded && len(run) >= minEmbeddedBytes && len(sample)-len(run) <= maxWrapperBytes:
		return opaqueData{form: opaqueEmbedded, data: run}
	}
	return opaqueData{}
}

var imageMagics = []string{"\x89PNG", "GIF87a", "GIF89a", "\xff\xd8\xff"}

// findInImage returns the data that is appended to a PNG image, or the data of a body that only begins like an image.
func findInImage(body, contentType string) opaqueData {
	sample := body[:min(len(body), opaqueSampleBytes)]
	const pngEnd = "IEND\xae\x42\x60\x82"
	_, trailer, _ := strings.Cut(sample, pngEnd)
	if len(trailer) >= minOpaqueBytes {
		return opaqueData{form: opaqueInImage, data: trailer}
	}
	if run, isEncoded := longestEncodedRun(sample); isEncoded && 2*len(run) >= len(sample) {
		return opaqueData{form: opaqueInImage, data: run, tagged: hasTags(run)}
	}
	// A real image would not be declared as text or as a form.
	if strutil.HasPrefixFold(contentType, "text/") || strutil.HasPrefixFold(contentType, formType) {
		return opaqueData{form: opaqueBinary, data: sample}
	}
	return opaqueData{}
}

// isCiphertext reports whether s begins like encrypted or compressed bytes. Text in any character set lacks control
// characters, and binary structures are rich in zeros.
func isCiphertext(s string) bool {
	s = s[:min(len(s), binarySampleBytes)]
	// If the first bytes have no control characters and no non-ASCII bytes, they are the readable header of some
	// protocol, even if binary data follows.
	const headerBytes = 64
	if syntax.MarksOf(firstBytes(s, headerBytes))&(syntax.Control|syntax.High) == 0 {
		return false
	}
	zeros, controls := 0, 0
	for i := range len(s) {
		switch c := s[i]; {
		case c == 0:
			zeros++
		case c < '\t' || ('\r' < c && c < ' ' && c != 0x1b):
			controls++
		}
	}
	// Require at least 2.5% control characters and at most 10% zeros. A gzip header may add up to seven zeros.
	const headerZeros = 7
	return 40*controls >= len(s) && zeros <= headerZeros+len(s)/10
}

// These are the classes of characters in encoded data.
const (
	classDelimiter = iota
	classLower
	classUpper
	classDigit
	classSymbol // the other characters of Base64 alphabets, and separators of lines and blocks
	classAngle  // a symbol in JSON, and a delimiter elsewhere
	classCount
)

var characterClasses = func() (classes [256]uint8) {
	for class, characters := range [...]string{
		classLower:  "abcdefghijklmnopqrstuvwxyz",
		classUpper:  "ABCDEFGHIJKLMNOPQRSTUVWXYZ",
		classDigit:  "0123456789",
		classSymbol: "+/=-_|\\*~!$@\r\n",
		classAngle:  "<>",
	} {
		for _, c := range []byte(characters) {
			classes[c] = uint8(class)
		}
	}
	return classes
}()

// longestEncodedRun returns the longest run of characters that encodings use, and whether it is encoded data other than
// a known kind of file or token.
func longestEncodedRun(s string) (run string, isEncoded bool) {
	isJSON := strings.HasPrefix(s, `{"`)
	start, runEnd := 0, 0
	for i := 0; i <= len(s); i++ {
		if i < len(s) {
			class := characterClasses[s[i]]
			if class != classDelimiter && (class != classAngle || isJSON) {
				continue
			}
		}
		if i-start > len(run) {
			run = s[start:i]
			runEnd = i
		}
		start = i + 1
	}
	run = strings.TrimSpace(run)
	value, _ := cutFieldName(run)
	isWebToken := strings.HasPrefix(value, "eyJ") && strings.HasPrefix(s[runEnd:], ".")
	if isWebToken || isHexDigest(value) || isFieldList(run) || strutil.HasAnyPrefix(value, encodedFileMagics...) {
		return run, false
	}
	return run, looksEncoded(run)
}

// isFieldList reports whether run consists of several lines of the form NAME=VALUE.
func isFieldList(run string) bool {
	const minFields = 3
	fields := 0
	for line := range strings.Lines(firstBytes(run, binarySampleBytes)) {
		if _, isField := cutFieldName(strings.TrimSpace(line)); isField {
			fields++
		}
	}
	return fields >= minFields
}

// isHexDigest reports whether s has the form of an MD5, SHA-1, SHA-256 or SM3 digest.
func isHexDigest(s string) bool {
	return (len(s) == 32 || len(s) == 40 || len(s) == 64) && leadingHexBytes(s) == len(s)
}

// looksEncoded reports whether the characters of run change their class as often as those of Base64 or hex do. Those of
// words, names and paths do not.
func looksEncoded(run string) bool {
	if len(run) < minOpaqueBytes {
		return false
	}
	run = run[:min(len(run), binarySampleBytes)]
	var counts [classCount]int
	changes := 0
	previous := characterClasses[run[0]]
	for i := range len(run) {
		class := characterClasses[run[i]]
		counts[class]++
		if class != previous {
			changes++
		}
		previous = class
	}
	const uuidBytes = 36
	isUUID := len(run) == uuidBytes && strings.Count(run, "-") == 4
	symbols := counts[classSymbol] + counts[classAngle]
	letters := counts[classLower] + counts[classUpper]
	// Encoded data has letters, and at most 20% symbols.
	if isUUID || letters == 0 || 5*symbols > len(run) {
		return false
	}
	// Hex-encoded text is mostly digits and rarely changes class, so pure hex is accepted without that test.
	value, _ := cutFieldName(run)
	if leadingHexBytes(value) == len(value) && len(value) >= minOpaqueBytes {
		return true
	}
	// Base32 has only two classes, so a change at 20% of the characters is enough.
	if counts[classLower] == 0 && len(run) >= minEmbeddedBytes {
		return 5*changes >= len(run)
	}
	// Otherwise require a change at 30% of the characters, and at most 75% lower-case letters.
	return 10*changes >= 3*len(run) && 4*counts[classLower] <= 3*len(run)
}

func leadingHexBytes(s string) int {
	n := 0
	for n < len(s) && hexValue(s[n]) >= 0 {
		n++
	}
	return n
}

// isTag reports whether s, which consists of hexadecimal digits, may be a random tag rather than a number or a word.
func isTag(s string) bool {
	return len(s) >= minTagBytes && len(s) <= maxTagBytes && strings.ContainsAny(s, "0123456789") &&
		strings.ContainsAny(s, "abcdefABCDEF")
}

// hasTags reports whether s is enclosed in hexadecimal tags. A long closing tag is enough, because some web shells put
// random letters before the opening one.
func hasTags(s string) bool {
	// About one character of Base64 in three is a hexadecimal digit, so these lengths rarely occur by chance.
	const minTagPairBytes, minLoneTagBytes = 12, 12
	start := len(s)
	for start > 0 && hexValue(s[start-1]) >= 0 {
		start--
	}
	opening, closing := s[:leadingHexBytes(s)], s[start:]
	if start == 0 || !isTag(closing) {
		return false
	}
	// Identifiers also end in hexadecimal digits, but have only a short prefix or a separator before them.
	const minLoneDataBytes, minPairDataBytes = 28, 3
	if len(closing) >= minLoneTagBytes && start >= minLoneDataBytes {
		return true
	}
	return isTag(opening) && len(opening)+len(closing) >= minTagPairBytes && start-len(opening) >= minPairDataBytes
}

// isInTagElement reports whether body begins with an element whose name is a hexadecimal tag, as in <5d41402a>.
func isInTagElement(body string) bool {
	rest, isElement := strings.CutPrefix(body, "<")
	n := leadingHexBytes(rest)
	return isElement && isTag(rest[:n]) && strings.HasPrefix(rest[n:], ">")
}

// isTaggedText reports whether body is readable output, such as a path or a listing, between hexadecimal tags.
func isTaggedText(body string) bool {
	body = strings.TrimSpace(body)
	return isTag(body[:leadingHexBytes(body)]) && hasTags(body) && strings.ContainsAny(body, "/\\\t\n")
}
