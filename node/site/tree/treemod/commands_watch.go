package treemod

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"time"

	"fengsui/federation/task"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

// Watch prints the output of show whenever it changes, until ctx ends. Only a failure of the first call ends it early.
func Watch(ctx context.Context, f *command.Flags, interval time.Duration, show func(io.Writer) error) error {
	e, clearScreen := f.Env, ""
	if terminal.IsTerminal(e.Stdout) && !*f.JSON {
		// This escape sequence moves the cursor to the top left and clears the screen.
		clearScreen = "\x1b[H\x1b[2J"
	}
	// Render a page at every interval. lastPage is the one on display, and is empty until the first has been printed.
	for lastPage := ""; ctx.Err() == nil; task.Sleep(ctx, interval) {
		var page bytes.Buffer
		dst := e.Stdout
		if err := show(e.TranslatingWriter(&page)); err != nil && lastPage == "" {
			return err
		} else if err != nil { // show a later error in place of the page, because the node may only be restarting
			dst = e.Stderr
			fmt.Fprintln(&page, e.Message(err.Error()))
		}
		if page.String() != lastPage && ctx.Err() == nil {
			lastPage = page.String()
			// The escape sequence goes directly to the underlying terminal.
			if _, err := io.WriteString(terminal.Unwrap(dst), clearScreen); err != nil {
				return err
			}
			if _, err := io.WriteString(dst, lastPage); err != nil {
				return err
			}
		}
	}
	return nil
}
