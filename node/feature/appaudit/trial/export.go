package trial

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/analyze/business"
	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/capture/event"
	"fengsui/capture/logs/logfile"
)

// headBytes is how much of a file is read to decide whether it is a table.
const headBytes = 256 << 10

func hasTableExtension(path string) bool {
	return slices.Contains([]string{".csv", ".tsv", ".xlsx", ".xls"},
		strings.ToLower(filepath.Ext(strings.TrimSuffix(path, ".gz"))))
}

// playExport replays a file as events if it is an export: an audit log that a business system has written as a table,
// or as a JSON response with a list of records. For any other file handled is false, and the caller passes the file to
// the ordinary log reader. headings are the table's headings, even if they were not recognized.
func (p *player) playExport(path string, emit func(*event.Event)) (handled bool, headings []string, err error) {
	data, err := p.readExport(path)
	if notAnExport := data == nil && err == nil; notAnExport {
		return false, nil, nil
	}
	if err == nil {
		if records := p.findRecordList(data); records != nil {
			p.playRecordList(path, records, emit)
			return true, nil, nil
		}
		handled, headings, err = p.playTable(path, data, emit)
	}
	if err != nil {
		return false, nil, fmt.Errorf("read logs: %s: %w", path, err)
	}
	return handled, headings, nil
}

// readExport returns the content of a file that may be an export. It returns nil data and a nil error for a file that
// is not an export, and that is therefore left to the log reader.
func (p *player) readExport(path string) ([]byte, error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil, nil //nolint:nilerr // the log reader reports the error
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var magic [4]byte
	// These are the signatures of ZIP (.xlsx) and OLE (.xls) files.
	n, _ := f.ReadAt(magic[:], 0)
	if signature := string(magic[:n]); signature == "PK\x03\x04" || signature == "\xd0\xcf\x11\xe0" {
		data, err := io.ReadAll(io.NewSectionReader(f, 0, table.BytesMax+1))
		if err != nil {
			return data, err
		}
		if table.IsWorkbook(data) || hasTableExtension(path) {
			return data, checkSize(data)
		}
		// Any other ZIP file may be an archive of text files, which is unpacked below.
	}
	// Unpack decompresses the file if necessary, and returns its text.
	text, err := logfile.Unpack(f)
	if err != nil {
		return nil, nil //nolint:nilerr // the file may be a packet capture
	}
	head, _ := io.ReadAll(io.LimitReader(text, headBytes)) // a read error occurs again below, or in the log reader
	completeLines := head
	if len(head) == headBytes { // the last line may be incomplete, so drop it
		completeLines = head[:bytes.LastIndexAny(head, "\r\n")+1]
	}
	isJSONObject := bytes.HasPrefix(bytes.TrimSpace(head), []byte("{"))
	if isJSONObject {
		// One JSON object per line is a log, not an export.
		if bytes.Contains(head, []byte("\n{")) {
			return nil, nil
		}
	} else if !hasTableExtension(path) && !p.isTable(completeLines) {
		// Text with neither a table's extension nor its headings is a log too.
		return nil, nil
	}
	data, err := io.ReadAll(io.MultiReader(bytes.NewReader(head), io.LimitReader(text, table.BytesMax)))
	if err != nil {
		return data, err
	}
	sizeErr := checkSize(data)
	if sizeErr == nil {
		return data, nil
	}
	// An oversized file is an error only if it is certainly a table. Otherwise it is left to the log reader.
	certainlyTable := !isJSONObject && p.isTable(completeLines)
	if certainlyTable {
		return data, sizeErr
	}
	return nil, nil
}

func checkSize(data []byte) error {
	if len(data) > table.BytesMax {
		return fmt.Errorf("%w: the file has more than %d MiB; split it", table.ErrTooLarge, table.BytesMax>>20)
	}
	return nil
}

// areHeadings reports whether names look like the columns of an audit log for one of the audited business systems.
func (p *player) areHeadings(names []string) bool {
	return slices.ContainsFunc(p.systems, func(s *business.System) bool { return s.AreHeadings(names) })
}

// isTable reports whether the beginning of a file is a table whose headings are those of an audit log.
func (p *player) isTable(head []byte) bool {
	// The row limit applies only to workbooks. head is text, so it needs none.
	source, err := table.Open(head, 0)
	if err != nil || bytes.HasPrefix(head, []byte("#separator")) { // Zeek logs have their own reader
		return false
	}
	found := false
	_, _ = source.Scan(table.Scanner{IsHeader: func(names []string) bool {
		found = found || p.areHeadings(names)
		return found
	}}, func(table.Row) error { return io.EOF }) // one row is enough
	return found
}

// skippedRecords counts the rows of a file that are left out, and keeps the reason for the first.
type skippedRecords struct {
	count       int
	firstReason error
}

func (s *skippedRecords) add(position string, reason error) {
	s.count++
	if s.firstReason == nil {
		s.firstReason = fmt.Errorf("%s: %w", position, reason)
	}
}

func (p *player) noteSkipped(path string, s skippedRecords) {
	if s.count > 0 {
		p.warnings = append(p.warnings,
			fmt.Errorf("%s: %d records are left out, the first at %w", path, s.count, s.firstReason))
	}
}

