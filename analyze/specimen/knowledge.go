package specimen

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"fengsui/analyze/specimen/dissect"
	"fengsui/capture/yamltext"
	"fengsui/internal/strutil"
)

//go:embed traits.yaml
var builtinTraits string

const (
	maxDocumentBytes = 1 << 20
	maxTraitWords    = 2000 // across all traits, because each word costs one pass over a file
)

// Knowledge holds the rules by which files are analyzed.
type Knowledge struct {
	Traits   []Trait             `yaml:"traits"`
	Families map[string][]string `yaml:"families"` // TLSH fuzzy hashes of known samples, by malware family
	Harmless []string            `yaml:"harmless"` // SHA-256 of files that a person has cleared

	familyHashes []familyMember
}

// Trait is a suspicious characteristic that a part may have. A part is a file, or an item nested in one (dissect.Part).
type Trait struct {
	ID        string     `yaml:"id"`
	Weight    int        `yaml:"weight"`    // 1 to 100; 0, without facts or words, removes the trait with this ID
	EN        string     `yaml:"en"`        // the reason that is reported, in English
	ZH        string     `yaml:"zh"`        // the same in Chinese
	Technique string     `yaml:"technique"` // MITRE ATT&CK ID, such as T1036
	In        []string   `yaml:"in"`        // kinds of parts that it applies to; empty: all
	Facts     []string   `yaml:"facts"`     // structural properties (dissect.Facts) that the part must all have
	Words     [][]string `yaml:"words"`     // one word of each list is required
	Within    int        `yaml:"within"`    // greatest distance of the other words from the first, in bytes; 0: any

	normalizedWords [][][]byte
}

// CompileTraits loads the built-in knowledge and then the documents. A later trait replaces an earlier one with the
// same ID.
func CompileTraits(documents ...string) (*Knowledge, error) {
	k := &Knowledge{}
	for _, text := range append([]string{builtinTraits}, documents...) {
		if len(text) > maxDocumentBytes {
			return nil, errors.New("a document of traits has at most 1 MiB")
		}
		parsed, parseErr := yamltext.Parse([]byte(text))
		if parseErr != nil {
			return nil, fmt.Errorf("line %d, column %d: %s", parseErr.Line, parseErr.Column, parseErr.Reason)
		}
		for _, doc := range parsed.Docs {
			var more Knowledge
			if doc.Body == nil {
				continue
			}
			if err := yaml.NodeToValue(doc.Body, &more, yaml.Strict()); err != nil {
				// Format the error without colours and without an excerpt of the source.
				return nil, errors.New(yaml.FormatError(err, false, false))
			}
			if err := k.add(&more); err != nil {
				return nil, err
			}
		}
	}
	return k, nil
}

// Size returns the total number of traits, hashes of known malware samples, and cleared files.
func (k *Knowledge) Size() int { return len(k.Traits) + len(k.familyHashes) + len(k.Harmless) }

func (k *Knowledge) add(more *Knowledge) error {
	for i, t := range more.Traits {
		k.Traits = slices.DeleteFunc(k.Traits, func(old Trait) bool { return old.ID == t.ID })
		onlyRemoves := t.Weight == 0 && len(t.Words)+len(t.Facts) == 0
		if onlyRemoves {
			continue
		}
		if err := t.compile(); err != nil {
			return fmt.Errorf("trait %d (%s): %w", i+1, t.ID, err)
		}
		k.Traits = append(k.Traits, t)
	}
	words := 0
	for _, t := range k.Traits {
		words += len(slices.Concat(t.Words...))
		if words > maxTraitWords {
			return fmt.Errorf("traits have at most %d words in all: long lists are for indicators or YARA",
				maxTraitWords)
		}
	}
	for family, hashes := range more.Families {
		for _, text := range hashes {
			h := parseFuzzy(text)
			if h == nil {
				return fmt.Errorf("family %s: %.80q is not a TLSH; `fengsui file analyse` prints a file's TLSH",
					family, text)
			}
			k.familyHashes = append(k.familyHashes, familyMember{family, h})
		}
	}
	for _, sum := range more.Harmless {
		sum = strings.ToLower(sum)
		if len(sum) != 64 || strings.Trim(sum, "0123456789abcdef") != "" {
			return fmt.Errorf("harmless: %.80q is not a SHA-256", sum)
		}
		k.Harmless = append(k.Harmless, sum)
	}
	return nil
}

