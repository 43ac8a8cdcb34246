package threat

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"fengsui/analyze/document"
	"fengsui/internal/lazyregexp"
)

// Object is one piece of threat intelligence, with the type and properties that STIX 2.1 defines. Its values have the
// types that encoding/json decodes to, with json.Number for numbers. It is a map rather than a struct, because a site
// must pass on properties that it does not understand.
type Object map[string]any

// Custom properties that Fengsui defines.
const (
	Severity = "x_severity" // 1 (worst) to 4, like alert levels
	Source   = "x_source"   // the name of the object's source, if nothing else is known about that source
)

// New returns an object with only a type and an id. The id is made from seed; see ID.
func New(kind, seed string) Object { return Object{"type": kind, "id": ID(kind, seed)} }

// ID returns an id of the form kind--UUID. If seed is a valid UUID, it is used as is. Otherwise the UUID is derived
// from seed, so that reading a file twice gives the same objects.
func ID(kind, seed string) string {
	u, err := uuid.Parse(seed)
	if err != nil || u.Variant() != uuid.RFC4122 || u.Version() < 1 || u.Version() > 8 {
		u = uuid.NewSHA1(uuid.NameSpaceURL, []byte("fengsui:"+kind+":"+seed))
	}
	return kind + "--" + u.String()
}

// UUID returns the UUID in an id, which is its last 36 characters.
func UUID(id string) string { return id[max(0, len(id)-36):] }

// Type returns the object's type, such as "indicator" or "malware".
func (o Object) Type() string { return o.Text("type") }

// ID returns the object's id, which has the form type--UUID.
func (o Object) ID() string { return o.Text("id") }

// Text returns a string or number property as text, or "" for any other.
func (o Object) Text(key string) string {
	switch v := o[key].(type) {
	case string:
		return v
	case json.Number:
		return v.String()
	}
	return ""
}

// Bool reports whether a property is true.
func (o Object) Bool(key string) bool {
	yes, _ := o[key].(bool)
	return yes
}

// Time returns a property as a time, or zero if it is not one.
func (o Object) Time(key string) time.Time {
	if o[key] == nil {
		return time.Time{}
	}
	t, _ := document.ParseTime(o.Text(key))
	return t
}

// Texts returns the strings in a list property.
func (o Object) Texts(key string) []string { return listItems[string](o[key]) }

func listItems[T any](value any) []T {
	list, _ := value.([]any)
	var all []T
	for _, v := range list {
		if member, ok := v.(T); ok {
			all = append(all, member)
		}
	}
	return all
}

// Set sets a text, unless it is empty.
func (o Object) Set(key, text string) {
	if text != "" {
		o[key] = text
	}
}

// SetInt sets a number.
func (o Object) SetInt(key string, n int) { o[key] = json.Number(strconv.Itoa(n)) }

// SetTime sets a time, unless it is zero.
func (o Object) SetTime(key string, t time.Time) {
	if t.IsZero() {
		return
	}
	layout := "2006-01-02T15:04:05.000Z"
	// Write more than three decimals only if the time is more precise than milliseconds.
	if t.Nanosecond()%1e6 != 0 {
		layout = time.RFC3339Nano
	}
	o[key] = t.UTC().Format(layout)
}

// Append adds texts to a list.
func (o Object) Append(key string, texts ...string) {
	list, _ := o[key].([]any)
	for _, text := range texts {
		list = append(list, text)
	}
	if len(list) > 0 {
		o[key] = list
	}
}

// Relate returns a relationship. If seed is empty, the id is derived from the source, the type and the target. The type
// is rewritten as lower-case words joined by hyphens, and defaults to "related-to".
func Relate(seed, source, relationshipType, target string) Object {
	o := New("relationship", cmp.Or(seed, source+relationshipType+target))
	o["source_ref"] = source
	o["target_ref"] = target
	o["relationship_type"] = cmp.Or(strings.Join(wordPattern.FindAllString(strings.ToLower(relationshipType), -1), "-"),
		"related-to")
	return o
}

var wordPattern = lazyregexp.New(`[a-z0-9]+`)

// ParseConfidence parses a confidence on the scale of 0 to 100. It accepts a number or percentage, a fraction such as
// 0.8, or a grade such as "high".
func ParseConfidence(s string) (int, bool) {
	// Each key lists alternative names, separated by "|".
	for grade, n := range map[string]int{"low|低": 15, "medium|med|median|中": 50, "high|高": 85} { // STIX 2.1, appendix A
		if document.NameMatches(s, grade) {
			return n, true
		}
	}
	n, err := strconv.ParseFloat(strings.TrimSuffix(s, "%"), 64)
	// A decimal of at most 1 without a percent sign is a fraction.
	if n <= 1 && strings.Contains(s, ".") && !strings.HasSuffix(s, "%") {
		n *= 100
	}
	return int(math.Round(n)), err == nil && n >= 0 && n <= 100
}

// ParseSeverity parses a severity from 1 (critical) to 4 (low), given as a digit or as an English or Chinese word.
func ParseSeverity(s string) (int, bool) {
	grades := []string{"1|critical|危急|严重", "2|high|高危|高", "3|medium|中危|中", "4|low|低危|低"}
	i := slices.IndexFunc(grades, func(grade string) bool { return document.NameMatches(s, grade) })
	return i + 1, i >= 0
}
