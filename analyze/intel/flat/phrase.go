package flat

import (
	"cmp"
	"net"
	"strings"

	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
)

// phrase is the parsed content of one line of an indicator list, or of one cell of a table. values holds the accepted
// indicators.
//
// leadingLabel is the label that the words before the first value form. If the line has no values, it is a heading, and
// its leadingLabel applies to the lines below it.
type phrase struct {
	values       []threat.Observable
	bystanders   []string // values of victims and contacts
	unsure       []string // values that nothing marks as hostile
	malformed    []string // malformed values
	remarks      []string // the words after the first value
	leadingLabel label
}

// phraseReader reads a phrase word by word. It accepts a value only if the value comes first, follows a label such as
// 恶意域名 (malicious domain), or continues a list. Any other value may be the victim's.
//
// A label gives the kind of the value, such as domain, and a role. The role is hostile if the label names the attacker,
// bystander if it names a victim or a contact, and neutral if it names only a kind. Otherwise it is unspecifiedRole.
//
// listKind is the kind given by the label of the last labelled value. It also applies to the unlabelled values that
// follow.
type phraseReader struct {
	phrase
	labels         labelCache
	inheritedLabel label  // from the heading or column; applies to text without a label
	labelWords     string // the words since the last value or separator
	// rejectedInto points to the list, bystanders or unsure, that took the last value. It is nil if that value was
	// accepted or a word has followed it.
	rejectedInto   *[]string
	accepting      bool // the last value was accepted, and no word has followed
	listKind       string
	lastValue      threat.Observable
	afterSeparator bool // a separator has followed the last value
	bracketDepth   int
	seenValue      bool
}

// cellBytesMax exceeds the largest cell that a spreadsheet can hold.
const cellBytesMax = 64 << 10

var listNumberPattern = lazyregexp.New(`^(?:[\d.:/*+-]*|[一二三四五六七八九十]+)$`)

// readPhrase parses text. inheritedLabel is the label of the heading or column under which the text appears.
func (c labelCache) readPhrase(text string, inheritedLabel label) phrase {
	// Fast path: the text is a single value, as nearly every line of a feed is.
	if isBare(text) && inheritedLabel.role != bystander {
		if values := parseValue(inheritedLabel.kind, text); values != nil {
			return phrase{values: values}
		}
	}
	if len(text) > cellBytesMax {
		return phrase{malformed: []string{threat.Truncate(text)}}
	}
	r := phraseReader{labels: c, inheritedLabel: inheritedLabel}
	for _, t := range tokens(text) {
		switch t.kind {
		case plain:
			r.readWord(t.text)
		case separator:
			r.labelWords = ""
			r.afterSeparator = true
		// A tab or an arrow starts an unrelated field, which ends the current list.
		case column:
			r.accepting = false
			r.rejectedInto = nil
		case openBracket:
			r.bracketDepth++
		case closeBracket:
			r.bracketDepth = max(0, r.bracketDepth-1)
		}
	}
	return r.phrase
}

var notHostilePattern = lazyregexp.New(`^(?:受害|[被遭受]攻击|白名单|误报|victim)`)

func (r *phraseReader) readWord(text string) {
	// A bare number after host:port is a further port of that host.
	inAcceptedList := r.accepting && r.afterSeparator && r.bracketDepth == 0
	if inAcceptedList && isNumber(text) && strings.HasSuffix(r.lastValue.Kind, ":port") {
		text = net.JoinHostPort(r.lastValue.Host(), text)
	}
	valueLabel := r.labels.of(r.labelWords)
	kind := valueLabel.kind
	if r.labelWords == "" {
		kind = cmp.Or(r.listKind, r.inheritedLabel.kind)
	}
	// One word may yield several values, because an address range is split into networks. values is nil if the word is
	// not a value.
	values := parseValue(kind, text)
	if values == nil && strings.HasSuffix(text, ".") { // the end of a sentence
		values = parseValue(kind, strings.TrimRight(text, "."))
	}
	switch {
	// A name with an unknown top-level domain is a value only after a label that names its kind.
	case values != nil && (hasKnownTLD(values[0]) || valueLabel.role == neutral):
		r.readValue(text, values, valueLabel)
		return
		// Outside brackets, a word that resembles a value but does not parse is malformed.
	case malformedValue.MatchString(text) && r.bracketDepth == 0:
		r.malformed = append(r.malformed, text)
		return
	// A word with a dot inside is malformed too if it continues a list of accepted values. The number of a list item,
	// such as "1.2", is exempt.
	case inAcceptedList && strings.Contains(strings.Trim(text, "."), ".") && !listNumberPattern.MatchString(text):
		r.malformed = append(r.malformed, text)
		return
	// A remark in brackets, such as "(victim)", moves the value before it to the bystanders. This case does not return,
	// so the word is also kept as a remark below.
	case r.accepting && notHostilePattern.MatchString(strings.ToLower(text)) && r.bracketDepth > 0:
		r.values = r.values[:max(0, len(r.values)-1)]
		r.bystanders = append(r.bystanders, r.lastValue.Value)
	}
	if r.seenValue {
		r.remarks = append(r.remarks, text)
	}
	// Any other word outside brackets ends the current list, and becomes part of the label for the next value.
	if r.bracketDepth == 0 && !listNumberPattern.MatchString(text) {
		r.labelWords += text
		r.accepting = false
		r.rejectedInto = nil
		if l := r.labels.of(r.labelWords); !r.seenValue && (l.role != unspecifiedRole || l.kind != "") {
			r.leadingLabel = l
		}
	}
}

