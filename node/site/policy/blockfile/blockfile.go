// Package blockfile converts block lists from official notices and spreadsheets into the canonical form of one address
// or prefix per line.
//
// Blocking the wrong address cuts off a service. So no entry is widened by guessing. Notices often list the victims of
// an attack next to the attackers, so a line that may name a victim refuses the file. An entry that is merely unreadable
// is refused alone.
//
// Concurrency: there is no shared state.
package blockfile

import (
	"bytes"
	"cmp"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/netrange"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/listfile"
)

// rowsMax bounds the rows of a table, and the lines that need converting.
const rowsMax = 200_000

// Format returns the list format of block lists. A table's row keeps its end, and is left out if that has passed.
func Format(now func() time.Time) listfile.Format {
	return listfile.Format{
		Fields: fields(), RowsMax: rowsMax, Template: []string{"address", "remark"}, Canonical: isCanonical,
		RefusesRowsAlone: true,
		Convert: func(r *listfile.Reading) []byte {
			l := &listBuilder{Reading: r, now: now(), seen: map[netip.Prefix]time.Time{}}
			for s := range r.Files {
				l.convertFile(s)
			}
			return l.body.Bytes()
		},
	}
}

func isCanonical(text []byte) bool {
	entries := 0
	for line := range bytes.Lines(text) {
		hasEntry, canonical := policy.ClassifyBlocklistLine(string(line))
		if hasEntry {
			entries++
		}
		if !canonical || entries > policy.PrefixesMax {
			return false
		}
	}
	return true
}

// listBuilder accumulates the canonical block list in body. The embedded Reading collects errors and notes for the
// user. full is set once the list has exceeded policy.PrefixesMax entries.
type listBuilder struct {
	*listfile.Reading
	now  time.Time
	body bytes.Buffer
	seen map[netip.Prefix]time.Time // with the latest end
	full bool

	hasPlainEntry bool // seen holds only the entries that were converted
}

// convertFile converts one file, either line by line or as a table. s.Text is nil for a spreadsheet, and l.Columns
// holds the user's column mappings.
func (l *listBuilder) convertFile(s listfile.Source) {
	if !l.withinLimits(s.Text) {
		return
	}
	if s.Text != nil && len(l.Columns) == 0 && beginsWithAddress(s.Text) {
		l.convertLines(s.Text, false /* isSheet */)
		return
	}
	isSheet := s.Text == nil
	// If the file has no known heading, t is nil and text holds the file's lines.
	t, text := l.Table(s)
	switch {
	case t == nil:
		l.convertLines(text, isSheet)
	case !isSheet && len(t.Summary.Columns) == 1 && len(l.Columns) == 0:
		// The only heading is the title of a plain list, so the commas below it do not separate columns.
		l.convertLines(s.Text, isSheet)
	default:
		l.convertTable(t)
	}
}

// beginsWithAddress reports whether a text has no heading above its first entry.
func beginsWithAddress(text []byte) bool {
	for _, line := range listfile.Lines(text) {
		line = normalizeLine(line)
		if !isComment(line) {
			e, _ := parseLine(line)
			return e.addressCount > 0
		}
	}
	return true
}

// withinLimits reports whether the number of lines is within the limits. It runs before any line is converted.
func (l *listBuilder) withinLimits(text []byte) bool {
	if bytes.Count(text, []byte("\n")) <= rowsMax {
		return true
	}
	entries, others := 0, 0
	for _, line := range listfile.Lines(text) {
		if hasEntry, canonical := policy.ClassifyBlocklistLine(line); !canonical {
			others++
		} else if hasEntry {
			entries++
		}
		if others > rowsMax {
			l.AddError("", "more than %d lines are not a plain address or prefix: split the file", rowsMax)
			return false
		}
		if entries+others > policy.PrefixesMax {
			l.AddError("", "more than %d entries", policy.PrefixesMax)
			return false
		}
	}
	return true
}

// convertLines converts a list that has no known columns. isSheet is true if the text comes from a spreadsheet.
//
// A pair is a line with exactly two addresses. A table of pairs is refused, because one of its columns may hold the
// victims.
func (l *listBuilder) convertLines(text []byte, isSheet bool) {
	pairs := pairDetector{looksTabular: isSheet}
	glued := findGluedListNumbers(text)
	for number, line := range listfile.Lines(text) {
		if l.Stopped() || l.full { // reading stops after too many errors or entries
			return
		}
		if isComment(line) && pairs.pairLines == 0 { // threat feeds put their column headings in comments
			pairs.looksTabular = pairs.looksTabular || victimWords.MatchString(line) ||
				destinationWords.MatchString(line)
		}
		if hasEntry, canonical := policy.ClassifyBlocklistLine(line); canonical {
			if hasEntry {
				l.CountRow()
				l.admitEntry()
				l.hasPlainEntry = true
				pairs.otherLines++
			}
			l.body.WriteString(line + "\n")
			continue
		}
		place := listfile.Line(number)
		s := normalizeLine(line)
		if isComment(s) {
			l.body.WriteString("# " + listfile.Remark(strings.TrimLeft(s, "#/; ")) + "\n")
			continue
		}
		// Remove the list number in front of the address.
		if glued[number] {
			_, s, _ = strings.Cut(s, ".")
		}
		l.CountRow()
		e, err := parseLine(s)
		if err != nil && mayBePair(s) {
			pairs.addUnreadable(number, line)
		} else if err != nil {
			e, err = parseLine(l.dropUnreadableEntries(place, s))
		}
		switch {
		case err != nil:
			l.refuseLine(place, s, err)
		// The line has no address. If it is short, has several words and precedes all pairs, it may be a table's
		// heading.
		case e.addressCount == 0:
			const headingBytesMax = 80
			words := strings.Fields(strings.ReplaceAll(s, ",", " "))
			if pairs.pairLines == 0 && len(words) > 1 && len(s) < headingBytesMax {
				pairs.looksTabular = true
			}
			l.handleLineWithoutAddress(place, s)
		default:
			pairs.add(number, line, e)
			l.addEntries(place, e, "", time.Time{})
		}
	}
	if pairs.ambiguous() {
		l.AddError(listfile.Line(pairs.firstLine),
			"there are two columns of addresses, of which one may be the victims': give them headings, and name one with --column HEADING=address")
	}
}

