package logsql

import (
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"fengsui/capture/event"
	"fengsui/internal/strutil"
)

// maxPrefilterLetters limits the letters in a case-insensitive prefilter. A prefilter is a fast substring search that
// rules out most rows before a slow regular expression runs. It must list every upper- and lower-case spelling of its
// letters, so each letter doubles its size.
const maxPrefilterLetters = 3

func hasHan(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return unicode.Is(unicode.Han, r) })
}

func hasCase(r rune) bool { return unicode.ToLower(r) != unicode.ToUpper(r) }

func isASCIIWordByte(b byte) bool { return b < 0x80 && isWordRune(rune(b)) }

// holdsText reports whether a field may hold free text. The name "" means any field.
func holdsText(name string) bool {
	// These fields hold only identifiers, numbers and fixed labels. The _stream fields belong to the storage engine.
	if name == "event.id" || name == "event.severity" || name == "event.dataset" || name == "event.sequence" ||
		strings.HasPrefix(name, "_stream") {
		return false
	}
	n, known := event.Lookup(name)
	typ, _ := n.Type()
	return !known || typ == event.TypeText
}

// widenedFilter returns a LogsQL filter for the matches of a search term that the word search of the storage engine,
// VictoriaLogs, would miss. It returns "" if there are none. Examples are a word inside Chinese text, and the addresses
// of a network.
//
// name is the field to search, and prefix means that text may be only the start of a word.
func (e *expander) widenedFilter(name, text string, prefix bool) string {
	if _, isNetwork := networkOf(text); isNetwork && !prefix {
		return e.networkFilter(name, text, false /* wholeValue */)
	}
	filter := wordInTextFilter(name, text, prefix)
	// For an IPv6 address in another spelling, also search for its canonical form.
	if stored := storedIPv6(text); stored != "" && !prefix {
		if filter != "" {
			filter += " or "
		}
		filter += joinOr(strconv.Quote(stored), wordInTextFilter(name, stored, false /* prefix */))
	}
	return filter
}

// wordInTextFilter returns a filter for a word inside free text, or "" if the field holds no text. The engine splits
// words only at spaces and punctuation, so it sees one word in 用户admin登录失败, and does not find "admin" there. The
// returned filter uses a regular expression instead. A substring filter precedes it, because that is many times faster.
func wordInTextFilter(name, text string, prefix bool) string {
	if !holdsText(name) || !strings.ContainsFunc(text, isWordRune) {
		return ""
	}
	// Only a search in all fields ignores case.
	anyCase := name == "" && strings.ContainsFunc(text, hasCase)
	pattern := regexp.QuoteMeta(text)
	prefilter := substring(text)
	if anyCase {
		pattern = "(?i:" + pattern + ")"
		prefilter = caseInsensitivePrefilter(text)
	}
	switch {
	// Text without Chinese characters must match at word boundaries.
	case !hasHan(text):
		if isASCIIWordByte(text[0]) {
			pattern = `\b` + pattern
		}
		if isASCIIWordByte(text[len(text)-1]) && !prefix {
			// not \b: the engine matches the rest of a pattern separately from a leading literal, so \b would not see
			// the literal's last character
			pattern += `(?:\W|$)`
		}
	// Chinese text has no word boundaries, so the substring filter is enough unless case is ignored.
	case !anyCase:
		return prefilter
	}
	return "(" + prefilter + " ~" + strconv.Quote(pattern) + ")"
}

func substring(text string) string { return "*" + strconv.Quote(text) + "*" }

// caseInsensitivePrefilter returns a disjunction of substring filters that matches text in any combination of cases.
func caseInsensitivePrefilter(text string) string {
	runes := []rune(text)
	// Choose the most selective piece of text with at most maxPrefilterLetters letters, and then list all its
	// spellings.
	var best []rune
	bestScore := 0
	for i := range runes {
		letters, size := 0, 0
		const maxPieceRunes = 16
		for j := i; j < len(runes) && j < i+maxPieceRunes; j++ {
			if hasCase(runes[j]) {
				letters++
				if letters > maxPrefilterLetters {
					break
				}
			}
			size += len(string(runes[j]))
			// Score a piece by its length in bytes, up to five, which is selective enough. Among pieces of equal
			// length, prefer fewer letters, because each spelling costs one pass over the data.
			const selectiveBytes = 5
			const byteWeight = maxPrefilterLetters + 1 // one more byte outweighs any number of letters
			if score := min(size, selectiveBytes)*byteWeight - letters; score > bestScore {
				best = runes[i : j+1]
				bestScore = score
			}
		}
	}
	spellings := []string{""}
	for _, r := range best {
		var longer []string
		for _, f := range spellings {
			longer = append(longer, f+string(unicode.ToLower(r)), f+string(unicode.ToUpper(r)))
		}
		// A rune without case yields the same spelling twice, so remove the duplicates.
		spellings = slices.Compact(longer)
	}
	for i, f := range spellings {
		spellings[i] = substring(f)
	}
	return "(" + strings.Join(spellings, " or ") + ")"
}

