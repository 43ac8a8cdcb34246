package rulefile

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/override"
	"fengsui/analyze/sigma"
	"fengsui/analyze/vuln/catalog"
	"fengsui/internal/lazyregexp"
	"fengsui/node/site/policy"
)

// ErrEmpty means that an archive or a folder has no file of the wanted kind. Its text is the middle of a sentence, such
// as "rules.zip holds no *.rules file".
var ErrEmpty = errors.New("holds no")

// Input is a file or an archive, or a folder with its files.
type Input struct {
	File
	Folder []File // named by their paths in the folder; nil for a file
}

// part is one input file of a policy. A policy is a document that configures detection, such as a rule set or a list of
// indicators. Its kind is one of the policy.Kind constants.
type part struct {
	File
	container string // name of the archive or folder
}

func (p part) fullName() string { return strings.TrimPrefix(p.container+":"+p.Name, ":") }

// IsWanted reports whether a file in an archive or folder belongs in a policy of the given kind. For a kind without a
// usual extension, every file does, except hidden and lock files.
func IsWanted(kind, name string) bool {
	ext := strings.ToLower(path.Ext(name))
	switch kind {
	case policy.KindRuleset:
		// override.ConfKind returns the kind of a Suricata configuration file from its name, or "" for any other file.
		// A rule set includes only the kind override.Class, which is classification.config.
		return ext == ".rules" || override.ConfKind(name) == override.Class
	case policy.KindOverrides:
		return ext == ".overrides" || override.ConfKind(name) != ""
	// Scenarios detect behaviour over time, business rules detect abuse of business systems, and packs map log fields.
	case policy.KindSigma, policy.KindScenario, policy.KindBusiness, policy.KindPacks:
		return ext == ".yml" || ext == ".yaml"
	}
	// "~$" marks the lock file of an open workbook
	return !strings.HasPrefix(path.Base(name), ".") && !strings.HasPrefix(path.Base(name), "~$")
}

// collectParts expands the inputs into a list of files. From archives and folders it takes only the files that the kind
// of policy wants. A file that is given directly is always included.
func collectParts(kind string, inputs []Input) (all []part, err error) {
	// All inputs share one limit on the unpacked size.
	b := &unpackBudget{}
	for _, in := range inputs {
		files := in.Folder
		isContainer := in.Folder != nil
		if !isContainer {
			files, isContainer, err = b.unpack(in.File)
			if err != nil {
				return nil, err
			}
		}
		if !isContainer {
			// For a file that is not an archive, unpack returns that file alone, decompressed if necessary.
			all = append(all, part{File: files[0]})
			continue
		}
		before := len(all)
		for _, f := range files {
			if IsWanted(kind, f.Name) {
				all = append(all, part{f, in.Name})
			}
		}
		if len(all) == before {
			what := map[string]string{
				policy.KindRuleset:   "*.rules file",
				policy.KindSigma:     "*.yml file",
				policy.KindOverrides: "disable.conf, enable.conf or modify.conf",
			}[kind]
			return nil, fmt.Errorf("%s %w %s", in.Name, ErrEmpty, cmp.Or(what, "file for a policy of the kind "+kind))
		}
	}
	return all, nil
}

// Join combines input files into the body of a policy of the given kind. A single plain file of rules is left
// unchanged.
func Join(kind string, inputs []Input) ([]byte, error) {
	all, err := collectParts(kind, inputs)
	if err != nil {
		return nil, err
	}
	switch kind {
	case policy.KindRuleset:
		return joinRules(all)
	case policy.KindOverrides:
		return joinOverrides(all)
	case policy.KindCatalog:
		return joinCatalog(all)
	}
	var body []byte
	// The remaining kinds either concatenate their texts in body, or collect them in files to be bundled.
	var files []sigma.File
	for _, p := range all {
		if kind == policy.KindIndicators {
			text, err := Indicators(File{p.fullName(), p.Content})
			if err != nil {
				return nil, err
			}
			body = append(endLine(body), text...)
			continue
		}
		text, err := decode(p.Content)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.fullName(), err)
		}
		// These three kinds use the bundle format of Sigma rules, which keeps the files' names.
		if kind == policy.KindSigma || kind == policy.KindScenario || kind == policy.KindBusiness {
			files = append(files, sigma.File{Name: p.Name, Text: []byte(text)})
			continue
		}
		body = endLine(body)
		// Log mapping packs are YAML documents, which need a separator.
		if len(body) > 0 && kind == policy.KindPacks {
			body = append(body, "---\n"...)
		}
		body = append(body, text...)
	}
	if files != nil {
		return sigma.Bundle(files), nil
	}
	return body, nil
}

