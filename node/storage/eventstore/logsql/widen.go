package logsql

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/document/uservalue"
	"fengsui/capture/event"
	"fengsui/internal/strutil"
)

// maxPrefilterLetters limits the letters in a case-insensitive prefilter. A prefilter is a fast substring search that
// rules out most rows before a slow regular expression runs. It must list every upper- and lower-case spelling of its
// letters, so each letter doubles its size.
const maxPrefilterLetters = 3

// wordEnd is not \b: the engine matches the rest of a pattern separately from a leading literal, so \b would not see the
// literal's last character.
const wordEnd = `(?:\W|$)`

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

// isLoose reports whether a word also matches in other spellings, and inside the longer words of alertTextFields. In
// single quotes it does not.
func isLoose(n *Node) bool { return (n.quote == 0 || n.quote == '"') && n.Text() != "" }

// expandWord expands a term without a field.
func (e *expander) expandWord(n *Node, around polarity) *Node {
	text := n.Text()
	switch {
	case n.Kind == kindPattern:
		return newTerm(KindRegexp, "", patternInText(text))
	case n.Kind != KindPhrase || e.isInPipe:
		return e.widen(n, around)
	}
	isAlertWord := e.store == Alerts && isLoose(n) && !around.hasSign
	if isAlertWord {
		around = polarity{} // "not" excludes all alerts that the word finds
	}
	alternatives := []*Node{e.widen(n, around), e.matchOtherSpellings(n)}
	if !around.hasSign {
		alternatives = append(alternatives, e.matchShownWord(n))
	}
	// Chinese text matches anywhere already, and 10.0.0.1 must not find 10.0.0.12.
	if isAlertWord && !hasHan(text) && !isAddressText(text) {
		for _, field := range alertTextFields {
			// The code of a site has only digits.
			if field != "fengsui.site" || !strings.ContainsFunc(text, unicode.IsLetter) {
				alternatives = append(alternatives, newContains(field, text))
			}
		}
	}
	return join(KindOr, alternatives...)
}

// matchOtherSpellings returns a filter for a word in full-width letters, an unquoted range of addresses, or an
// unquoted address with its port. It returns nil for other words.
func (e *expander) matchOtherSpellings(n *Node) *Node {
	text := foldWidth(n.Text())
	if n.quote == 0 {
		text = strings.ReplaceAll(text, "[.]", ".") // as advisories write addresses
	}
	var alternatives []*Node
	if text != n.Text() && !hasHan(text) && isLoose(n) {
		alternatives = append(alternatives, e.widen(newTerm(KindPhrase, "", text), polarity{}))
	}
	if n.quote != 0 {
		return join(KindOr, alternatives...)
	}
	if endpoint, err := netip.ParseAddrPort(text); err == nil {
		for _, side := range []string{"source", "destination"} {
			alternatives = append(alternatives, join(KindAnd,
				newTerm(KindEqual, side+".ip", endpoint.Addr().Unmap().String()),
				newTerm(KindEqual, side+".port", formatNumber(uint64(endpoint.Port())))))
		}
	}
	_, isCIDR := networkOf(text)
	if network, err := uservalue.ParseNetwork(text); err == nil && !isCIDR && network.First() != network.Last() {
		for _, prefix := range network.Prefixes() {
			alternatives = append(alternatives, e.matchNetwork("", prefix.String(), false /* wholeValue */)...)
		}
	}
	return join(KindOr, alternatives...)
}

// widen adds the matches of a term that the word search of the storage engine, VictoriaLogs, would miss. Examples are a
// word inside Chinese text, and the addresses of a network.
func (e *expander) widen(n *Node, around polarity) *Node {
	field, text := n.Field, n.Text()
	_, isNetwork := networkOf(text)
	first := n
	var more []*Node
	switch {
	case e.isInPipe:
	case n.Kind == KindEqual, n.Kind == KindPhrase && isNetwork:
		more = e.matchNetwork(field, text, n.Kind == KindEqual)
	case n.Kind == KindPhrase || n.Kind == KindPrefix:
		if inText := wordInTextFilter(n); inText != nil {
			first = n.asRedundant()
			more = append(more, inText)
		}
		if stored := storedIPv6(text); stored != "" && n.Kind == KindPhrase {
			more = append(more, e.widen(newTerm(KindPhrase, field, stored), polarity{}))
		}
	}
	if len(more) == 0 {
		return n
	}
	if around.isNegated && !excludesNetwork(n, around) {
		return n
	}
	return join(KindOr, append([]*Node{first}, more...)...)
}

// excludesNetwork reports whether a term is "not field:network" on a field of addresses, which holds no such word.
func excludesNetwork(n *Node, around polarity) bool {
	_, isNetwork := networkOf(n.Text())
	return isNetwork && !around.hasSign && typeOf(n.Field) == event.TypeIP
}

// wordInTextFilter returns a filter for a word inside free text, or nil if the field holds no text. The engine splits
// words only at spaces and punctuation, so it sees one word in 用户admin登录失败, and does not find "admin" there. The
// returned filter uses a regular expression instead. A substring filter precedes it, because that is many times faster.
func wordInTextFilter(n *Node) *Node {
	name, text, prefix := n.Field, n.Text(), n.Kind == KindPrefix
	if !holdsText(name) || !strings.ContainsFunc(text, isWordRune) || !utf8.ValidString(text) {
		return nil
	}
	// Only a search in all fields or for a name ignores case.
	anyCase := (name == "" || holdsNames(name)) && strings.ContainsFunc(text, hasCase)
	pieces := []string{text}
	if hasOptionalSpace(n) {
		pieces = splitScripts(text)
	}
	pattern := joinLiterals(pieces, " ?")
	longest := slices.MaxFunc(pieces, func(a, b string) int { return len(a) - len(b) })
	prefilter := newTerm(KindSubstring, name, longest)
	if anyCase {
		pattern = "(?i:" + pattern + ")"
		prefilter = caseInsensitivePrefilter(name, longest)
	}
	switch {
	// Text without Chinese characters must match at word boundaries.
	case !hasHan(text):
		if isASCIIWordByte(text[0]) {
			pattern = `\b` + pattern
		}
		if isASCIIWordByte(text[len(text)-1]) && !prefix {
			pattern += wordEnd
		}
	// Chinese text has no word boundaries, so the substring filter is enough unless case is ignored.
	case !anyCase && len(pieces) == 1:
		return prefilter
	}
	return newPrefilteredRegexp(prefilter, name, pattern)
}

