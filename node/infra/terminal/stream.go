package terminal

import (
	"io"
	"os"

	"golang.org/x/term"

	"fengsui/node/infra/i18n"
)

// Stream is a writer that knows its reader. Tables and progress lines written to one are translated.
type Stream interface {
	io.Writer
	Unwrap() io.Writer
	IsTerminal() bool
	Printer() i18n.Printer
	EmptyTable() // a table had no rows
}

// Word is a cell of a table that is the program's own word, and so is translated.
type Word string

// PrinterOf returns the translator for the reader of w.
func PrinterOf(w io.Writer) i18n.Printer {
	if s, ok := w.(Stream); ok {
		return s.Printer()
	}
	return i18n.Printer{}
}

// Unwrap returns what a Stream writes to, for a child process to inherit, and for colours and cursor movements, which a Stream escapes.
func Unwrap(w io.Writer) io.Writer {
	if s, ok := w.(Stream); ok {
		return Unwrap(s.Unwrap())
	}
	return w
}

// IsTerminal tells whether w writes to a terminal.
func IsTerminal(w io.Writer) bool {
	if s, ok := w.(Stream); ok {
		return s.IsTerminal()
	}
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// Columns is the width of the terminal behind w, or fallback where there is none.
func Columns(w io.Writer, fallback int) int {
	f, ok := Unwrap(w).(*os.File)
	if !ok {
		return fallback
	}
	n, _, err := term.GetSize(int(f.Fd()))
	if err != nil || n <= 0 {
		return fallback
	}
	return n
}