func endLine(body []byte) []byte {
	if len(body) > 0 && body[len(body)-1] != '\n' {
		return append(body, '\n')
	}
	return body
}

func decode(content []byte) (string, error) {
	text, _, err := usertext.Decode(content)
	return string(text), err
}

// Files lists the input files that belong in a policy of the given kind, with archives unpacked and gzip decompressed.
func Files(kind string, inputs []Input) (files []File, err error) {
	all, err := collectParts(kind, inputs)
	for _, p := range all {
		files = append(files, File{p.fullName(), p.Content})
	}
	return files, err
}

// indicatorLine matches the start of a line such as "ip 203.0.113.7": a type and a value, separated by spaces or a tab.
var indicatorLine = lazyregexp.New(`^(?:[\w-]+ +[^\s,]|(?:ip|cidr|domain|url|ja3|ja4)\t\S*[.:\d])`)

// Indicators decodes a list of indicators. It refuses a table, because a table may have columns with sharing markings
// (such as TLP) and dates. A list would lose them, so a table must be imported as threat intelligence instead.
func Indicators(f File) ([]byte, error) {
	errTable := fmt.Errorf("%s is a table or a workbook, not a list of lines such as \"ip 203.0.113.7\": load it with `fengsui intel import`",
		f.Name)
	text, _, err := usertext.Decode(f.Content)
	if err != nil && IsOOXMLOrODF(f.Content) {
		return nil, errTable
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name, err)
	}
	// The text counts as a table if its start has several lines with separators and no indicator line.
	rows := 0
	for line := range bytes.Lines(text[:min(len(text), 4096)]) {
		line = bytes.TrimSpace(line)
		switch {
		case indicatorLine.Match(line):
			return text, nil
		case bytes.ContainsAny(line, ",;\t") && line[0] != '#':
			rows++
		}
	}
	if rows > 1 {
		return nil, errTable
	}
	return text, nil
}

// ClassLines converts a classification.config to lines of a rule set.
func ClassLines(f File) (string, error) {
	text, err := decode(f.Content)
	if err != nil {
		return "", fmt.Errorf("%s: %w", f.Name, err)
	}
	lines, problems := override.ClassLines(text)
	if len(problems) > 0 {
		return "", fmt.Errorf("%s: %w", f.Name, problems[0])
	}
	return lines, nil
}

// joinRules concatenates rule files, marking where each begins, and appends the classifications.
func joinRules(all []part) (body []byte, err error) {
	// Classifications from files that are given directly come last, so that they take precedence.
	var classesFromContainers, classesGivenDirectly string
	for _, p := range all {
		confKind := override.ConfKind(p.Name)
		if confKind == override.Class {
			lines, err := ClassLines(File{p.fullName(), p.Content})
			if err != nil {
				return nil, err
			}
			if p.container == "" {
				classesGivenDirectly += lines
			} else {
				classesFromContainers += lines
			}
			continue
		}
		if confKind != "" && !strings.HasSuffix(p.Name, ".rules") {
			return nil, fmt.Errorf("%s holds overrides, not rules: issue it as a policy of the kind overrides, or run `fengsui override import`",
				p.Name)
		}
		// A single file that was given directly needs no line that marks its beginning.
		if len(all) > 1 || p.container != "" {
			body = append(endLine(body), override.FileLine(p.fullName())...)
		}
		text, err := Rules(File{p.fullName(), p.Content})
		if err != nil {
			return nil, err
		}
		body = append(body, text...)
	}
	if lines := classesFromContainers + classesGivenDirectly; lines != "" {
		body = append(endLine(body), lines...)
	}
	return body, nil
}

// Rules is like RuleText, but returns an error for a file that is not text.
func Rules(f File) ([]byte, error) {
	text := RuleText(f.Content)
	// A NUL byte that remains near the start suggests a binary file. Decoding it yields the error to report.
	if bytes.IndexByte(text[:min(len(text), 512)], 0) >= 0 {
		if _, err := decode(f.Content); err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
	}
	return text, nil
}

