package flat

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

const (
	lineBytesMax = 8 << 10
	preambleMax  = 100 // lines above the first value
)

// ReadList adds an indicator to c for each value in text, and reports whether the text is in a supported format. The
// formats are a sensor's list (one value per line, optionally followed by fields such as severity=high), a hosts file,
// a list of bare values, and a security notice written in prose. Anything that is not imported is recorded in losses.
func ReadList(text string, c *threat.Collection, losses *document.Losses) bool {
	return NewReader(c, losses).ReadList(text)
}

// TooLong reports, without a full parse, whether a text has more rows or listed values than a collection can hold.
// Lines above the first value do not count.
func TooLong(text []byte) bool {
	if bytes.Count(text, []byte("\n"))+countSeparators(text) < threat.ObjectsMax {
		return false
	}
	// A label is the meaning of a word or heading that introduces values, such as "malicious domain". The parser caches
	// labels, because lines repeat them.
	labels := labelCache{}
	rows := 0
	preambleLines := 0
	for line := range bytes.Lines(text) {
		line = bytes.Trim(line, " \t\r\n,")
		switch {
		case len(line) == 0 || isComment(line[0]):
		case rows == 0 && preambleLines < preambleMax &&
			!labels.holdsValue(string(line[:min(len(line), lineBytesMax)])):
			preambleLines++
		case countSeparators(line) > 0 && bytes.IndexFunc(line, outsideList) < 0:
			// The line is a list of several values, each of which counts as a row.
			rows += 1 + countSeparators(bytes.TrimRight(line, listSeparators))
		default:
			rows++
		}
	}
	return rows > threat.ObjectsMax
}

// listSeparators separate the values on one line.
const listSeparators = "、，；"

func countSeparators(text []byte) (n int) {
	for _, sign := range listSeparators {
		n += bytes.Count(text, []byte(string(sign)))
	}
	return n
}

// outsideList reports whether r is neither part of a value nor a separator between values.
func outsideList(r rune) bool { return !isValueRune(r) && !strings.ContainsRune(listSeparators, r) }

func isComment(first byte) bool { return first == '#' || first == ';' || first == '!' }

// holdsValue reports whether text has a value of any sort: an accepted value, a value that nothing marks as hostile
// (unsure), a victim's or contact's value (bystanders), or a malformed value.
func (c labelCache) holdsValue(text string) bool {
	p := c.readPhrase(text, label{})
	return len(p.values)+len(p.unsure)+len(p.bystanders)+len(p.malformed) > 0
}

// ReadList is like the function ReadList. It also updates r's counts, such as the rows read (Rows) and the values
// accepted (Taken).
func (r *Reader) ReadList(text string) bool {
	if !r.takesUnsure && r.labels.isUnknownTable(text) {
		return false
	}
	r.ReadTitles(text)
	l := listReader{Reader: r}
	number := 0
	place := func() string { return "line " + strconv.Itoa(number) }
	const rowsWithoutValueMax = 1000
	rest := text
	for rest != "" && r.Err() == nil {
		if r.Taken == 0 && r.Rows > rowsWithoutValueMax {
			break // this is not a list of values
		}
		var line string
		line, rest, _ = strings.Cut(rest, "\n")
		number = number + 1
		line = strings.TrimSpace(line)
		if line != "" && !isComment(line[0]) {
			r.beginRow(place)
			l.readLine(line, rest)
		}
	}
	// A text with nothing but comments counts as an empty list.
	isEmptyList := r.Rows == 0 && l.proseLines == 0
	return r.Taken > 0 || isEmptyList
}

// isUnknownTable reports whether the first value is in a row below a row of headings. The user must then choose the
// column that holds the attacker.
func (c labelCache) isUnknownTable(text string) bool {
	above, lines := "", 0
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line[:min(len(line), lineBytesMax)])
		if line == "" || isComment(line[0]) {
			continue
		}
		lines++
		if lines <= preambleMax && !c.holdsValue(line) {
			above = line
			continue
		}
		// This is the first line with a value. The line above is a row of headings if both lines have the same
		// separator, unless it ends in a colon like a title.
		return slices.ContainsFunc([]string{",", "\t", ";"}, func(separator string) bool {
			return strings.Contains(strings.Trim(above, separator), separator) && strings.Contains(line, separator) &&
				!strings.HasSuffix(above, ":")
		})
	}
	return false
}