func networkOf(text string) (netip.Prefix, bool) {
	p, err := netip.ParsePrefix(text)
	return p.Masked(), err == nil
}

func isIPv6(text string) bool {
	if p, ok := networkOf(text); ok {
		return p.Addr().Is6()
	}
	a, err := netip.ParseAddr(text)
	return err == nil && a.Is6()
}

// storedIPv6 returns the canonical form in which fields store an IPv6 address. It returns "" if text is already
// canonical, or is not such an address.
func storedIPv6(text string) string {
	if a, err := netip.ParseAddr(text); err == nil && a.Unmap().String() != text {
		return a.Unmap().String()
	}
	return ""
}

// networkFilter returns a filter for the addresses of a network, or for an address in non-canonical form. It returns ""
// if text is neither. Unless wholeValue is set, addresses inside text match too.
func (e *expander) networkFilter(name, text string, wholeValue bool) string {
	if stored := storedIPv6(text); stored != "" {
		return "=" + strconv.Quote(stored)
	}
	p, ok := networkOf(text)
	// An event ID is never an address, and a filter on it is rewritten separately (see rewriteEventID).
	if !ok || name == "event.id" {
		return ""
	}
	filter := "ipv4_range(" + strconv.Quote(p.String()) + ")"
	if p.Addr().Is6() {
		filter = "ipv6_range(" + strconv.Quote(p.String()) + ")"
	}
	n, _ := event.Lookup(name)
	// The second result of Type reports whether the field is a list. A list is stored as one string, so its addresses
	// are always inside text.
	_, isList := n.Type()
	matchInsideText := !wholeValue && holdsText(name)
	if !isList && !matchInsideText {
		return filter
	}
	if p.Addr().Is6() {
		// The pattern for an IPv6 network inside text is large and slow to compile, so a query gets at most
		// ipv6TextsMax of them. Further networks match only whole values.
		e.ipv6Texts++
		if e.ipv6Texts > ipv6TextsMax {
			return filter
		}
		return filter + " or " + ipv6InText(p)
	}
	// For IPv4 addresses inside text, build a pattern for each octet. The literal prefix that all addresses share
	// serves as a fast substring prefilter.
	var octets []string
	literalPrefix := ""
	for i, b := range p.Addr().As4() {
		// freeBits is the number of host bits up to the end of this octet. The octet is fixed if there are none, and
		// arbitrary if there are 8 or more. Otherwise, list its possible values.
		switch freeBits := 8*(i+1) - p.Bits(); {
		case freeBits <= 0:
			octets = append(octets, strconv.Itoa(int(b)))
			literalPrefix = strings.Join(octets, ".")
		case freeBits >= 8:
			octets = append(octets, `\d{1,3}`)
		default:
			var values []string
			for v := range 1 << freeBits {
				values = append(values, strconv.Itoa(int(b)+v))
			}
			octets = append(octets, "(?:"+strings.Join(values, "|")+")")
		}
	}
	if p.Bits() < 32 {
		literalPrefix += "."
	}
	return filter + " or (" + substring(literalPrefix) +
		" ~" + strconv.Quote(`(?:^|[^\w.])`+strings.Join(octets, `\.`)+`(?:\W|$)`) + ")"
}

// NearestField returns the standard field that a name was probably meant to be, or "" if none is close.
func NearestField(name string) string {
	if name == "message" {
		return event.EventOriginal.String()
	}
	if n, ok := event.LookupAlias(name); ok {
		return n.String()
	}
	const maxNameBytes = 64
	if len(name) > maxNameBytes {
		return ""
	}
	if hasHan(name) {
		return nearestLabelledField(name)
	}
	// A name is close if at most a third of its bytes need to be edited.
	best, minDistance := "", len(name)/3+1
	for i := 1; i < event.Names(); i++ { // the standard fields are numbered from 1
		known := event.Name(i).String()
		if d := strutil.EditDistance(strings.ToLower(name), known); d < minDistance {
			best, minDistance = known, d
		}
	}
	return best
}
