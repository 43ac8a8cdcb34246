package cli

import (
	"context"
	"errors"
	"flag"
	"io"
	"maps"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"fengsui/node/config"
	"fengsui/node/module/command"
)

// Description is the part of a command's interface that scripts can rely on.
type Description struct {
	Name      string       // as help lists it
	Spellings []string     // every name that invokes it
	Flags     []*flag.Flag // nil if another package parses the flags
	File      string       // source file of its Run function
	Line      int
}

// Describe lists the commands with the flags that they actually accept.
func Describe(ctx context.Context) []Description {
	var all []Description
	for _, c := range allCommands() {
		if c.Hidden {
			continue
		}
		d := Description{Name: c.Name, Spellings: append(shortFormsOf(c.Name), c.Name)}
		run := runtime.FuncForPC(reflect.ValueOf(c.Run).Pointer())
		d.File, d.Line = run.FileLine(run.Entry())
		if f := declaredFlags(ctx, c, nil); f != nil {
			f.VisitAll(func(f *flag.Flag) { d.Flags = append(d.Flags, f) })
		}
		all = append(all, d)
	}
	return all
}

// declaredFlags returns a command's flags by running it with --help, which stops it once it has declared them. It
// returns nil if another package parses the flags.
func declaredFlags(ctx context.Context, c command.Command, environ []string) *command.Flags {
	silentEnv := command.Env{
		Stdin:   strings.NewReader(""),
		Stdout:  io.Discard,
		Stderr:  io.Discard,
		Environ: environ,
	}
	err := c.Run(ctx, silentEnv, []string{"--help"})
	var helpRequest command.HelpRequest
	if errors.As(err, &helpRequest) {
		return helpRequest.Flags
	}
	return nil
}

// HelpSection is a part of the help: a task, a noun (the first word of commands), a command or a topic.
type HelpSection struct {
	Title, Summary string
	Text           string // formatted as by `fengsui help`
	Sections       []HelpSection
}

// Help returns the complete help in one language: the tasks with their nouns and commands, and the topics that all
// commands share.
func Help(ctx context.Context, lang string) (tasks, shared []HelpSection) {
	all := commands()
	for _, g := range nounGroups {
		task := HelpSection{Title: g.title.In(lang)}
		for _, n := range g.nouns {
			nounSection := HelpSection{Title: n.name, Summary: n.in(lang)}
			for _, c := range all {
				if strings.HasPrefix(c.Name+" ", n.name+" ") {
					nounSection.Sections = append(nounSection.Sections, HelpSection{
						Title:   c.Name,
						Summary: summaryIn(c, lang),
						Text:    fullHelp(ctx, c, lang),
					})
				}
			}
			task.Sections = append(task.Sections, nounSection)
		}
		tasks = append(tasks, task)
	}
	for _, name := range slices.Sorted(maps.Keys(topics)) {
		shared = append(shared, HelpSection{Title: "help " + name, Text: topicIn(name, lang)})
	}
	return tasks, shared
}

// fullHelp returns a command's --help output without the first line, which is its summary.
func fullHelp(ctx context.Context, c command.Command, lang string) string {
	// Begin prepares the Env for running the named command.
	e := command.Env{
		Stdin:   strings.NewReader(""),
		Stdout:  io.Discard,
		Stderr:  io.Discard,
		Environ: []string{config.EnvLanguage + "=" + lang},
	}.Begin(ctx, c.Name)
	_, text, _ := strings.Cut(commandHelp(e, c), "\n\n")
	// A command answers --help with a HelpRequest error, whose More is extra text to print after the help.
	var helpRequest command.HelpRequest
	if errors.As(c.Run(ctx, e, []string{"--help"}), &helpRequest) && helpRequest.More != "" {
		text += "\n" + helpRequest.More
	}
	return text
}
