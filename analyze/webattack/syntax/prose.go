package syntax

import "strings"

// An article that quotes an attack holds the same bytes as the attack. What differs is what stands around them: sentences, or the markup of a code sample.

// functionWords occur in any English sentence and in hardly any payload.
var functionWords = words("the an to of this that these we you it its is are be can how why was were will your our have has my but what which should would " +
	"there they here for with about does than because after before please try use using used example following")

// freeText are the names of parameters into which people type whatever they are looking for or writing about.
var freeText = words("q s wd kw search srsearch pssearch gpssearch keyword keywords searchword term title post_title titles subject summary wpsummary " +
	"comment content text wptextbox1 message description excerpt")

const (
	sentence    = 4  // prose of about one clause
	paragraph   = 10 // prose of a few sentences
	listingRows = 5  // lines from which on a value is a pasted file
)

// prose measures natural language, up to paragraph: one for a function word, one for three letters of another script.
func prose(s string) int {
	thirds := 0
	for i := 0; i < len(s) && thirds < 3*paragraph; i++ {
		switch c := s[i]; {
		case c >= 0xd0 && c <= 0xee && at(s, i+1)&0xc0 == 0x80 && c != 0xe2:
			thirds++
		case letter(c):
			end := skip(s, i, letter)
			if (i == 0 || oneOf(s[i-1], " \n>")) && at(s, end) == ' ' && named(s[i:end], functionWords) {
				thirds += 3
			}
			i = end
		}
	}
	return thirds / 3
}

// samples are the markup of code samples. Those that are no HTML mean nothing to a browser, and so show a text for people by themselves.
var samples = [...]struct {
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

// nextSample finds the first code sample that begins at from or later. unclosed remembers markup that is never closed, which keeps a walk linear.
func nextSample(low string, from int, unclosed *[len(samples)]bool) (begin, end int, alone bool) {
	for i := from; i < len(low); i++ {
		if c := low[i]; c != '<' && c != '`' && c != '[' {
			continue
		}
		for k, s := range samples {
			if unclosed[k] || !strings.HasPrefix(low[i:], s.open) || s.open == "`" && (wordByte(at(low, i-1)) || oneOf(at(low, i-1), ";|&'\"=")) {
				continue
			}
			if n := strings.Index(low[i+len(s.open):], s.close); n >= 0 {
				return i, i + len(s.open) + n + len(s.close), s.alone
			}
			unclosed[k] = true
		}
	}
	return -1, -1, false
}

func inSample(low string, pos int) (in, alone bool) {
	var unclosed [len(samples)]bool
	for from := 0; ; {
		begin, end, alone := nextSample(low, from, &unclosed)
		if begin < 0 || begin > pos {
			return false, false
		}
		if pos < end {
			return true, alone
		}
		from = end
	}
}

// IsText tells whether a value is written for people, so that entities and escapes in it are meant to be shown.
func IsText(text string) bool {
	return prose(text) >= sentence || hasAny(text, "```", "</syntaxhighlight>", "</nowiki>", "</code>", "</pre>")
}

// discussed tells whether a hit is quoted in a text for people.
func (c *Checker) discussed(h Hit) bool {
	if c.Place != Body && c.Place != Query && c.Place != Markup {
		return false
	}
	lead, rest := c.low[:h.At], c.low[h.At:]
	before, after := prose(lead), prose(rest)
	if in, alone := inSample(c.low, h.At); in && (alone || before+after > 0 || named(c.Name, freeText) && h.At > 0) {
		return true
	}
	if c.Place == Markup {
		return false
	}
	rows := strings.Count(c.low, "\n")
	if after == 0 && rows == 0 && appended(lead) {
		return false
	}
	switch h.Class {
	case SQL, Command, Traversal, Expression, Code:
		if rows >= listingRows && c.Place == Body && (strings.Contains(lead, "\n") || strings.HasPrefix(lead, "#!/")) {
			return true
		}
	}
	if named(c.Name, freeText) && before > 0 && h.Class != XSS {
		return true
	}
	return before >= sentence || before > 0 && before+after >= sentence || after >= paragraph && h.At > 0 && rows > 0
}

// appended tells whether what follows lead was put onto the end of an ordinary value, as scanners do, and not introduced by a sentence.
func appended(lead string) bool {
	last := at(lead, len(lead)-1)
	if blank(last) || last == ':' || strings.HasSuffix(lead, "：") {
		return false
	}
	return last >= 0x80 || !hasAny(lead, ": ", "：", "，", ", ") && prose(lead) < sentence && (prose(lead) == 0 || strings.Count(lead, " ") < 6)
}

// withoutSamples returns the value with blanks in place of its code samples.
func (c *Checker) withoutSamples() string {
	c.masked = append(c.masked[:0], c.low...)
	var unclosed [len(samples)]bool
	for from := 0; ; {
		begin, end, _ := nextSample(c.low, from, &unclosed)
		if begin < 0 {
			return view(c.masked)
		}
		for i := begin; i < end; i++ {
			c.masked[i] = ' '
		}
		from = end
	}
}
