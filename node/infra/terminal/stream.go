package terminal

import (
	"io"
	"os"

	"golang.org/x/term"

	"fengsui/node/infra/i18n"
)

// Stream is a writer that knows the user's language and whether it writes to a terminal. Tables and progress lines
// written to a Stream are translated.
type Stream interface {
	io.Writer
	Unwrap() io.Writer
	IsTerminal() bool
	Printer() i18n.Printer
	EmptyTable() // called when a table has no rows
}

// Word is a table cell that holds one of the program's own words, and so is translated.
type Word string

// PrinterOf returns the translator for the language of w.
func PrinterOf(w io.Writer) i18n.Printer {
	if s, ok := w.(Stream); ok {
		return s.Printer()
	}
	return i18n.Printer{}
}

// Unwrap returns the writer underneath a Stream. Use it for a child process to inherit, and for colours and cursor
// movements, which a Stream escapes.
func Unwrap(w io.Writer) io.Writer {
	if s, ok := w.(Stream); ok {
		return Unwrap(s.Unwrap())
	}
	return w
}

// IsTerminal reports whether w writes to a terminal.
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
