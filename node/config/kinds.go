package config

import (
	"maps"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
)

// kindIn returns the kind of a setting of target, or "" if it is no duration, size or network.
func (k key[T]) kindIn(target *T) uservalue.Kind {
	switch p := k.field(target).(type) {
	case *time.Duration:
		return uservalue.Duration
	case *int64:
		return uservalue.Size
	case limitValue:
		if p.limit.Bytes {
			return uservalue.Size
		}
	}
	return k.kind
}

// normalizeText returns the standard spelling of text. It leaves invalid text to the setting's own check.
func normalizeText(kind uservalue.Kind, text string) string {
	normalized, err := kind.Normalize(text, time.Now())
	if err != nil {
		return text
	}
	return normalized
}

// readItem returns the items that one item of a list stands for, or a description of its problem.
func readItem(kind uservalue.Kind, check func(string) string, text string) (items []string, problem string) {
	items, err := kind.NormalizeList([]string{text}, time.Now())
	if err != nil {
		items = []string{text}
	}
	for _, item := range items {
		if problem := check(item); problem != "" {
			return nil, problem
		}
	}
	return items, ""
}

// NormalizeValue returns the value of a key in the spelling that every release reads.
func NormalizeValue(path, text string) string {
	return normalizeValues(keys(), Default(), Values{path: text}).Text(path)
}

// Normalize returns the values from which the input was parsed, in the spellings that every release reads.
func (in Input) Normalize(v Values) Values { return normalizeValues(in.keys(nil), &in, v) }

// Normalize is like [Input.Normalize], for a capture source.
func (c Capture) Normalize(v Values) Values { return normalizeValues(sourceKeys(), &c, v) }

func normalizeValues[T any](keys []key[T], target *T, v Values) Values {
	out := maps.Clone(v)
	for _, k := range keys {
		kind := k.kindIn(target)
		if kind == "" {
			continue
		}
		switch value := v[k.path].(type) {
		case string:
			out[k.path] = normalizeText(kind, value)
		case []any:
			items := []any{}
			for _, item := range value {
				text, _ := item.(string) // parsing has refused other types
				for network := range strings.SplitSeq(normalizeText(kind, text), ",") {
					items = append(items, network)
				}
			}
			out[k.path] = items
		}
	}
	return out
}
