package scan

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// Options control how a plain table is read. A plain table is a CSV file or workbook that is not in the format of a
// known scanner.
type Options struct {
	Columns table.Mapping // maps headings to TableFields; if set, a scanner's CSV is also read as a plain table
	Tool    string        // name of the tool that the table comes from; "" means ToolTable
	Host    string        // the scanned host, for a sheet of RSAS that does not name it
}

// Read reads one report.
func Read(from io.Reader) (*Report, error) {
	report, err := ReadWith(from, Options{})
	if err == nil && report.tableErr != nil {
		return nil, report.tableErr
	}
	return report, err
}

// ReadWith reads one report. If the file is a table whose columns are not recognized, it returns no error, but a Report
// in which only Table is filled in. The user can then map the columns. Report.Usable returns the error for such a
// report.
func ReadWith(from io.Reader, o Options) (*Report, error) {
	file, workbook, err := open(from)
	if err != nil {
		return nil, err
	}
	r := &reader{losses: &file.Losses, hosts: map[vuln.Host]bool{}, bytesLeft: expandedBytesMax}
	r.Report = Report{Syntax: string(file.Syntax), Encoding: file.Encoding, Hosts: []vuln.Host{}}
	switch text := bytes.TrimSpace(file.Text); {
	// The report is empty, so there is nothing to read.
	case len(text) == 0, string(text) == "null":
	case file.Syntax == document.Lines: // neither JSON nor XML
		r.readText(file, workbook, o)
	case len(o.Columns) > 0:
		r.err = fmt.Errorf("columns can be named only in a table, and this is %s", strings.ToUpper(r.Syntax))
	default:
		r.readTree(file)
	}
	if r.err != nil {
		return nil, r.err
	}
	for i, c := range r.Coverage {
		r.Coverage[i] = r.Restrict(c)
	}
	r.lacksTool = r.Tool == "" && o.Tool == "" && r.tableErr == nil
	// Losses lists the parts of the file that were not read. Gaps lists the reasons why the report may lack a finding:
	// unread parts, unreadable entries, and signs that the file was cut off.
	unreadParts := file.UnreadParts() // these are in the file's losses already
	if !file.Complete() && len(unreadParts) == 0 {
		r.addGap("file", "a part of it could not be read", "")
	}
	file.Losses.Merge(r.Gaps)
	r.Losses = file.Losses.List()
	r.Gaps = slices.Concat(unreadParts, r.Gaps, r.truncationHints)
	return &r.Report, nil
}

// open reads and parses the input, after decompressing it if it is gzip data. It also returns the bytes of a workbook,
// which the File does not keep.
func open(from io.Reader) (file *document.File, workbook []byte, err error) {
	in := bufio.NewReader(from)
	const gzipMagic, zipMagic = "\x1f\x8b", "PK\x03\x04"
	if magic, _ := in.Peek(len(gzipMagic)); string(magic) == gzipMagic { // the next read repeats any error
		from, err = gzip.NewReader(in)
		if err != nil {
			return nil, nil, fmt.Errorf("unpacking: %w", err)
		}
		in = bufio.NewReader(from)
	}
	// The input is buffered so that its first bytes can be examined. toParse is normally that buffered reader, but may
	// become a workbook in memory or the unbuffered file.
	unbuffered := from
	var toParse io.Reader = in
	if magic, _ := in.Peek(len(zipMagic)); string(magic) == zipMagic {
		workbook, err = io.ReadAll(io.LimitReader(in, table.BytesMax+1))
		if err != nil {
			return nil, nil, err
		} else if len(workbook) > table.BytesMax {
			return nil, nil, fmt.Errorf("%w: a workbook of more than %d MiB; split it", document.ErrTooLarge,
				table.BytesMax>>20)
		}
		toParse = bytes.NewReader(workbook)
	} else if s, ok := unbuffered.(io.Seeker); ok { // rewind and read a file directly, since a buffer hides its size
		if _, err := s.Seek(-int64(in.Buffered()), io.SeekCurrent); err == nil {
			toParse = unbuffered
		}
	}
	limits := document.UntrustedLimits()
	limits.Rows = table.RowsDefault
	file, err = document.ReadText(toParse, limits)
	if err != nil {
		return nil, nil, err
	}
	if err := checkSize(file.Text, limits.Values); err != nil {
		return nil, nil, err
	}
	// Scanners also write reports for people to read, on which the XML parser would only report a syntax error.
	if htmlStart.Match(file.Text) {
		return nil, nil, ErrUnknown
	}
	file.Text = closeFscanList(file.Text)
	return file, workbook, file.Parse()
}

