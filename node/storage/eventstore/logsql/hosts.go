package logsql

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/analyze/hostmap"
	"fengsui/capture/event"
)

// This file resolves the names that only the caller knows: those of hosts and of sites.

const (
	maxResolvedHosts    = 4  // in one search
	maxAddressesPerHost = 32 // a name may be that of a host at many sites
	maxTypedNameBytes   = 253
)

// KnownHost describes the hosts that have one name.
type KnownHost struct {
	Spellings []string // of the short name
	Addresses []HostAddress
}

// HostAddress is an address that a host has had at a site.
type HostAddress struct {
	Site string
	hostmap.Tenure
}

// ResolveHosts returns a search in which each term for a known host also finds the alerts with the addresses that the
// host has had. Such a name needs no quotes, whatever signs and spaces it has. find returns the known ones of some names.
func ResolveHosts(store, input string, find func(names []string) map[string]KnownHost) string {
	if isExpanded(input) || checkText(input, textMax) != nil {
		return input
	}
	var out strings.Builder
	for range maxResolvedHosts {
		term, ok := findHostTerm(input)
		if !ok {
			break
		}
		replacement, end := input[term.start:term.valueStart], term.valueStart
		known := find(term.names)
		for i, name := range term.names {
			if host, isKnown := known[name]; isKnown {
				replacement, end = host.formatFilter(store, term.operator, name), term.ends[i]
			}
		}
		out.WriteString(input[:term.start] + replacement)
		input = input[end:]
	}
	return out.String() + input
}

// hostTerm is a condition on the name of a host in a typed search.
type hostTerm struct {
	start, valueStart int
	operator          string
	names             []string // what its value may be, the longest last
	ends              []int    // of each of the names
}

// findHostTerm returns the first term with : or = for the field of hosts, unless it follows a pipe.
func findHostTerm(input string) (term hostTerm, ok bool) {
	r := &labelReplacer{rewriter: rewriter{cursor: cursor{src: input, tokens: tokenizeInput(input)}}}
	for ; r.pos < len(r.tokens) && !r.current().is("|", "｜"); r.pos = r.findClosingQuote(r.pos) + 1 {
		length := r.countHostFieldTokens()
		if length == 0 {
			continue
		}
		operator := r.peek(length)
		if !operator.is(":", "：", "=", "＝") {
			continue
		}
		term = hostTerm{start: r.current().start, operator: "="}
		// After a label, the name of a host means that host. Programs write host.name:word, and get every name with the word.
		if length > 1 {
			term.operator = toASCII(operator)
		}
		term.valueStart = len(input) - len(strings.TrimLeft(input[operator.end:], " 　"))
		r.pos += length + 1
		switch closing := r.findClosingQuote(min(r.pos, len(r.tokens)-1)); {
		case r.current().isQuoted() && !r.current().isStrayQuote():
			term.addName(input, r.current().value(), r.current().end)
		case closing > r.pos:
			term.addName(input, input[r.current().end:r.tokens[closing].start], r.tokens[closing].end)
		}
		term.addUnquotedNames(input) // a name may begin with a quote, too
		return term, true
	}
	return term, false
}

// countHostFieldTokens returns the number of tokens of the name of the field of hosts, or 0 if none begins here.
func (r *labelReplacer) countHostFieldTokens() int {
	switch field, _ := FieldOfLabel(r.current().text); {
	case !r.mayBeginName():
		return 0
	case strings.HasPrefix(r.src[r.current().start:], hostField):
		return len(tokenizeInput(hostField))
	case field == hostField, field == alertHostField, r.current().is("主机", "计算机名"):
		return 1
	}
	return 0
}

func (t *hostTerm) addName(input, name string, end int) {
	if !strings.HasPrefix(input[end:], "*") {
		t.names = append(t.names, name)
		t.ends = append(t.ends, end)
	}
}

