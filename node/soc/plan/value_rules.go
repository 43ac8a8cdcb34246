package plan

import (
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"fengsui/analyze/document"
	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

// ValueRules refuse the impossible values of a record. They also apply to fields of free text, where they check the
// number or date that the text states, as in "3 台" or "2026-03-01 上午".
type ValueRules struct {
	Limits   []Limit
	Past     []string // dates that cannot be in the future
	Order    []Order
	OnlyIf   []OnlyIf
	Networks []string // texts in which every IPv4 address and network must be valid
}

// Limit bounds a number.
type Limit struct {
	Field    string
	Min, Max int
	Whole    bool // fractions are refused
	Words    bool // a text without a number, such as a grade, is accepted too
}

// Order requires that the date in the field End is not before the date in the field Start.
type Order struct{ Start, End string }

// OnlyIf allows a value in Field only in the records that meet If.
type OnlyIf struct {
	Field string
	If    Match
}

// maxLimit is the Max of a Limit that has no upper bound.
const maxLimit = math.MaxInt32

func (r *rulesReader) readCheckedField(n *node) string {
	r.checkedRefs = append(r.checkedRefs, n)
	return r.text(n)
}

func (r *rulesReader) readCheckedFields(n *node) (all []string) {
	for _, item := range n.items() {
		all = append(all, r.readCheckedField(item))
	}
	return all
}

func (r *rulesReader) readLimits(n *node) {
	for _, rule := range n.items() {
		limit := Limit{Max: maxLimit}
		r.readMap(rule, "limits", []handler{
			{"field", func(n *node) { limit.Field = r.readCheckedField(n) }},
			{"min", func(n *node) { limit.Min = r.intBetween(n, -maxLimit, maxLimit) }},
			{"max", func(n *node) { limit.Max = r.intBetween(n, limit.Min, maxLimit) }},
			{"whole", func(n *node) { limit.Whole = r.boolean(n) }},
			{"words", func(n *node) { limit.Words = r.boolean(n) }},
		})
		r.requireKeys(rule, "limits", "field")
		r.rules.Limits = append(r.rules.Limits, limit)
	}
}

func (r *rulesReader) readOrder(n *node) {
	for _, rule := range n.items() {
		var order Order
		r.readMap(rule, "order", []handler{
			{"start", func(n *node) { order.Start = r.readCheckedField(n) }},
			{"end", func(n *node) { order.End = r.readCheckedField(n) }},
		})
		r.requireKeys(rule, "order", "start", "end")
		r.rules.Order = append(r.rules.Order, order)
	}
}

func (r *rulesReader) readOnlyIf(n *node) {
	for _, rule := range n.items() {
		var only OnlyIf
		r.readMap(rule, "only_if", []handler{
			{"field", func(n *node) { only.Field = r.readCheckedField(n) }},
			{"if", func(n *node) { only.If = r.conditions(n) }},
		})
		r.requireKeys(rule, "only_if", "field", "if")
		r.rules.OnlyIf = append(r.rules.OnlyIf, only)
	}
}

// IsBlank reports whether a text has only spaces and invisible characters.
func IsBlank(text string) bool { return strings.TrimSpace(usertext.Fold(text)) == "" }

// HasContent reports whether a text has a letter or a digit. A dash or a full stop says nothing.
func HasContent(text string) bool {
	return strings.ContainsFunc(usertext.Fold(text), func(r rune) bool {
		return unicode.IsLetter(r) || unicode.IsDigit(r)
	})
}

// CheckRecord returns an error if a new record is empty or holds an impossible value. Dates are in the zone of now.
func (r *RecordRules) CheckRecord(fields map[string]string, note string, now time.Time) error {
	hasContent := HasContent(note)
	for _, value := range fields {
		hasContent = hasContent || HasContent(value)
	}
	if !hasContent {
		return errors.New("the record is empty: fill in a field, or write a note (--text on the command line)")
	}
	for _, name := range r.Required {
		if !HasContent(fields[name]) {
			return fmt.Errorf("%s is required, and %.20q says nothing", name, fields[name])
		}
	}
	for _, limit := range r.Limits {
		if err := limit.check(fields[limit.Field]); err != nil {
			return err
		}
	}
	for _, only := range r.OnlyIf {
		for _, cond := range only.If {
			if fields[only.Field] != "" && !cond.Holds(fields[cond.Key]) {
				return fmt.Errorf("%s must stay empty when %s is %.60q", only.Field, cond.Key, fields[cond.Key])
			}
		}
	}
	for _, name := range r.Networks {
		if err := checkNetworks(name, fields[name]); err != nil {
			return err
		}
	}
	return r.checkDates(fields, now)
}

// amountPattern matches a number with an optional short unit, such as "-3", "1,200.5" or "50 万元".
var amountPattern = lazyregexp.New(`^[¥$约第]? ?([-+]?\d[\d,]*(?:\.\d+)?(?:[eE][-+]?\d+)?) ?(?:%|\p{Han}{0,2})$`)

func hasNumeral(text string) bool {
	return strings.ContainsAny(text, "0123456789零一二两三四五六七八九十百千万")
}

var singleNumeralPattern = lazyregexp.New(`^第?([一二三四五六七八九十])级?$`)

// convertSingleNumeral converts a text such as 三级 to its number. Other texts are returned unchanged.
func convertSingleNumeral(text string) string {
	match := singleNumeralPattern.FindStringSubmatch(text)
	if match == nil {
		return text
	}
	return strconv.Itoa(slices.Index([]rune("零一二三四五六七八九十"), []rune(match[1])[0]))
}

func (l Limit) check(value string) error {
	text := strings.ReplaceAll(strings.TrimSpace(usertext.Fold(value)), "−", "-")
	text = convertSingleNumeral(text)
	match := amountPattern.FindStringSubmatch(text)
	if match == nil {
		if text == "" || l.Words || hasNumeral(text) {
			return nil
		}
		return fmt.Errorf("%s takes a number, not %.60q", l.Field, value)
	}
	n, err := strconv.ParseFloat(strings.ReplaceAll(match[1], ",", ""), 64)
	switch {
	case l.Max == maxLimit && n < float64(l.Min):
		return fmt.Errorf("%s must be at least %d, not %.60q", l.Field, l.Min, value)
	case err != nil || n < float64(l.Min) || l.Max != maxLimit && n > float64(l.Max):
		return fmt.Errorf("%s must be from %d to %d, not %.60q", l.Field, l.Min, l.Max, value)
	case l.Whole && n != math.Trunc(n) && !strings.ContainsAny(text, "百千万"):
		return fmt.Errorf("%s takes a whole number, not %.60q", l.Field, value)
	}
	return nil
}

var ipv4Pattern = lazyregexp.New(`\d+(?:\.\d+){3}(?:/\d+(?:\.\d+)*)?`)

func checkNetworks(field, text string) error {
	for _, found := range ipv4Pattern.FindAllString(usertext.Fold(text), -1) {
		address, suffix, hasSuffix := strings.Cut(found, "/")
		_, err := netip.ParseAddr(address)
		// A suffix with dots is a netmask.
		if err == nil && hasSuffix && !strings.Contains(suffix, ".") {
			_, err = netip.ParsePrefix(found)
		}
		if err != nil {
			return fmt.Errorf("%s takes an address or a network, not %.60q", field, found)
		}
	}
	return nil
}

// datePattern matches a date at the start of a text, with its time of day if it has one.
var datePattern = lazyregexp.New(
	`^(?:\d{4} ?[-/.年] ?\d{1,2} ?[-/.月] ?\d{1,2}(?: ?日)?|\d{8}\b|` +
		`[〇○零一二三四五六七八九]{4}年[一二三四五六七八九十]+月[一二三四五六七八九十]+日)(?:[ T]\d{1,2}:\d{2})?`)

// monthAndDayPattern matches a date without a year.
var monthAndDayPattern = lazyregexp.New(`^\d{1,2}月\d{1,2}日`)

// statedTime is the span of time that a text names: a day or a minute. It is zero if the text names none.
type statedTime struct{ first, last time.Time }

// readStatedTime reads the date at the start of a field's text. It fails if there is no such day or time.
func readStatedTime(field, value string, zone *time.Location) (statedTime, error) {
	text := strings.TrimSpace(usertext.Fold(value))
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return statedTime{at, at}, nil
	}
	// Without a year, the day only has to exist in a leap year.
	if day := monthAndDayPattern.FindString(text); day != "" {
		if _, err := time.Parse("1月2日", day); err != nil {
			return statedTime{}, describeBadTime(field, value)
		}
	}
	found := datePattern.FindString(text)
	if found == "" {
		return statedTime{}, nil
	}
	date, err := document.ParseDate(strings.Replace(found, "T", " ", 1), zone)
	switch {
	case err != nil:
		return statedTime{}, describeBadTime(field, value)
	case date.HasClock:
		return statedTime{date.Time, date.Time.Add(time.Minute - time.Nanosecond)}, nil
	}
	year, month, day := date.Time.Date()
	first := time.Date(year, month, day, 0, 0, 0, 0, zone)
	return statedTime{first, first.AddDate(0, 0, 1).Add(-time.Nanosecond)}, nil
}