func (t *Trait) compile() error {
	switch {
	case t.ID == "" || t.EN == "" || t.ZH == "" || t.Weight < 1 || t.Weight > 100:
		return errors.New("it needs an id, a weight of 1 to 100, and its reason in en and zh")
	case len(t.Facts)+len(t.Words) == 0:
		return errors.New("it would match every file: give it facts or words")
	case !isSubset(t.In, dissect.Kinds()):
		return fmt.Errorf("in is %v, want some of %v", t.In, dissect.Kinds())
	case !isSubset(t.Facts, dissect.Facts()):
		return fmt.Errorf("facts are %v, want some of %v", t.Facts, dissect.Facts())
	case t.Within < 0 || t.Within > 10_000:
		return errors.New("within is 0 to 10000")
	}
	t.normalizedWords = make([][][]byte, len(t.Words))
	for i, list := range t.Words {
		for _, word := range list {
			w := normalizeScript([]byte(word))
			if len(w) < 2 {
				return fmt.Errorf("nothing is left of the word %q without spaces, quotes and joining signs", word)
			}
			t.normalizedWords[i] = append(t.normalizedWords[i], w)
		}
	}
	return nil
}

func isSubset(some, all []string) bool {
	return !slices.ContainsFunc(some, func(s string) bool { return !slices.Contains(all, s) })
}

// normalizeScript undoes simple script obfuscation. It converts ASCII letters to lower case. It removes white space,
// quotes, escape characters, the zero bytes of UTF-16 text, and /* */ comments of up to 16 bytes. It also joins strings
// that were split and concatenated with +, & or a dot.
func normalizeScript(text []byte) []byte {
	out := make([]byte, 0, len(text))
	afterQuote := false // the last non-space byte was a quote
	for i := 0; i < len(text); i++ {
		c := text[i]
		switch c {
		case 0, ' ', '\t', '\r', '\n', '`', '^', '\\', '@':
			continue
		case '"', '\'':
			afterQuote = true
			continue
		case '+', '&', '.':
			// Drop a concatenation operator between two quotes, as in "po" + "wer". The second quote must follow within
			// 8 bytes. Only spaces, line breaks and Visual Basic's line continuation "_" may precede it.
			end := min(len(text), i+1+8)
			next := bytes.TrimLeft(text[i+1:end], " _\r\n")
			quoteFollows := len(next) > 0 && (next[0] == '"' || next[0] == '\'')
			if afterQuote && quoteFollows {
				i = end - len(next) - 1 // the next iteration reads the second quote
				continue
			}
		case '/':
			// Drop a /* */ comment of up to 16 bytes.
			if rest, ok := bytes.CutPrefix(text[i:min(len(text), i+16)], []byte("/*")); ok {
				if length := bytes.Index(rest, []byte("*/")); length >= 0 {
					i += len("/*") + length + len("*/") - 1 // the comment's last byte
					continue
				}
			}
		}
		afterQuote = false
		out = append(out, strutil.Lower(c))
	}
	return out
}

// reasons returns a Reason for each trait that the part has.
func (k *Knowledge) reasons(p *dissect.Part) (list []Reason) {
	text := normalizeScript(p.Text)
	for i := range k.Traits {
		t := &k.Traits[i]
		appliesToKind := len(t.In) == 0 || slices.Contains(t.In, p.Kind)
		if !appliesToKind || !isSubset(t.Facts, p.Facts) {
			continue
		}
		words, ok := t.find(text)
		if !ok {
			continue
		}
		reason := Reason{Trait: t.ID, Weight: t.Weight, EN: t.EN, ZH: t.ZH, Technique: t.Technique, Words: words}
		if slices.Contains(t.Facts, p.MailFact()) {
			en, zh := p.MailSigns.Explain()
			reason.EN += ": " + en
			reason.ZH += "：" + zh
		}
		list = append(list, reason)
	}
	return list
}

// find returns one word from each of the trait's lists, and reports whether the text has them all within t.Within bytes
// of the first.
func (t *Trait) find(text []byte) ([]string, bool) {
	words, ok := t.findAnywhere(text)
	if !ok || t.Within == 0 || len(words) == 0 {
		return words, ok
	}
	for _, first := range t.normalizedWords[0] {
		// Search a window around each occurrence of the first word. Advancing by at least a quarter of Within bounds
		// the cost: a text that only repeats this word is read about eight times, rather than thousands of times.
		for from := 0; from < len(text); from += 1 + t.Within/4 {
			at := bytes.Index(text[from:], first)
			if at < 0 {
				break
			}
			from += at
			if words, ok := t.findAnywhere(text[max(0, from-t.Within):min(len(text), from+len(first)+t.Within)]); ok {
				return words, true
			}
		}
	}
	return nil, false
}

// findAnywhere is like find, but ignores the distance between the words. text must be normalized.
func (t *Trait) findAnywhere(text []byte) (words []string, ok bool) {
	for i, list := range t.normalizedWords {
		at := slices.IndexFunc(list, func(word []byte) bool { return bytes.Contains(text, word) })
		if at < 0 {
			return nil, false
		}
		words = append(words, t.Words[i][at])
	}
	return words, true
}
