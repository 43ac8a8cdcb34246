// Package localize writes in the language of a terminal.Stream, for code that receives only an io.Writer.
package localize

import (
	"io"

	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
)

// T translates a fixed text into the language of w.
func T(w io.Writer, text string) string { return terminal.PrinterOf(w).T(text) }

// Message translates an already formatted message into the language of w.
func Message(w io.Writer, text string) string { return terminal.PrinterOf(w).Message(text) }

// Sprintf translates the format, and the arguments that are errors, into the language of w.
func Sprintf(w io.Writer, format string, args ...any) string {
	return terminal.PrinterOf(w).Sprintf(format, args...)
}

// Fprintf writes the result of Sprintf to w. It ignores a write error, which either appears when w is flushed or cannot
// be reported anywhere.
func Fprintf(w io.Writer, format string, args ...any) {
	_, _ = io.WriteString(w, Sprintf(w, format, args...))
}

// WithLanguageOf returns w, typically a buffer or lock in front of out, with the language of out.
func WithLanguageOf(out, w io.Writer) io.Writer { return stream{w, terminal.PrinterOf(out)} }

// WithContext returns w with another translation context (msgctxt), for texts that several commands share.
func WithContext(w io.Writer, context string) io.Writer {
	return stream{w, i18n.Printer{Language: terminal.PrinterOf(w).Language, Context: context}}
}

type stream struct {
	io.Writer
	printer i18n.Printer
}

func (s stream) Unwrap() io.Writer     { return s.Writer }
func (s stream) IsTerminal() bool      { return terminal.IsTerminal(s.Writer) }
func (s stream) Printer() i18n.Printer { return s.printer }

func (s stream) EmptyTable() {
	if inner, ok := s.Writer.(terminal.Stream); ok {
		inner.EmptyTable()
	}
}
