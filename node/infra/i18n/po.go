package i18n

import (
	"fmt"
	"io/fs"
	"strconv"
	"strings"

	"fengsui/node/infra/i18n/catalog"
)

// Entry is one translation.
type Entry struct {
	Context  string // msgctxt
	ID       string // msgid: the English text or format
	Text     string // msgstr
	Position string // file:line
}

// Entries returns the Chinese translations, in the order of their files.
func Entries() ([]Entry, error) {
	names, err := fs.Glob(catalog.Files, "zh/*.po")
	if err != nil {
		return nil, err
	}
	var all []Entry
	for _, name := range names {
		text, err := catalog.Files.ReadFile(name)
		if err != nil {
			return nil, err
		}
		entries, err := parsePO(name, string(text))
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)
	}
	return all, nil
}

// parsePO parses a gettext PO file. It accepts only msgctxt, msgid and msgstr, because Chinese has no plural forms.
func parsePO(name, text string) ([]Entry, error) {
	var entries []Entry
	var current *string // the field that a continuation line appends to
	// previous is the last keyword read. msgstr ends an entry, so the keyword after it begins a new one.
	previous := "msgstr"
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		position := fmt.Sprintf("%s:%d", name, i+1)
		if line[0] != '"' {
			keyword, rest, _ := strings.Cut(line, " ")
			if previous == "msgstr" {
				entries = append(entries, Entry{Position: position})
			}
			// The cases are the valid pairs of consecutive keywords.
			switch e := &entries[len(entries)-1]; previous + " " + keyword {
			case "msgstr msgctxt":
				current = &e.Context
			case "msgstr msgid", "msgctxt msgid":
				current = &e.ID
			case "msgid msgstr":
				current = &e.Text
			default:
				return nil, fmt.Errorf("%s: %s cannot follow %s", position, keyword, previous)
			}
			previous, line = keyword, rest
		}
		part, err := strconv.Unquote(line)
		if err != nil || current == nil {
			return nil, fmt.Errorf("%s: want a keyword and a string in double quotes", position)
		}
		*current += part
	}
	if previous != "msgstr" {
		return nil, fmt.Errorf("%s: the last entry has no msgstr", name)
	}
	return entries, nil
}
