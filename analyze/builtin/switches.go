package builtin

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/width"
)

// All is the selector of every detection.
const All = "all"

// SwitchesMax is how many lines a list of switches may have.
const SwitchesMax = 2000

// Selector names detections: All, a part, "part/category", or the ID of one detection. A part is the group of
// detections that one engine runs, such as "web" or "sigma".
type Selector string

// Selects reports whether the selector matches d.
func (s Selector) Selects(d *Detection) bool {
	name, category, hasCategory := strings.Cut(string(s), "/")
	if hasCategory {
		return name == string(d.Part) && category == d.Category
	}
	return s == All || name == string(d.Part) || name == d.ID
}

// Switch turns detections on or off.
type Switch struct {
	On       bool
	Selector Selector
	Line     int // line number in the document, from 1; 0 if the switch was not parsed from one
}

// String returns the switch as a line of a document.
func (s Switch) String() string {
	if s.On {
		return "on " + string(s.Selector)
	}
	return "off " + string(s.Selector)
}

// Switches are the lines of one document. The last switch that selects a detection wins.
type Switches []Switch

// ParseSwitches parses lines of "on SELECTOR…" and "off SELECTOR…"; "#" starts a comment. It accepts selectors that
// match nothing, because the document may come from a newer release. Check finds those.
func ParseSwitches(text string) (Switches, error) {
	var list Switches
	lineNumber := 0
	for line := range strings.Lines(strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")) {
		lineNumber++
		// Accept text that was typed with a Chinese input method or pasted. Full-width characters become ASCII, and
		// commas and invisible spaces also separate words.
		line, _, _ = strings.Cut(width.Fold.String(line), "#")
		words := strings.FieldsFunc(strings.ToLower(line), func(r rune) bool {
			return strings.ContainsRune(" \t\n,、\u00a0\u200b\ufeff", r)
		})
		switch {
		case len(words) == 0:
			continue
		case words[0] != "on" && words[0] != "off":
			return nil, fmt.Errorf("line %d: %.40q is neither on nor off", lineNumber, words[0])
		case len(words) == 1:
			return nil, fmt.Errorf("line %d: %s wants all, a part, PART/CATEGORY or the id of a detection", lineNumber,
				words[0])
		case len(list)+len(words)-1 > SwitchesMax:
			return nil, fmt.Errorf("line %d: more than %d switches", lineNumber, SwitchesMax)
		}
		for _, word := range words[1:] {
			list = append(list, Switch{On: words[0] == "on", Selector: Selector(word), Line: lineNumber})
		}
	}
	return list, nil
}

// String returns the switches as a document.
func (sw Switches) String() string {
	var b strings.Builder
	for _, s := range sw {
		b.WriteString(s.String() + "\n")
	}
	return b.String()
}

// Check returns an error for the first switch that selects none of the detections in all.
func (sw Switches) Check(all []Detection) error {
	for _, s := range sw {
		if !slices.ContainsFunc(all, func(d Detection) bool { return s.Selector.Selects(&d) }) {
			err := fmt.Errorf("%.60q is not a part, category or id of a built-in detection", s.Selector)
			if s.Line > 0 {
				err = fmt.Errorf("line %d: %w", s.Line, err)
			}
			return err
		}
	}
	return nil
}

// Lookup returns the state that the list gives a detection. found is false if no switch selects it.
func (sw Switches) Lookup(d *Detection) (on, found bool) {
	for _, s := range slices.Backward(sw) {
		if s.Selector.Selects(d) {
			return s.On, true
		}
	}
	return false, false
}

// With returns the list with next appended, and without the earlier switches that next wholly overrides. all is the
// list of known detections.
func (sw Switches) With(next Switch, all []Detection) Switches {
	overridden := func(s Switch) bool {
		if next.Selector == All || next.Selector == s.Selector {
			return true
		}
		selected := slices.DeleteFunc(slices.Clone(all), func(d Detection) bool { return !s.Selector.Selects(&d) })
		// Keep a switch that may select detections that are not in all, such as those of a newer release.
		if s.Selector == All || len(selected) == 0 {
			return false
		}
		// s is overridden if next selects every detection that s selects.
		missedByNext := func(d Detection) bool { return !next.Selector.Selects(&d) }
		return !slices.ContainsFunc(selected, missedByNext)
	}
	return append(slices.DeleteFunc(slices.Clone(sw), overridden), next)
}
