package command

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"fengsui/node/infra/terminal"
)

// ErrDeclined is the answer no.
var ErrDeclined = errors.New("not confirmed; nothing was changed")

// WillPrompt tells whether Confirm would ask. Use it to skip calls that only the question needs.
func (f *Flags) WillPrompt() bool { return !f.yes && f.Env.Interactive() }

// Confirm says what will happen and asks whether to go on. With --yes, or without a terminal, it does neither and returns nil.
func (f *Flags) Confirm(format string, args ...any) error {
	if !f.WillPrompt() {
		return nil
	}
	s := f.Env.session
	defer func(json bool) { s.json = json }(s.json)
	s.json = false // the question is for a person, whoever reads the result
	for line := range strings.Lines(f.Sprintf(format, args...)) {
		f.Notef("%s\n", terminal.Clean(strings.TrimSuffix(line, "\n")))
	}
	f.Notef("Continue? [y/N] ")
	answer := make(chan string, 1)
	go func() { answer <- readLine(f.Env.Stdin) }() // a read cannot be interrupted; it ends with the process
	select {
	case <-s.done:
		f.Notef("\n")
		return context.Canceled
	case line := <-answer:
		if !slices.Contains([]string{"y", "yes", "是", "ｙ"}, strings.ToLower(strings.TrimSpace(line))) {
			return ErrDeclined
		}
		return nil
	}
}

// readLine takes nothing beyond the line, which may be the answer to a later question. An unfinished line is no answer.
func readLine(r io.Reader) string {
	const bytesMax = 4096
	var line []byte
	for b := make([]byte, 1); len(line) < bytesMax; line = append(line, b[0]) {
		if _, err := io.ReadFull(r, b); err != nil {
			break
		}
		if b[0] == '\n' {
			return string(line)
		}
	}
	return ""
}