// addUnquotedNames adds each start of the value after which a term can end.
func (t *hostTerm) addUnquotedNames(input string) {
	value := input[t.valueStart:]
	for end := 1; end <= min(len(value), maxTypedNameBytes); end++ {
		next, _ := utf8.DecodeRuneInString(value[end:])
		isEnd := end == len(value) || strings.ContainsRune(" 　\t\n)）|｜", next)
		// A host's name ends at its first dot, whatever follows. A domain has no spaces.
		_, domain, _ := strings.Cut(value[:end], ".")
		if isEnd && !strings.ContainsAny(domain, " 　\t\n)）|｜") && strings.TrimSpace(value[:end]) == value[:end] {
			t.addName(input, value[:end], t.valueStart+end)
		}
	}
}

// formatFilter returns a filter for the records of the host, which has been searched by the name typed.
func (h KnownHost) formatFilter(store, operator, typed string) string {
	terms := []string{hostField + operator + strconv.Quote(typed)}
	short, domain, _ := strings.Cut(hostmap.FullName(typed), ".")
	for _, spelling := range h.Spellings {
		if spelling != short {
			terms = append(terms, hostField+"="+strconv.Quote(strings.TrimSuffix(spelling+"."+domain, ".")))
		}
	}
	if store != Logs && store != Events {
		for _, address := range h.Addresses[:min(len(h.Addresses), maxAddressesPerHost)] {
			terms = append(terms, address.formatFilter())
		}
	}
	return "(" + strings.Join(terms, " or ") + ")"
}

// formatFilter writes exact(), because := would add a filter on the nodes of the site for each address.
func (a HostAddress) formatFilter() string {
	filter := fmt.Sprintf(`event.dataset:=alert fengsui.site:exact(%q) (source.ip:=%[2]q or destination.ip:=%[2]q)`, a.Site, a.Address)
	if !a.From.IsZero() {
		filter += " _time:>=" + a.From.UTC().Format(time.RFC3339Nano)
	}
	if !a.Until.IsZero() {
		filter += " _time:<" + a.Until.UTC().Format(time.RFC3339Nano)
	}
	return "(" + filter + ")"
}

const siteField = "fengsui.site"

// ResolveSites returns a search in which the name of a site, as a word or as the value of a site's field, finds that
// site's records. findCodes returns the codes of the sites with a name.
func ResolveSites(store, input string, findCodes func(name string) []string) string {
	s, err := Read(store, input)
	if err != nil || isExpanded(input) {
		return input
	}
	resolved := map[*Node]string{}
	for term := range s.Filter.Terms() {
		field, _ := fieldOfShortName(term.Field)
		isSiteTerm := (term.Field == siteField || field == siteField && !term.isFieldQuoted) && namesWholeValue(term)
		if !isSiteTerm && (term.Field != "" || term.Kind != KindPhrase || !isLoose(term) || !hasHan(term.Text())) {
			continue
		}
		alternatives := []string{formatReading(term)}
		for _, code := range findCodes(term.Text()) {
			alternatives = append(alternatives, siteField+":="+strconv.Quote(code))
		}
		if len(alternatives) > 1 {
			resolved[term] = "(" + strings.Join(alternatives, " OR ") + ")"
		}
	}
	if len(resolved) == 0 {
		return input
	}
	return s.options + formatReadingWith(s.Filter, resolved) + s.formatPipes()
}

// namesWholeValue reports whether a term is field:value, field:=value or field=value, without wildcards.
func namesWholeValue(n *Node) bool {
	isEquality := n.Kind == kindComparison && n.Operator == "=" && !hasWildcards(n)
	return (isEquality || n.Kind == KindPhrase || n.Kind == KindEqual) && n.Text() != ""
}

// matchNodesOfSites returns a filter for the events and logs of the sites that a term names, or nil for another term.
// Pages show their site, but only their node is stored.
func (e *expander) matchNodesOfSites(n *Node) *Node {
	if n.Field != siteField || e.store == Alerts || !namesWholeValue(n) && n.Kind != KindIn {
		return nil
	}
	var nodes []*Node
	for _, code := range slices.Compact(slices.Clone(n.Args)) {
		nodes = append(nodes, newTerm(KindEqualPrefix, event.Node.String(), code+"/"))
	}
	// A node also holds the alerts of the sites below.
	return join(KindAnd, newTerm(KindEqual, siteField, ""), join(KindOr, nodes...))
}