// verbAtEnd matches the verbs and prepositions that put a value into a sentence, such as 使用 (use) and 排查 (check for).
var verbAtEnd = lazyregexp.New(`(?:使用|利用|通过|关注|排查|核查|连接|请求|来自|对|向|从)[了过到]?$`)

// readValue adds a value to the accepted, bystander or unsure list, according to its label and the value before it. The
// switch chooses the list by setting accepting and rejectedInto, and the value is appended afterwards.
func (r *phraseReader) readValue(text string, values []threat.Observable, valueLabel label) {
	isFirst := !r.seenValue
	hasLabel := r.labelWords != ""
	continuesList := !hasLabel && r.bracketDepth == 0 && (r.afterSeparator || sameFamily(r.lastValue, values[0]))
	// An earlier clause may mention assets or targets, and says nothing about the object of this one.
	isObject := verbAtEnd.MatchString(r.labelWords)
	underBystanderHeading := r.inheritedLabel.role == bystander || r.leadingLabel.role == bystander && !isObject
	inBystanderList := r.rejectedInto == &r.bystanders
	switch {
	// The value is a victim's or a contact's if its label says so, or if it is the first under such a heading and its
	// label does not name the attacker.
	case valueLabel.role == bystander,
		isFirst && valueLabel.role != hostile && underBystanderHeading:
		r.accepting = false
		r.rejectedInto = &r.bystanders
	// Accept the value in any of these cases:
	//   - Its label names the attacker.
	//   - Its label names only a kind, and the value is not in a list of victims.
	//   - It is the first value, has no label, and is not under a heading for victims.
	//   - It is the first value, and its label gives a kind.
	//   - It continues a list of accepted values.
	case valueLabel.role == hostile,
		valueLabel.role == neutral && !inBystanderList,
		isFirst && !hasLabel && r.leadingLabel.role != bystander,
		isFirst && valueLabel.kind != "",
		r.accepting && continuesList:
		r.accepting = true
		r.rejectedInto = nil
	// A value that continues a rejected list goes to the same list, so rejectedInto stays as it is.
	case r.rejectedInto != nil && continuesList:
	case r.bracketDepth > 0: // a value in brackets is a remark, which does not end the current list
		r.unsure = append(r.unsure, text)
		return
	default:
		r.accepting = false
		r.rejectedInto = &r.unsure
	}
	if r.accepting {
		r.values = append(r.values, values...)
	} else {
		*r.rejectedInto = append(*r.rejectedInto, text)
	}
	if r.labelWords != "" {
		r.listKind = valueLabel.kind
		r.remarks = dropLabel(r.remarks, r.labelWords)
	}
	r.labelWords = ""
	r.lastValue = values[0]
	r.afterSeparator = false
	r.seenValue = true
}

// dropLabel removes the words of a label from the end of the remarks.
func dropLabel(remarks []string, words string) []string {
	for len(remarks) > 0 && strings.HasSuffix(words, remarks[len(remarks)-1]) {
		last := len(remarks) - 1
		words = strings.TrimSuffix(words, remarks[last])
		remarks = remarks[:last]
	}
	return remarks
}

// sameFamily reports whether two values are of the same kind, ignoring ports and treating networks as addresses. Two
// values with only a space between them form a list only if they are of the same family. For example, a domain name
// after an address or a digest merely describes that value.
func sameFamily(a, b threat.Observable) bool {
	family := strings.NewReplacer(":port", "", threat.Network, threat.IP)
	return family.Replace(a.Kind) == family.Replace(b.Kind)
}
