package directory

import (
	"cmp"
	"fmt"
	"net/mail"
	"net/netip"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
	"fengsui/node/api/enum"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

const (
	maxValueRunes = 64 // per value
	maxListValues = 32 // per list
	yes, no       = "yes", "no"
)

// FaultCode is the kind of a Fault.
type FaultCode = enum.String[faultCodes]

type faultCodes struct{}

// Values implements enum.List.
func (faultCodes) Values() []string {
	return []string{
		// "twice" means a duplicate, and "circle" a circular reference.
		"missing", "long", "malformed", "unknown", "twice", "circle", "conflict", "unreadable",
	}
}

// Fault is a validation error of a directory entry, which is a unit (an organisation or office), a person or an asset.
// Entries can be imported from a table, with one entry in each row.
type Fault struct {
	// Sheet names the worksheet. It is set only if the workbook has rows on several sheets.
	Sheet string `json:"sheet,omitempty" doc:"of a workbook with rows on several"`
	// Row is the row number as a spreadsheet program shows it.
	Row int `json:"row,omitempty" doc:"as a spreadsheet counts"`
	// Column is empty if the error concerns the whole row.
	Column string `json:"column" doc:"empty: the row as a whole"`
	Value  string `json:"value,omitempty"`
	// Code is "conflict" if the row would make an existing entry describe something else. It is "unreadable" if a cell
	// holds a spreadsheet error value or a stray quote.
	Code FaultCode `json:"code" doc:"conflict: the row would turn an entry into a different thing; unreadable: an error value or a stray quote"` //nolint:lll // a tag cannot be wrapped
	Text string    `json:"text"`
}

func faultf(column, value string, code FaultCode, format string, args ...any) *Fault {
	return &Fault{Column: column, Value: fmt.Sprintf("%.80s", value), Code: code, Text: fmt.Sprintf(format, args...)}
}

// Error implements error.
func (f *Fault) Error() string {
	if f.Column == "" {
		return f.Text
	}
	return f.Column + ": " + f.Text
}

// Unwrap returns docstore.ErrInvalid.
func (f *Fault) Unwrap() error { return docstore.ErrInvalid }

// column is one field of one entry. name is its heading in English, and zh in Chinese.
type column struct {
	name, zh string
	field    any // *string, *[]string or *bool
	format
}

// format describes the values that a column accepts.
type format struct {
	required    bool
	isReference bool   // the value names something that must exist
	expected    string // the expected form, for error messages
	// normalize cleans a table cell before it is parsed. If it is nil, normalizeText is used.
	normalize func(cell string) string
	parse     func(refs *references, text string) string           // returns the stored form, or "" for invalid text
	display   func(refs *references, value string, zh bool) string // the reverse of parse; nil shows the stored form
	// expand, if set, returns the items that one item of a list stands for.
	expand func(text string) []string
}

// references holds everything that entries may refer to: other entries (in View), the roles of the emergency plan, and
// accounts.
type references struct {
	*View
	plan     *plan.Plan
	accounts []string
	// maps a normalized name (see normalizeName) to the unit's ID, or to "" if it is ambiguous
	unitNames map[string]string
}

// values returns the field's stored values as text. A boolean is yes or no.
func (c column) values() []string {
	switch f := c.field.(type) {
	case *[]string:
		return *f
	case *string:
		return []string{*f}
	case *bool:
		if *f {
			return []string{yes}
		}
	}
	return []string{no}
}

// set validates texts and stores their parsed values in the field.
func (c column) set(refs *references, texts []string) *Fault {
	if c.expand != nil && len(texts) <= maxListValues {
		var expanded []string
		for _, text := range texts {
			expanded = append(expanded, c.expand(text)...)
		}
		texts = expanded
	}
	var values []string
	for _, text := range texts {
		value := strings.TrimSpace(text)
		if value == "" {
			continue
		}
		if utf8.RuneCountInString(value) > maxValueRunes || len(texts) > maxListValues {
			return faultf(c.name, text, "long", "at most %d letters, and %d values in a list", maxValueRunes,
				maxListValues)
		}
		if !utf8.ValidString(value) || strings.ContainsFunc(value, unicode.IsControl) {
			return faultf(c.name, text, "malformed", "%q is not one line of text", text)
		}
		if c.parse != nil {
			value = c.parse(refs, value)
		}
		switch {
		case value == "" && c.isReference:
			return faultf(c.name, text, "unknown", "%q is not %s", text, c.expected)
		case value == "":
			return faultf(c.name, text, "malformed", "%q is not %s", text, c.expected)
		case !slices.Contains(values, value):
			values = append(values, value)
		}
	}
	if c.required && values == nil {
		return faultf(c.name, "", "missing", "it must not be empty")
	}
	switch f := c.field.(type) {
	case *[]string:
		*f = values
	case *string:
		// A string field has at most one value, so the result is that value or "".
		*f = strings.Join(values, "")
	case *bool:
		*f = slices.Contains(values, yes)
	}
	return nil
}

// setFromCell normalizes a table cell, splits it if the field is a list, and calls set.
func (c column) setFromCell(refs *references, cell string) *Fault {
	normalize := c.normalize
	parseNormalized := c.parse
	stored := c.values()
	if normalize == nil {
		normalize = normalizeText
	}
	// c is a copy, so wrapping its parser with the normalization affects only this call.
	c.parse = func(refs *references, text string) string {
		if parseNormalized == nil {
			// Keep a stored value exactly as it is, so that importing an export changes nothing.
			if slices.Contains(stored, text) {
				return text
			}
			return normalize(text)
		}
		text = normalize(text)
		if text == "" {
			return ""
		}
		return parseNormalized(refs, text)
	}
	if _, isList := c.field.(*[]string); isList {
		return c.set(refs, strings.FieldsFunc(cell, func(r rune) bool { return strings.ContainsRune(";；,，、\n", r) }))
	}
	// In a phone number or in free text, a line break is only wrapping, and becomes a space. In a name, two lines may
	// be two entries, so the line break is kept and set rejects it.
	isFreeText := parseNormalized == nil && c.name != "name"
	if isFreeText || c.name == "phone" {
		cell = strings.ReplaceAll(cell, "\n", " ")
	}
	return c.set(refs, []string{cell})
}

// addEntry lets later rows refer to e.
func (r *references) addEntry(e Entry) {
	r.View.indexEntry(e)
	if u, ok := e.(*Unit); ok {
		r.addUnitName(u)
	}
}

// addUnitName lets rows refer to u by its name. If another unit has the same name, it marks the name as ambiguous.
func (r *references) addUnitName(u *Unit) {
	name := normalizeName(u.Name)
	if other, taken := r.unitNames[name]; taken && other != u.ID {
		r.unitNames[name] = ""
	} else if name != "" {
		r.unitNames[name] = u.ID
	}
}

// formatCell is the reverse of setFromCell.
func (c column) formatCell(refs *references, zh bool) string {
	values := slices.Clone(c.values())
	for i, v := range values {
		if c.display != nil && v != "" {
			values[i] = c.display(refs, v, zh)
		}
	}
	return strings.Join(values, "; ")
}

// oneOf returns an enum format. The arguments are pairs of a stored value and its Chinese label.
func oneOf(pairs ...string) format {
	return format{
		expected: "one of " + strings.Join(pairs, ", "), normalize: normalizeChoice,
		parse: func(_ *references, text string) string {
			if i := slices.Index(pairs, strings.ToLower(text)); i >= 0 {
				return pairs[i-i%2] // the stored value is the first of the pair that matched
			}
			return ""
		},
		display: func(_ *references, value string, zh bool) string {
			i := slices.Index(pairs, value)
			isStoredValue := i >= 0 && i%2 == 0
			if zh && isStoredValue {
				return pairs[i+1]
			}
			return value
		},
	}
}

var (
	idPattern    = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9-]{0,31}$`)
	phonePattern = lazyregexp.New(`^\+?[0-9][0-9-]{2,23}$`)

	freeText = format{}
	required = format{required: true}
	// fullName removes spaces, because people pad Chinese names of two characters to the width of three.
	fullName = format{required: true, normalize: usertext.FoldName}

	phone = format{
		expected:  "one number that can be called, like 13800138000 or 020-83123456-801",
		normalize: normalizePhone,
		parse: func(_ *references, text string) string {
			if phonePattern.MatchString(text) { // earlier releases stored this form, so keep it unchanged
				return text
			}
			return normalizePhone(text)
		},
	}

	login = format{
		expected:  "a business system and an account, such as benefits:li.na",
		normalize: usertext.Fold,
		parse: func(_ *references, text string) string {
			if system, account, _ := strings.Cut(text, ":"); system == "" || account == "" {
				return ""
			}
			return strings.ToLower(text)
		},
	}

	mailbox = format{
		expected:  "one mail address",
		normalize: normalizeMail,
		parse: func(_ *references, text string) string {
			if a, err := mail.ParseAddress(text); err != nil || a.Address != text {
				return ""
			}
			return text
		},
	}

	address = format{
		required:  true,
		expected:  "an address like 10.20.6.11",
		normalize: normalizeAddress,
		parse: func(_ *references, text string) string {
			if a, err := netip.ParseAddr(text); err == nil && a.Zone() == "" {
				return a.Unmap().String()
			}
			return ""
		},
	}

	network = format{
		expected:  "a network like 10.20.0.0/16",
		expand:    expandNetwork,
		normalize: normalizeIPText,
		parse: func(_ *references, text string) string {
			if p, err := netip.ParsePrefix(text); err == nil {
				return p.Masked().String()
			}
			return ""
		},
	}

	accountName = format{
		isReference: true,
		expected:    "an account of this site",
		normalize:   usertext.Fold,
		parse: func(refs *references, text string) string {
			if slices.Contains(refs.accounts, text) {
				return text
			}
			return ""
		},
	}

	roleName = format{
		isReference: true, expected: "a role of the plan",
		parse: func(refs *references, text string) string {
			role, _ := refs.plan.FindContactRole(text)
			return role.EN
		},
		display: func(refs *references, value string, zh bool) string {
			if role, ok := refs.plan.FindContactRole(value); ok && zh {
				return role.ZH
			}
			return value
		},
	}

	unitName = format{
		isReference: true, expected: "a unit of the directory",
		parse: func(refs *references, text string) string {
			if u := refs.Unit(text); u != nil {
				return u.ID
			}
			return refs.unitNames[normalizeName(text)]
		},
		display: func(refs *references, id string, _ bool) string { return refs.UnitName(id) },
	}

	personName = format{
		isReference: true, expected: "one person of the directory (of namesakes, give the id)",
		parse: func(refs *references, text string) string {
			// Person looks up an ID or a name. Try the text as given, and then without spaces.
			if p := cmp.Or(refs.Person(text), refs.Person(usertext.FoldName(text))); p != nil {
				return p.ID
			}
			return ""
		},
		display: func(refs *references, id string, _ bool) string {
			// Show the name only if it identifies the person unambiguously.
			if p := refs.Person(id); p != nil && refs.Person(p.Name) == p {
				return p.Name
			}
			return id
		},
	}
)
