package flat

import (
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/intel/notice"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// IsNotice reports whether a text is prose, and not just one table or a list for programs.
func IsNotice(text string) bool {
	// A table may have a title and a few notes. In a feed, a stray word is a bad line and not half of a value.
	const notesMax, shortListMax = 12, 200
	if len(text) > notice.TextBytesMax {
		return false
	}
	var s survey
	for line := range strings.Lines(text) {
		s.readLine(strings.Trim(line, " \r\n"))
	}
	if s.hasSecondTable || s.notes > 0 && s.hasLooseValue || s.notes > notesMax {
		return true
	}
	return s.header == "" && s.hasFragment && s.lines <= shortListMax && isReadOtherwise(text)
}

// CheckNoticeSize returns [notice.ErrTooLarge] if a text beyond that limit begins as prose. Read line by line, it
// would lose the headings that say which values are hostile.
func CheckNoticeSize(text []byte) error {
	const sampleBytes = 64 << 10
	if len(text) <= notice.TextBytesMax {
		return nil
	}
	var s survey
	for line := range strings.Lines(string(text[:sampleBytes])) {
		s.readLine(strings.Trim(line, " \r\n"))
	}
	// A single line may be a list of many values.
	if s.header == "" && s.lines > 1 && s.notes*2 > s.lines {
		return notice.ErrTooLarge
	}
	return nil
}

// survey counts the kinds of line in a text.
type survey struct {
	header, delimiter string
	lines, notes      int
	hasSecondTable    bool
	hasLooseValue     bool // a value stands outside the table
	hasFragment       bool // a line may be a part of a value, or a value with a number before it
	isQuoted          bool // the line is within a cell
}

func (s *survey) readLine(line string) {
	wasQuoted := s.isQuoted
	s.isQuoted = wasQuoted != (s.delimiter != "" && strings.Count(line, `"`)%2 == 1)
	if wasQuoted || strings.TrimSpace(line) == "" || isComment(line[0]) {
		return
	}
	s.lines++
	if s.header == "" || !strings.ContainsAny(line, "0.") {
		if delimiter, ok := findHeaderDelimiter(line); ok {
			s.hasSecondTable = s.hasSecondTable || s.header != "" && line != s.header
			s.header, s.delimiter = line, delimiter
			return
		}
	}
	if s.fitsHeader(line) || isTableRow(line, s.delimiter) {
		return
	}
	s.isQuoted = false
	switch e, isEntry := parseEntry(line); {
	case isEntry:
		s.hasLooseValue = s.hasLooseValue || s.header == "" || s.notes > 0
		s.hasFragment = s.hasFragment || line[0] <= '9' && len(e.values) == 1 && e.values[0].Kind == threat.Domain || !e.isSure()
	case isLoneWord(line):
		s.hasFragment = true
	default:
		s.notes++
		s.hasLooseValue = s.hasLooseValue || notice.HasValue(line)
	}
}

func (s *survey) fitsHeader(line string) bool {
	isSentence := strings.HasSuffix(line, "。") || strings.HasSuffix(line, ".")
	return s.header != "" && !isSentence && strings.Count(line, s.delimiter) == strings.Count(s.header, s.delimiter)
}

// isSure reports whether the entry cannot be the first half of a wrapped name.
func (e entry) isSure() bool { return len(e.values) == 0 || hasKnownTLD(e.values[0]) }

// isReadOtherwise reports whether a list has a value that its single lines do not show.
func isReadOtherwise(text string) bool {
	isListed := map[threat.Observable]bool{}
	for line := range strings.Lines(text) {
		e, _ := parseEntry(strings.TrimSpace(line))
		for _, value := range e.values {
			isListed[value] = true
		}
	}
	reading, _ := notice.Read(text, notice.Options{}) // The text is neither empty nor too large.
	return slices.ContainsFunc(reading.Candidates, func(c notice.Candidate) bool {
		if c.IsTicked {
			return !isListed[c.Observables()[0]] && !isCommentedOut(text, c.Line)
		}
		return c.Reason == notice.Broken
	})
}

func isCommentedOut(text string, number int) bool {
	lines := strings.Split(text, "\n")
	return number <= len(lines) && strings.ContainsAny(lines[number-1], "#;!")
}

func findHeaderDelimiter(line string) (delimiter string, ok bool) {
	at := strings.IndexAny(line, "|\t,;")
	if at < 0 || len(line) > lineBytesMax || strings.Count(line, ".") > 2 {
		return "", false
	}
	cells := strings.Split(line, line[at:at+1])
	for i := range cells {
		cells[i] = strings.Trim(cells[i], ` "`)
	}
	return line[at : at+1], IsHeader(cells) && !notice.HasValue(line)
}

// isTableRow tells a row from a sentence, which may have commas too. The delimiter is empty if no header has told it.
func isTableRow(line, delimiter string) bool {
	if delimiter == "" {
		at := strings.IndexAny(line, "\t,;")
		if at < 0 {
			return false
		}
		delimiter = line[at : at+1]
	}
	if !strings.Contains(line, delimiter) {
		return false
	}
	if delimiter == "\t" || delimiter == "|" {
		return true
	}
	for cell := range strings.SplitSeq(line, delimiter) {
		if cell = strings.TrimSpace(cell); strings.HasPrefix(cell, `"`) || isBare(cell) && parseValue("", cell) != nil {
			return true
		}
	}
	return !strings.Contains(line, delimiter+" ") && !strings.ContainsAny(line, "。：")
}

// damagedValue matches a line that begins like a name or an address.
var damagedValue = lazyregexp.New(`^(?:[A-Za-z][\w-]*[.,，。][A-Za-z]|\d{1,3}[.,，。]\d{1,3}[.,，。]\d)`)

// readNotice adds the ticked values of lines, and reports the others. The first line has the number first.
func (r *Reader) readNotice(lines []string, first int) {
	// The guard of the sensors holds private addresses back, unless the user allows them.
	reading, _ := notice.Read(strings.Join(lines, "\n"), notice.Options{AllowsPrivate: true}) // It may be empty.
	r.Vulnerabilities = append(r.Vulnerabilities, reading.Vulnerabilities...)
	candidates := reading.Candidates
	slices.SortStableFunc(candidates, func(a, b notice.Candidate) int { return a.Line - b.Line })
	sentence := ""
	for i, line := range lines {
		count := 0
		for count < len(candidates) && (candidates[count].Line <= i+1 || i == len(lines)-1) {
			count++
		}
		place := func() string { return "line " + strconv.Itoa(first+i) }
		if count > 0 {
			r.beginRow(place)
			r.readCandidates(line, candidates[:count])
			sentence = candidates[count-1].Sentence
			candidates = candidates[count:]
		} else if line = strings.TrimSpace(line); !strings.Contains(sentence, line) && !strings.Contains(line, " ") {
			r.reportStrayWord(line, place)
		}
	}
}

func (r *Reader) readCandidates(line string, candidates []notice.Candidate) {
	marks := marksBeside(line)
	for _, c := range candidates {
		if !c.IsTicked {
			r.reportUnticked(c)
			continue
		}
		for _, value := range c.Observables() {
			o := threat.New("indicator", threat.AnyOf(value))
			r.applyMarks(o, marks)
			r.add(o, value)
		}
	}
}

// reportStrayWord reports a line of one word that is no value, if it was probably meant as one.
func (r *Reader) reportStrayWord(word string, place func() string) {
	isFile := fileName.MatchString(word)
	if !isFile && (!damagedValue.MatchString(word) || !strutil.IsASCII(word) && len(word) > tagBytesLimit) || notice.HasValue(word) {
		return
	}
	r.beginRow(place)
	if isFile {
		r.omit("value", notice.FileName.English(), word)
	} else {
		r.skip("line", reasonInvalidValue, word)
	}
}

// reportUnticked names a value that was not taken. If it may be hostile after all, the reading is incomplete.
func (r *Reader) reportUnticked(c notice.Candidate) {
	if c.Reason.IsDoubt() {
		r.skip("value", c.Reason.English(), c.Value)
	} else {
		r.omit("value", c.Reason.English(), c.Value)
	}
}