var htmlStart = lazyregexp.New(`(?i)^\s*(<!doctype html|<html)`)

// readTree reads JSON or XML. The input may be several concatenated files, so it can have several top-level values. All
// of them must come from the same tool.
func (r *reader) readTree(file *document.File) {
	// A format is recognized by its signature: the names of the root element or of the members that it must have.
	reportFormat, known := recognizeTree(file)
	if !known {
		// several tools write [] or {} when they found nothing
		if file.Syntax != document.JSON || slices.ContainsFunc(file.Root.All("."), isFilled) {
			r.err = ErrUnknown
		}
		return
	}
	r.Tool = reportFormat.tool
	// The path "." selects a node itself, or each of its items if it is a list.
	topValues := file.Root.All(".")
	for i, top := range topValues {
		if len(topValues) > 1 {
			// location is the position that error messages name.
			r.location = fmt.Sprint("entry ", i+1)
		}
		switch {
		case file.Syntax == document.XML:
			for _, root := range top.Children() {
				if !document.NameMatches(root.Name, reportFormat.signature) {
					r.addUnreadable("part", "is of another report", root.Name)
				}
			}
			reportFormat.read(r, top)
		case reportFormat.matches(top.Has):
			reportFormat.read(r, top)
		case top.Peek("finished") == "" && hasContent(top):
			// Report a value of another form, unless it is empty or is the {"finished": 1} with which masscan ends its
			// output.
			r.addUnreadable("entry", "is not in the form of the others", "")
		}
	}
	// Reading a node marks it, except with Peek. AddUnread lists the values that are still unmarked as losses.
	file.Losses.AddUnread(file.Root)
}

// readText reads a file that is not JSON or XML: a scanner's table, its printed output, or a plain table.
func (r *reader) readText(file *document.File, workbook []byte, o Options) {
	// Remove the colour codes of output that was captured from a terminal.
	if bytes.IndexByte(file.Text, '\x1b') >= 0 {
		file.Text = colourCode.ReplaceAll(file.Text, nil)
	}
	data := file.Text
	if workbook != nil {
		data = workbook
	}
	wasScannerTable := len(o.Columns) == 0 && (r.readRSASTable(file, workbook, o.Host) || r.readScannerTable(file))
	switch {
	case wasScannerTable: // it has been read, so only the checks for tables below remain
	case workbook == nil && hasLine(file.Text, "Nmap scan report for "):
		nmapText(r, string(file.Text))
		return
	case workbook == nil && hasLine(file.Text, "+ Target Host: "):
		niktoText(r, string(file.Text))
		return
	default:
		if err := r.readPlainTable(data, o); err != nil {
			r.tryLineFormats(file, err)
			return
		}
	}
	if r.err != nil {
		return
	}
	if workbook == nil && !endsCleanly(file.Text) {
		r.noteMissingNewline()
	}
	for _, skip := range r.Table.Skipped {
		// The table reader skips the rows above the headings as titles. If such a row looks like a finding, record a
		// gap. Qualys is an exception, because it lists its scan targets in those rows.
		if skip.Code == table.SkipTitle && r.Tool != "qualys" && findingInText.MatchString(skip.Text) {
			r.addGap("row", "stands above the headings, and may be a finding", table.Place(skip.Sheet, skip.Row))
		}
	}
}

var (
	// endsQuoted matches a last cell with a closing quote, which shows that it was not truncated.
	endsQuoted = lazyregexp.New(`([^,;\t"]"|[,;\t]"")$`)
	// findingInText matches a CVE number or an IPv4 address.
	findingInText = lazyregexp.New(`(?i)CVE-\d{4}-\d|(\d+\.){3}\d+( |$)`)
)

// tryLineFormats tries the formats that have a finding on each line. tableErr is the reason why the file is not a
// table.
func (r *reader) tryLineFormats(file *document.File, tableErr error) {
	// Save the result of the attempt to read a table, in case no line format fits either.
	tableReport := r.Report
	r.Table = nil
	if !r.readPrintedOutput(string(file.Text)) {
		r.readLineReport(string(file.Text))
	}
	if !errors.Is(r.err, ErrUnknown) {
		return
	}
	switch {
	// The file looks like a table with unknown columns. Keep its summary, so that the user can map them.
	case tableReport.Table != nil && len(tableReport.Table.Columns) > 1:
		r.Report = tableReport
		r.err = nil
		r.truncationHints = nil
		r.tableErr = tableErr
	case !errors.Is(tableErr, ErrUnknown):
		r.err = tableErr
	}
}

