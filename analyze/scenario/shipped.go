package scenario

import (
	"bytes"
	"embed"
	"io/fs"
	"strings"
)

// shippedFiles holds the scenarios (rules that correlate events) that come with the program, one file for each topic.
// Those for web attacks, control channels, mail and lateral movement are mostly in shipped/extended.
//
// Beside its rule, a scenario in these files has attributes that describe it as a built-in detection; package
// analyze/builtin/scenarios explains them. They are no part of the scenario language, and [Read] refuses them.
//
//go:embed shipped
var shippedFiles embed.FS

const (
	basicFiles    = "shipped/*.yaml"
	extendedFiles = "shipped/extended/*.yaml"
)

const shippedHeader = "# Scenarios that come with Fengsui. docs/en/scenarios.md explains the keys; " +
	"docs/accuracy.md says what each finds and how often it is wrong.\n"

// Shipped holds the basic scenarios, as YAML.
var Shipped = shippedText[:basicLength]

// AllShipped holds [Shipped], and the extended scenarios. Built-in detection runs them all.
var AllShipped = shippedText

// The basic scenarios come first, so that Shipped and AllShipped share their memory.
var shippedText, basicLength = joinShipped()

func joinShipped() (text string, basicLength int) {
	basic := joinRules(basicFiles)
	extended := joinRules(extendedFiles)
	return shippedHeader + string(basic) + "---\n" + string(extended), len(shippedHeader) + len(basic)
}

// ShippedAttributes returns the attributes of the scenarios in [AllShipped], by the scenario's name and then by key.
//
// A node needs them to start, so they are read line by line, without the cost of a YAML parser. A value is therefore
// either unquoted on the line of its key, or one paragraph after ">-". A test compares the result with a parser's.
func ShippedAttributes() map[string]map[string]string {
	all := map[string]map[string]string{}
	var name string
	for _, text := range append(readShippedFiles(basicFiles), readShippedFiles(extendedFiles)...) {
		for len(text) > 0 {
			var entry []byte
			entry, text = cutEntry(text)
			key, value, _ := bytes.Cut(entry, []byte(":"))
			if string(key) == "scenario" {
				name = parseScalar(value)
				all[name] = map[string]string{}
			} else if isAttribute(key) {
				all[name][string(key)] = parseScalar(value)
			}
		}
	}
	return all
}

// joinRules joins the files that match a pattern into one YAML text, without their attributes.
func joinRules(pattern string) []byte {
	files := readShippedFiles(pattern)
	for i, text := range files {
		rules := text[:0] // filters in place, because every command runs this
		for len(text) > 0 {
			var entry []byte
			entry, text = cutEntry(text)
			if key, _, _ := bytes.Cut(entry, []byte(":")); !isAttribute(key) {
				rules = append(rules, entry...)
			}
		}
		files[i] = rules
	}
	return bytes.Join(files, []byte("---\n"))
}

func readShippedFiles(pattern string) (files [][]byte) {
	// Neither call can fail, because the patterns and the files are compiled in.
	names, _ := fs.Glob(shippedFiles, pattern)
	for _, name := range names {
		text, _ := shippedFiles.ReadFile(name)
		files = append(files, text)
	}
	return files
}

// cutEntry cuts text after its first line and the indented lines that continue it.
func cutEntry(text []byte) (entry, rest []byte) {
	end := 0
	for line := range bytes.Lines(text) {
		if end > 0 && line[0] != ' ' {
			break
		}
		end += len(line)
	}
	return text[:end], text[end:]
}

func isAttribute(key []byte) bool {
	switch string(key) {
	case "description", "description_zh", "advice", "advice_zh", "advice_as",
		"category", "proves", "victim", "outcome", "cve", "no_attack", "source_only":
		return true
	}
	return false
}

func parseScalar(value []byte) string {
	value, isFolded := bytes.CutPrefix(value, []byte(" >-\n"))
	if !isFolded {
		value, _, _ = bytes.Cut(value, []byte(" #"))
	}
	return strings.ReplaceAll(string(bytes.TrimSpace(value)), "\n  ", " ")
}
