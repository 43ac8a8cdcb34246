package command

import (
	"io"
	"sync"
	"unicode/utf8"

	"fengsui/analyze/document/usertext"
)

// escapingWriter escapes control characters, so that no text can drive the terminal, whichever command prints it.
// The program's own colours and cursor movements go to the writer that terminal.Unwrap returns.
type escapingWriter struct {
	out io.Writer

	mu      sync.Mutex
	pending []byte // at most 3 bytes at the end of the last write, whose meaning depends on the next byte
}

func (w *escapingWriter) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	text := string(w.pending) + string(p)
	end := completePrefixLength(text)
	w.pending = append(w.pending[:0], text[end:]...)
	if _, err := io.WriteString(w.out, usertext.EscapeControls(text[:end])); err != nil {
		return 0, err
	}
	return len(p), nil
}

// flush writes the bytes that were held back. It does nothing on a nil writer.
func (w *escapingWriter) flush() error {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.pending) == 0 {
		return nil
	}
	_, err := io.WriteString(w.out, usertext.EscapeControls(string(w.pending)))
	w.pending = nil
	return err
}

// completePrefixLength returns the length of text without a final CR or an unfinished UTF-8 sequence.
func completePrefixLength(text string) int {
	if text != "" && text[len(text)-1] == '\r' {
		return len(text) - 1
	}
	for i := len(text) - 1; i >= 0 && i > len(text)-utf8.UTFMax; i-- {
		if utf8.RuneStart(text[i]) && !utf8.FullRuneInString(text[i:]) {
			return i
		}
	}
	return len(text)
}