func describeBadTime(field, value string) error {
	return fmt.Errorf("%s takes a time such as 2027-03-31 or 2027-03-31 09:30, not %.60q", field, value)
}

func checkPast(field, value string, now time.Time) error {
	stated, err := readStatedTime(field, value, now.Location())
	if err == nil && stated.first.After(now) {
		return fmt.Errorf("%s cannot be in the future: %s", field, value)
	}
	return err
}

func (r *ValueRules) checkDates(fields map[string]string, now time.Time) error {
	for _, name := range r.Past {
		value := fields[name]
		if value != "" && !hasNumeral(usertext.Fold(value)) {
			return describeBadTime(name, value)
		}
		if err := checkPast(name, value, now); err != nil {
			return err
		}
	}
	for _, order := range r.Order {
		start, err := readStatedTime(order.Start, fields[order.Start], now.Location())
		if err != nil {
			return err
		}
		end, err := readStatedTime(order.End, fields[order.End], now.Location())
		if err != nil {
			return err
		}
		if !end.last.IsZero() && end.last.Before(start.first) {
			return fmt.Errorf("%s (%s) cannot be earlier than %s (%s)",
				order.End, fields[order.End], order.Start, fields[order.Start])
		}
	}
	return nil
}

// CheckTimes returns an error if a form's field for a time names one that does not exist. A field that is normally
// filled from the case's timeline also cannot be in the future. Texts without a date, such as "unknown", are accepted.
func (f *Form) CheckTimes(values map[string]string, now time.Time) error {
	for _, field := range f.Fields {
		if !strings.HasSuffix(field.Name, "时间") && !strings.HasSuffix(field.Name, "日期") {
			continue
		}
		_, err := readStatedTime(field.Name, values[field.Name], now.Location())
		if strings.HasPrefix(field.From, "经过.") {
			err = checkPast(field.Name, values[field.Name], now)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
