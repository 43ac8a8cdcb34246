package policy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/exception"
	"fengsui/analyze/override"
)

const suppressionsMax = 100_000 // per document

// Suppression silences the alerts of one rule or indicator. An empty Site, Entity, Source or Target matches any value,
// and a zero Until means for ever. Detector may be followed by conditions: see [exception.JoinDetector].
type Suppression struct {
	Site, Detector, Rule, Indicator string
	Entity, Source, Target          string
	Until                           time.Time
}

type namedField struct {
	name  string
	value *string
}

// fields returns the name and a pointer for each field of a suppression line. until stands in for s.Until, as text.
func (s *Suppression) fields(until *string) []namedField {
	return []namedField{
		{"site", &s.Site},
		{"detector", &s.Detector},
		{"rule", &s.Rule},
		{"indicator", &s.Indicator},
		{"entity", &s.Entity},
		{"source", &s.Source},
		{"target", &s.Target},
		{"until", until},
	}
}

// String returns the suppression as a line of a document.
func (s Suppression) String() string {
	var until string
	if !s.Until.IsZero() {
		until = s.Until.Format(time.RFC3339)
	}
	var words []string
	for _, f := range s.fields(&until) {
		value := *f.value
		// Quote a value that contains a space or needs escaping. It needs escaping if quoting adds more than the two
		// quotes.
		if quoted := strconv.Quote(value); len(quoted) > len(value)+2 || strings.Contains(value, " ") {
			value = quoted
		}
		if value != "" {
			words = append(words, f.name+"="+value)
		}
	}
	return strings.Join(words, " ")
}

// parseSuppression parses a line of name=value pairs, whose values may be quoted. A # begins a comment.
func parseSuppression(line string) (s Suppression, err error) {
	var until string
	known := s.fields(&until)
	for line = strings.TrimSpace(line); line != "" && line[0] != '#'; line = strings.TrimSpace(line) {
		name, rest, _ := strings.Cut(line, "=")
		i := slices.IndexFunc(known, func(s namedField) bool { return s.name == name })
		if i < 0 {
			return s, fmt.Errorf("%q is none of site, detector, rule, indicator, entity, source, target, until", name)
		}
		*known[i].value, line, err = cutValue(rest)
		if err != nil || *known[i].value == "" {
			return s, fmt.Errorf("%s has no value, or its quotes do not end", name)
		}
	}
	if until != "" {
		s.Until, err = time.Parse(time.RFC3339, until)
		if err != nil {
			return s, fmt.Errorf("until is %q, want a time such as 2027-03-12T08:00:00+08:00", until)
		}
	}
	if s.Detector == "" || (s.Rule == "" && s.Indicator == "") {
		return s, errors.New("name the detector, and a rule or an indicator")
	}
	return s, nil
}

func cutValue(text string) (value, rest string, err error) {
	if !strings.HasPrefix(text, `"`) {
		value, rest, _ = strings.Cut(text, " ")
		return value, rest, nil
	}
	quoted, err := strconv.QuotedPrefix(text)
	if err == nil {
		value, err = strconv.Unquote(quoted)
	}
	return value, text[len(quoted):], err
}

// suppressionKey is the lookup key of a suppression.
type suppressionKey struct {
	detector, rule, indicator, entity string
	source, target                    netip.Addr
}

type suppressionTerms struct {
	conditions exception.Conditions
	until      time.Time
}

type suppressionTable map[suppressionKey][]suppressionTerms

// removeRepeats keeps, of several suppressions with the same key and conditions, the one that expires last. It returns how
// many suppressions are left.
func (t suppressionTable) removeRepeats() (count int) {
	for k, list := range t {
		slices.SortFunc(list, func(a, b suppressionTerms) int {
			return cmp.Or(cmp.Compare(a.conditions.String(), b.conditions.String()), b.until.Compare(a.until))
		})
		t[k] = slices.CompactFunc(list, func(a, b suppressionTerms) bool { return a.conditions == b.conditions })
		count += len(t[k])
	}
	return count
}

