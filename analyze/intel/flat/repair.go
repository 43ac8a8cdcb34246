package flat

import (
	"strconv"
	"strings"

	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// dottedRun matches ASCII words that are joined by dots, by Chinese full stops or by 点 (dot).
var dottedRun = lazyregexp.New(`[\w-]+(?:[.。点][\w-]+)+`)

// restoreDots replaces the Chinese full stops within an address or a name. One that follows a whole value ends a sentence.
func restoreDots(text string) string {
	if !strings.ContainsAny(text, "。点") {
		return text
	}
	return dottedRun.ReplaceAllStringFunc(text, func(run string) string {
		parts := strings.Split(strings.ReplaceAll(run, "点", "。"), "。")
		if len(parts) == 2 && isNumber(parts[0]) { // 点 also means o'clock
			return run
		}
		for _, part := range parts {
			if isWholeValue(part) || fileName.MatchString(part) {
				return run
			}
		}
		// A sentence may begin with a capitalized word that is a top-level domain too, such as Windows.
		restored := strings.Join(parts, ".")
		if ending := lastLabel(restored); ending == strings.ToLower(ending) && isWholeValue(restored) {
			return restored
		}
		return run
	})
}

// slashedEndpoints matches hosts with ports that only slashes separate, which would parse as one URL.
var slashedEndpoints = lazyregexp.New(`(?:^|[^\w./-])[\w-]+\.[\w.-]+:\d+(?:/[\w-]+\.[\w.-]+:\d+)+`)

// slashedAddresses matches addresses that only slashes separate. A network mask begins with 0 or 255.
var slashedAddresses = lazyregexp.New(`(?:^|[^\w./-])` + ipv4 + `(?:/(?:[1-9]\d?|1\d\d|2[0-2]\d)(?:\.\d{1,3}){3})+`)

func separateEndpoints(text string) string {
	if !strings.Contains(text, "/") {
		return text
	}
	separate := func(run string) string { return strings.ReplaceAll(run, "/", "、") }
	text = slashedEndpoints.ReplaceAllStringFunc(text, separate)
	return slashedAddresses.ReplaceAllStringFunc(text, separate)
}

// boldText captures what Markdown prints in bold. It does not match the stars that mask a part of a value.
var boldText = lazyregexp.New(`\B\*\*([^*.\s][^*]*[^*.\s])\*\*\B`)

// removeMarkup removes what is left of Markdown and HTML in a copied text.
func removeMarkup(text string) string {
	if strings.Contains(text, "**") {
		text = boldText.ReplaceAllString(text, "$1")
	}
	return strings.ReplaceAll(text, "&nbsp;", " ")
}

func isWholeValue(word string) bool {
	values := parseValue("", word)
	return values != nil && hasKnownTLD(values[0])
}

// numberedItem captures the number of an item within a line, the sign after it, and the item.
var numberedItem = lazyregexp.New(`(?:^|[\s:：;；,，、])(\d{1,2})([.．、)）])([^\s;；,，、]*)`)

// separateItemNumbers puts a space after the numbers in a line such as "1.a.example；2.b.example". They could be part of
// the names, so they must count from 1 and stand before different values.
func separateItemNumbers(line string) string {
	if strutil.IsASCII(line) {
		return line
	}
	var b strings.Builder
	count, copied, previous := 0, 0, ""
	for _, span := range numberedItem.FindAllStringSubmatchIndex(line, -1) {
		number, sign, item := line[span[2]:span[3]], line[span[4]:span[5]], line[span[6]:span[7]]
		if number != strconv.Itoa(count+1) || item == previous {
			continue
		}
		isAmbiguous := sign == "." || sign == "．"
		if isAmbiguous && !isWholeValue(dottedRun.FindString(normalizeWidth(item))) {
			continue
		}
		b.WriteString(line[copied:span[6]] + " ")
		copied = span[6]
		previous = item
		count++
	}
	if count < 2 {
		return line
	}
	return b.String() + line[copied:]
}

var (
	// lineEndDigits captures the name of a digest's algorithm, if any, and the hex digits that end a line.
	lineEndDigits   = lazyregexp.New(`(?i)(?:(sha-?256|sm3|sha-?1)\W*)?\b([\da-f]{8,63})\s*$`)
	lineStartDigits = lazyregexp.New(`(?i)^[ \t　]*([\da-f]+)\b`)
	// digestLengths is read-only.
	digestLengths = map[string]int{"sha1": 40, "sha-1": 40, "sha256": 64, "sha-256": 64, "sm3": 64}
)

// joinWrappedDigests rejoins the digests that a page or a table has wrapped. The number of lines stays the same.
func joinWrappedDigests(text string) string {
	lines := strings.Split(text, "\n")
	for i := range len(lines) - 1 {
		end := lineEndDigits.FindStringSubmatch(lines[i])
		start := lineStartDigits.FindStringSubmatch(lines[i+1])
		if end == nil || start == nil {
			continue
		}
		algorithm, head, tail := strings.ToLower(end[1]), end[2], start[1]
		hasStatedLength := digestLengths[algorithm] == len(head+tail)
		areFragments := !isWholeValue(head) && !isWholeValue(tail) && isWholeValue(head+tail)
		if hasStatedLength || areFragments {
			lines[i] = strings.TrimSpace(lines[i]) + tail
			lines[i+1] = lines[i+1][len(start[0]):]
		}
	}
	return strings.Join(lines, "\n")
}
