package flat

import (
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

// ReadMentions is like [Reader.ReadList], but also takes the values that nothing marks as hostile. That suits a search,
// which blocks nothing. The values of victims and contacts are still left out.
func (r *Reader) ReadMentions(text string) {
	r.takesUnsure = true
	r.ReadList(joinWrappedDigests(text))
}

// codeName matches names such as System.IO and Trojan.Agent.cc, whose last part happens to be a top-level domain.
var codeName = lazyregexp.New(`^[A-Z]\w*(?:\.\w+)*\.[A-Z]\w*(?:\.\w+)*$`)

// acceptUnsure takes the values that nothing marks as hostile, except those that look like a file or a class.
func (p *phrase) acceptUnsure() {
	var rejected []string
	for _, text := range p.unsure {
		text = strings.TrimRight(text, ".")
		if codeName.MatchString(text) || fileName.MatchString(text) && strings.Count(text, ".") == 1 {
			rejected = append(rejected, text)
		} else {
			p.values = append(p.values, parseValue("", text)...)
		}
	}
	p.unsure = rejected
}

// SplitNotice separates a table from the prose around it. Both keep their line numbers, and the table keeps the lines
// without a value, which may say whose values it lists.
func SplitNotice(text string) (table, prose string) {
	tableLines := strings.Split(joinWrappedDigests(text), "\n")
	header, delimiter := findHeader(tableLines)
	if header < 0 {
		return text, ""
	}
	proseLines := make([]string, len(tableLines))
	copy(proseLines, tableLines[:header])
	labels := labelCache{}
	isProse, quotes := false, 0
	for i := header; i < len(tableLines); i++ {
		line := tableLines[i]
		isRow := isTableRow(line, tableLines[header], delimiter) || quotes%2 == 1
		// A lone value directly below a row is a row whose other cells are empty.
		isProse = !isRow && (isProse || !isBare(strings.TrimSpace(line)))
		if !isProse {
			quotes += strings.Count(line, `"`)
			continue
		}
		proseLines[i] = line
		if labels.holdsValue(line) {
			tableLines[i] = ""
		}
	}
	return strings.Join(tableLines, "\n"), strings.Join(proseLines, "\n")
}

// isTableRow tells a row from a sentence, which may have commas and semicolons too.
func isTableRow(line, header, delimiter string) bool {
	if delimiter != "," && delimiter != ";" || !strings.Contains(line, delimiter) {
		return strings.Contains(line, delimiter)
	}
	for cell := range strings.SplitSeq(line, delimiter) {
		if cell = strings.TrimSpace(cell); strings.HasPrefix(cell, `"`) || isBare(cell) && isWholeValue(cell) {
			return true
		}
	}
	line = strings.TrimSpace(line)
	isSentence := strings.HasSuffix(line, "。") || strings.HasSuffix(line, ".")
	return !isSentence && strings.Count(line, delimiter) == strings.Count(header, delimiter)
}

// findHeader returns the index of a table's header, or -1. The delimiter is empty if the table has one column.
func findHeader(lines []string) (index int, delimiter string) {
	for i, line := range lines {
		at := strings.IndexAny(line, "|\t,;")
		if at < 0 {
			continue
		}
		delimiter = line[at : at+1]
		cells := strings.Split(line, delimiter)
		for j := range cells {
			cells[j] = strings.Trim(cells[j], " \r\"")
		}
		if IsHeader(cells) {
			return i, delimiter
		}
	}
	return slices.IndexFunc(lines, func(line string) bool { return IsHeader([]string{strings.TrimSpace(line)}) }), ""
}
