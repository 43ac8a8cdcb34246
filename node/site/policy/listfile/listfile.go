// Package listfile converts tables and loosely formatted lists into the body of a policy. The body is canonical text,
// which sites of every release can apply. Each kind of policy supplies a Format. This package holds the logic that all
// kinds share: deciding whether a file needs conversion, reporting on the conversion, and enforcing the limits.
//
// A policy replaces its previous version completely, so the files are refused if even one row is not understood.
// A Format whose entries are independent may instead refuse such a row alone.
//
// Concurrency: there is no shared state.
package listfile

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rulefile"
)

const (
	notesMax               = 20
	errorsMax              = 100  // reading stops at this number of errors
	refusedMax             = 1000 // each is named, so more than these refuse the files
	remarkMax              = 120  // characters
	errorsShownWhenStopped = 3
)

// Format describes how to read the files of one kind of policy.
type Format struct {
	Fields  []table.Field // the columns of its tables
	RowsMax int
	// RefusesRowsAlone means that an unreadable row does not refuse the files.
	RefusesRowsAlone bool
	// Template lists, in order, the fields of the template table that users can download and fill in.
	Template []string
	// Canonical reports whether a text needs no conversion.
	Canonical func(text []byte) bool
	// Convert builds one body from r.Files, and reports any errors to r.
	Convert func(r *Reading) []byte
}

// Source is one input file.
type Source struct {
	Name    string
	Content []byte
	Text    []byte // decoded; nil for a workbook
}

// Result is a converted body, with a report of the conversion.
type Result struct {
	Body   []byte
	Report *api.PolicyImportReport // nil for canonical text
	Table  *table.Summary          // summary of the first file that is a table
}

// Reading holds the state of a conversion in progress, and collects its notes and errors. Columns is the user's mapping
// from headings to fields, and may be empty.
//
// Several methods take a place, which is a position in the current file such as "line 3". It prefixes the message, and
// may be empty.
type Reading struct {
	Format  Format
	Columns table.Mapping

	files          []Source
	currentFile    string // name of the current file, which prefixes messages if there are several
	report         api.PolicyImportReport
	summary        *table.Summary
	guessedSummary *table.Summary // for the first file that has no known headings: a guess at its headings
	errs           []string
}

// Read builds the body of a policy. Even on error the result describes the table, so that its columns can be corrected.
func (f Format) Read(files []rulefile.File, columns table.Mapping) (Result, error) {
	r := &Reading{Format: f, Columns: columns}
	for _, file := range files {
		s := Source{Name: file.Name, Content: file.Content}
		if !table.IsDocument(file.Content) {
			text, _, err := usertext.Decode(file.Content)
			if err != nil {
				return Result{}, fmt.Errorf("%s: %w", file.Name, err)
			}
			if len(files) == 1 && f.Canonical(text) {
				return Result{Body: text}, nil
			}
			// Text must not be nil even for an empty file, because nil denotes a workbook.
			s.Text = append([]byte{}, text...)
		}
		r.files = append(r.files, s)
	}
	body := f.Convert(r)
	if r.report.Entries == 0 {
		r.errs = append(r.errs, r.report.Refused...)
	}
	if len(r.errs) > 0 {
		r.report.Refused = nil
	}
	result := Result{Report: &r.report, Table: r.summary}
	if r.summary == nil && len(r.errs) > 0 {
		result.Table = r.guessedSummary
	}
	switch {
	case r.Stopped():
		return result, errors.New(policy.JoinReasons(r.errs[:errorsShownWhenStopped]) + "; and many more")
	case len(r.errs) > 0:
		return result, errors.New(policy.JoinReasons(r.errs))
	case r.report.Entries == 0 && r.report.Skipped > 0:
		return result, errors.New("no entry was read: " + policy.JoinReasons(r.report.Notes))
	}
	result.Body = body
	return result, nil
}

// Files yields the input files. Messages that are reported meanwhile refer to the current file.
func (r *Reading) Files(yield func(Source) bool) {
	for _, s := range r.files {
		if len(r.files) > 1 {
			r.currentFile = s.Name
		}
		if r.Stopped() || !yield(s) {
			return
		}
	}
}

// Table reads a file as a table. If the file has no known heading, t is nil and lines is its text, or for a workbook
// its cells as CSV. Both are nil after an error. Call ValidRows to process the table.
func (r *Reading) Table(s Source) (t *table.Table, lines []byte) {
	t, err := table.Read(s.Content, table.Options{
		Fields:  r.Format.Fields,
		Mapping: r.Columns,
		RowsMax: r.Format.RowsMax,
	})
	if err == nil {
		return t, nil
	}
	if t != nil && r.guessedSummary == nil {
		r.guessedSummary = &t.Summary
	}
	// A file without known headings is read as plain lines, unless the user has mapped columns and so expects a table.
	if errors.Is(err, table.ErrNoHeader) && len(r.Columns) == 0 {
		lines = s.Text
		err = nil
		if lines == nil {
			lines, err = r.onlySheet(s.Content)
		}
	}
	if err != nil {
		r.AddError("", "%v", err)
	}
	return nil, lines
}