// hasContent reports whether n has a child or any text.
func hasContent(n *node) bool { return n.First("*") != nil || n.Peek(".") != "" }

// isFilled is like hasContent, but also counts a member that is null or an empty list.
func isFilled(n *node) bool { return len(n.Children()) > 0 || n.Peek(".") != "" }

// endsCleanly reports whether text ends with a line end or with a quoted cell.
func endsCleanly(text []byte) bool {
	if bytes.HasSuffix(bytes.TrimRight(text, " "), []byte("\n")) {
		return true
	}
	const longestMatch = len(`,""`)
	return endsQuoted.Match(text[max(0, len(text)-longestMatch):])
}

func hasLine(text []byte, beginning string) bool {
	return bytes.HasPrefix(text, []byte(beginning)) || bytes.Contains(text, []byte("\n"+beginning))
}

// readScannerTable reads a scanner's CSV, or a workbook made from it, and reports whether the file is one.
func (r *reader) readScannerTable(file *document.File) bool {
	// tableFormat is the format of the headings found so far. Headings of a second tool are an error.
	var tableFormat format
	isHeader := func(h document.Header) bool {
		f, known := recognizeTable(h.Has)
		if known && tableFormat.tool != "" && f.tool != tableFormat.tool {
			r.err = fmt.Errorf("it holds reports of %s and of %s: import them one by one", tableFormat.tool, f.tool)
		} else if known {
			tableFormat = f
		}
		return known
	}
	found, err := file.Table(isHeader)
	r.Table = file.Summary
	// Return true after an error too, so that no other format is tried.
	if err != nil || r.err != nil {
		r.err = errors.Join(r.err, err)
		return true
	} else if !found {
		return false
	}
	r.Tool = tableFormat.tool
	r.Syntax = file.Summary.Format
	for _, row := range file.Root.All(".") {
		r.location = row.Place()
		if r.err != nil {
			return true
		}
		if startsAnotherReport(row) {
			r.err = fmt.Errorf("%s has the headings of another report: import the reports one by one", r.location)
			return true
		}
		tableFormat.read(r, row)
	}
	file.Losses.AddUnread(file.Root)
	// Scan the text again to find rows that end early. The parsed rows above do not distinguish a missing cell from an
	// empty one.
	if file.Summary.Format == "csv" {
		_, r.err = table.OpenText(file.Text, file.Encoding).Scan(table.Scanner{
			IsHeader: func(h []string) bool { return isHeader(h) },
		}, func(row table.Row) error {
			r.checkWidth(row)
			return r.err
		})
	}
	return true
}

// startsAnotherReport reports whether the cells of row are the headings of a known format.
func startsAnotherReport(row *node) bool {
	var cells document.Header
	for _, c := range row.Children() {
		text := c.Peek(".")
		const maxHeadingBytes = 100
		startsWithDigit := text != "" && text[0] >= '0' && text[0] <= '9'
		if len(text) > maxHeadingBytes || startsWithDigit { // no heading is a number or an address
			return false
		}
		cells = append(cells, text)
	}
	_, known := recognizeTable(cells.Has)
	return known
}

// checkWidth records a truncation hint for a CSV row that ends early, because scanners and spreadsheets write every
// cell. Missing cells of unnamed columns, whose headings look like "(F)", are ignored.
func (r *reader) checkWidth(row table.Row) {
	if r.Syntax != "csv" {
		return
	}
	missing := row.Headings[min(len(row.Cells), len(row.Headings)):]
	isNamed := func(heading string) bool { return !strings.HasPrefix(heading, "(") }
	if !slices.ContainsFunc(missing, isNamed) {
		return
	}
	// The last rows of a Qualys report list the hosts without findings, and end at the IP Status column.
	if r.Tool == "qualys" && slices.Index(row.Headings, "IP Status") == len(row.Cells)-1 {
		return
	}
	r.addTruncationHint("row", "has fewer cells than the headings, so it may be cut off", row.Place())
}
