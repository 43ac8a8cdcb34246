package correlate

import (
	"math/bits"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"fengsui/analyze/alert"
)

const (
	// PayloadBytesMax is the length of the payload prefix that is kept and compared.
	PayloadBytesMax = 128
	// SimilarFrom is the minimum similarity, in percent, at which two payloads or two sets of rules count as similar.
	SimilarFrom = 60
	// trigramsMin is the number of distinct trigrams (runs of three bytes) that a payload needs to be compared.
	trigramsMin = 6
	// hashBits is the size of a trigram's hash. A Sketch has one bit for each possible hash.
	hashBits = 12

	// metadataKeyWhy is the key in an alert's metadata that lists the reasons for the alert. A reason that begins with
	// alert.PayloadPrefix quotes the payload.
	metadataKeyWhy = "why"
)

// PayloadOf returns the beginning of the attacker's payload as quoted in an alert: a web attack's payload, or the
// request in the line that a Sigma rule matched. It returns "" for other alerts.
func PayloadOf(detector string, metadata map[string][]string, line string) string {
	payload := ""
	for _, why := range metadata[metadataKeyWhy] {
		if quoted, ok := strings.CutPrefix(why, alert.PayloadPrefix); ok {
			payload = quoted
		}
	}
	if payload == "" && detector == alert.Sigma {
		payload = requestTarget(line)
	}
	return strings.Clone(payload[:min(len(payload), PayloadBytesMax)])
}

// requestTarget finds `METHOD target HTTP/` in an access log line and returns the target. If there is a query it
// returns only that, because the path is specific to the victim.
func requestTarget(line string) string {
	request, _, ok := strings.Cut(line, " HTTP/")
	if !ok {
		return ""
	}
	target := request[strings.LastIndexByte(request, ' ')+1:]
	if _, query, _ := strings.Cut(target, "?"); query != "" {
		target = query
	}
	if plain, err := url.QueryUnescape(target); err == nil {
		return plain
	}
	return target
}

// Sketch is the set of a payload's trigrams (runs of three bytes), hashed into a bit set of fixed size.
type Sketch struct {
	bits    [1 << hashBits / 64]uint64
	bitsSet int
}

// Set replaces the sketch with that of payload. It normalizes case, numbers and runs of white space, which tools vary
// between requests.
func (s *Sketch) Set(payload string) {
	*s = Sketch{}
	var trigram uint32
	normalizedBytes := 0
	for i := range min(len(payload), PayloadBytesMax) {
		c := payload[i]
		switch {
		case 'A' <= c && c <= 'Z':
			c += 'a' - 'A'
		case '0' <= c && c <= '9':
			c = '0'
		case c <= ' ' || c == '+':
			c = ' '
		}
		// Collapse runs of digits and of spaces. trigram holds the last three normalized bytes, with the newest in its
		// low byte.
		if (c == '0' || c == ' ') && c == byte(trigram) {
			continue
		}
		trigram = (trigram<<8 | uint32(c)) & 0xffffff
		normalizedBytes++
		if normalizedBytes >= 3 {
			// Hash the trigram to a bit (Fibonacci hashing), and count the bit if it was not yet set.
			bit := trigram * 0x9e3779b1 >> (32 - hashBits)
			word, mask := bit/64, uint64(1)<<(bit%64)
			if s.bits[word]&mask == 0 {
				s.bitsSet++
			}
			s.bits[word] |= mask
		}
	}
}

// Similarity is the share of trigrams that two payloads have in common, in percent. It is 0 where either is too short.
func (s *Sketch) Similarity(other *Sketch) int {
	if s.bitsSet < trigramsMin || other.bitsSet < trigramsMin {
		return 0
	}
	common := 0
	for i := range s.bits {
		common += bits.OnesCount64(s.bits[i] & other.bits[i])
	}
	return Overlap(common, s.bitsSet, other.bitsSet)
}

// Overlap returns the Dice coefficient, in percent, of two sets of sizes a and b that share common members.
func Overlap(common, a, b int) int { return 200 * common / max(a+b, 1) }

// tools is the sorted list of attack tools as rule titles name them, without spaces. Tools whose names are ordinary
// words are left out.
var tools = []string{
	"acunetix", "antsword", "asyncrat", "behinder", "bloodhound", "burpsuite",
	"chinachopper", "cobaltstrike", "crackmapexec", "dirbuster", "ffuf", "fscan",
	"gobuster", "godzilla", "havij", "impacket", "masscan", "metasploit", "meterpreter",
	"mimikatz", "nessus", "nikto", "nmap", "nuclei", "openvas", "psexec",
	"regeorg", "sqlmap", "wfuzz", "wpscan", "xray", "ysoserial", "zgrab", "zmap",
}

// FamilyOf returns the malware family that a rule's metadata names, in lower case without spaces; "" for none.
func FamilyOf(metadata map[string][]string) string {
	if family := metadata["malware_family"]; len(family) > 0 {
		const maxNameBytes = PayloadBytesMax
		name := family[0][:min(len(family[0]), maxNameBytes)]
		return strings.Join(words(name), "")
	}
	return ""
}

// ToolOf returns the attack tool that a rule's title names, in lower case without spaces; "" for none.
func ToolOf(title string) string {
	const maxTitleBytes = 2 * PayloadBytesMax
	titleWords := words(title[:min(len(title), maxTitleBytes)])
	for i, word := range titleWords {
		// Also try the word joined to the previous one, as in "Cobalt Strike".
		for _, name := range []string{word, titleWords[max(i-1, 0)] + word} {
			if at, ok := slices.BinarySearch(tools, name); ok {
				return tools[at]
			}
		}
	}
	return ""
}

func words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
}