// onlySheet returns a workbook without headings as CSV. It refuses one with several sheets, because it cannot tell
// which are meant.
func (r *Reading) onlySheet(content []byte) ([]byte, error) {
	workbook, err := table.Open(content, r.Format.RowsMax)
	if err != nil {
		return nil, err
	}
	sheets := 0
	// The scan only counts the sheets, by accepting the first row of each as its header.
	summary, _ := workbook.Scan(table.Scanner{IsHeader: func([]string) bool { sheets++; return true }},
		func(table.Row) error { return nil })
	if sheets > 1 {
		return nil, errors.New("the workbook has several sheets, and none has a known heading: begin with the template, or name the columns with --column HEADING=FIELD")
	}
	// The scan leaves out hidden sheets. Whole is false if one of them has rows.
	if !summary.Whole() {
		r.Skip("", "a hidden sheet")
	}
	for _, skip := range summary.Skipped {
		if skip.Code == table.SkipStruck {
			r.Skip(table.Place("", skip.Row), "%.40q is struck through", skip.Text)
		}
	}
	return workbook.Text(), nil
}

// ValidRows yields the valid rows of a table, records an error for each invalid row, and counts all rows. The summary
// of the first table becomes Result.Table. Of later tables, only the notes are kept.
func (r *Reading) ValidRows(t *table.Table) func(yield func(table.Row) bool) {
	if r.summary == nil {
		r.summary = &t.Summary
	} else {
		for _, note := range t.Summary.Notes() {
			r.Note("", "%s", note)
		}
	}
	return func(yield func(table.Row) bool) {
		for _, row := range t.Rows {
			r.report.Rows++
			if row.Fault != "" {
				r.RefuseRow(row.Place(), "%s", row.Fault)
			} else if r.Stopped() || !yield(row) {
				return
			}
		}
	}
}

// Lines yields the lines of a text that are not blank, with their numbers.
func Lines(text []byte) func(yield func(number int, line string) bool) {
	return func(yield func(int, string) bool) {
		number := 0
		for line := range strings.Lines(string(text)) {
			number++
			line = strings.TrimSpace(line)
			// A line of nothing but separators and quotation marks, such as an empty CSV row, is blank too.
			if strings.Trim(line, ",\t \"") != "" && !yield(number, line) {
				return
			}
		}
	}
}

// Line formats a line number as a place for messages.
func Line(number int) string { return fmt.Sprintf("line %d", number) }

// Cell returns the normalized text of a field, or "" if the table has no such column.
func Cell(row table.Row, field string) string {
	text, _ := row.Cell(field)
	return usertext.Fold(text)
}

// Blank reports whether a normalized cell is empty or holds a placeholder such as "-" or "n/a".
func Blank(cell string) bool {
	return strings.Trim(cell, "-—–/\\ ") == "" || cell == "无" || cell == "暂无" || strings.EqualFold(cell, "n/a")
}

// Remark reduces a text to one short line, for use in a comment.
func Remark(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) })
	return fmt.Sprintf("%.*s", remarkMax, strings.Join(words, " "))
}

// CountRow counts a line that was read.
func (r *Reading) CountRow() { r.report.Rows++ }

// CountEntry counts an entry of the body, and returns the total.
func (r *Reading) CountEntry() int {
	r.report.Entries++
	return r.report.Entries
}

// Skip counts an item that is left out, and notes the reason.
func (r *Reading) Skip(place, format string, args ...any) {
	r.report.Skipped++
	r.Note(place, "skipped: "+format, args...)
}

// Note adds a remark on how an item was interpreted.
func (r *Reading) Note(place, format string, args ...any) {
	if len(r.report.Notes) < notesMax {
		r.report.Notes = append(r.report.Notes, r.formatMessage(place, format, args))
	} else {
		r.report.MoreNotes++
	}
}

// RefuseRow leaves out a row or an entry that cannot be read, and names it. It is an error if the format takes only
// whole files.
func (r *Reading) RefuseRow(place, format string, args ...any) {
	if !r.Format.RefusesRowsAlone || len(r.report.Refused) == refusedMax {
		r.AddError(place, format, args...)
		return
	}
	r.report.Skipped++
	r.report.Refused = append(r.report.Refused, r.formatMessage(place, format, args))
}

// AddError records an error, which causes the files to be refused.
func (r *Reading) AddError(place, format string, args ...any) {
	if !r.Stopped() {
		r.errs = append(r.errs, r.formatMessage(place, format, args))
	}
}

// Stopped reports whether there are so many errors that reading should stop.
func (r *Reading) Stopped() bool { return len(r.errs) >= errorsMax }

func (r *Reading) formatMessage(place, format string, args []any) string {
	text := fmt.Sprintf(format, args...)
	for _, prefix := range []string{place, r.currentFile} {
		if prefix != "" {
			text = prefix + ": " + text
		}
	}
	return text
}
