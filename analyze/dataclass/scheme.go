package dataclass

import (
	"cmp"
	_ "embed" // classes.yaml
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"fengsui/analyze/personal"
	"fengsui/capture/yamltext"
	"fengsui/gmcrypto"
)

// Sensitivity grades, lowest first.
const (
	Public = 1 + iota
	Internal
	Sensitive
	HighlySensitive
)

// Personal is the category of personal data. A large amount of it is graded one step higher; see Scheme.Bulk.
const Personal = "personal"

const (
	documentMax      = 256 << 10
	classesMax       = 500
	patternMax       = 512
	maxPhraseBytes   = 128
	formPersonalName = "name"
)

// Class is one kind of data.
type Class struct {
	ID       string `json:"id"`
	Name     string `json:"name"`
	NameZH   string `json:"name_zh"`
	Category string `json:"category" enum:"personal,organisation,government,credential"`
	Grade    int    `json:"grade" doc:"1 public, 2 internal, 3 sensitive, 4 highly sensitive"`
	// Columns lists words that suggest the class when they occur in the name or comment of a database column.
	Columns Words `json:"columns,omitempty" doc:"words in the name or comment of a column"`
	// Unless lists words in a column's name or comment that rule the class out.
	Unless Words `json:"unless,omitempty" doc:"words there that rule it out"`
	// Form names a built-in format of the values, and Pattern is a regular expression for them. At most one is set.
	Form    string `json:"form,omitempty" doc:"of its values: identity, phone, card, passport or name"`
	Pattern string `json:"pattern,omitempty" doc:"of its values: a regular expression"`
	// Telling means that matching values suffice to identify the class, whatever the column's name. Without it, the
	// name must normally match too.
	Telling bool `json:"telling,omitempty" doc:"the values suffice, whatever the column is called"`
	// Phrases lists texts that put a document into this class if it contains any of them.
	Phrases []string `json:"phrases,omitempty" doc:"a document that holds one is of this class"`

	compiledPattern *regexp.Regexp
}

// Vocabulary holds the words by which fields and paths of APIs are recognized.
type Vocabulary struct {
	Credentials Words `json:"credentials"` // headers, cookies and parameters that prove a login
	Passwords   Words `json:"passwords"`
	Accounts    Words `json:"accounts"`
	Paging      Words `json:"paging"`  // parameters that increment in legitimate use
	Guarded     Words `json:"guarded"` // path segments that are never public
}

func (v *Vocabulary) lists() []*Words {
	return []*Words{&v.Credentials, &v.Passwords, &v.Accounts, &v.Paging, &v.Guarded}
}

// Scheme holds all classification rules.
type Scheme struct {
	Bulk    int64      `json:"bulk"` // personal data of this many people is one grade higher
	Classes []Class    `json:"classes"`
	APIs    Vocabulary `json:"apis"`
	Digest  string     `json:"-"` // identifies the scheme's content
}

//go:embed classes.yaml
var builtinText []byte

// Builtin returns the embedded default scheme.
var Builtin = sync.OnceValue(func() *Scheme {
	s, err := new(Scheme).With(builtinText)
	if err != nil {
		panic(err) // every test would fail
	}
	return s
})

// With returns a copy of s with a YAML document applied. The document's classes are added or replace those with the
// same ID, and its API words are appended.
func (s *Scheme) With(document []byte) (*Scheme, error) {
	overlay, err := parse(document)
	if err != nil {
		return nil, err
	}
	sum := gmcrypto.SM3(append([]byte(s.Digest), document...))
	out := &Scheme{
		Bulk:    cmp.Or(overlay.Bulk, s.Bulk),
		Classes: slices.Clone(s.Classes),
		APIs:    s.APIs,
		Digest:  fmt.Sprintf("%x", sum[:8]),
	}
	for _, c := range overlay.Classes {
		if err := c.compile(); err != nil {
			return nil, fmt.Errorf("class %.40q: %w", c.ID, err)
		}
		if old := out.Class(c.ID); old != nil {
			*old = c
			continue
		}
		out.Classes = append(out.Classes, c)
		if len(out.Classes) > classesMax {
			return nil, fmt.Errorf("there are more than %d classes", classesMax)
		}
	}
	for i, list := range out.APIs.lists() {
		added := *overlay.APIs.lists()[i]
		if err := added.compile(); err != nil {
			return nil, fmt.Errorf("apis: %w", err)
		}
		*list = slices.Concat(*list, added)
	}
	return out, nil
}