// RuleText converts a file of rules to UTF-8. A rule with non-UTF-8 bytes in a pattern is left unchanged, because
// conversion would change what it matches.
func RuleText(content []byte) []byte {
	// A byte order mark or an early NUL byte suggests UTF-16.
	if bytes.HasPrefix(content, []byte("\xff\xfe")) || bytes.HasPrefix(content, []byte("\xfe\xff")) ||
		bytes.IndexByte(content[:min(len(content), 512)], 0) >= 0 {
		if text, err := decode(content); err == nil {
			return []byte(text)
		}
	}
	// A file without line feeds may end its lines with carriage returns.
	if !bytes.Contains(content, []byte("\n")) {
		content = bytes.ReplaceAll(content, []byte("\r"), []byte("\n"))
	}
	content = bytes.TrimPrefix(content, []byte("\ufeff"))
	if utf8.Valid(content) {
		return content
	}
	var out []byte
	for line := range bytes.Lines(content) {
		// Convert a line only if it is a comment, or if all its invalid bytes are in text options.
		if !utf8.Valid(line) {
			isComment := bytes.HasPrefix(bytes.TrimSpace(line), []byte("#"))
			if isComment || utf8.Valid(textOptions.ReplaceAll(line, nil)) {
				if text, err := decode(line); err == nil {
					line = []byte(text)
				}
			}
		}
		out = append(out, line...)
	}
	return out
}

// textOptions matches the rule options that hold human-readable text or names, and not bytes to be matched.
var textOptions = lazyregexp.New(
	`(?:^|[(;])\s*(?:msg|metadata|reference|classtype|iprep|dataset|datarep)\s*:(?:\\;|[^;])*`)

// Overrides reads changes to rules from three kinds of files: lists of overrides in this program's format,
// suricata-update's configuration files, and classification.config. It returns the changes in the order in which
// suricata-update applies them.
func Overrides(inputs []Input) ([]override.Change, error) {
	all, err := collectParts(policy.KindOverrides, inputs)
	if err != nil {
		return nil, err
	}
	return overridesOf(all)
}

func overridesOf(all []part) (changes []override.Change, err error) {
	slices.SortStableFunc(all, func(a, b part) int {
		return cmp.Compare(override.ConfOrder(a.Name), override.ConfOrder(b.Name))
	})
	for _, p := range all {
		if path.Base(p.Name) == "drop.conf" {
			return nil, errors.New("drop.conf is not read: sensors watch a copy of the traffic, and drop nothing")
		}
		text, err := decode(p.Content)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.fullName(), err)
		}
		parsed, problems := override.ParseFile(p.Name, text)
		if len(problems) > 0 {
			var reasons []string
			for _, problem := range problems {
				reasons = append(reasons, problem.Error())
			}
			return nil, fmt.Errorf("%s: %s", p.fullName(), policy.JoinReasons(reasons))
		}
		changes = append(changes, parsed...)
	}
	return changes, nil
}

func joinOverrides(all []part) (body []byte, err error) {
	changes, err := overridesOf(all)
	// A single list in our own format is kept as it is, with its comments.
	if err == nil && len(all) == 1 && override.ConfKind(all[0].Name) == "" {
		text, err := decode(all[0].Content)
		return []byte(text), err
	}
	for _, c := range changes {
		body = append(body, c.String()+"\n"...)
	}
	return body, err
}

// joinCatalog merges vulnerability catalogues into one compressed catalogue. A warning package, which lists
// vulnerabilities with the rules and indicators that detect attacks on them, is not merged. It must be the only input,
// and is returned as JSON.
func joinCatalog(all []part) ([]byte, error) {
	merged := catalog.New()
	for _, p := range all {
		if _, err := merged.Read(bytes.NewReader(p.Content)); err != nil {
			return nil, fmt.Errorf("%s: %w", p.fullName(), err)
		}
	}
	switch {
	case len(merged.Packages) > 0 && len(all) > 1:
		return nil, errors.New("a warning's package must be issued as a separate document")
	case len(merged.Packages) > 0:
		return json.MarshalIndent(merged.Packages[0], "", "  ")
	case merged.Len() == 0:
		return nil, fmt.Errorf("%s %w vulnerability", all[0].fullName(), ErrEmpty)
	}
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	err := errors.Join(merged.Write(z), z.Close())
	return b.Bytes(), err
}
