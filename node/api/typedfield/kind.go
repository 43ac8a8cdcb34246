// Package typedfield rewrites the times, durations and networks of a request to their standard spellings, before the
// request is validated, held for approval or handled.
//
// A field declares its [uservalue.Kind] as its format, such as `format:"networks"` or `format:"days"`. Without one, a
// time is a [uservalue.PastTime], and an integer whose name ends in _ns is a [uservalue.Duration].
package typedfield

import (
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"fengsui/analyze/document/uservalue"
)

// kindExtension is the member of a schema that names its kind.
const kindExtension = "x-kind"

// Declare moves each kind in a schema from the format to an extension, and restores the format that clients know.
func Declare(s *huma.Schema) {
	if s == nil {
		return
	}
	Declare(s.Items)
	for _, property := range s.Properties {
		Declare(property)
	}
	kind := uservalue.Kind(s.Format)
	if !slices.Contains(uservalue.Kinds(), kind) {
		return
	}
	if s.Extensions == nil {
		s.Extensions = map[string]any{}
	}
	s.Extensions[kindExtension] = kind
	switch {
	case kind.IsInstant():
		s.Format = "date-time"
	case kind == uservalue.DateOnly:
		s.Format = "date"
	case s.Type == huma.TypeInteger:
		s.Format = "int64"
	default:
		s.Format = ""
	}
}

// KindOf returns the kind of a field, or of its items if it is a list. It returns "" if the field has none.
func KindOf(name string, s *huma.Schema) uservalue.Kind {
	if s == nil {
		return ""
	}
	declared, _ := s.Extensions[kindExtension].(uservalue.Kind)
	switch {
	case declared != "":
		return declared
	case s.Format == "date-time":
		return uservalue.PastTime
	case s.Format == "ip":
		return uservalue.Address
	case s.Type == huma.TypeInteger && strings.HasSuffix(name, "_ns"):
		return uservalue.Duration
	}
	return KindOf(name, s.Items)
}
