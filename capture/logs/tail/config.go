package tail

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"fengsui/capture/logs"
	"fengsui/internal/descriptors"
)

// Config configures an input that follows local files.
type Config struct {
	Paths []string
	Rules

	scope *Scope // restricts the files that may be read; nil allows any file
}

// Rules holds the read settings shared by local and remote files. Every is the poll interval.
type Rules struct {
	Exclude []string
	Start   string // end or beginning
	First   string // regular expression for the first line of a multi-line record; "" = each line is a record
	Every   time.Duration
}

// Values of Rules.Start: where reading begins in files that existed before the input.
const (
	Beginning = "beginning"
	End       = "end"
)

// DefaultRules returns the rules of an empty configuration.
func DefaultRules() Rules { return Rules{Start: Beginning, Every: time.Second} }

// New returns the default configuration.
func New() *Config { return &Config{Rules: DefaultRules()} }

// Settings implements logs.Input.
func (c *Config) Settings() []logs.Setting {
	return append([]logs.Setting{
		{Name: "paths", Doc: "files, with * and ? as in a shell, and ** for up to 8 folders", To: &c.Paths, Check: checkPath},
	},
		c.Rules.Settings()...)
}

// Settings returns the settings shared by local and remote files.
func (r *Rules) Settings() []logs.Setting {
	return []logs.Setting{
		{Name: "exclude", Doc: "names to leave out, such as *.tmp", To: &r.Exclude, Check: checkPattern},
		{
			Name: "start",
			Doc:  "beginning or end: where reading begins in files that are there already",
			To:   &r.Start,
			Check: func(s string) string {
				if s != Beginning && s != End {
					return "is not one of beginning, end"
				}
				return ""
			},
		},
		{
			Name: "first_line",
			Doc:  "regular expression of the first line of a log that has several",
			To:   &r.First,
			Check: func(s string) string {
				if _, err := regexp.Compile(s); err != nil {
					return "is no regular expression: " + err.Error()
				}
				return ""
			},
		},
		{Name: "every", Doc: "how often to look for news", To: &r.Every},
	}
}

func checkPattern(s string) string {
	if _, err := filepath.Match(s, ""); err != nil {
		return "is no pattern; write such as *.log"
	}
	return ""
}

func checkPath(s string) string {
	if !filepath.IsAbs(s) {
		return "is no whole path; begin with /"
	}
	return cmp.Or(CheckFolders(s), checkPattern(s))
}

// Check implements logs.Input.
func (c *Config) Check() string {
	if len(c.Paths) == 0 {
		return "paths is not given"
	}
	return c.Rules.Check()
}

// Check returns a message if the rules are invalid, and "" otherwise.
func (r *Rules) Check() string {
	if r.Every <= 0 {
		return "every must be more than 0"
	}
	return ""
}

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	files := localFiles(ExpandFolders(c.Paths))
	var place Place = files
	if c.scope != nil {
		place = confinedFiles{localFiles: files, scope: c.scope}
	}
	return Follow(ctx, in, budgetedFiles{Place: place, account: descriptors.NewAccount(descriptors.Files)}, c.Rules)
}

// localFiles is a list of glob patterns. It implements Place, the interface that lists and opens files, for the local
// file system.
type localFiles []string

// List implements Place.
func (l localFiles) List() (out []Entry, err error) {
	for _, pattern := range l {
		// The widened pattern also finds the rotated and compressed versions of a file. It can find unrelated names
		// too, which Match discards below.
		names, err := filepath.Glob(WidenGlob(pattern))
		if err != nil {
			return nil, fmt.Errorf("find %s: %w", pattern, err)
		}
		_, statErr := os.Lstat(pattern)
		if len(names) == 0 {
			if statErr == nil {
				// The pattern names a file that exists, but its directory cannot be listed.
				names = []string{filepath.Clean(pattern)}
			} else if err := listingError(pattern); err != nil {
				out = append(out, Entry{Path: pattern, Err: err})
			}
		}
		for _, name := range names {
			matches, rotated := Match(pattern, name)
			if !matches {
				continue
			}
			info, err := os.Stat(name)
			if isAccessError(err) {
				out = append(out, Entry{Path: name, Rotated: rotated, Err: err})
			}
			if err != nil || !info.Mode().IsRegular() {
				continue // deleted meanwhile, or a directory
			}
			out = append(out, Entry{
				Path:     name,
				ID:       fileID(name, info),
				Size:     info.Size(),
				Modified: info.ModTime(),
				Rotated:  rotated,
			})
		}
	}
	return out, nil
}

// isAccessError reports whether err is an error other than the absence of a file.
func isAccessError(err error) bool {
	return err != nil && !errors.Is(err, os.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR)
}

// listingError returns the error that keeps a pattern from matching, if any. Glob treats an unreadable directory as
// empty.
func listingError(pattern string) error {
	var err error
	if wild := strings.IndexAny(pattern, "*?["); wild < 0 {
		_, err = os.Lstat(pattern)
	} else {
		// Try to list the directory in which the first wildcard is expanded.
		_, err = os.ReadDir(filepath.Dir(pattern[:wild+1]))
	}
	if isAccessError(err) {
		return err
	}
	return nil
}

// Open implements Place.
func (l localFiles) Open(path string) (File, error) { return os.Open(path) }