// findGluedListNumbers returns the line numbers of lines whose list number is joined to the address, such as
// 1.192.0.2.7 and 2.192.0.2.9. Such a line has at least four dots. A single such line may be a mistyped address, so at
// least two are required, numbered consecutively from 1.
func findGluedListNumbers(text []byte) map[int]bool {
	lines := map[int]bool{}
	for number, line := range listfile.Lines(text) {
		if strings.Count(line, ".")+strings.Count(line, "．") < 4 {
			continue
		}
		if rest, ok := strings.CutPrefix(normalizeLine(line), strconv.Itoa(len(lines)+1)+"."); ok {
			if _, n := addressAt(rest); n > 0 {
				lines[number] = true
			}
		}
	}
	if len(lines) < 2 {
		return nil
	}
	return lines
}

// handleLineWithoutAddress skips a line without an address, such as a title. It refuses the line instead if it suggests
// that the following addresses are not to be blocked, or if it may be a mistyped entry.
func (l *listBuilder) handleLineWithoutAddress(place, s string) {
	resemblesAddress := addressLike.MatchString(s) && strings.Count(s, ".") > 2 || wrongDots.MatchString(s)
	isASCII := len(s) == len([]rune(s))
	followsEntries := len(l.seen) > 0 || l.hasPlainEntry
	// Among entries, an ASCII line with digits may be a mistyped entry even if it does not resemble an address.
	mayBeMistypedEntry := followsEntries && isASCII && strings.ContainsAny(s, "0123456789")
	switch word := cmp.Or(doNotBlockWords.FindString(s), victimWords.FindString(s), destinationWords.FindString(s)); {
	case word != "":
		l.AddError(place,
			"%q announces addresses that may not be meant for blocking: remove them, or name the column to block with --column HEADING=address",
			word)
	case resemblesAddress, mayBeMistypedEntry:
		l.RefuseRow(place, "%v", notAddressError(s))
	default:
		l.Skip(place, "%.40q has no address", s)
	}
}

// addEntries writes each new prefix of a line to the list, with the line's own remark followed by remark. place is the
// line's location, for messages. end may be zero.
func (l *listBuilder) addEntries(place string, line parsedLine, remark string, end time.Time) {
	if line.hasPort {
		l.Note(place, "the port is left out: the address is blocked on all ports")
	}
	lineRemark := line.allText()
	if strings.Count(lineRemark, ".") > 2 && addressLike.MatchString(lineRemark) {
		l.Note(place, "an address in the remark %.40q is not blocked", lineRemark)
	}
	remark = listfile.Remark(lineRemark + " " + remark)
	if !end.IsZero() {
		remark = strings.TrimSpace(remark + policy.FormatRowEnd(end))
	}
	if remark != "" {
		remark = " # " + remark
	}
	for _, p := range line.prefixes {
		text := netrange.Format(p)
		listedEnd, isListed := l.seen[p]
		switch err := policy.CheckBlockable(text); {
		case err != nil:
			l.RefuseRow(place, "%v", err)
		case isListed && listedEnd.IsZero() == end.IsZero() && !end.After(listedEnd):
			l.Skip(place, "%s is listed already", text)
		case l.admitEntry():
			l.seen[p] = end
			l.body.WriteString(text + remark + "\n")
		}
	}
}

// admitEntry counts an entry, and reports whether it is within the limit.
func (l *listBuilder) admitEntry() bool {
	if !l.full && l.CountEntry() > policy.PrefixesMax {
		l.full = true
		l.AddError("", "more than %d entries", policy.PrefixesMax)
	}
	return !l.full
}

// pairDetector detects a table of attackers and victims that has no known heading. It counts pairs, which are lines
// with exactly two addresses, and the other lines with addresses. firstLine is the line number of the first pair, and
// lastSecond is the second address of the latest pair.
type pairDetector struct {
	firstLine, pairLines, otherLines int
	// looksTabular is set if tabs, cells or a heading divide the lines, the second addresses repeat, or only one
	// address of a pair is private.
	looksTabular bool
	lastSecond   netip.Prefix
}

func (p *pairDetector) add(number int, line string, parsed parsedLine) {
	if parsed.addressCount != 2 {
		p.otherLines++
		return
	}
	first := parsed.prefixes[0]
	second := parsed.prefixes[len(parsed.prefixes)-1]
	onlyOneIsPrivate := first.Addr().IsPrivate() != second.Addr().IsPrivate()
	if strings.Contains(line, "\t") || second == p.lastSecond || onlyOneIsPrivate {
		p.looksTabular = true
	}
	p.firstLine = cmp.Or(p.firstLine, number)
	p.pairLines++
	p.lastSecond = second
}

// addUnreadable counts a pair of which one address is mistyped.
func (p *pairDetector) addUnreadable(number int, line string) {
	p.looksTabular = p.looksTabular || strings.Contains(line, "\t")
	p.firstLine = cmp.Or(p.firstLine, number)
	p.pairLines++
}

// ambiguous reports whether the text looks like a table, and most of its entries are pairs of addresses.
func (p *pairDetector) ambiguous() bool { return p.looksTabular && p.pairLines > p.otherLines }