// ReadTitles looks for sharing marks (TLP levels or their Chinese equivalents) that apply to the whole text. It passes
// the comments and the lines without a value to ReadTitle.
func (r *Reader) ReadTitles(text string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line != "" && len(line) <= lineBytesMax && mayHoldSharingMark(line) &&
			(isComment(line[0]) || !r.labels.holdsValue(line)) {
			r.ReadTitle(line)
		}
	}
}

// mayHoldSharingMark is a quick test that rules out most lines. A sharing mark either contains "TLP" or is written in
// Chinese.
func mayHoldSharingMark(line string) bool {
	return !strutil.IsASCII(line) || strings.Contains(strings.ToLower(line), "tlp")
}

// listReader reads a list line by line.
//
// section is the label of the last heading. A label gives the values below it a kind, such as domain, and a role. The
// role is hostile (the attacker's values), bystander (a victim's or a contact's), neutral (the heading names only a
// kind) or unspecifiedRole (none of these).
type listReader struct {
	*Reader
	section      label
	prevNumber   int // list number of the previous line
	prevHadValue bool
	proseLines   int
	inFileList   bool // the last heading announced the names of files
	inChapter    bool // a numbered chapter has begun, so the next one ends the section
}

var (
	wordPattern = lazyregexp.New(`(?:"[^"]*"|\S)+`)
	// tableRow matches a row of a table with an unknown header: a rank and a name, or an address and its owner.
	tableRow = lazyregexp.New(`^\d+,|^[^,\s/]+,[^,.:\d]+(?:,|$)`)
	// boilerplateLine matches the lines of hosts files and Adblock lists that name no indicator.
	boilerplateLine = lazyregexp.New(
		`^(?:\[Adblock|[\d.:a-f]+(?:%\w+)?\s+(?:localhost|local|broadcasthost|ip6-|0\.0\.0\.0$))`)
	// numberedValue matches a list number followed by a dotted value, such as "2.bad.example", and captures both.
	numberedValue = lazyregexp.New(`^(\d{1,4})[.．]([^.．]+[.．].+)$`)
	// fileHeading matches a heading that announces file names, such as 文件名 (file name) or 恶意文件 (malicious file).
	fileHeading = lazyregexp.New(`(?i)(?:(?:文件|样本|附件|进程)名称?|(?:样本|恶意|木马|释放)文件|file ?names?)(?:如下)?[:：]?$`)
	// updateHeading matches a heading that announces a vendor's link to a fixed version.
	updateHeading = lazyregexp.New(`(?:厂商|官方|升级|新版|修复|补丁).*(?:地址|链接|网址)(?:如下|为)?[:：]?$`)
	// chapterHeading matches the number of a heading of the first level, such as 二、.
	chapterHeading = lazyregexp.New(`^[一二三四五六七八九十]+、`)
	// fileName matches file extensions, some of which are also top-level domains.
	fileName = lazyregexp.New(`(?i)^[^/:]*\.(?:zip|mov|sh|py|pl|so|7z|` + strings.Join(fileEndings, "|") + `)$`)
	// listNumberPrefix matches a list number, such as "2.", regardless of the text that follows it.
	listNumberPrefix = lazyregexp.New(`^\d{1,4}[.．]`)
)

