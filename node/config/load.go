package config

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"fengsui/analyze/document/usertext"
	"fengsui/capture/logs"
	"fengsui/capture/yamltext"
	"fengsui/internal/strutil"
)

// fileBytesMax bounds a configuration file. The output of `fengsui help config` must fit, plus the operator's zones and
// inputs. yamltext rejects input that would make the parser slow, regardless of size.
const fileBytesMax = 256 << 10

// removedKey may stand in a stored file or unit, which the node has no right to rewrite. It is skipped.
const removedKey = "accept_unsigned"

// Overrides are the settings that come from outside the file.
type Overrides struct {
	Environ []string          // as os.Environ returns it; only FENGSUI_* is looked at
	Flags   map[string]string // key path to text; wins over everything
}

// Load reads the file at path, applies the overrides and validates the result. The error is a Problems that lists every
// problem, unless the file cannot be read at all. transports lists the valid types of inputs.
func Load(path string, o Overrides, transports []logs.Transport) (*Config, error) {
	c, err := load(path, o, transports)
	if err != nil {
		return nil, err
	}
	return c, nil
}

// Peek returns the valid settings and ignores any problems, because the file may be meant for a newer release.
func Peek(path string, o Overrides, transports []logs.Transport) *Config {
	if c, _ := load(path, o, transports); c != nil {
		return c
	}
	return Default()
}

// load is like Load, but also returns the partly valid Config when the error is a Problems.
func load(path string, o Overrides, transports []logs.Transport) (*Config, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read configuration: %w; write one with `fengsui node init`", err)
	}
	defer func() { _ = f.Close() }() // only read
	text, err := io.ReadAll(io.LimitReader(f, fileBytesMax+1))
	if err != nil {
		return nil, fmt.Errorf("read configuration %s: %w", path, err)
	}
	abs, err := filepath.Abs(path)
	if err != nil {
		return nil, fmt.Errorf("find configuration %s: %w", path, err)
	}
	c, problems := parse(path, filepath.Dir(abs), text, transports)
	c.Path = abs
	problems = append(problems, applyOverrides(c, o)...)
	if len(problems) == 0 {
		problems = append(problems, crossCheck(c, path)...)
	} else {
		// Cross-checks need well-formed values. Skip them, so that one mistake is not reported twice, and only check
		// that the required settings are present.
		problems = append(problems, checkRequired(c, path, problems)...)
	}
	if len(problems) > 0 {
		return c, Problems(problems)
	}
	fillDerived(c)
	return c, nil
}

// Parse reads a configuration from text, without overrides. Relative file names are resolved against dir. Problems use
// name as the file name.
func Parse(name, dir string, text []byte, transports []logs.Transport) (*Config, error) {
	c, problems := parse(name, dir, text, transports)
	if len(problems) == 0 {
		problems = append(problems, crossCheck(c, name)...)
	} else {
		problems = append(problems, checkRequired(c, name, problems)...)
	}
	if len(problems) > 0 {
		return nil, Problems(problems)
	}
	fillDerived(c)
	return c, nil
}

// fillDerived sets the defaults that depend on other settings.
func fillDerived(c *Config) {
	if c.Name == "" {
		c.Name = c.Site
	}
}

// reader walks a parsed file and gathers problems.
type reader struct {
	fileName   string
	dir        string
	transports []logs.Transport
	config     *Config
	problems   []Problem
	seen       map[string]int // key path to the line it was first given on
}

// parse reads the YAML text into a Config that starts with the defaults, and returns the problems in file order. It
// applies no overrides and does not check settings against each other.
func parse(name, dir string, text []byte, transports []logs.Transport) (*Config, []Problem) {
	r := &reader{fileName: name, dir: dir, transports: transports, config: Default(), seen: map[string]int{}}
	if len(text) > fileBytesMax {
		r.addProblem(nil, "", fmt.Sprintf("is larger than %d KiB", fileBytesMax>>10),
			"a configuration is a short text; is this the right file?")
		return r.config, r.problems
	}
	// Convert UTF-16 or GB 18030 to UTF-8, and accept a byte order mark and any style of line end.
	text = usertext.PlainText(text)
	if slices.Contains(text, 0) {
		r.addProblem(nil, "", "is not text", "is this the right file?")
		return r.config, r.problems
	}
	file, err := yamltext.Parse(text, parser.AllowDuplicateMapKey())
	if err != nil {
		r.addSyntaxError(err)
		return r.config, addEncodingHints(name, text, r.problems)
	}
	docs := 0
	for _, d := range file.Docs {
		if d.Body == nil {
			continue
		}
		docs++
		if docs > 1 {
			r.addProblem(d.Body, "", "a second document starts here", "keep one document in the file")
			break
		}
		r.readSection(d.Body, "")
	}
	slices.SortStableFunc(r.problems, func(a, b Problem) int {
		if a.Line != b.Line {
			return a.Line - b.Line
		}
		return a.Column - b.Column
	})
	return r.config, addEncodingHints(name, text, r.problems)
}

// addProblem records a problem with the given key, at the position of n if n is not nil.
func (r *reader) addProblem(n ast.Node, key, text, hint string) {
	p := Problem{File: r.fileName, Key: key, Text: text, Hint: hint}
	if n != nil {
		p.Line, p.Column = position(firstToken(n))
	}
	r.problems = append(r.problems, p)
}

// firstToken returns the token at which to report a problem with n. For a block mapping that is its first key, not the
// token that the parser gives.
func firstToken(n ast.Node) *token.Token {
	switch m := n.(type) {
	case *ast.MappingValueNode:
		return firstToken(m.Key)
	case *ast.MappingNode:
		if !m.IsFlowStyle && len(m.Values) > 0 {
			return firstToken(m.Values[0])
		}
	}
	return n.GetToken()
}