func (s Suppression) key() (k suppressionKey, conditions exception.Conditions, err error) {
	k = suppressionKey{rule: s.Rule, indicator: s.Indicator, entity: s.Entity}
	k.detector, conditions, err = exception.SplitDetector(s.Detector)
	if s.Source != "" && err == nil {
		k.source, err = netip.ParseAddr(s.Source)
	}
	if s.Target != "" && err == nil {
		k.target, err = netip.ParseAddr(s.Target)
	}
	return k, conditions, err
}

// Suppressions compiles the suppression documents that a site holds, and drops the alerts that they match. Each
// document is a text with one Suppression per line.
type Suppressions struct {
	Site string
	// IsScannerAlert recognises the alerts that are dropped whatever their rule. It may be nil, and is set before the first alert.
	IsScannerAlert func(*alert.Alert) bool

	inForce    atomic.Pointer[suppressionTable]
	overrides  atomic.Pointer[override.AlertChanges]
	suppressed atomic.Uint64
}

// SetOverrides replaces the overrides that Gate applies to alerts. It ignores those that change the text of rules.
func (su *Suppressions) SetOverrides(changes []override.Change) {
	su.overrides.Store(override.NewAlertChanges(changes))
}

// Build implements Builder. It returns a function that puts the suppressions into force and returns their number. It
// also returns the documents that it refuses, each with the reason.
func (su *Suppressions) Build(docs []Document) (func(context.Context) (int, error), map[Key]string) {
	all := suppressionTable{}
	refused := map[Key]string{}
	for _, d := range docs {
		if err := su.read(string(d.Body), all); err != nil {
			refused[d.Key] = err.Error()
		}
	}
	count := all.removeRepeats()
	return func(context.Context) (int, error) {
		su.inForce.Store(&all)
		return count, nil
	}, refused
}

func (su *Suppressions) read(body string, into suppressionTable) error {
	never := time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
	lineNumber := 0
	for line := range strings.Lines(body) {
		lineNumber++
		if lineNumber > suppressionsMax {
			return fmt.Errorf("more than %d lines", suppressionsMax)
		}
		if !isEntry([]byte(line)) {
			continue
		}
		s, err := parseSuppression(line)
		var k suppressionKey
		var conditions exception.Conditions
		if err == nil {
			k, conditions, err = s.key()
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", lineNumber, err)
		}
		if s.Site == "" || s.Site == su.Site {
			into[k] = append(into[k], suppressionTerms{conditions, cmp.Or(s.Until, never)})
		}
	}
	return nil
}

// Gate wraps emit so that suppressed alerts are dropped. It also applies the overrides that are for alerts.
func (su *Suppressions) Gate(emit func(*alert.Alert)) func(*alert.Alert) {
	return func(a *alert.Alert) {
		if !su.Allows(a) {
			su.suppressed.Add(1)
			if a.OnSuppressed != nil {
				a.OnSuppressed()
			}
			return
		}
		emit(a)
	}
}

// SuppressedCount returns the number of alerts that were suppressed since the start.
func (su *Suppressions) SuppressedCount() uint64 { return su.suppressed.Load() }

func (su *Suppressions) isSuppressed(a *alert.Alert) bool {
	all := su.inForce.Load()
	if all == nil || len(*all) == 0 {
		return false
	}
	k := suppressionKey{detector: a.Detector, rule: a.Rule, indicator: a.Indicator}
	// A signature rule is identified by its numeric ID (SID).
	if a.SID != 0 {
		k.rule = strconv.FormatUint(uint64(a.SID), 10)
	}
	details := exception.ReadLabels(a.Metadata)
	applies := func(t suppressionTerms) bool { return t.conditions.Matches(details) && time.Now().Before(t.until) }
	// Try each field with the alert's value and with the empty value, which matches anything. The loops assign directly
	// to the fields of k.
	for _, k.entity = range [...]string{a.Entity, ""} {
		for _, k.source = range [...]netip.Addr{a.Src.Addr().Unmap(), {}} {
			for _, k.target = range [...]netip.Addr{a.Dst.Addr().Unmap(), {}} {
				if slices.ContainsFunc((*all)[k], applies) {
					return true
				}
			}
		}
	}
	return false
}