// readLine adds the indicators of one line. rest is the text after that line. A line that may be an indicator but
// cannot be read is recorded with skip. A line that is understood but is not an indicator is recorded with omit.
func (l *listReader) readLine(line, rest string) {
	if len(line) > lineBytesMax {
		l.skip("line", "longer than 8 KiB", line)
		return
	}
	// An import goes on leaving values out until a heading names the attacker, because it may block them.
	if l.takesUnsure && chapterHeading.MatchString(line) {
		if l.inChapter {
			l.section = label{}
		}
		l.inChapter = l.section.role != bystander
	}
	text, fields, comment := splitLine(l.stripNumber(separateItemNumbers(line), rest))
	defaultLabel := l.section
	// only digests take their kind from the heading, since different digests can look alike
	if !isDigest(defaultLabel.kind) {
		defaultLabel.kind = ""
	}
	// In a hosts file, the first word is an address and the rest are names.
	host, names, _ := strings.Cut(strings.Replace(text, "\t", " ", 1), " ")
	switch {
	case names != "" && boilerplateLine.MatchString(text):
		l.Rows-- // beginRow has counted this line, but it is not a row
		return
	case l.inFileList && fileName.MatchString(text) && !strings.Contains(text, " "):
		l.omit("line", "left out: the name of a file", line)
		return
	// An Adblock rule for a whole domain is read. Exceptions and other rules are not.
	case strings.HasPrefix(text, "||") && strings.HasSuffix(text, "^"):
		text = strings.Trim(text, "|^")
	case strings.HasPrefix(text, "@@"), strings.HasPrefix(text, "||"):
		l.omit("line", reasonInvalidValue, line)
		return
	// This is a line of a hosts file.
	case names != "" && (host == "0.0.0.0" || host == "127.0.0.1"):
		text = strings.TrimSpace(names)
		defaultLabel.kind = threat.Domain
	// This is a row of a table whose columns are unknown, so its value need not be the attacker's.
	case strings.Contains(text, ",") && tableRow.MatchString(text) && l.labels.holdsValue(text):
		l.skip("line", reasonInvalidValue, line)
		return
	}
	// Parse the text into a phrase, which holds the values of the line, sorted by whether they are accepted.
	// defaultLabel applies to values that have no label on the line itself.
	p := l.labels.readPhrase(text, defaultLabel)
	// The line does not hold the section's kind of digest, so try again without assuming a kind.
	if p.values == nil && defaultLabel.kind != "" && defaultLabel.kind != threat.Domain {
		p = l.labels.readPhrase(text, label{role: defaultLabel.role})
	}
	if l.takesUnsure && l.section.role != bystander {
		p.acceptUnsure()
	}
	l.prevHadValue = p.values != nil
	if len(p.values)+len(p.malformed)+len(p.unsure)+len(p.bystanders) == 0 {
		l.readHeading(line, p)
		return
	}
	l.reportPhrase("line", p) // records the parts of the line that were not accepted as values
	// A line that begins with a label for the attacker (p.leadingLabel) ends a section of victims.
	if p.leadingLabel.role == hostile && l.section.role == bystander {
		l.section = label{}
	}
	// Collect the sharing marks that apply to this line's values, from its words and from its comment.
	marks := marksBeside(text, p)
	if comment != "" {
		marks = append(marks, sharingMark{tlp: threat.MarkOfTag(comment[1:]), text: comment})
	}
	for _, x := range p.values {
		// AnyOf returns the STIX pattern that matches x. The indicator's ID is derived from that pattern.
		o := threat.New("indicator", threat.AnyOf(x))
		l.applyMarks(o, marks)
		l.readFields(o, fields)
		l.add(o, x)
	}
}

// readHeading handles a line without a value. A heading may begin a new section, and a sentence is counted as prose.
// Anything else may be a damaged value, and is recorded as skipped.
func (l *listReader) readHeading(line string, p phrase) {
	// name is the text before the first colon, and nameLabel is the label that this text expresses. p.leadingLabel, in
	// contrast, is the label that the phrase parser derived from the words of the whole line.
	name, detail, _ := strings.Cut(normalizeWidth(line), ":")
	const headingBytesMax = 60
	nameLabel := l.labels.of(name)
	words := strings.Fields(line)
	l.inFileList = fileHeading.MatchString(line)
	announcesValue := nameLabel.role == neutral || nameLabel.role == hostile
	switch {
	// A label is followed by something that resembles a value but did not parse. Text with the measure word 个 is not a
	// value but a count, as in "3个".
	case announcesValue && strings.ContainsAny(detail, "0123456789.") && !strings.Contains(detail, "个"):
		l.skip("line", reasonInvalidValue, line)
		return
	// The name of a kind is followed by a word that did not parse.
	case !announcesValue && len(words) > 1 && threat.IsKind(words[0]) && strutil.IsASCII(words[1]):
		l.skip("line", reasonInvalidValue, line)
		return
	case nameLabel.role == bystander && len(name) <= headingBytesMax:
		// A short heading begins a section of victims or contacts.
		l.section = nameLabel
	case updateHeading.MatchString(line) && !hostileWord.MatchString(strings.ToLower(line)):
		l.section = label{role: bystander}
	case p.leadingLabel.role == hostile, p.leadingLabel.role == neutral && l.section.role != bystander:
		// A heading for the attacker always begins a section. One that names only a kind does not end a section of
		// victims.
		l.section = p.leadingLabel
	// Other labels, column headings and sharing marks leave the section unchanged. This empty case keeps the next case
	// from reporting them as damaged values.
	case p.leadingLabel.role != unspecifiedRole, matchesHeading(line, valueColumns), threat.MarkInText(line) != "":
	case isLoneWord(line), damagedValue.MatchString(line):
		// A lone word, or a line that begins like a name or an address, is a damaged value.
		l.skip("line", reasonInvalidValue, line)
		return
	}
	// The line is prose, so it does not count as a row.
	l.Rows--
	l.proseLines++
	l.losses.Add("lines without a value", document.NotRead, line)
}