func position(t *token.Token) (line, column int) {
	if t == nil || t.Position == nil {
		return 1, 1
	}
	return max(t.Position.Line, 1), max(t.Position.Column, 1)
}

// addSyntaxError reports invalid YAML. The parser finds only the first such error.
func (r *reader) addSyntaxError(err *yamltext.Error) {
	p := Problem{
		File:   r.fileName,
		Line:   max(err.Line, 1),
		Column: max(err.Column, 1),
		Text:   "not YAML: " + oneLine(hideExcerpts(err.Reason)),
		Hint:   "check indentation, colons and quotes there",
	}
	r.problems = append(r.problems, p)
}

// oneLine shortens a library's error message to one line of bounded length.
func oneLine(s string) string {
	s, _, _ = strings.Cut(s, "\n")
	return strutil.Shorten(s, 160)
}

// readSection reads one mapping whose key paths all start with prefix.
func (r *reader) readSection(n ast.Node, prefix string) {
	entries, ok := r.mapping(n, strings.TrimSuffix(prefix, "."))
	if !ok {
		return
	}
	knownKeys := keys()
	for _, v := range entries {
		name, ok := r.keyName(v, prefix)
		if !ok {
			continue
		}
		path := prefix + name
		// The setting capture.external_net can be written in two ways: inside the capture section, or as one dotted key
		// at the top level, as in the files of release 0.7.0. The nested setting takes precedence, so skip the
		// dotted key if the nested one has already been read.
		if _, nested := r.seen[path]; nested && name == externalNetPath {
			continue
		}
		if path == removedKey {
			continue
		}
		// The next four settings are lists, each with a reader of its own.
		if path == sourcesPath {
			r.readSources(v.Value)
			continue
		}
		if path == zonesPath {
			r.readZones(v.Value)
			continue
		}
		if path == inputsPath {
			r.readInputs(v.Value)
			continue
		}
		if path == sharePath {
			r.readShares(v.Value)
			continue
		}
		if i := slices.IndexFunc(knownKeys, func(k key[Config]) bool { return k.path == path }); i >= 0 {
			setField(r, knownKeys[i], path, r.config, v.Value)
			continue
		}
		// If known keys lie below this path, it names a section.
		if slices.ContainsFunc(knownKeys, func(k key[Config]) bool { return strings.HasPrefix(k.path, path+".") }) {
			if v.Value != nil && v.Value.Type() != ast.NullType { // an empty section means its defaults
				r.readSection(v.Value, path+".")
			}
			continue
		}
		r.addUnknownKey(v.Key, path, keysUnder(prefix))
	}
}

// mapping returns the entries of a mapping node, whichever of the two shapes the parser gave it.
func (r *reader) mapping(n ast.Node, path string) ([]*ast.MappingValueNode, bool) {
	switch m := n.(type) {
	case *ast.MappingNode:
		return m.Values, true
	case *ast.MappingValueNode:
		return []*ast.MappingValueNode{m}, true
	}
	hint := "see `fengsui help config` for the whole file"
	r.addProblem(n, path, "is "+kindOf(n)+", want keys with values", hint)
	return nil, false
}

// keyName returns the name of an entry. It adds a problem and returns false if the key is not a string or is a
// duplicate.
func (r *reader) keyName(v *ast.MappingValueNode, prefix string) (string, bool) {
	s, ok := v.Key.(*ast.StringNode)
	if !ok {
		r.addProblem(v.Key, strings.TrimSuffix(prefix, "."), "a key here is "+kindOf(v.Key), "keys are plain words")
		return "", false
	}
	path := prefix + s.Value
	if s.Value == externalNetPath {
		// A file may contain both the dotted key capture.external_net and the nested setting of the same path (see
		// readSection). Record the dotted key under a different name in seen, so that the two do not count as
		// duplicates.
		path += " (in one line)"
	}
	if line, duplicate := r.seen[path]; duplicate {
		r.addProblem(v.Key, path, fmt.Sprintf("given twice, first on line %d", line), "keep one of them")
		return "", false
	}
	r.seen[path], _ = position(v.Key.GetToken())
	return s.Value, true
}

// addUnknownKey reports a key that is not among the known ones. Its hint names the setting to use for a secret, or else
// the nearest known key.
func (r *reader) addUnknownKey(n ast.Node, path string, known []string) {
	keyName := path[strings.LastIndexByte(path, '.')+1:]
	if slices.Contains(known, keyName+"_file") {
		r.addProblem(n, path, "secrets are not written into this file",
			"put it into a file of mode 0600 and use "+keyName+"_file")
		return
	}
	if instead, ok := secretKeys[keyName]; ok {
		r.addProblem(n, path, "secrets are not written into this file",
			"put it into a file of mode 0600 and use "+instead)
		return
	}
	path = HideSecrets(hideLogin(path)) // a line with a missing or misplaced colon makes a key of its value
	hint := "remove it; keys here are " + strings.Join(known, ", ")
	if near := Nearest(keyName, known); near != "" {
		hint = "did you mean " + near + "?"
	}
	r.addProblem(n, path, "unknown key", hint)
}

// keysUnder lists the names that are valid directly under prefix.
func keysUnder(prefix string) []string {
	paths := []string{sourcesPath, zonesPath, inputsPath, sharePath}
	for _, k := range keys() {
		paths = append(paths, k.path)
	}
	var out []string
	for _, p := range paths {
		if rest, ok := strings.CutPrefix(p, prefix); ok {
			name, _, _ := strings.Cut(rest, ".")
			if !slices.Contains(out, name) {
				out = append(out, name)
			}
		}
	}
	return out
}
