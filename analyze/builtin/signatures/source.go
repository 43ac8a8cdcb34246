package signatures

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
)

// firstSID and lastSID bound the signature IDs (sids) of the built-in rules.
const firstSID, lastSID = 9100000, 9199999

// entry is one block of a source file. It is either a detection, which is a rule that alerts, or a helper rule that
// only sets a flowbit for detections to test.
//
// stage is the stage of an attack that a detection indicates. class and rev are the rule's classtype and revision.
// target names the attacked address, src_ip or dest_ip. outcome is "likely_succeeded", "failed" or empty. header and
// options are the two parts of the rule's text.
type entry struct {
	builtin.Detection
	stage                       correlate.Stage
	class, target, outcome, rev string
	cves                        []string
	header, options             string
	helper, hasProof            bool
	flowbit                     string // the flowbit that a helper sets or unsets
}

var levels = map[string]alert.Level{
	"critical": alert.Critical,
	"high":     alert.High,
	"medium":   alert.Medium,
	"low":      alert.Low,
}

// readAll reads every category, and returns the entries in the order of their sids.
func readAll(from fs.FS) ([]entry, error) {
	names, err := fs.Glob(from, "rules/*.txt")
	if err != nil {
		return nil, err
	}
	var all []entry
	for _, name := range names {
		text, err := fs.ReadFile(from, name)
		if err != nil {
			return nil, err
		}
		entries, err := parseCategory(strings.TrimSuffix(path.Base(name), ".txt"), string(text))
		if err != nil {
			return nil, fmt.Errorf("%s:%w", name, err)
		}
		all = append(all, entries...)
	}
	slices.SortFunc(all, func(a, b entry) int { return cmp.Compare(a.ID, b.ID) })
	for i := 1; i < len(all); i++ {
		if all[i].ID == all[i-1].ID {
			return nil, fmt.Errorf("sid %s is used twice", all[i].ID)
		}
	}
	return all, nil
}

// parseCategory parses the file of one category. A line that begins with a sid starts a new entry. Every other line is
// a key and a value for the current entry. The lines before the first sid set defaults, which every entry inherits.
// Errors begin with the line number.
func parseCategory(category, text string) ([]entry, error) {
	defaults := entry{Detection: builtin.Detection{Part: builtin.Signatures, Category: category}, rev: "1"}
	var all []entry
	var startLines []int
	current := &defaults
	for i, line := range strings.Split(text, "\n") {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		if key == "" || key[0] == '#' {
			continue
		}
		if sid, err := strconv.Atoi(key); err == nil {
			if sid < firstSID || sid > lastSID {
				return nil, fmt.Errorf("%d: sid %d is not between %d and %d", i+1, sid, firstSID, lastSID)
			}
			all, startLines = append(all, defaults), append(startLines, i+1)
			current = &all[len(all)-1]
			current.ID = strconv.Itoa(sid)
			// The words after a sid have the same syntax as those of a defaults line.
			key = "defaults"
		}
		if err := current.set(key, value); err != nil {
			return nil, fmt.Errorf("%d: %w", i+1, err)
		}
	}
	for i := range all {
		if err := all[i].check(); err != nil {
			return nil, fmt.Errorf("%d: sid %s: %w", startLines[i], all[i].ID, err)
		}
	}
	return all, nil
}

func (e *entry) set(key, value string) error {
	switch key {
	case "defaults":
		for word := range strings.FieldsSeq(value) {
			if err := e.setWord(word); err != nil {
				return err
			}
		}
		return nil
	case "title":
		return setText(&e.Title, value)
	case "means":
		return setText(&e.Meaning, value)
	case "advice":
		return setText(&e.Advice, value)
	case "proves": // which compromise of a host an alert of this rule is evidence of
		proof, err := evidence.ParseProof(value)
		e.Proves, e.hasProof = proof, true
		return err
	case "rule":
		return e.setRule(value)
	}
	return fmt.Errorf("unknown key %q", key)
}

// setWord applies one word of a sid line or a defaults line. The form of the word decides which attribute it sets.
func (e *entry) setWord(word string) error {
	name, value, _ := strings.Cut(word, ":")
	switch {
	case word == "helper":
		e.helper = true
	case levels[word] != 0:
		e.Level = levels[word]
	case correlate.IsTechnique(word):
		e.Techniques = []string{word}
	case slices.Contains(correlate.Stages, correlate.Stage(word)):
		e.stage = correlate.Stage(word)
	case word == "likely_succeeded", word == "failed":
		e.outcome = word
	case strings.HasPrefix(word, "CVE-"):
		// Clip forces a copy, because entries share the slice that they inherit from the defaults.
		e.cves = append(slices.Clip(e.cves), word)
	case word == "target:src_ip", word == "target:dest_ip":
		e.target = value
	case name == "class":
		e.class = value
	case name == "rev":
		e.rev = value
	default:
		return fmt.Errorf("unknown word %q", word)
	}
	return nil
}

func setText(to *builtin.Text, value string) error {
	zh, en, _ := strings.Cut(value, " | ")
	if zh == "" || en == "" {
		return errors.New(`a text is "Chinese | English"`)
	}
	*to = builtin.Text{ZH: zh, EN: en}
	return nil
}

func (e *entry) setRule(value string) error {
	header, options, ok := strings.Cut(value, ": ")
	if !ok || !strings.HasSuffix(options, ";") {
		return errors.New(`a rule is "HEADER: OPTIONS;"`)
	}
	// A header of one word is only a protocol, and applies to all addresses and ports.
	if !strings.Contains(header, " ") {
		header += " any any -> any any"
	}
	e.header, e.options = header, expandWide(options)
	if _, rest, ok := strings.Cut(strings.Replace(options, "flowbits:unset,", "flowbits:set,", 1), "flowbits:set,"); ok {
		e.flowbit, _, _ = strings.Cut(rest, ";")
	}
	return nil
}

// expandWide replaces each option wide:"text" with a content option that matches the text in UTF-16LE. The zero byte
// after the last character is left out, so that the text also matches at the very end of a buffer.
func expandWide(options string) string {
	var b strings.Builder
	for {
		before, rest, ok := strings.Cut(options, `wide:"`)
		b.WriteString(before)
		if !ok {
			return b.String()
		}
		var text string
		text, options, _ = strings.Cut(rest, `"`)
		// In a content option, |00| is a zero byte and |5c| is a backslash.
		wide := strings.Join(strings.Split(text, ""), "|00|")
		b.WriteString(`content:"` + strings.ReplaceAll(wide, `\`, "|5c|") + `"`)
	}
}

func (e *entry) check() error {
	switch {
	case e.options == "":
		return errors.New("the rule is missing")
	case e.helper && e.flowbit == "", !e.helper && e.flowbit != "":
		return errors.New("helper rules must set a flowbit, and other rules must not")
	case e.helper && !strings.HasPrefix(e.flowbit, "fengsui."):
		return errors.New(`the name of a flowbit begins with "fengsui."`)
	case e.helper:
		return nil
	case e.Title.EN == "" || e.Meaning.EN == "" || e.Advice.EN == "":
		return errors.New("title, means or advice is missing")
	case e.Level == 0 || e.Techniques == nil || e.stage == "" || e.class == "" || e.target == "":
		return errors.New("level, technique, stage, class or target is missing")
	case !e.hasProof:
		return errors.New("proves is missing")
	case strings.ContainsAny(e.Title.ZH, `,;"\`) || strings.ContainsAny(e.Title.EN, `;"\`):
		return errors.New("the title has a character that would end it in a rule")
	}
	return nil
}
