package baseline

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"

	"fengsui/capture/yamltext"
	"fengsui/internal/bilingual"
)

//go:embed shipped.yaml
var shipped string

// These are the limits on a site's own baseline document.
const (
	textMax    = 64 << 10
	checksMax  = 200
	patternMax = 512
)

// Text is a text in Chinese and English.
type Text bilingual.Text

// Check is one requirement on a host's configuration. It has exactly one test: Setting, Has, Lacks, Mode, Running or
// Closed. Clause is the clause of a standard that it implements.
type Check struct {
	ID       string `json:"id" yaml:"id"`
	Clause   string `json:"clause,omitempty" yaml:"clause"`
	Severity string `json:"severity" yaml:"severity" enum:"low,medium,high,critical"`
	Title    Text   `json:"title" yaml:"title"`
	Fix      string `json:"mend,omitempty" yaml:"mend" doc:"the line or command that puts it right"`
	// Own marks a check that the site has defined, as opposed to a shipped one.
	Own bool `json:"own,omitempty" yaml:"-"`

	Files   []string `json:"-" yaml:"files"` // glob patterns; if none matches, the check does not apply
	Setting *Setting `json:"-" yaml:"setting"`
	Has     string   `json:"-" yaml:"has"`     // a pattern that some line must match
	Lacks   string   `json:"-" yaml:"lacks"`   // a pattern that no line may match
	Except  string   `json:"-" yaml:"except"`  // a pattern of lines to ignore
	Mode    string   `json:"-" yaml:"mode"`    // the maximum permissions of the files, in octal
	Running []string `json:"-" yaml:"running"` // one of these programs must be running
	Closed  []uint16 `json:"-" yaml:"closed"`  // ports that must not be listening

	pattern, except *regexp.Regexp
	allowedPerm     uint64
}

// Setting describes a "key value" or "key = value" line, and its permitted values.
type Setting struct {
	Key   string `yaml:"key"`   // if empty, the whole line is the value
	First bool   `yaml:"first"` // the first occurrence wins, not the last
	Until string `yaml:"until"` // the key after which the rest of a file is ignored
	// Blocks is the key that starts a block of overrides, such as Match in sshd_config. The values in such a block must
	// comply too.
	Blocks string `yaml:"blocks"`
	// Default is the value that applies if no file sets the key.
	Default string `yaml:"default"`
	// Is lists the permitted values. Alternatively, Between gives an inclusive numeric range.
	Is      []string `yaml:"is"`
	Between []int64  `yaml:"between"`
}

type document struct {
	Skip   []string `yaml:"skip"`
	Checks []Check  `yaml:"checks"`
}

// Compile returns the shipped checks, except those that the site's own document skips or replaces, followed by the
// site's checks. own may be empty.
func Compile(own string) ([]Check, error) {
	base, err := parse(shipped)
	if err != nil {
		return nil, err
	}
	site, err := parse(own)
	if err != nil {
		return nil, err
	}
	for _, id := range site.Skip {
		if !slices.ContainsFunc(base.Checks, func(c Check) bool { return c.ID == id }) {
			return nil, fmt.Errorf("skip: no shipped check is called %q", id)
		}
	}
	for i := range site.Checks {
		site.Checks[i].Own = true
		site.Skip = append(site.Skip, site.Checks[i].ID)
	}
	kept := slices.DeleteFunc(base.Checks, func(c Check) bool { return slices.Contains(site.Skip, c.ID) })
	return append(kept, site.Checks...), nil
}

func parse(text string) (d document, err error) {
	if len(text) > textMax {
		return d, fmt.Errorf("a baseline has at most %d bytes", textMax)
	}
	file, parseErr := yamltext.Parse([]byte(text))
	switch {
	case parseErr != nil:
		return d, parseErr
	case len(file.Docs) > 1:
		return d, errors.New("a baseline is one YAML document")
	case len(file.Docs) == 0 || file.Docs[0].Body == nil:
		return d, nil
	}
	defer func() {
		if recover() != nil { // the YAML decoder panics on some tags
			err = errors.New("the baseline is not plain YAML")
		}
	}()
	if err := yaml.NodeToValue(file.Docs[0].Body, &d, yaml.Strict()); err != nil {
		const colored, includeSource = false, false
		return d, errors.New(yaml.FormatError(err, colored, includeSource))
	}
	if len(d.Checks) > checksMax {
		return d, fmt.Errorf("a baseline has at most %d checks", checksMax)
	}
	for i := range d.Checks {
		c := &d.Checks[i]
		if slices.ContainsFunc(d.Checks[:i], func(check Check) bool { return check.ID == c.ID }) {
			return d, fmt.Errorf("two checks are called %q", c.ID)
		}
		if err := c.compile(); err != nil {
			return d, fmt.Errorf("check %d (%s): %w", i+1, c.ID, err)
		}
	}
	return d, nil
}

// hasOneConstraint reports whether the setting has either a list of values or a range, but not both.
func (s *Setting) hasOneConstraint() bool {
	hasList := len(s.Is) > 0
	hasRange := len(s.Between) == 2
	return hasList != hasRange
}

// compile validates the check, fills in a missing translation of its title, and parses its mode and patterns.
func (c *Check) compile() (err error) {
	testsGiven := 0
	for _, given := range []bool{
		c.Setting != nil, c.Has != "", c.Lacks != "", c.Mode != "", len(c.Running) > 0, len(c.Closed) > 0,
	} {
		if given {
			testsGiven++
		}
	}
	needsFiles := len(c.Running) == 0 && len(c.Closed) == 0
	switch {
	case c.ID == "" || len(c.ID) > 64 || c.Title == Text{}:
		return errors.New("want an id of at most 64 bytes, and a title")
	case !slices.Contains([]string{"low", "medium", "high", "critical"}, c.Severity):
		return errors.New("severity is one of low, medium, high, critical")
	case testsGiven != 1:
		return errors.New("want exactly one of setting, has, lacks, mode, running, closed")
	case needsFiles && len(c.Files) == 0:
		return errors.New("want files")
	case c.Setting != nil && !c.Setting.hasOneConstraint():
		return errors.New("a setting wants either is, or between with two numbers")
	case len(c.Has)+len(c.Lacks)+len(c.Except) > patternMax:
		return fmt.Errorf("its patterns have more than %d bytes", patternMax)
	}
	c.Title = Text{ZH: cmp.Or(c.Title.ZH, c.Title.EN), EN: cmp.Or(c.Title.EN, c.Title.ZH)}
	for _, f := range c.Files {
		_, patternErr := path.Match(f, "") // only checks the syntax of the pattern
		inAllowedDir := strings.HasPrefix(f, "/etc/") || strings.HasPrefix(f, "/proc/sys/")
		if patternErr != nil || f != path.Clean(f) || !inAllowedDir {
			return fmt.Errorf("%q is not a file pattern under /etc or /proc/sys", f)
		}
	}
	// The leading zero makes an empty Mode parse as 0. Nine bits hold the permissions.
	c.allowedPerm, err = strconv.ParseUint("0"+c.Mode, 8, 9)
	if err != nil {
		return fmt.Errorf("mode %q is not like \"640\"", c.Mode)
	}
	// At most one of Has and Lacks is set.
	c.pattern, err = regexp.Compile(c.Has + c.Lacks)
	if err == nil && c.Except != "" {
		c.except, err = regexp.Compile(c.Except)
	}
	return err
}
