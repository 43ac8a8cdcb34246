package command

import (
	"context"
	"errors"
	"flag"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
)

// declareCommon adds the flags common to all commands, except those that this command has declared itself. It marks
// them in skipInVisit, so that Visit reports only the command's own flags.
func (f *Flags) declareCommon() {
	addIfMissing := func(name string, declare func()) {
		if f.Lookup(name) == nil {
			declare()
			f.skipInVisit[name] = true
		}
	}
	addIfMissing("lang", func() { f.Func("lang", "zh or en", f.Env.setLanguage) })
	addIfMissing("yes", func() { f.BoolVar(&f.yes, "yes", false, "do not ask for confirmation") })
	for _, name := range []string{"output", "o"} {
		addIfMissing(name, func() { f.Func(name, "table, json, jsonl or csv", f.setFormat) })
	}
}

func (e Env) setLanguage(name string) error {
	language, ok := i18n.Parse(name)
	if !ok {
		return errors.New("want zh or en")
	}
	e.session.language = language
	return nil
}

func (f *Flags) setFormat(name string) error {
	if !slices.Contains(Formats, name) {
		return errors.New("want table, json, jsonl or csv")
	}
	f.format = name
	return nil
}

// applyFormat sets up the output format. -o takes precedence over --json. Commands print only tables or JSON, so a
// converter turns their JSON into the format that -o names.
func (f *Flags) applyFormat() {
	s := f.Env.session
	if f.format != "" {
		*f.JSON = f.format != FormatTable
	}
	s.json = *f.JSON
	s.converter = nil
	if s.json && f.format != "" {
		s.converter = &formatConverter{
			out:    terminal.Unwrap(f.Env.Stdout),
			format: f.format,
			// The shape indicates whether the output is a list or a stream, and which JSON member holds the rows.
			shape:      &s.shape,
			toTerminal: terminal.IsTerminal(f.Env.Stdout),
		}
		// s.stdout escapes control characters, and is set only on a terminal. Otherwise the converter writes to the raw
		// output, which Unwrap returns.
		if s.stdout != nil {
			s.converter.out = s.stdout
		}
	}
}

// detectStreaming marks the output as a stream, which continues until the command is interrupted, if the user gave one
// of the flags that the command passed to [Flags.Stream]. It rejects CSV for a stream.
func (f *Flags) detectStreaming() error {
	shape := &f.Env.session.shape
	f.Visit(func(given *flag.Flag) {
		if slices.Contains(f.streamFlags, given.Name) && given.Value.String() != "false" {
			shape.stream = true
		}
	})
	if shape.stream && f.format == FormatCSV {
		return Usagef("-o csv cannot be used with streaming output: use -o jsonl")
	}
	return nil
}

// SplitFlag splits an argument as package flag does. name is "" if the argument is not a flag.
func SplitFlag(arg string) (name, value string, hasValue bool) {
	if !strings.HasPrefix(arg, "-") {
		return "", "", false
	}
	return strings.Cut(strings.TrimPrefix(arg[1:], "-"), "=")
}

// IsBoolFlag reports whether a flag takes no value.
func IsBoolFlag(f *flag.Flag) bool {
	b, ok := f.Value.(interface{ IsBoolFlag() bool })
	return ok && b.IsBoolFlag()
}

// applyEarlyFlags runs before the flags are parsed. It applies --lang and -o at once, so that they also govern the
// message for an error in an earlier flag.
func (f *Flags) applyEarlyFlags(args []string) {
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		name, value, hasValue := SplitFlag(args[i])
		declared := f.Lookup(name)
		if declared == nil || IsBoolFlag(declared) {
			continue
		}
		if !hasValue && i+1 < len(args) {
			value = args[i+1]
		}
		switch { // errors are ignored here, because parsing reports them later
		case name == "lang":
			_ = f.Env.setLanguage(value)
		// Apply -o only if it is the common flag, which declareCommon marks in skipInVisit. A command's own flag of
		// that name is left alone.
		case (name == "o" || name == "output") && f.skipInVisit[name]:
			_ = f.setFormat(value)
		}
		if !hasValue {
			i++ // the next argument was this flag's value
		}
	}
}

// flagError converts an error of package flag to a help request or a usage error.
func (f *Flags) flagError(err error) error {
	if errors.Is(err, flag.ErrHelp) {
		return HelpRequest{Flags: f}
	}
	name, isUnknownFlag := strings.CutPrefix(err.Error(), "flag provided but not defined: -")
	if !isUnknownFlag {
		return Usagef("%s", err)
	}
	// Suggest a similar flag. One-letter flags are not suggested, and very short input gets no suggestion.
	var names []string
	f.VisitAll(func(known *flag.Flag) {
		if len(known.Name) > 1 {
			names = append(names, known.Name)
		}
	})
	if near := config.Nearest(name, names); near != "" && len(name) > 2 {
		return Usagef("unknown flag --%s; did you mean --%s?", name, near)
	}
	return Usagef("unknown flag --%s", name)
}

// CommonFlags handles the common flags for a command whose own flags are parsed by another package. It removes --lang
// and -o from args, and adds --json if the -o format needs it. streaming means that the command prints until it is
// interrupted.
func CommonFlags(e Env, args []string, streaming bool) ([]string, error) {
	var common, rest []string
	for i := 0; i < len(args); i++ {
		if args[i] == "--" {
			rest = append(rest, args[i:]...)
			break
		}
		name, _, hasValue := SplitFlag(args[i])
		switch {
		case name == "json":
			common = append(common, args[i])
		case name != "lang" && name != "o" && name != "output":
			rest = append(rest, args[i])
		// The value is attached with "=", or is missing, which parsing reports below.
		case hasValue || i+1 == len(args):
			common = append(common, args[i])
		default:
			// The flag's value is the next argument.
			common = append(common, args[i], args[i+1])
			i++
		}
	}
	f := NewFlags(e)
	f.Rows("") // each printed object is one row
	if streaming {
		f.Stream()
	}
	err := f.ParseArgs(common, 0, 0, "") // no positional arguments
	if *f.JSON {
		rest = append([]string{"--json"}, rest...)
	}
	return rest, err
}

// Visit calls fn for each of the command's own flags that was given.
func (f *Flags) Visit(fn func(*flag.Flag)) {
	f.FlagSet.Visit(func(given *flag.Flag) {
		if !f.skipInVisit[given.Name] {
			fn(given)
		}
	})
}

// Completer returns the candidates for shell completion. args are the arguments before the one being typed.
type Completer func(ctx context.Context, c *api.Client, args []string) ([]string, error)

// Complete registers a completer for a placeholder of Command.Args, such as "NAME", or for a flag, such as "--channel".
func (f *Flags) Complete(name string, c Completer) { f.completers[name] = c }

// Completer returns the completer that Complete registered for name, or nil.
func (f *Flags) Completer(name string) Completer { return f.completers[name] }

// TargetsNode reports whether the command has the flags that select a node, which ForNode adds.
func (f *Flags) TargetsNode() bool { return f.dataDir != nil }
