package sigma

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/sigma/rule"
)

// shape is the kind of comparison of a text atom, one that matches a value against a wildcard pattern (rule.Like). All
// other atoms have shapeOther, and are evaluated according to the kind of their rule.Test.
type shape uint8

const (
	shapeOther shape = iota
	shapeEqual
	shapePrefix
	shapeSuffix
	shapeContains
	shapeGlob
)

// atom is one comparison, shared by all rules that make it. Its slot is the number of the event field that it tests.
type atom struct {
	slot         slot
	otherSlot    slot // for a comparison with another field
	shape        shape
	text         string   // for all shapes but glob; lower case unless case-sensitive
	pieces       []string // for glob: the pieces of the pattern between its "*" wildcards
	literals     []string // for a regular expression: lower-case texts of which a matching value contains one, or nil
	useEventTime bool     // for a time comparison: fall back to the event's time if the field is absent
	test         *rule.Test
}

// atomKey is the same for equal comparisons.
type atomKey struct {
	slot, otherSlot slot
	kind            rule.Kind
	cased           bool
	operand         string
}

// newAtom returns the atom for t, and its key.
func newAtom(t *rule.Test, fieldSlot, otherSlot slot) (atom, atomKey) {
	a := atom{slot: fieldSlot, otherSlot: otherSlot, test: t}
	// Cased means that the comparison is case-sensitive.
	key := atomKey{slot: fieldSlot, otherSlot: otherSlot, kind: t.Kind, cased: t.Cased}
	switch t.Kind {
	case rule.Like:
		a.pieces = t.Pattern
		if !t.Cased {
			a.pieces = make([]string, len(t.Pattern))
			for i, p := range t.Pattern {
				a.pieces[i] = foldPiece(p)
			}
		}
		a.shape, a.text = shapeOf(a.pieces)
		key.operand = joinPieces(a.pieces)
	case rule.Regex:
		key.operand = t.Regex.Text
		// Every match contains at least one of Regex.Literals(). In contrast, Regex.Literal is a single text that every
		// match contains.
		for _, literal := range t.Regex.Literals() {
			a.literals = append(a.literals, foldText(literal))
		}
	case rule.Network:
		key.operand = t.Network.String()
	case rule.Number, rule.TimePart:
		a.useEventTime = t.Kind == rule.TimePart && eventTimeFields[t.Field]
		// Order is the comparison operator, and Part is the component of a time that is compared.
		key.operand = fmt.Sprintf("%d %d %v", t.Order, t.Part, t.Value)
	// rule.Other compares the field with another field. Before and After allow extra text around that field's value,
	// and ByNumber compares numerically.
	case rule.Other:
		key.operand = fmt.Sprintf("%t %t %t %d", t.Before, t.After, t.ByNumber, t.Order)
	}
	return a, key
}

// joinPieces puts its length before each piece, so that different patterns never give the same text.
func joinPieces(pieces []string) string {
	text := make([]byte, 0, 64)
	for _, piece := range pieces {
		text = strconv.AppendInt(text, int64(len(piece)), 10)
		text = append(text, ':')
		text = append(text, piece...)
	}
	return string(text)
}

// foldPiece converts p to lower case, keeping the bytes that stand for the "?" wildcard.
func foldPiece(p string) string {
	// AnyOne is the byte that stands for the "?" wildcard.
	anyOne := string([]byte{rule.AnyOne})
	if !strings.Contains(p, anyOne) {
		return foldText(p)
	}
	parts := strings.Split(p, anyOne)
	for i := range parts {
		parts[i] = foldText(parts[i])
	}
	return strings.Join(parts, anyOne)
}

// shapeOf classifies a pattern, given as the pieces between its "*" wildcards, and returns its literal text unless it
// is a glob.
func shapeOf(pieces []string) (shape, string) {
	for _, p := range pieces {
		if strings.IndexByte(p, rule.AnyOne) >= 0 {
			return shapeGlob, ""
		}
	}
	switch n := len(pieces); {
	case n == 1:
		return shapeEqual, pieces[0]
	case n == 2 && pieces[1] == "":
		return shapePrefix, pieces[0]
	case n == 2 && pieces[0] == "":
		return shapeSuffix, pieces[1]
	case n == 3 && pieces[0] == "" && pieces[2] == "":
		return shapeContains, pieces[1]
	}
	return shapeGlob, ""
}

