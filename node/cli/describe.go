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
	var helpRequest command.HelpAsked
	if errors.As(c.Run(ctx, command.Env{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard, Environ: environ}, []string{"--help"}), &helpRequest) {
		return helpRequest.Flags
	}
	return nil
}

// HelpSection is a task, a first word, a command or a topic of the help.
type HelpSection struct {
	Title, Summary string
	Text           string // as `fengsui help` lays it out
	Sections       []HelpSection
}

// Help returns the whole help in one language: the tasks with their first words and commands, and the topics that all commands share.
func Help(ctx context.Context, lang string) (tasks, shared []HelpSection) {
	all := commands()
	for _, g := range nounGroups {
		task := HelpSection{Title: g.title.In(lang)}
		for _, n := range g.nouns {
			word := HelpSection{Title: n.name, Summary: n.in(lang)}
			for _, c := range all {
				if strings.HasPrefix(c.Name+" ", n.name+" ") {
					word.Sections = append(word.Sections, HelpSection{Title: c.Name, Summary: summaryIn(c, lang), Text: fullHelp(ctx, c, lang)})
				}
			}
			task.Sections = append(task.Sections, word)
		}
		tasks = append(tasks, task)
	}
	for _, name := range slices.Sorted(maps.Keys(topics)) {
		shared = append(shared, HelpSection{Title: "help " + name, Text: topicIn(name, lang)})
	}
	return tasks, shared
}

// fullHelp is what a command prints for --help, without the first line, which is its summary.
func fullHelp(ctx context.Context, c command.Command, lang string) string {
	e := command.Env{Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: io.Discard, Environ: []string{config.EnvLanguage + "=" + lang}}.Begin(ctx, c.Name)
	_, text, _ := strings.Cut(commandHelp(e, c), "\n\n")
	var helpRequest command.HelpAsked
	if errors.As(c.Run(ctx, e, []string{"--help"}), &helpRequest) && helpRequest.More != "" {
		text += "\n" + helpRequest.More
	}
	return text
}
