// Package localize writes in the language of a terminal.Stream's reader, for code that is handed only a writer.
package localize

import (
	"io"

	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
)

// T translates a fixed text for the reader of w.
func T(w io.Writer, text string) string { return terminal.PrinterOf(w).T(text) }

// Message translates a finished message for the reader of w.
func Message(w io.Writer, text string) string { return terminal.PrinterOf(w).Message(text) }

// Sprintf translates the format, and the arguments that are errors, for the reader of w.
func Sprintf(w io.Writer, format string, args ...any) string {
	return terminal.PrinterOf(w).Sprintf(format, args...)
}

// Fprintf writes what Sprintf returns. A failed write shows when w is flushed, or has nobody to be told to.
func Fprintf(w io.Writer, format string, args ...any) {
	_, _ = io.WriteString(w, Sprintf(w, format, args...))
}

// WithLanguageOf returns w, a buffer or lock in front of out, with the reader of out.
func WithLanguageOf(out, w io.Writer) io.Writer { return stream{w, terminal.PrinterOf(out)} }

// WithContext returns w with another msgctxt, for texts that several commands share.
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