func parse(document []byte) (s Scheme, err error) {
	if len(document) > documentMax || !utf8.Valid(document) {
		return s, fmt.Errorf("classes are UTF-8, at most %d KiB a document", documentMax>>10)
	}
	file, parseErr := yamltext.Parse(document)
	switch {
	case parseErr != nil:
		return s, parseErr
	case len(file.Docs) != 1 || file.Docs[0].Body == nil:
		return s, errors.New("write one YAML document with classes, apis or bulk")
	case len(ast.FilterFile(ast.AliasType, file))+len(ast.FilterFile(ast.TagType, file)) > 0:
		return s, errors.New("aliases and tags are not read: write the values out")
	}
	if err := yaml.NodeToValue(file.Docs[0].Body, &s, yaml.Strict()); err != nil {
		const colored, includeSource = false, false
		return s, errors.New(yaml.FormatError(err, colored, includeSource))
	}
	if s.Bulk < 0 {
		return s, errors.New("bulk is a number of people")
	}
	return s, nil
}

// Class returns the class with the given ID, or nil.
func (s *Scheme) Class(id string) *Class {
	for i := range s.Classes {
		if s.Classes[i].ID == id {
			return &s.Classes[i]
		}
	}
	return nil
}

// compile fills in missing names, validates the class, and prepares its pattern and words for matching.
func (c *Class) compile() (err error) {
	c.Name, c.NameZH = cmp.Or(c.Name, c.NameZH, c.ID), cmp.Or(c.NameZH, c.Name, c.ID)
	idHasInvalidChars := strings.Trim(c.ID, "abcdefghijklmnopqrstuvwxyz0123456789-") != ""
	switch {
	case c.ID == "" || len(c.ID) > 40 || idHasInvalidChars:
		return errors.New("an id is up to 40 small letters, digits and hyphens")
	case c.Grade < Public || c.Grade > HighlySensitive:
		return errors.New("its grade must be 1 to 4")
	case !slices.Contains([]string{Personal, "organisation", "government", "credential"}, c.Category):
		return errors.New("its category must be personal, organisation, government or credential")
	case !slices.Contains([]personal.Kind{
		"", personal.Identity, personal.Phone, personal.Card, personal.Passport, formPersonalName,
	}, personal.Kind(c.Form)):
		return errors.New("its form must be identity, phone, card, passport or name")
	case len(c.Pattern) > patternMax, c.Pattern != "" && c.Form != "":
		return fmt.Errorf("it may have a form or a pattern of up to %d bytes", patternMax)
	case slices.ContainsFunc(c.Phrases, func(p string) bool {
		return utf8.RuneCountInString(strings.TrimSpace(p)) < 3 || len(p) > maxPhraseBytes
	}):
		return fmt.Errorf("a phrase has at least three characters, or it matches everything, and at most %d bytes",
			maxPhraseBytes)
	case c.Pattern != "":
		c.compiledPattern, err = regexp.Compile(c.Pattern)
		if err != nil {
			return err
		}
		// With Telling, the pattern alone identifies the class. It must therefore not match commonplace values such as
		// these.
		if c.Telling && slices.ContainsFunc([]string{"", "1", "2048", "ok", "正常"}, c.compiledPattern.MatchString) {
			return errors.New(
				"its pattern matches nearly everything: narrow it, or leave out telling and name the columns")
		}
	}
	return errors.Join(c.Columns.compile(), c.Unless.compile())
}

// Words are keywords that match names in any naming style: id_card matches userIDCard2. Chinese words match anywhere,
// others only as whole words.
type Words []string

// Name is a name normalized for matching against Words. It is in lower case, without punctuation, and has a space
// before each word: userIDCard becomes " user id card".
type Name string

// NameOf normalizes a name.
func NameOf(name string) Name { return Name(personal.AppendWords(nil, []byte(name))) }

// compile normalizes the words in place, in the same way as names.
func (w Words) compile() error {
	for i, word := range w {
		w[i] = strings.TrimSpace(string(NameOf(word)))
		if w[i] == "" {
			return fmt.Errorf("%.40q is not a valid word and would match everything", word)
		}
	}
	return nil
}

// OccurIn reports whether one of the words occurs in name.
func (w Words) OccurIn(name Name) bool {
	for _, word := range w {
		before, after, found := strings.Cut(string(name), word)
		for found {
			// A non-ASCII word matches anywhere. Any other word must follow a space, and must end the name or precede a
			// space or a digit. In a Name, only spaces and digits sort below 'a'.
			startsWord := strings.HasSuffix(before, " ")
			endsWord := after == "" || after[0] < 'a'
			if word[0] >= utf8.RuneSelf || (startsWord && endsWord) {
				return true
			}
			before, after, found = strings.Cut(after, word)
		}
	}
	return false
}

// MatchEnd reports whether name ends with one of the words. For "password", loginPassword does and passwordType does
// not.
func (w Words) MatchEnd(name Name) bool {
	return slices.ContainsFunc(w, func(word string) bool {
		return strings.HasSuffix(string(name), word) && Words{word}.OccurIn(name)
	})
}