// isLoneWord reports whether a line is a single ASCII word that is neither a horizontal rule nor a heading.
func isLoneWord(line string) bool {
	if !strutil.IsASCII(line) || strings.Contains(line, " ") {
		return false
	}
	isRule := strings.Trim(line, "-=*_,") == ""
	return !isRule && !strings.HasSuffix(line, ":")
}

// damagedValue matches a line that begins like a name or an address.
var damagedValue = lazyregexp.New(`^(?:[A-Za-z][\w-]*[.,，。][A-Za-z]|\d{1,3}[.,，。]\d{1,3}[.,，。]\d)`)

// stripNumber removes a list number, such as "2." from "2.bad.example". Because "2.bad.example" is itself a valid
// domain name, the number is removed only if it is in sequence with the adjacent lines.
func (l *listReader) stripNumber(line, rest string) string {
	prevNumber := l.prevNumber
	l.prevNumber = 0
	if line[0] < '0' || line[0] > '9' {
		return line
	}
	if _, ok := threat.ParseObservable(threat.IP, line); ok || !listNumberPrefix.MatchString(line) {
		return line
	}
	digits := runLength(line, func(r rune) bool { return r >= '0' && r <= '9' })
	n, _ := strconv.Atoi(line[:digits])
	// m[1] is the number, and m[2] the rest of the line. If the number cannot be mistaken for part of a name, as when a
	// space follows it, it is remembered but left in place.
	m := numberedValue.FindStringSubmatch(line)
	if m == nil || strings.HasPrefix(m[2], " ") {
		l.prevNumber = n
		return line
	}
	// Four dotted numbers are an address. Five, which have four dots, are an address with a list number.
	if address := leadingAddress.FindString(normalizeWidth(line)); address != "" {
		if strings.Count(address, ".") != 4 || n != prevNumber+1 {
			return line
		}
		l.prevNumber = n
		return m[2]
	}
	next, _, _ := strings.Cut(strings.TrimSpace(rest[:min(len(rest), lineBytesMax)]), "\n")
	following := numberedValue.FindStringSubmatch(strings.TrimSpace(next))
	// A numbered list starts with 1 if the next line has 2 and a different value.
	nextIsSecond := following != nil && following[1] == "2" && following[2] != m[2]
	startsList := n == 1 && !l.prevHadValue && nextIsSecond
	continuesList := prevNumber != 0 && n == prevNumber+1
	if !startsList && !continuesList {
		return line
	}
	l.prevNumber = n
	l.losses.Add("number before a value", "taken as the number of the line", line)
	return m[2]
}

var leadingAddress = lazyregexp.New(`^\d+(?:\.\d+){3,}`)

// splitLine separates a line's text from its comment and from the key=value fields of a sensor's list.
func splitLine(line string) (text string, fields []string, comment string) {
	if !strings.ContainsAny(line, " \t") {
		return line, nil, ""
	}
	at := 0
	for _, span := range wordPattern.FindAllStringIndex(line, -1) {
		start, end := span[0], span[1]
		if isComment(line[start]) {
			return text, fields, line[start:]
		}
		key, _, hasValue := strings.Cut(line[start:end], "=")
		if hasValue && slices.Contains([]string{"name", "source", "severity", "confidence", "tlp"}, key) {
			fields = append(fields, line[start:end])
		} else {
			text += line[at:end] // includes the space before the word
		}
		at = end
	}
	return text, fields, ""
}

func (r *Reader) readFields(o threat.Object, fields []string) {
	for _, field := range fields {
		key, value, _ := strings.Cut(field, "=")
		value = strings.Trim(value, `"`)
		severity, isSeverity := threat.ParseSeverity(value)
		switch confidence, isConfidence := threat.ParseConfidence(value); {
		case key == "name":
			o.Set("name", value)
		case key == "source":
			o.Set(threat.Source, value)
		case key == "tlp":
			tlp, _ := threat.ParseMark(value)
			o.Mark(tlp, value, r.losses)
		case key == "severity" && isSeverity:
			o.SetInt(threat.Severity, severity)
		case key == "confidence" && isConfidence:
			o.SetInt("confidence", confidence)
		default:
			r.losses.Add("words behind a value", document.NotRead, field)
		}
	}
}
