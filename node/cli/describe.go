package cli

import (
	"context"
	"errors"
	"flag"
	"io"
	"reflect"
	"runtime"
	"strings"
)

// helpAsked is flag.ErrHelp with the flags that the command has declared.
type helpAsked struct{ declared *flag.FlagSet }

func (helpAsked) Error() string { return flag.ErrHelp.Error() }
func (helpAsked) Unwrap() error { return flag.ErrHelp }

// Description is what scripts can rely on of one command.
type Description struct {
	Name  string
	Flags []*flag.Flag // none where another package reads them
	File  string       // where the function that runs it begins
	Line  int
}

// Describe lists the commands with the flags that they really take, hidden aliases included.
func Describe(ctx context.Context) []Description {
	var all []Description
	for _, c := range commands() {
		d := Description{Name: c.name}
		run := runtime.FuncForPC(reflect.ValueOf(c.run).Pointer())
		d.File, d.Line = run.FileLine(run.Entry())
		var asked helpAsked
		err := c.run(ctx, Env{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard}, []string{"--help"})
		if errors.As(err, &asked) {
			asked.declared.VisitAll(func(f *flag.Flag) { d.Flags = append(d.Flags, f) })
		}
		all = append(all, d)
	}
	return all
}
