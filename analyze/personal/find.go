package personal

import (
	"bytes"
	"strings"
)

// Hit is a personal identifier found in a text.
type Hit struct {
	Kind     Kind
	From, To int
	Value    string // cleartext, without spaces or country code; Mask it before storing
}

// Find returns the personal identifiers in UTF-8 text, in order.
func Find(text []byte) []Hit { return new(finder).find(nil, text) }

// FindByFormat returns the numbers whose format shows a personal identifier, in any context. A format that is too
// common for that needs its label. The hits have no Value.
func FindByFormat(text []byte) (hits []Hit) {
	previousEnd := 0
	for n, ok := nextNumber(text, 0); ok; n, ok = nextNumber(text, n.to) {
		kind, isWeak := kindByFormat(n.bytes())
		// An amount may have the groups of a phone number.
		needsLabel := isWeak || endOfDigits(text, n.from) <= n.from+2
		if kind != "" && (!needsLabel || labelKind(lastPhrase(text[previousEnd:n.from])) == kind) {
			hits = append(hits, Hit{Kind: kind, From: n.from, To: n.to})
		}
		previousEnd = n.to
	}
	return hits
}

// Redact masks every number that has the format of a personal identifier, regardless of context. Use it for excerpts
// that are stored or displayed.
func Redact(text string) string {
	b := []byte(text)
	for n, ok := nextNumber(b, 0); ok; n, ok = nextNumber(b, n.to) {
		if k, _ := kindByFormat(n.bytes()); k != "" {
			copy(b[n.from:], Mask(text[n.from:n.to]))
		}
	}
	return string(b)
}

const (
	cellsMax           = 256 // a line with more is not a table row
	headingSearchLines = 3   // lines above the first number that are searched for a heading
	nameDistance       = 48  // bytes searched for a name on each side of a number
	listNumbersMin     = 5   // numbers that make a list
)

// finder holds the search state. It keeps a table's heading from one chunk of a text to the next.
//
// A number is a long standalone run of digits, or a passport's letters and digits. Its label is the kind of data that
// is named by the words before it or by its column heading.
type finder struct {
	heading    []Kind
	cells      []int // end offsets of the current line's cells
	columns    map[columnKey]*column
	candidates []candidate
}

// columnKey identifies a column: a set of numbers that are evaluated together, because they have the same cell index,
// length and label. cell is -1 for a number that does not begin a table cell.
type columnKey struct {
	cell, size int
	label      Kind
}

type column struct {
	total, wellFormed, sequential int
	last                          number
}

// add records a number, and whether it differs from the previous one only in its last digits, as serial numbers do.
func (c *column) add(n number, wellFormed bool) {
	c.total++
	if wellFormed {
		c.wellFormed++
	}
	if bytes.HasPrefix(c.last.bytes(), n.digits[:n.digitCount-2]) {
		c.sequential++
	}
	c.last = n
}

// isRandom reports whether the column has at least listNumbersMin numbers, of which fewer than half have an
// identifier's format. The numbers that have the format then probably have it by chance.
func (c *column) isRandom() bool { return c.total >= listNumbersMin && c.wellFormed*2 < c.total }

// isList reports whether at least 90% of the numbers have an identifier's format, and most are not sequential.
func (c *column) isList() bool {
	return c.wellFormed >= listNumbersMin && c.wellFormed*10 >= c.total*9 && c.sequential*2 < c.total
}

// candidate is a number with an identifier's format. Its context decides whether it becomes a Hit.
type candidate struct {
	number
	kind     Kind
	labelled bool // its label names its kind
	column   *column
}

// find appends the identifiers in text to hits. It first collects candidates line by line, and then filters them,
// because the decision on each depends on its whole column.
func (f *finder) find(hits []Hit, text []byte) []Hit {
	f.candidates = f.candidates[:0]
	f.columns = nil
	scanned := 0
	for {
		n, ok := nextNumber(text, scanned)
		if !ok {
			break
		}
		from, to := lineAround(text, scanned, n.from, len(text))
		f.cells = cellEnds(f.cells[:0], text[from:to])
		f.seekHeading(text[scanned:from])
		f.scanLine(text[:to], scanned, from, n)
		scanned = to
	}
	for _, c := range f.candidates {
		// Outside a random-looking column, a number counts if its label names its kind, if it is part of a list, or if
		// a person's name is nearby.
		if c.column.isRandom() {
			continue
		}
		if c.labelled || c.column.isList() || hasNameNearby(text, c.number) {
			hits = append(hits, Hit{Kind: c.kind, From: c.from, To: c.to, Value: strings.ToUpper(string(c.bytes()))})
		}
	}
	return hits
}

// lineAround returns the part of text[from:to] that is on one line with at.
func lineAround(text []byte, from, at, to int) (int, int) {
	if i := bytes.IndexByte(text[at:to], '\n'); i >= 0 {
		to = at + i
	}
	return from + 1 + bytes.LastIndexByte(text[from:at], '\n'), to
}

func hasNameNearby(text []byte, n number) bool {
	from, to := lineAround(text, max(0, n.from-nameDistance), n.from, min(len(text), n.to+nameDistance))
	return hasName(text[from:to])
}