// hasOptionalSpace reports whether a term such as SQL注入 also finds "SQL 注入", as titles write it.
func hasOptionalSpace(n *Node) bool {
	return n.Kind == KindPhrase && isLoose(n) && len(splitScripts(n.Text())) > 1
}

// splitScripts cuts a text wherever a Chinese character touches a Latin letter or a digit.
func splitScripts(text string) (pieces []string) {
	isLatin := func(r rune) bool { return r < utf8.RuneSelf && isWordRune(r) }
	start, previous := 0, ' '
	for i, r := range text {
		if isLatin(previous) && unicode.Is(unicode.Han, r) || unicode.Is(unicode.Han, previous) && isLatin(r) {
			pieces = append(pieces, text[start:i])
			start = i
		}
		previous = r
	}
	return append(pieces, text[start:])
}

func newPrefilteredRegexp(prefilter *Node, field, pattern string) *Node {
	return join(KindAnd, prefilter.asRedundant(), newTerm(KindRegexp, field, pattern))
}

// caseInsensitivePrefilter returns a disjunction of substring filters that matches text in any combination of cases.
func caseInsensitivePrefilter(field, text string) *Node {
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
	alternatives := make([]*Node, len(spellings))
	for i, spelling := range spellings {
		alternatives[i] = newTerm(KindSubstring, field, spelling)
	}
	return join(KindOr, alternatives...)
}

func networkOf(text string) (netip.Prefix, bool) {
	p, err := netip.ParsePrefix(text)
	return p.Masked(), err == nil
}

// isAddressText reports whether a text is an address, an address with its port, a network or a range.
func isAddressText(text string) bool {
	if !strings.ContainsAny(text, ".:") {
		return false
	}
	if _, err := netip.ParseAddrPort(text); err == nil {
		return true
	}
	_, err := uservalue.ParseNetwork(text)
	return err == nil
}

// storedIPv6 returns the canonical form in which fields store an IPv6 address. It returns "" if text is already
// canonical, or is not such an address.
func storedIPv6(text string) string {
	if a, err := netip.ParseAddr(text); err == nil && a.Unmap().String() != text {
		return a.Unmap().String()
	}
	return ""
}

// matchAddresses returns a filter for the addresses of a network in a field of addresses.
func (e *expander) matchAddresses(field string, network uservalue.Network) *Node {
	if network.First() == network.Last() {
		return newTerm(KindEqual, field, network.First().String())
	}
	var alternatives []*Node
	for _, prefix := range network.Prefixes() {
		alternatives = append(alternatives, e.matchNetwork(field, prefix.String(), true /* wholeValue */)...)
	}
	filter := join(KindOr, alternatives...)
	// The engine also finds IPv4 addresses in an IPv6 network that covers their mapped forms.
	if network.First() == netip.IPv6Unspecified() {
		return join(KindAnd, filter, newTerm(KindSubstring, field, ":"))
	}
	return filter
}

// matchNetwork returns alternatives for the addresses of a network, or for an address in non-canonical form. It returns
// nil if text is neither. Unless wholeValue is set, addresses inside text match too.
func (e *expander) matchNetwork(name, text string, wholeValue bool) []*Node {
	if stored := storedIPv6(text); stored != "" {
		return []*Node{newTerm(KindEqual, name, stored)}
	}
	p, ok := networkOf(text)
	// An event ID is never an address, and a filter on it is rewritten separately (see rewriteEventID).
	if !ok || name == "event.id" {
		return nil
	}
	filter := newTerm(KindIPv4Range, name, p.String())
	if p.Addr().Is6() {
		filter.Kind = KindIPv6Range
	}
	n, _ := event.Lookup(name)
	// The second result of Type reports whether the field is a list. A list is stored as one string, so its addresses
	// are always inside text.
	_, isList := n.Type()
	matchInsideText := !wholeValue && holdsText(name)
	if !isList && !matchInsideText {
		return []*Node{filter}
	}
	if p.Addr().Is6() {
		// The pattern for an IPv6 network inside text is large and slow to compile, so a query gets at most
		// ipv6TextsMax of them. Further networks match only whole values.
		e.ipv6Texts++
		if e.ipv6Texts > ipv6TextsMax {
			return []*Node{filter}
		}
		return []*Node{filter.asRedundant(), ipv6InText(name, p)}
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
	pattern := `(?:^|[^\w.])` + strings.Join(octets, `\.`) + wordEnd
	return []*Node{filter.asRedundant(), newPrefilteredRegexp(newTerm(KindSubstring, name, literalPrefix), name, pattern)}
}

// NearestField returns the standard field that a name was probably meant to be, or "" if none is close.
func NearestField(name string) string {
	if name == "message" {
		return event.EventOriginal.String()
	}
	if field := findUsualField(name); field != "" {
		return field
	}
	if field, ok := fieldOfShortName(name); ok {
		return field
	}
	if name == "severity" || name == "level" {
		return severityField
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
