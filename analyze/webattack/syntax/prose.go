package syntax

import (
	"strings"
	"unicode/utf8"

	"fengsui/internal/strutil"
)

// An article that quotes an attack contains the same bytes as the attack. Only the context differs: sentences, or the
// markup of a code sample.

// functionWords occur in any English sentence and in hardly any payload.
var functionWords = wordSet("the an to of this that these we you it its is are be can how why was were will your our have has my but what which should would " +
	"there they here for with about does than because after before please try use using used example following")

// freeTextParams are the names of parameters that hold text typed by users, such as search terms and comments.
var freeTextParams = wordSet("q s wd kw search srsearch pssearch gpssearch keyword keywords searchword term title post_title titles subject summary wpsummary " +
	"comment content text wptextbox1 message description excerpt")

// IsFreeTextName reports whether a parameter of this name holds what people type, such as a search term or a comment.
func IsFreeTextName(name string) bool { return isNameIn(name, freeTextParams) }

const (
	sentenceScore   = 4  // proseScore of about one clause
	paragraphScore  = 10 // proseScore of a few sentences
	minListingLines = 5  // a value with this many lines is a pasted file
)

// proseScore measures the natural language in s, up to paragraphScore. It counts one point for each function word, and
// one for every three letters of a non-Latin script.
func proseScore(s string) int {
	scoreInThirds := 0
	for i := 0; i < len(s) && scoreInThirds < 3*paragraphScore; i++ {
		switch c := s[i]; {
		// Count a non-Latin letter by its UTF-8 lead byte, which a continuation byte must follow. The lead byte 0xe2 is
		// excluded, because it begins punctuation and symbols.
		case c >= 0xd0 && c <= 0xee && byteAt(s, i+1)&0xc0 == 0x80 && c != 0xe2:
			scoreInThirds++
		case isLetter(c):
			end := skipWhile(s, i, isLetter)
			// A function word counts only if it stands by itself and a space follows it.
			if (i == 0 || oneOf(s[i-1], " \n>")) && byteAt(s, end) == ' ' && isNameIn(s[i:end], functionWords) {
				scoreInThirds += 3
			}
			// Skip the word. The loop also skips the byte that follows it.
			i = end
		}
	}
	return scoreInThirds / 3
}

// codeSampleMarkup lists the delimiters of code samples. alone is true if the delimiter alone proves that the text is
// prose, because it means nothing to a browser or is typical of editors. The other delimiters also occur in attacks.
var codeSampleMarkup = [...]struct {
	open, close string
	alone       bool
}{
	{"```", "```", true},
	{"<syntaxhighlight", "</syntaxhighlight>", true},
	{"<source lang", "</source>", true},
	{"<nowiki>", "</nowiki>", true},
	{"[code", "[/code]", true},
	{"<pre class=", "</pre>", true},
	{"<pre", "</pre>", false},
	{"<code", "</code>", false},
	{"`", "`", false},
}

// nextCodeSample finds the first code sample that begins at or after from, and returns -1 for begin if there is none.
// provesProse is the alone flag of the sample's delimiter. unclosed remembers, across calls, the delimiters that have
// no closing counterpart. They are not searched for again, which keeps the total time linear.
func nextCodeSample(
	lowered string, from int, unclosed *[len(codeSampleMarkup)]bool,
) (begin, end int, provesProse bool) {
	for i := from; i < len(lowered); i++ {
		if c := lowered[i]; c != '<' && c != '`' && c != '[' {
			continue
		}
		for markupIndex, markup := range codeSampleMarkup {
			// Skip the markup if it does not open here, or is known to have no closing delimiter.
			if unclosed[markupIndex] || !strings.HasPrefix(lowered[i:], markup.open) {
				continue
			}
			// A single backquote right after a word or a shell operator begins a command substitution, not a code
			// sample.
			if before := byteAt(lowered, i-1); markup.open == "`" && (isWordByte(before) || oneOf(before, ";|&'\"=")) {
				continue
			}
			if n := strings.Index(lowered[i+len(markup.open):], markup.close); n >= 0 {
				return i, i + len(markup.open) + n + len(markup.close), markup.alone
			}
			unclosed[markupIndex] = true
		}
	}
	return -1, -1, false
}