// scanLine evaluates the numbers on the last line of text, which begins at lineStart. n is the first of them. A
// number's label is searched for between prevEnd and the number. At first, prevEnd is the end of the text that was
// scanned before. After that, it is the end of the previous number on the line.
func (f *finder) scanLine(text []byte, prevEnd, lineStart int, n number) {
	var label, previousKind Kind
	cell := 0
	cellStart := lineStart
	for ok := true; ok; n, ok = nextNumber(text, prevEnd) {
		// Advance to the cell that contains n.
		for ; cell < len(f.cells) && lineStart+f.cells[cell] <= n.from; cell++ {
			cellStart = lineStart + f.cells[cell]
		}
		key := columnKey{cell: -1, size: n.digitCount}
		// The number begins its cell if only separators, quotes and signs precede it there.
		if cell < len(f.cells) && len(bytes.TrimLeft(text[cellStart:n.from], " \t,|\"'=+")) == 0 {
			key.cell = cell
		}
		// kindByFormat returns the kind of identifier whose format the number has. weak means that the format is so
		// common that the number counts only if its label names the kind.
		kind, weak := kindByFormat(n.bytes())
		const separatorBytesMax = len(`", "`)
		followsNumber := prevEnd > lineStart && n.from-prevEnd <= separatorBytesMax
		switch {
		// The table's heading labels this cell.
		case key.cell >= 0 && len(f.heading) == len(f.cells) && f.heading[cell] != "":
			label = f.heading[cell]
		case followsNumber && (kind == previousKind || label == otherLabel):
			// Leave label unchanged. A number directly after another of the same kind shares its label, as in "phone:
			// 138…, 139…". The label otherLabel, for numbers that identify things, carries over to any kind.
		default:
			label = labelKind(lastPhrase(text[prevEnd:n.from]))
		}
		key.label = label
		prevEnd = n.to
		previousKind = kind
		f.addNumber(key, n, kind, weak)
	}
}

func (f *finder) addNumber(key columnKey, n number, kind Kind, weak bool) {
	// Skip numbers that are labelled as identifying a thing (otherLabel), or as an office's number or an example
	// (publishedLabel). Skip landlines too, which begin with 0, so that they do not make a column of mobile phones look
	// random.
	if key.label == otherLabel || key.label == publishedLabel || n.digits[0] == '0' {
		return
	}
	c := f.columns[key]
	if c == nil {
		c = new(column)
		if f.columns == nil {
			f.columns = map[columnKey]*column{}
		}
		f.columns[key] = c
	}
	// A Card label also covers the other kinds, unless the format is weak: an account number may be a phone or identity
	// number, and "cardNo" may mean an identity card. An Identity label also covers a passport.
	coveredByCardLabel := key.label == Card && !weak
	coveredByIdentityLabel := key.label == Identity && kind == Passport
	labelled := key.label == kind || coveredByCardLabel || coveredByIdentityLabel
	wellFormed := kind != "" && (labelled || !weak)
	c.add(n, wellFormed)
	// Under a vague label such as "id", only an identity card number counts.
	if wellFormed && (key.label != vagueLabel || kind == Identity) {
		f.candidates = append(f.candidates, candidate{number: n, kind: kind, labelled: labelled, column: c})
	}
}

// seekHeading searches the last lines of above for a heading that names the cells of the current line.
func (f *finder) seekHeading(above []byte) {
	for range headingSearchLines {
		above = bytes.TrimRight(above, "\r\n")
		if len(above) == 0 {
			return
		}
		start := 1 + bytes.LastIndexByte(above, '\n')
		if heading := headingOf(above[start:], len(f.cells)); heading != nil {
			f.heading = heading
			return
		}
		above = above[:start]
	}
}

// headingOf returns the kind that each cell of line names. It returns nil if line has a different number of cells, or
// if no cell is a label.
func headingOf(line []byte, cells int) (heading []Kind) {
	var buf [cellsMax]int
	ends := cellEnds(buf[:0], line)
	from := 0
	if len(ends) != cells {
		return nil
	}
	for i, to := range ends {
		cell := bytes.TrimSpace(line[from:to])
		from = to
		if len(cell) > labelBytesMax {
			continue
		}
		if label := labelKind(cell); label != "" {
			if heading == nil {
				heading = make([]Kind, cells)
			}
			heading[i] = label
		}
	}
	return heading
}

// cellEnds appends the end offsets of a line's cells. It splits at tabs. In a line without tabs, it splits at commas
// and bars outside quotes. In a line without those either, it splits at spaces that do not group digits. It returns no
// cells for a line that has too many to be a table row.
func cellEnds(ends []int, line []byte) []int {
	line = bytes.TrimRight(line, " \r")
	hasTabs := bytes.IndexByte(line, '\t') >= 0
	hasCommaOrBar := bytes.ContainsAny(line, ",|")
	quoted := false
	for i, c := range line {
		endsCell := false
		switch c {
		case '"':
			quoted = !quoted
		case '\t':
			endsCell = true
		case ',', '|':
			endsCell = !hasTabs && !quoted
		case ' ':
			if !hasTabs && !hasCommaOrBar {
				// Only the first space of a run ends a cell.
				endsCell = i > 0 && line[i-1] != ' ' && !isDigitSeparator(line, i)
			}
		}
		if endsCell {
			ends = append(ends, i)
			if len(ends) == cellsMax {
				return ends[:0]
			}
		}
	}
	return append(ends, len(line))
}

// isDigitSeparator reports whether the space at i is between a digit and a group of three or four more.
func isDigitSeparator(line []byte, i int) bool {
	size := endOfDigits(line, i+1) - i - 1
	return isDigit(line[i-1]) && (size == 3 || size == 4)
}
