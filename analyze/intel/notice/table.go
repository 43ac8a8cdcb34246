package notice

import (
	"slices"
	"strings"

	usertable "fengsui/analyze/document/table"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

// table holds the headings of the columns.
type table struct {
	delimiter string
	columns   []wording
	statuses  []int // the columns that say whether a row is to be blocked
}

// sureColumnsMin is the number of cells from which commas or spaces show a table and not a phrase.
const sureColumnsMin = 3

// isExact reports whether the delimiter cannot occur within a cell.
func (t table) isExact() bool { return t.delimiter == "\t" || t.delimiter == "|" }

func isRow(s string) bool {
	hasBars := strings.HasPrefix(s, "|") || strings.Count(s, "|") > 1 || strings.Contains(s, " | ")
	return hasBars || strings.Contains(s, "\t")
}

var wideSpace = lazyregexp.New(` {2,}`)

// splitCells returns the offsets at which the cells of a row end.
func splitCells(text, delimiter string) (ends []int) {
	if delimiter == "  " {
		for _, at := range wideSpace.FindAllStringIndex(text, -1) {
			ends = append(ends, at[0])
		}
		return append(ends, len(text))
	}
	isQuoted := false
	for i := range len(text) {
		switch {
		case text[i] == '"' && (delimiter == "," || delimiter == ";"):
			isQuoted = !isQuoted
		case isQuoted, !strings.HasPrefix(text[i:], delimiter):
		case delimiter == " " && i > 0 && text[i-1] == ' ', delimiter == "|" && i == 0:
		default:
			ends = append(ends, i)
		}
	}
	return append(ends, len(text))
}

// readHeader returns the table that a line without a value would begin.
func readHeader(text string) (table, bool) {
	const headerBytesMax, cellBytesMax = 1024, 48
	isSentence := strings.ContainsAny(text, "。:") && !isRow(text)
	if len(text) > headerBytesMax || isSentence {
		return table{}, false
	}
	t := table{delimiter: findDelimiter(text)}
	if t.delimiter == "" {
		return table{}, false
	}
	start, named, hasOwner := 0, 0, false
	for _, end := range splitCells(text, t.delimiter) {
		if end-start > cellBytesMax {
			return table{}, false
		}
		w := readWording(text[start:end])
		w.isSiteLabel = siteHeading.MatchString(text[start:end])
		// After a column such as 单位, a bare "IP" is that organization's.
		if hasOwner && w.last == noRole && w.has(kindOfHost) {
			w.last, w.gap = victim, 0
		}
		hasOwner = hasOwner || ownerHeading.MatchString(text[start:end])
		if w.namesKind() || w.hasRoleWithin(tightGapMax) {
			named++
		}
		if usertable.IsStatusHeading(strings.Trim(text[start:end], cellTrimmings)) {
			t.statuses = append(t.statuses, len(t.columns))
		}
		t.columns = append(t.columns, w)
		start = end
	}
	t.markInfectedHosts(text)
	isWide := len(t.columns) >= sureColumnsMin
	if t.delimiter == "，" { // It is far more common in sentences.
		return t, named > 1 && isWide
	}
	return t, named > 1 || named == 1 && (t.isExact() || isWide || len(t.statuses) > 0)
}

// cellTrimmings are the delimiters and the quotes around a cell.
const cellTrimmings = " \t|,;，\""

// isLifted reports whether the status of a row says that its values are not to be blocked.
func (t table) isLifted(row string) bool {
	if len(t.statuses) == 0 {
		return false
	}
	ends := append([]int{0}, splitCells(row, t.delimiter)...)
	return slices.ContainsFunc(t.statuses, func(column int) bool {
		return column+1 < len(ends) && usertable.IsLifted(strings.Trim(row[ends[column]:ends[column+1]], cellTrimmings))
	})
}

// markInfectedHosts takes a column such as 主机IP for the victims', if another column holds what is hostile.
func (t table) markInfectedHosts(header string) {
	if !slices.ContainsFunc(t.columns, func(w wording) bool { return w.last == hostile }) {
		return
	}
	start := 0
	for i, end := range splitCells(header, t.delimiter) {
		if t.columns[i].last == noRole && strutil.ContainsAny(header[start:end], "主机", "终端", "设备", "客户端", "用户") {
			t.columns[i].last, t.columns[i].gap = victim, 0
		}
		start = end
	}
}

var siteHeading = lazyregexp.New(`^[^\p{Han}]*网站(?i:域名|ip|地址|url|网址)\s*$`)

var ownerHeading = lazyregexp.New(`^[^\p{Han}]*(?:所属|责任|涉事)?(?:单位|部门|学校|医院|机构|系统|网站)(?:名称)?\s*$`)

// isFieldOfVictim tells the first row of a form, such as 单位名称 and 某局, from a header.
func (t table) isFieldOfVictim() bool {
	const cells = 2
	// A row may end in a delimiter.
	if !t.isExact() || len(t.columns) < cells || len(t.columns) > cells+1 || len(t.listValueColumns()) > 0 {
		return false
	}
	return t.columns[0].last == victim
}

func findDelimiter(header string) string {
	for _, delimiter := range []string{"\t", "|", ",", ";", "，", "  "} {
		if strings.Contains(header, delimiter) {
			return delimiter
		}
	}
	// Only Chinese has no spaces within a cell.
	if strings.Contains(header, " ") && strings.ContainsFunc(header, isHan) && findStyle(header) == plainStyle {
		return " "
	}
	return ""
}

// listValueColumns returns the columns that hold addresses, names or digests.
func (t table) listValueColumns() []wording {
	return slices.DeleteFunc(slices.Clone(t.columns), func(w wording) bool { return !w.namesKind() })
}

func (t table) hasVictims() bool {
	return slices.ContainsFunc(t.columns, func(w wording) bool {
		return w.has(kindOfHost) && (w.last == victim || w.last == destination)
	})
}

// leadingClock matches a text whose first colon is that of a time of day.
var leadingClock = lazyregexp.New(`^[^:]*\b\d\d?:\d\d(?:[^\d.]|$)`)

// findColumns returns the heading of each value of a row, or nil if the row does not fit the table.
func (t table) findColumns(text string, values []value) []wording {
	if t.delimiter == "" || !strings.Contains(text, t.delimiter) {
		return nil
	}
	isField := isKeyed(text) && values[0].start > strings.Index(text, ":") && !isDigit(text[0]) && !leadingClock.MatchString(text)
	if !t.isExact() && (isField || strings.Contains(text, "。")) {
		return nil
	}
	ends := splitCells(text, t.delimiter)
	if !t.isExact() && len(ends) != len(t.columns) {
		// Cells with spaces in them shift the columns, but the values are still in order.
		if columns := t.listValueColumns(); len(columns) == len(values) {
			return columns
		}
		return nil
	}
	columns := make([]wording, len(values))
	for i, v := range values {
		if column, _ := slices.BinarySearch(ends, v.start+1); column < len(t.columns) {
			columns[i] = t.columns[column]
		}
	}
	return columns
}