// inCodeSample reports whether pos lies in a code sample, and whether that sample's delimiter alone proves prose.
func inCodeSample(lowered string, pos int) (in, provesProse bool) {
	var unclosed [len(codeSampleMarkup)]bool
	from := 0
	for {
		begin, end, provesProse := nextCodeSample(lowered, from, &unclosed)
		if begin < 0 || begin > pos {
			return false, false
		}
		if pos < end {
			return true, provesProse
		}
		from = end
	}
}

// IsProse reports whether a value is written for human readers, so that its entities and escapes are meant to be
// displayed.
func IsProse(text string) bool {
	return proseScore(text) >= sentenceScore ||
		strutil.ContainsAny(text, "```", "</syntaxhighlight>", "</nowiki>", "</code>", "</pre>")
}

// isQuotedInProse reports whether a hit, an apparent attack in the value, is merely quoted in text for human readers.
// c.lower is the value in lower case, and c.Name is the name of its parameter. c.Place is the part of the request that
// holds the value; Markup means a whole XML document.
func (c *Checker) isQuotedInProse(h Hit) bool {
	if c.Place != Body && c.Place != Query && c.Place != Markup {
		return false
	}
	prefix := c.lower[:h.At]
	rest := c.lower[h.At:]
	// Measure the natural language on each side of the start of the hit.
	proseBefore := proseScore(prefix)
	proseAfter := proseScore(rest)
	// A hit in a code sample is quoted if the markup, the surrounding words or the parameter's name suggest prose.
	if inSample, provesProse := inCodeSample(c.lower, h.At); inSample {
		if provesProse || proseBefore+proseAfter > 0 {
			return true
		}
		if h.At > 0 && isNameIn(c.Name, freeTextParams) {
			return true
		}
	}
	if c.Place == Markup {
		return false
	}
	newlines := strings.Count(c.lower, "\n")
	// A payload that is appended to an ordinary one-line value, with no prose after it, is an attack.
	if proseAfter == 0 && newlines == 0 && isAppended(prefix) {
		return false
	}
	switch h.Class {
	case SQL, Command, Traversal, Expression, Code:
		// The hit is inside a pasted source file or shell script.
		if newlines >= minListingLines && c.Place == Body &&
			(strings.Contains(prefix, "\n") || strings.HasPrefix(prefix, "#!/")) {
			return true
		}
	}
	// In a free-text parameter such as a search, any prose before the hit is enough, except for XSS.
	if isNameIn(c.Name, freeTextParams) && proseBefore > 0 && h.Class != XSS {
		return true
	}
	sentencePrecedes := proseBefore >= sentenceScore
	sentenceSurrounds := proseBefore > 0 && proseBefore+proseAfter >= sentenceScore
	paragraphFollows := proseAfter >= paragraphScore && h.At > 0 && newlines > 0
	return sentencePrecedes || sentenceSurrounds || paragraphFollows
}

// isAppended reports whether the text after prefix was appended to an ordinary value, as scanners do, rather than
// introduced by a sentence.
func isAppended(prefix string) bool {
	last := byteAt(prefix, len(prefix)-1)
	if isBlank(last) || last == ':' || strings.HasSuffix(prefix, "：") {
		return false
	}
	// The prefix is a plain value if it ends in a non-ASCII character, or has neither sentence punctuation nor enough
	// words for a clause.
	if last >= utf8.RuneSelf {
		return true
	}
	if strutil.ContainsAny(prefix, ": ", "：", "，", ", ") {
		return false
	}
	const clauseSpaces = 6
	score := proseScore(prefix)
	return score == 0 || (score < sentenceScore && strings.Count(prefix, " ") < clauseSpaces)
}

// maskCodeSamples returns the value with its code samples replaced by spaces.
func (c *Checker) maskCodeSamples() string {
	c.masked = append(c.masked[:0], c.lower...)
	var unclosed [len(codeSampleMarkup)]bool
	from := 0
	for {
		begin, end, _ := nextCodeSample(c.lower, from, &unclosed)
		if begin < 0 {
			return unsafeString(c.masked)
		}
		for i := begin; i < end; i++ {
			c.masked[i] = ' '
		}
		from = end
	}
}
