package command

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/i18n"
)

// DefaultDataDir is the data directory of a node installed from a package.
const DefaultDataDir = "/var/lib/fengsui"

// Flags parses one command's flags. Unlike package flag, it also accepts flags after positional arguments, which it
// collects in Args.
type Flags struct {
	*flag.FlagSet
	JSON *bool
	Env  Env
	Args []string

	dataDir, Config, server *string // set only for commands that call a node

	format string // value of -o
	yes    bool   // value of --yes, which skips confirmation prompts
	// streamFlags names the flags that make the command print until it is interrupted.
	streamFlags []string
	skipInVisit map[string]bool // common flags, which Flags.Visit leaves out
	completers  map[string]Completer
}

// NewFlags returns the flags that every command has.
func NewFlags(e Env) *Flags {
	fs := flag.NewFlagSet("", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	fs.Usage = func() {}
	// The session holds the state that all copies of the command's Env share, such as the language and output format.
	if e.session == nil {
		e.session = &session{language: i18n.English}
	}
	f := &Flags{
		FlagSet:     fs,
		Env:         e,
		skipInVisit: map[string]bool{},
		completers:  map[string]Completer{},
	}
	f.JSON = fs.Bool("json", false, "one JSON object a line instead of tables")
	return f
}

// ForNode adds the flags that select the target node.
func (f *Flags) ForNode() *Flags {
	f.dataDir = f.String("data", "", "data directory of the node to ask (FENGSUI_DATA)")
	f.Config = f.String("config", "", "configuration file of the node to ask (FENGSUI_CONFIG)")
	f.server = f.String("server", "", "https://host:port of a node on another machine (FENGSUI_SERVER)")
	return f
}

// ParseArgs parses args and checks the number of positional arguments. A negative maxArgs means no limit. expectedArgs
// describes the positional arguments for the error message, and is empty for a command that takes none.
func (f *Flags) ParseArgs(args []string, minArgs, maxArgs int, expectedArgs string) error {
	f.declareCommon() // adds --lang, --yes and -o (--output)
	// Set up the output format from -o and --json, even if parsing fails.
	defer f.applyFormat()
	// Apply --lang and -o first, so that they also govern the message for an error in an earlier flag. This call also
	// rewrites --wait without a value, which package flag cannot parse.
	f.applyEarlyFlags(args)
	// Package flag stops at the first positional argument, so collect that argument and parse again. Everything after
	// "--" is positional.
	for len(args) > 0 {
		if err := f.FlagSet.Parse(args); err != nil {
			return f.flagError(err)
		}
		rest := f.FlagSet.Args()
		if len(rest) == 0 {
			break
		}
		if consumed := len(args) - len(rest); consumed > 0 && args[consumed-1] == "--" {
			f.Args = append(f.Args, rest...)
			break
		}
		f.Args = append(f.Args, rest[0])
		args = rest[1:]
	}
	tooMany := maxArgs >= 0 && len(f.Args) > maxArgs
	switch {
	case tooMany && expectedArgs == "":
		return Usagef("unexpected argument %q", f.Args[maxArgs])
	case tooMany:
		return Usagef("unexpected argument %q: want %s", f.Args[maxArgs], expectedArgs)
	case len(f.Args) < minArgs:
		return Usagef("want %s", expectedArgs)
	}
	if err := uservalue.CheckRangeEnd(f.typedText("since"), f.typedText("until"), time.Now()); err != nil {
		return Usagef("--until: %v", err)
	}
	// Mark the output as a stream if one of streamFlags was given. This fails for CSV, which cannot be streamed.
	return f.detectStreaming()
}

// DataDir returns the data directory of the target node. It tries --data, --config, the environment and DefaultDataDir,
// in that order.
func (f *Flags) DataDir() (string, error) {
	switch url, err := f.remoteNode(); {
	case err != nil:
		return "", err
	case url != "":
		return "", Usagef("this works on the files of a node, not on %s: run it on that machine, or give --data", url)
	case *f.dataDir != "":
		return *f.dataDir, nil
	case *f.Config != "":
		return f.dataDirFromConfig(*f.Config)
	case f.Env.Getenv("FENGSUI_DATA") != "":
		return f.Env.Getenv("FENGSUI_DATA"), nil
	case f.Env.Getenv(config.EnvConfig) != "":
		return f.dataDirFromConfig(f.Env.Getenv(config.EnvConfig))
	}
	return DefaultDataDir, nil
}

func (f *Flags) dataDirFromConfig(path string) (string, error) {
	c, err := config.Load(path, config.Overrides{}, f.Env.Transports)
	if err != nil {
		return "", err
	}
	return c.Data, nil
}

// Client returns a client for the target node.
func (f *Flags) Client() (*api.Client, error) {
	if f.Env.TestClient != nil {
		return f.Env.TestClient, nil
	}
	if url, _ := f.remoteNode(); url != "" { // on an error, url is empty and DataDir below returns that error
		return remoteClient(f.Env, url)
	}
	dir, err := f.DataDir()
	if err != nil {
		return nil, err
	}
	return api.NewClient(filepath.Join(dir, api.SocketName)), nil
}

// List is a flag that may be given more than once, or hold several values separated by commas.
type List []string

func (l *List) String() string { return strings.Join(*l, ",") }

func (l *List) Set(s string) error {
	for _, item := range strings.Split(s, ",") {
		item = strings.TrimSpace(item)
		if item == "" {
			return errors.New("is empty")
		}
		*l = append(*l, item)
	}
	return nil
}

// ReadInput reads a named file, or standard input for "-", up to a limit.
func ReadInput(e Env, name string, bytesMax int64) ([]byte, error) {
	in := e.Stdin
	if name != "-" {
		file, err := os.Open(name)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", name, errors.Unwrap(err))
		}
		defer func() { _ = file.Close() }() // the file is read-only
		in = file
	}
	b, err := io.ReadAll(io.LimitReader(in, bytesMax+1))
	if pathErr, ok := errors.AsType[*os.PathError](err); ok {
		err = pathErr.Err // It would repeat the name.
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if int64(len(b)) > bytesMax {
		return nil, fmt.Errorf("read %s: larger than %d MiB", name, bytesMax>>20)
	}
	return b, nil
}

// ApplyGivenFlags copies the flags that the user gave into variables. fields maps a flag's name to its variable, which
// is a *string, a *bool or a *[]string. The variables of the other flags keep their values.
func ApplyGivenFlags(f *Flags, fields map[string]any) {
	f.Visit(func(given *flag.Flag) {
		value := given.Value.String()
		switch field := fields[given.Name].(type) {
		case *string:
			*field = value
		case *bool:
			*field = value == "true"
		case *[]string:
			*field = strings.Fields(strings.ReplaceAll(value, ",", " "))
		}
	})
}

// PassphraseFlag declares the flag for a key's passphrase file, and returns a function that reads the passphrase.
func PassphraseFlag(f *Flags) func() ([]byte, error) {
	c := &config.Config{}
	f.StringVar(&c.PassphraseFile, "passphrase-file", "", "file with the passphrase of the key")
	return c.Passphrase
}

// YesNo returns "yes" or "no" as a translatable Word.
func YesNo(b bool) Word {
	if b {
		return "yes"
	}
	return "no"
}

// IsDir reports whether path is a directory.
func IsDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
