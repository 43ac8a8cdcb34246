package privacy

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"strings"

	"fengsui/analyze/personal"
)

// match is a sensitive value found in a text.
type match struct {
	kind     Kind
	from, to int
	script   int // of an encodedScript: its index in closeReading.scripts
}

// byteClasses classifies the bytes at which a match may be detected. The class is '0' for a digit, '@' for an at sign,
// '=' for an equals sign or colon, '<' for the possible start of a sealed (encrypted) value, and zero otherwise. The
// bytes of the classes '@', '=' and '<' are called markers. byteClasses is read-only.
var byteClasses = func() (m [256]byte) {
	for c := '0'; c <= '9'; c++ {
		m[c] = '0'
	}
	m['@'] = '@'
	m['='] = '='
	m[':'] = '='
	m[wideColon[0]] = '='
	m['<'] = '<'
	return m
}()

const wideColon = "："

// phoneDigits is the length of a mobile number without a country code.
const phoneDigits = 11

const minNumberDigits = 11 // length of the shortest number that is checked

// findMatches returns, in order, the sensitive values that it finds in text by pattern. A secret may overlap values of
// other kinds. The result is valid until the next call.
func (f *finder) findMatches(text []byte) []match {
	list := f.matches[:0]
	mayHoldSecret := false
	for i := nextCandidate(text, 0); i < len(text); i = nextCandidate(text, i) {
		switch byteClasses[text[i]] {
		case '0':
			from := i
			i += minNumberDigits // nextCandidate has already checked these digits
			for i < len(text) && isDigit(text[i]) {
				i++
			}
			list = matchNumber(list, text, from, i)
		case '@':
			list = matchMailAddress(list, text, i)
			mayHoldSecret = mayHoldSecret || !isShipperField(text[i:])
			i++
		case '=':
			from, to := findSecretName(text, i)
			mayHoldSecret = mayHoldSecret || from < to || isAuditCommand(text, i)
			i++
		case '<':
			// The input imitates the prefix of a sealed (encrypted) value. Report it as a match, so that it is sealed
			// too. Decryption then restores the original text instead of mistaking it for ciphertext.
			if bytes.HasPrefix(text[i:], []byte(sealedPrefix)) {
				list = append(list, match{kind: None, from: i, to: i + len(sealedPrefix)}) // None marks an imitation
			}
			i++
		}
	}
	f.matches = list
	f.values = f.values[:0]
	f.valueEnds = f.valueEnds[:0]
	if f.readsWrittenForms && len(text) >= minConcealingBytes {
		f.plainMatches = len(list)
		f.findWrittenForms(text)
		f.matches = joinSecrets(f.matches)
	}
	var found signs
	if !f.isQuick {
		found = findSigns(text)
	}
	if !mayHoldSecret && found == 0 && !hasKeyword(text) {
		return f.matches
	}
	f.beginReading(text)
	if found != 0 && f.restoreReading(text) {
		return f.matches
	}
	f.findSecrets(text)
	f.findConcealed(text, found)
	f.matches = joinSecrets(f.matches)
	if found != 0 {
		f.keepReading(text)
	}
	return f.matches
}

// beginReading renews the limit of work, and forgets the scripts of the previous text.
func (f *finder) beginReading(text []byte) {
	f.maxWork = minWork + workPerByte*len(text)
	if r := f.reading; r != nil && f.level == 0 {
		*r = closeReading{work: f.maxWork, scripts: r.scripts[:0], scriptText: r.scriptText[:0]}
	}
}

// isShipperField reports whether text begins with the name of a field that log shippers add to every line.
func isShipperField(text []byte) bool {
	return hasPrefix(text, `@timestamp"`) || hasPrefix(text, `@version"`) || hasPrefix(text, `@metadata"`)
}

// nextCandidate returns the index of the next marker character or run of minNumberDigits digits, or len(text). It may
// skip a colon after a digit, where no name of a secret ends.
func nextCandidate(text []byte, i int) int {
	if !hasVectorScan || cap(text)-len(text) < vectorBytes {
		return nextCandidateByChunks(text, i)
	}
	i += scanForCandidate(text[i:])
	switch {
	case i >= len(text):
		return len(text)
	case isDigit(text[i]):
		return i + 1 - minNumberDigits
	}
	return i
}

// vectorBytes is the number of bytes that scanForCandidate reads at once.
const vectorBytes = 16

// nextCandidateByChunks is nextCandidate without vector instructions.
func nextCandidateByChunks(text []byte, i int) int {
	digits := 0 // the length of the run of digits that ends before i
	for i < len(text) {
		if i+chunkBytes <= len(text) {
			digitBits, markerBits := classifyChunk(binary.LittleEndian.Uint64(text[i:]))
			firstDigits := bits.TrailingZeros64(^digitBits&highBits) / 8
			if markerBits == 0 && firstDigits < chunkBytes && digits+firstDigits < minNumberDigits {
				digits = bits.LeadingZeros64(^digitBits&highBits) / 8
				i += chunkBytes
				continue
			}
		}
		// This loop counts digits without a branch, which would be mispredicted throughout a hash or an address.
		for end := min(i+chunkBytes, len(text)); i < end; i++ {
			class := byteClasses[text[i]]
			digits++
			if class != '0' {
				digits = 0
			}
			// All marker classes are greater than '0'.
			if class > '0' {
				return i
			}
			if digits == minNumberDigits {
				return i + 1 - minNumberDigits
			}
		}
	}
	return len(text)
}

