package detect

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/builtin/signatures"
	"fengsui/analyze/override"
	"fengsui/analyze/signature"
	"fengsui/node/infra/terminal/localize"
)

// RuleFiles names the rule files to load, with their variables and supporting files. Zero fields keep the defaults of
// package signature.
type RuleFiles struct {
	Files       []string // rule files, folders of *.rules, archives of them, classification.config
	HomeNet     string
	ExternalNet string
	Vars        map[string]string
	Thresholds  string   // path of a threshold.config
	Categories  string   // path of iprep categories
	Reputation  []string // paths of iprep lists, which give addresses a score in those categories
	State       string   // folder of data sets that persist between runs
}

// Read reads the rules and their supporting files. names holds the numbers that an earlier rule set gave to its flowbit
// names. Reusing them keeps the state of flows valid when the rules are replaced. nil starts afresh.
func (r *RuleFiles) Read(names *signature.Names) ([]signature.Source, signature.Options, error) {
	f, err := readRules(r.Files)
	if err != nil {
		return nil, signature.Options{}, err
	}
	opt := signature.Options{
		HomeNet:     r.HomeNet,
		ExternalNet: r.ExternalNet,
		Vars:        r.Vars,
		ReadFile:    f.readDataFile,
		Names:       names,
	}
	// Collect the classtypes that the files define. The nil argument means that no override changes them.
	opt.Classes = override.Classes(slices.Concat(f.sources, f.classifications), nil)
	if r.Thresholds != "" {
		text, err := readText(r.Thresholds)
		if err != nil {
			return nil, opt, fmt.Errorf("threshold file: %w", err)
		}
		opt.Thresholds = string(text)
		opt.ThresholdName = r.Thresholds
	}
	if r.Categories != "" {
		rep, err := readReputation(r.Categories, r.Reputation)
		if err != nil {
			return nil, opt, err
		}
		opt.Reputation = rep
	}
	if r.State != "" {
		opt.ReadState = func(name string) ([]byte, error) { return readState(r.State, name) }
	}
	return f.sources, opt, nil
}

func (s *settings) ruleFiles() *RuleFiles {
	return &RuleFiles{
		Files:       s.rules,
		HomeNet:     s.homeNet,
		ExternalNet: s.externalNet,
		Vars:        s.vars,
		Thresholds:  s.thresholdFile,
		Categories:  s.categoriesFile,
		Reputation:  s.reputation,
		State:       s.stateDir,
	}
}

// loadNamed is like load, but reuses the flowbit names of an earlier rule set.
func loadNamed(s *settings, names *signature.Names) (*signature.Set, []signature.Refusal, error) {
	sources, opt, err := s.ruleFiles().Read(names)
	if err != nil {
		return nil, nil, err
	}
	if s.builtin {
		// The nil argument means that no built-in rule is disabled.
		sources = append(sources, signature.Source{Name: catalog.Source, Text: signatures.Rules(nil)})
	}
	if s.digests == nil {
		s.digests = map[string]bool{}
	}
	for _, digest := range []string{"md5", "sha1", "sha256"} {
		// A digest is needed if any rule uses its keyword, such as filemd5.
		usesKeyword := func(source signature.Source) bool { return strings.Contains(source.Text, "file"+digest+":") }
		s.digests[digest] = s.digests[digest] || slices.ContainsFunc(sources, usesKeyword)
	}
	set, refusals := signature.Compile(sources, opt)
	return set, refusals, nil
}

// WarnUnknownClasses prints a warning that lists the undefined classtypes.
func WarnUnknownClasses(w io.Writer, set *signature.Set) {
	if names := override.UnknownClasses(set); len(names) > 0 {
		localize.Fprintf(w,
			"warning: unknown classtype %.300s: priority 3 is used; give a classification.config with the rules\n",
			strings.Join(names, ", "))
	}
}

// ReadVars reads a file of variables, one "NAME: VALUE" per line.
func ReadVars(name string) (map[string]string, error) { return readVars(name) }
