package cli

import (
	"context"
	"errors"
	"flag"
	"io"
	"reflect"
	"runtime"
	"strings"

	"fengsui/node/module/command"
)

// Description is what scripts can rely on of one command.
type Description struct {
	Name      string       // as its source has it
	Spellings []string     // every name that calls it
	Flags     []*flag.Flag // none where another package reads them
	File      string       // where the function that runs it begins
	Line      int
}

// Describe lists the commands with the flags that they really take, hidden aliases included.
func Describe(ctx context.Context) []Description {
	var all []Description
	for _, c := range allCommands() {
		if c.Hidden {
			continue
		}
		d := Description{Name: c.Name, Spellings: spellings(listedName(c.Name))}
		run := runtime.FuncForPC(reflect.ValueOf(c.Run).Pointer())
		d.File, d.Line = run.FileLine(run.Entry())
		if f := declaredFlags(ctx, c, nil); f != nil {
			f.VisitAll(func(f *flag.Flag) { d.Flags = append(d.Flags, f) })
		}
		all = append(all, d)
	}
	return all
}

// declaredFlags asks a command for its help, which stops it once it has declared its flags. It returns nil where another package reads them.
func declaredFlags(ctx context.Context, c command.Command, environ []string) *command.Flags {
	var asked command.HelpAsked
	if errors.As(c.Run(ctx, command.Env{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard, Environ: environ}, []string{"--help"}), &asked) {
		return asked.Flags
	}
	return nil
}
