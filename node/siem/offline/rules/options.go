package rules

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/infra/terminal/localize"
	"fengsui/node/siem/offline/detect"
)

// Exit codes.
const (
	exitDone   = 0
	exitFailed = 1
	exitUsage  = 2
)

// flags holds the flags common to the commands check, explain and profile.
type flags struct {
	*flag.FlagSet
	rules                detect.List
	pcaps                detect.List
	json                 bool
	vars                 detect.Pairs
	varsFile             string
	home, external       string
	thresholds           string
	categories           string      // path of the IP reputation categories
	reputation           detect.List // paths of lists that score addresses in those categories
	checksums, midstream bool
	async                bool
	args                 []string
}

func newFlags() *flags {
	f := &flags{FlagSet: flag.NewFlagSet("", flag.ContinueOnError), vars: detect.Pairs{}}
	f.SetOutput(io.Discard)
	f.Usage = func() {}
	f.Var(&f.rules, "rules", "")
	f.BoolVar(&f.json, "json", false, "")
	f.Var(f.vars, "var", "")
	f.StringVar(&f.varsFile, "vars", "", "")
	f.StringVar(&f.home, "home-net", "", "")
	f.StringVar(&f.external, "external-net", "!$HOME_NET", "")
	uservalue.SetKind(f.FlagSet, uservalue.RuleNetworks, "home-net", "external-net")
	f.StringVar(&f.thresholds, "threshold-file", "", "")
	f.StringVar(&f.categories, "reputation-categories", "", "")
	f.Var(&f.reputation, "reputation", "")
	return f
}

// withTraffic adds the flags that select captures and control how they are read.
func (f *flags) withTraffic() *flags {
	f.Var(&f.pcaps, "pcap", "")
	f.BoolVar(&f.checksums, "checksum-validation", true, "")
	f.BoolVar(&f.midstream, "midstream", false, "")
	f.BoolVar(&f.async, "async-oneside", false, "")
	return f
}

// parse parses args. Flags may appear before, between and after the positional arguments.
func (f *flags) parse(args []string) error {
	for len(args) > 0 {
		if err := f.Parse(args); err != nil {
			if errors.Is(err, flag.ErrHelp) {
				return err
			}
			return errors.New(strings.Replace(err.Error(), "flag provided but not defined: ", "unknown flag -", 1))
		}
		rest := f.Args()
		if len(rest) == 0 {
			break
		}
		f.args = append(f.args, rest[0])
		args = rest[1:]
	}
	return nil
}

// files returns the rule files with their variables.
func (f *flags) files(names []string) (*detect.RuleFiles, error) {
	vars := map[string]string{}
	if f.varsFile != "" {
		var err error
		vars, err = detect.ReadVars(f.varsFile)
		if err != nil {
			return nil, err
		}
	}
	maps.Copy(vars, f.vars)
	return &detect.RuleFiles{
		Files:       names,
		HomeNet:     f.home,
		ExternalNet: f.external,
		Vars:        vars,
		Thresholds:  f.thresholds,
		Categories:  f.categories,
		Reputation:  f.reputation,
	}, nil
}

// usageError ends a command with exit code 2.
type usageError struct{ error }

func usagef(format string, args ...any) error { return usageError{fmt.Errorf(format, args...)} }

// exitCode prints a command's error, if any, and returns its exit code.
func exitCode(name string, stderr io.Writer, err error) int {
	var usage usageError
	switch {
	case err == nil:
		return exitDone
	case errors.As(err, &usage):
		localize.Fprintf(stderr, "fengsui rules %s: %v; see `fengsui help rules %s`\n", name, err, name)
		return exitUsage
	}
	localize.Fprintf(stderr, "fengsui rules %s: %v\n", name, err)
	return exitFailed
}