// literal returns the longest text, in lower case, that every matching value contains.
func (a *atom) literal() string {
	switch {
	case a.shape == shapeGlob:
		longest := ""
		for _, p := range a.pieces {
			for _, fragment := range strings.Split(p, string([]byte{rule.AnyOne})) {
				if len(fragment) > len(longest) {
					longest = fragment
				}
			}
		}
		return foldText(longest)
	case a.shape != shapeOther:
		return foldText(a.text)
	case a.test.Kind == rule.Regex:
		return foldText(a.test.Regex.Literal)
	}
	return ""
}

// requiredTexts returns lower-case texts of which every matching value contains at least one. A text may be empty.
func (a *atom) requiredTexts() []string {
	if a.literals != nil {
		return a.literals
	}
	return []string{a.literal()}
}

// commonTexts occur in many events, and so are poor triggers for a rule.
var commonTexts = []string{
	"microsoft", "windows", "system32", "powershell.exe", "cmd.exe",
	"program files", ".exe", "http", `c:\`, `\appdata\`, "users", "s-1-5-21-",
}

// kindFields say which kind of activity an event is. Each of their values holds for very many events.
var kindFields = []string{
	"EventType", "Activity", "CommandSource", "network.transport", "fengsui.logsource.category", datasetField,
}

// busiestLogs are the channels and providers that write most events of Windows.
var busiestLogs = []string{
	"security", "microsoft-windows-security-auditing", "microsoft-windows-sysmon", "microsoft-windows-sysmon/operational",
}

// commonResults are values that most events with the field have.
var commonResults = map[string]string{
	"event.outcome":             "success",
	"network.protocol":          "dns",
	"dns.response_code":         "noerror",
	"http.response.status_code": "200",
	"http.request.method":       "get",
	"sc-status":                 "200",
	"cs-method":                 "get",
	"destination.packets":       "0",
}

// frequency estimates how often the atom holds, from 0 to 1. The numbers are rough guesses that serve only to rank
// atoms: the rarest are indexed as the triggers that select a rule for evaluation. An atom with 1 is useless as a
// trigger.
func (a *atom) frequency() float64 {
	literal := a.literal()
	switch {
	case a.shape == shapeEqual && (slices.Contains(kindFields, a.test.Field) || slices.Contains(busiestLogs, literal)):
		// Only a test that has to be tried on every value is worse.
		return 0.92
	case a.shape == shapeEqual && literal != "" && commonResults[a.test.Field] == literal:
		return 0.91
	case a.shape == shapeEqual && a.test.Field == "Tool":
		// A short name, such as sc, is no more common than a long one.
		return commonness(literal) / 100
	case a.shape == shapeEqual:
		// Being equal to a text is rarer than containing it.
		return commonness(literal) / 2
	case a.shape != shapeOther || a.test.Kind == rule.Regex:
		share := 0.0
		for _, literal := range a.requiredTexts() {
			// Such a short literal occurs almost everywhere.
			if len(literal) < 3 {
				return 0.95
			}
			share += commonness(literal)
		}
		return min(share, 0.95)
	case a.test.Kind == rule.Empty || a.useEventTime:
		// The atom may hold for an event that lacks the field, so it cannot be indexed by that field.
		return 1
	}
	return 0.9
}

// commonness estimates the share of events that contain literal. Each byte, up to 12, makes it rarer. A literal that
// resembles one of commonTexts is estimated at 0.2 or more, however long it is.
func commonness(literal string) float64 {
	share := 0.5
	for range min(len(literal), 12) {
		share *= 0.6
	}
	for _, common := range commonTexts {
		partOfCommon := strings.Contains(common, literal)
		barelyLonger := len(literal) < len(common)+3 && strings.Contains(literal, common)
		if partOfCommon || barelyLonger {
			share = max(share, 0.2)
		}
	}
	return share
}
