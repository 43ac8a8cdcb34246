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
	// PayloadBytesMax is how much of a payload is kept and compared.
	PayloadBytesMax = 128
	// SimilarFrom is the similarity, in percent, from which two payloads or two sets of rules count as alike.
	SimilarFrom = 60
	// trigramsMin keeps payloads out that are too short to tell anything.
	trigramsMin = 6
	sketchBits  = 12

	labelWhy = "why"
)

// PayloadOf returns the beginning of what an attacker sent, as far as an alert quotes it: a web attack's payload, or the request in the line that a
// Sigma rule has matched. It is "" for other alerts.
func PayloadOf(detector string, metadata map[string][]string, line string) string {
	payload := ""
	for _, why := range metadata[labelWhy] {
		if quoted, ok := strings.CutPrefix(why, alert.PayloadPrefix); ok {
			payload = quoted
		}
	}
	if payload == "" && detector == alert.Sigma {
		payload = requestTarget(line)
	}
	return strings.Clone(payload[:min(len(payload), PayloadBytesMax)])
}

// requestTarget finds `METHOD target HTTP/` in the line of an access log. Where there is a query it returns that alone: the path is the victim's.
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

// Sketch is the set of a payload's trigrams, hashed into a fixed size.
type Sketch struct {
	bits [1 << sketchBits / 64]uint64
	size int
}

// Set makes the sketch that of a payload. What tools vary from one request to the next does not count: case, numbers and the amount of white space.
func (s *Sketch) Set(payload string) {
	*s = Sketch{}
	var window uint32
	taken := 0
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
		if (c == '0' || c == ' ') && c == byte(window) {
			continue
		}
		if window, taken = (window<<8|uint32(c))&0xffffff, taken+1; taken >= 3 {
			bit := window * 0x9e3779b1 >> (32 - sketchBits)
			s.size += int(^s.bits[bit/64] >> (bit % 64) & 1)
			s.bits[bit/64] |= 1 << (bit % 64)
		}
	}
}

// Similarity is the share of trigrams that two payloads have in common, in percent. It is 0 where either is too short.
func (s *Sketch) Similarity(other *Sketch) int {
	if s.size < trigramsMin || other.size < trigramsMin {
		return 0
	}
	common := 0
	for i := range s.bits {
		common += bits.OnesCount64(s.bits[i] & other.bits[i])
	}
	return Overlap(common, s.size, other.size)
}

// Overlap is the Dice coefficient, in percent, of two sets that have some members in common.
func Overlap(common, a, b int) int { return 200 * common / max(a+b, 1) }

// tools are attack tools as titles of rules call them, without spaces. Those whose names are ordinary words are left out.
var tools = []string{
	"acunetix", "antsword", "asyncrat", "behinder", "bloodhound", "burpsuite", "chinachopper", "cobaltstrike", "crackmapexec", "dirbuster", "ffuf", "fscan",
	"gobuster", "godzilla", "havij", "impacket", "masscan", "metasploit", "meterpreter", "mimikatz", "nessus", "nikto", "nmap", "nuclei", "openvas", "psexec",
	"regeorg", "sqlmap", "wfuzz", "wpscan", "xray", "ysoserial", "zgrab", "zmap",
}

// FamilyOf returns the malware family that a rule's metadata names, in lower case without spaces; "" for none.
func FamilyOf(metadata map[string][]string) string {
	if family := metadata["malware_family"]; len(family) > 0 {
		return strings.Join(words(family[0][:min(len(family[0]), PayloadBytesMax)]), "")
	}
	return ""
}

// ToolOf returns the attack tool in a rule's title, written like a family.
func ToolOf(title string) string {
	list := words(title[:min(len(title), 2*PayloadBytesMax)])
	for i, word := range list {
		for _, name := range []string{word, list[max(i-1, 0)] + word} {
			if at, ok := slices.BinarySearch(tools, name); ok {
				return tools[at]
			}
		}
	}
	return ""
}

func words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
