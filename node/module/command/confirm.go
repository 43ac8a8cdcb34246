package command

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"fengsui/node/infra/terminal"
)

// ErrDeclined means that the user did not confirm.
var ErrDeclined = errors.New("not confirmed; nothing was changed")

// WillPrompt reports whether Confirm would prompt the user. Use it to skip calls that only the prompt needs.
func (f *Flags) WillPrompt() bool { return !f.yes && f.Env.Interactive() }

// Confirm prints a description of the action and asks whether to continue. With --yes, or without a terminal, it does
// neither and returns nil.
func (f *Flags) Confirm(format string, args ...any) error {
	if !f.WillPrompt() {
		return nil
	}
	s := f.Env.session
	// JSON output turns translation off, but the prompt is for a person even if the output is for a program.
	wasJSON := s.json
	defer func() { s.json = wasJSON }()
	s.json = false
	for line := range strings.Lines(f.Sprintf(format, args...)) {
		f.Notef("%s\n", terminal.Clean(strings.TrimSuffix(line, "\n")))
	}
	f.Notef("Continue? [y/N] ")
	isConfirmed, err := f.readAnswer(false)
	if err == nil && !isConfirmed {
		return ErrDeclined
	}
	return err
}

// Offer asks whether to take an optional step. An unclear answer means byDefault. With --yes, or without a terminal, it
// asks nothing and returns false, so that a script does only what it says.
func (f *Flags) Offer(byDefault bool, format string, args ...any) (isAccepted bool, _ error) {
	if !f.WillPrompt() {
		return false, nil
	}
	s := f.Env.session
	wasJSON := s.json
	defer func() { s.json = wasJSON }()
	s.json = false
	choices := " [y/N] "
	if byDefault {
		choices = " [Y/n] "
	}
	f.Notef("%s", terminal.Clean(f.Sprintf(format, args...))+choices)
	return f.readAnswer(byDefault)
}

func (f *Flags) readAnswer(byDefault bool) (isYes bool, _ error) {
	answer := make(chan string, 1)
	go func() { answer <- readLine(f.Env.Stdin) }() // a read cannot be interrupted; it ends with the process
	select {
	case <-f.Env.session.done:
		f.Notef("\n")
		return false, context.Canceled
	case line := <-answer:
		line = strings.ToLower(strings.TrimSpace(line))
		if byDefault {
			return !slices.Contains([]string{"n", "no", "否", "ｎ"}, line), nil
		}
		return slices.Contains([]string{"y", "yes", "是", "ｙ"}, line), nil
	}
}

// readLine reads one line without reading ahead, because further input may answer a later prompt. It returns "" for an
// unterminated line.
func readLine(r io.Reader) string {
	const bytesMax = 4096
	var line []byte
	b := make([]byte, 1)
	for len(line) < bytesMax {
		if _, err := io.ReadFull(r, b); err != nil {
			break
		}
		if b[0] == '\n' {
			return string(line)
		}
		line = append(line, b[0])
	}
	return ""
}