// emitRecord completes an event that holds the fields of one record, and emits it. It returns an error if the record
// has no time, or if none of the business systems can interpret it.
func (p *player) emitRecord(e *event.Event, emit func(*event.Event)) error {
	e.Time = 0
	e.Class = event.ClassLog
	const hasTime = false // the time must come from the record's own fields
	if err := p.setTime(e, hasTime); err != nil {
		return err
	}
	// A record is understood if it has the URL path of a request, or else an account and an action.
	if !p.understands(e) {
		return errors.New("it has no path, and lacks an account or an action")
	}
	emit(e)
	return nil
}

// playTable replays the rows of a table as events. handled is false if the file is left to the log reader. headings are
// the table's headings, even if they were not recognized.
func (p *player) playTable(
	path string, data []byte, emit func(*event.Event),
) (handled bool, headings []string, err error) {
	if bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
		return false, nil, nil
	}
	// The rows of an export are always sorted by time before they are replayed. They are therefore limited to
	// sortableMax, the number of records that can be sorted.
	const rowsMax = sortableMax
	source, err := table.Open(data, rowsMax)
	if err != nil {
		return false, nil, err
	}
	var e event.Event
	var skippedRows skippedRecords
	summary, err := source.Scan(table.Scanner{
		Options:  table.Options{RowsMax: rowsMax},
		IsHeader: p.areHeadings,
	}, func(r table.Row) error {
		// Fault is the reason why the row could not be read, and Place describes its position in the file.
		if r.Fault != "" {
			skippedRows.add(r.Place(), errors.New(r.Fault))
			return nil
		}
		e.Reset(business.KindRecord, time.Time{})
		for i, heading := range r.Headings[:min(len(r.Headings), len(r.Cells))] {
			// A heading that --column maps to "" is left out.
			if key, mapped := p.columns[heading]; !mapped || key != "" {
				// Fold converts full-width characters to ASCII. UnescapeFormula removes the apostrophe that exporters
				// put before a cell that looks like a formula. An empty cell becomes "-", because Str would omit an
				// empty field.
				value := usertext.UnescapeFormula(usertext.Fold(r.Cells[i]))
				e.Str(e.Name(heading), cmp.Or(value, "-"))
			}
		}
		if err := p.emitRecord(&e, emit); err != nil {
			skippedRows.add(r.Place(), err)
		}
		return nil
	})
	for _, c := range summary.Columns {
		headings = append(headings, c.Heading)
	}
	if errors.Is(err, table.ErrNoHeader) && len(headings) > 0 {
		if table.IsWorkbook(data) {
			// A workbook cannot be a log, so it counts as handled although nothing was replayed.
			p.warnings = append(p.warnings, fmt.Errorf("%s: its headings were not understood", path))
			return true, headings, nil
		}
		return false, headings, nil // it may be a database log, which is CSV without headings
	}
	if err != nil {
		return false, nil, err
	}
	for _, note := range summary.Notes() {
		p.warnings = append(p.warnings, fmt.Errorf("%s: %w", path, errors.New(note)))
	}
	p.noteSkipped(path, skippedRows)
	return true, headings, nil
}

// findRecordList returns the records of a response such as {"total":2,"data":{"rows":[…]}}, which are its longest list
// of objects. It returns nil if data is itself a record.
func (p *player) findRecordList(data []byte) (records []*fastjson.Value) {
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
		return nil
	}
	root, err := fastjson.ParseBytes(usertext.PlainText(data)) // PlainText converts other encodings to UTF-8
	if err != nil {
		return nil
	}
	var topLevelKeys []string
	root.GetObject().Visit(func(key []byte, _ *fastjson.Value) { topLevelKeys = append(topLevelKeys, string(key)) })
	// Known field names at the top level mean that data is a single record.
	if p.areHeadings(topLevelKeys) || root.Exists("event_type") || root.Exists("@timestamp") {
		return nil
	}
	// search walks the nested objects, and keeps the longest list of objects in records. Its unused first parameter is
	// the key that Visit passes.
	var search func(_ []byte, v *fastjson.Value)
	search = func(_ []byte, v *fastjson.Value) {
		if items := v.GetArray(); len(items) > len(records) && items[0].Type() == fastjson.TypeObject {
			records = items
		}
		v.GetObject().Visit(search)
	}
	search(nil, root)
	return records
}

func (p *player) playRecordList(path string, records []*fastjson.Value, emit func(*event.Event)) {
	var e event.Event
	var skippedRows skippedRecords
	for i, v := range records {
		e.Reset(business.KindRecord, time.Time{})
		e.Class = event.ClassLog
		e.Bytes(event.EventOriginal, v.MarshalTo(nil))
		// Remember the field names of the first records, to check --column and to list the fields in error messages.
		// Members iterates over the names and values in the record's JSON.
		if i < lookaheadMax {
			for name := range business.Members(&e) {
				p.fieldNames = addName(p.fieldNames, name)
			}
		}
		if err := p.emitRecord(&e, emit); err != nil {
			skippedRows.add(table.Place("", i+1), err) // "row N", without the name of a sheet
		}
	}
	p.noteSkipped(path, skippedRows)
}