// A chunk is eight bytes of text, which are classified at once.
const (
	chunkBytes = 8
	eachByte   = 0x0101010101010101
	highBits   = 0x80 * eachByte
)

// classifyChunk sets the high bits of the bytes that are digits, and of those that may be markers.
func classifyChunk(chunk uint64) (digitBits, markerBits uint64) {
	// Each sum sets the high bit of the bytes that are at least the given character.
	ascii := chunk &^ highBits
	fromZero := ascii + (0x80-'0')*eachByte
	fromColon := ascii + (0x80-':')*eachByte
	fromSemicolon := ascii + (0x80-';')*eachByte
	fromLessThan := ascii + (0x80-'<')*eachByte
	fromA := ascii + (0x80-'A')*eachByte
	digitBits = fromZero &^ fromColon &^ chunk & highBits
	colons := fromColon &^ fromSemicolon
	afterDigit := digitBits << 8
	return digitBits, (chunk | colons&^afterDigit | fromLessThan&^fromA) & highBits
}

func isDigit(c byte) bool  { return c >= '0' && c <= '9' }
func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

// matchNumber classifies the digits text[from:to]. It skips them if they are part of a longer word, or of a number with
// a decimal point.
func matchNumber(list []match, text []byte, from, to int) []match {
	followsWord := from > 0 && (isLetter(text[from-1]) || text[from-1] == '_')
	isFraction := from > 1 && text[from-1] == '.' && isDigit(text[from-2])
	if followsWord || isFraction {
		return list
	}
	// An identity card number may end in the check character X. text[from:end] includes that character, whereas
	// text[from:to] holds only the digits.
	end := to
	if end < len(text) && (text[end] == 'x' || text[end] == 'X') {
		end++
	}
	wordContinues := end < len(text) && (isLetter(text[end]) || isDigit(text[end]) || text[end] == '_')
	hasFraction := to+1 < len(text) && text[to] == '.' && isDigit(text[to+1])
	if wordContinues || hasFraction {
		return list
	}
	switch n := text[from:to]; {
	case personal.IsIdentity(text[from:end]):
		return append(list, match{kind: Identity, from: from, to: end})
	case end != to: // no match, because no other kind of number ends in X
	case personal.IsPhone(n):
		return append(list, match{kind: Phone, from: from, to: to})
	// This is a phone number after China's country code, which is left out of the match.
	case len(n) == 13 && bytes.HasPrefix(n, []byte("86")) && personal.IsPhone(n[2:]),
		len(n) == 15 && bytes.HasPrefix(n, []byte("0086")) && personal.IsPhone(n[4:]):
		return append(list, match{kind: Phone, from: to - phoneDigits, to: to})
	case personal.IsCard(n):
		return append(list, match{kind: Card, from: from, to: to})
	}
	return list
}

const maxLocalPartBytes = 64 // the part of a mail address before the @

// matchMailAddress checks both sides of an @ for a mail address.
func matchMailAddress(list []match, text []byte, at int) []match {
	from := at
	for from > 0 && at-from < maxLocalPartBytes && isLocalPartByte(text[from-1]) {
		from--
	}
	// Scan the domain. dot is the position of its last dot.
	to, dot := at+1, 0
	for ; to < len(text); to++ {
		c := text[to]
		if c == '.' && text[to-1] != '.' {
			dot = to
		} else if !isLetter(c) && !isDigit(c) && c != '-' {
			break
		}
	}
	if dot == to-1 && dot > 0 { // a final dot ends the sentence, and is not part of the domain
		to--
		dot = at + bytes.LastIndexByte(text[at:to], '.')
	}
	// A mail address needs a local part, a dot within its domain, and a top-level domain of at least two letters.
	if from == at || dot <= at+1 {
		return list
	}
	topLevel := text[dot+1 : to]
	if len(topLevel) < 2 || bytes.ContainsAny(topLevel, "0123456789-") || isSystemdUnitSuffix(string(topLevel)) {
		return list
	}
	if isSSHAlgorithm(text[from:at], text[at+1:to]) {
		return list
	}
	// Only the local part counts as sensitive, so the match leaves out the domain.
	return append(list, match{kind: Email, from: from, to: at})
}

// isLocalPartByte reports whether c may appear before the @ of a mail address.
func isLocalPartByte(c byte) bool {
	return isLetter(c) || isDigit(c) || strings.IndexByte("._%+-", c) >= 0
}

// isSSHAlgorithm reports whether name@domain is an algorithm that a maker of SSH has added (RFC 4251, section 6).
func isSSHAlgorithm(name, domain []byte) bool {
	switch string(domain) {
	case "openssh.com", "libssh.org", "ssh.com", "lysator.liu.se":
		return bytes.IndexByte(name, '-') > 0 || string(name) == "zlib"
	}
	return false
}

// isSystemdUnitSuffix reports whether name@instance.suffix is a systemd unit. Such names are common in logs and look
// like mail addresses.
func isSystemdUnitSuffix(suffix string) bool {
	switch suffix {
	case "service", "socket", "timer", "slice", "scope", "mount", "target", "device", "path", "swap":
		return true
	}
	return false
}
