package document

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

// Limits are the size limits for one file. Values limits the number of values that are parsed from it.
type Limits struct {
	Bytes  int64 // after decompression
	Values int
	Rows   int // of a workbook; 0 means the same as Values
}

// UntrustedLimits returns the limits for an untrusted file.
func UntrustedLimits() Limits { return Limits{Bytes: 256 << 20, Values: 5_000_000} }

// ErrTooLarge is the error for input that exceeds a limit.
var ErrTooLarge = table.ErrTooLarge

// File is an imported file, converted to UTF-8 text. A JSON or XML file is also parsed into a tree of Nodes. Losses
// counts the data that was not imported, by kind.
type File struct {
	Syntax   Syntax
	Encoding string // original encoding; "XLSX" for a workbook, whose Text is its cells as CSV
	Text     []byte
	// For JSON, Root is the list of top-level values. For XML, it is the parent of the root element. For other files it
	// is nil, and the method Table reads their content.
	Root   *Node
	Losses Losses

	// These fields configure the method Table, which reads the file as rows and columns. Fields lists the expected
	// columns, and is used only to describe the columns in Summary. Mapping renames headings. RowsMax limits the rows;
	// 0 means no limit.
	Fields  []table.Field
	Mapping table.Mapping
	RowsMax int
	Summary *table.Summary // set by Table; without a header row, it has the columns of the likeliest one

	limits     Limits
	valueCount int
	workbook   *table.Source
	// incomplete is set if rows, sheets or characters could not be read. unreadParts is the subset of Losses that
	// describes them.
	incomplete  bool
	unreadParts Losses
}

// Syntax is the format of a file.
type Syntax string

// The syntaxes.
const (
	JSON  Syntax = "json"
	XML   Syntax = "xml"
	Lines Syntax = "text"
)

// opensJSON matches the start of JSON, but not lines like "[2001:db8::1]:443" and "[template] [http] …".
var opensJSON = lazyregexp.New(`^(\{|\[\s*([\[\]{"]|$))`)

// Read reads a whole file.
func Read(r io.Reader, limits Limits) (*File, error) {
	f, err := ReadText(r, limits)
	if err == nil {
		err = f.Parse()
	}
	if err != nil {
		return nil, err
	}
	return f, nil
}

// ReadText is the first half of Read: it decompresses and decodes, but builds no tree.
func ReadText(r io.Reader, limits Limits) (*File, error) {
	raw, err := unpack(r, limits.Bytes)
	if err != nil {
		return nil, err
	}
	f := &File{Syntax: Lines, limits: limits}
	return f, f.decode(raw)
}

// Parse is the second half of Read: it builds the tree of a JSON or XML file.
func (f *File) Parse() (err error) {
	if f.workbook != nil {
		return nil // a workbook is a table, and has no tree
	}
	switch start := bytes.TrimSpace(f.Text); {
	case opensJSON.Match(start):
		f.Syntax, err = JSON, f.parseJSON()
	case bytes.HasPrefix(start, []byte("<")):
		f.Syntax, err = XML, f.parseXML()
	// A zero byte near the start indicates a binary file.
	case bytes.IndexByte(start[:min(len(start), 512)], 0) >= 0:
		err = errors.New("this is not text: save it as text, CSV or XLSX")
	}
	return err
}

// unpack reads all of r, and decompresses it if it is gzipped. It fails if the result exceeds bytesMax.
func unpack(r io.Reader, bytesMax int64) ([]byte, error) {
	size := sizeOf(r)
	buffered := bufio.NewReader(r)
	r = buffered
	magic, err := buffered.Peek(2)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if string(magic) == "\x1f\x8b" {
		r, err = gzip.NewReader(r)
		if err != nil {
			return nil, fmt.Errorf("unpacking: %w", err)
		}
		size = 0
	}
	tooLarge := fmt.Errorf("%w: more than %d MiB; export it in parts", ErrTooLarge, bytesMax>>20)
	if size > bytesMax {
		return nil, tooLarge
	}
	var raw []byte
	r = io.LimitReader(r, bytesMax+1)
	if size == 0 {
		raw, err = io.ReadAll(r)
	} else { // The size is known, so allocate the buffer once. io.ReadAll would need twice the memory.
		buf := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
		_, err = buf.ReadFrom(r)
		raw = buf.Bytes()
	}
	if int64(len(raw)) > bytesMax {
		return nil, tooLarge
	}
	return raw, err
}

// sizeOf returns the size of a file or a buffer, or 0 if it is unknown.
func sizeOf(r io.Reader) int64 {
	switch r := r.(type) {
	case interface{ Len() int }:
		return int64(r.Len())
	case fs.File:
		if info, err := r.Stat(); err == nil && info.Mode().IsRegular() {
			return info.Size()
		}
	}
	return 0
}

// decode sets f.Text and f.Encoding from the raw bytes. It renders a workbook as CSV, and converts any other text to
// UTF-8.
func (f *File) decode(raw []byte) (err error) {
	if table.IsWorkbook(raw) {
		f.workbook, err = table.Open(raw, cmp.Or(f.limits.Rows, f.limits.Values))
		if err != nil {
			return err
		}
		f.Encoding, f.Text = "XLSX", f.workbook.Text()
		return nil
	}
	if err := usertext.CheckIsText(raw); err != nil {
		return err
	}
	var invalidChars int
	f.Text, f.Encoding, invalidChars = usertext.Convert(raw)
	if invalidChars > 0 {
		f.incomplete = true
		loss := Loss{What: "characters", Why: "not valid " + f.Encoding, Count: invalidChars}
		f.Losses.add(loss)
		f.unreadParts.add(loss)
	}
	// Line ends are normalized only in plain text, not in JSON or XML.
	if start := bytes.TrimSpace(f.Text); !opensJSON.Match(start) && !bytes.HasPrefix(start, []byte("<")) {
		f.Text = usertext.NormalizeLineEnds(f.Text)
	}
	return nil
}
