package scan

import (
	"fmt"
	"strings"

	"fengsui/internal/lazyregexp"
)

// lineReader reads the printed output of a tool, one line at a time.
type lineReader interface {
	// readLine receives each line that is not blank, without its outer spaces.
	readLine(line string)
	finish()
}

// printedFormats are the tools whose output has lines of many forms. A line that matches signature identifies the tool.
var printedFormats = []struct {
	tool      string
	signature *lazyregexp.Regexp
	newReader func(*reader) lineReader
}{
	{"dddd", ddddSignature, newDdddText},
	{"kscan", kscanLine, newKscanText},
	{"fscan", fscanSignature, newFscanText},
}

// readPrintedOutput reads the text if it has one of printedFormats, and reports whether it has.
func (r *reader) readPrintedOutput(text string) bool {
	lines := r.detectPrintedFormat(text)
	if lines == nil {
		return false
	}
	lineNumber := 0
	for line := range strings.Lines(text) {
		lineNumber++
		line = strings.TrimSpace(line)
		if r.err != nil {
			break
		}
		if line != "" {
			r.location = fmt.Sprint("line ", lineNumber)
			lines.readLine(line)
		}
	}
	lines.finish()
	if !strings.HasSuffix(text, "\n") {
		r.noteMissingNewline()
	}
	return true
}

// detectPrintedFormat sets the tool by the first lines of the text, and returns its reader or nil.
func (r *reader) detectPrintedFormat(text string) lineReader {
	const maxLines, maxLineBytes = 50, 4096
	lineNumber := 0
	for line := range strings.Lines(text) {
		lineNumber++
		if lineNumber > maxLines {
			break
		}
		line = strings.TrimSpace(line[:min(len(line), maxLineBytes)])
		for _, f := range printedFormats {
			if f.signature.MatchString(line) {
				r.Tool = f.tool
				return f.newReader(r)
			}
		}
	}
	return nil
}
