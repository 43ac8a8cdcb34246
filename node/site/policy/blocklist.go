package policy

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
)

// Limits of a block list: the shortest prefix lengths, and the number of entries.
const (
	minPrefixBitsV4 = 8
	minPrefixBitsV6 = 16
	PrefixesMax     = 1 << 20
)

// maxKeptListBytes is the size up to which a block list stays in memory, so that an order does not have it read again.
const maxKeptListBytes = 4 << 20

// ReasonDeclined is why a site that has chosen not to block refuses a block list. The sites above recognise the choice by
// this text, so it must not change.
const ReasonDeclined = "not enforced here, by choice"

// Block is one entry of a block list.
type Block struct {
	Prefix netip.Prefix
	Until  time.Time // zero = until it is withdrawn
}

// Enforcer drops the traffic of prefixes. Apply replaces all earlier blocks.
type Enforcer interface {
	Apply(ctx context.Context, blocks []Block) error
}

// Blocklists is the Builder for block lists. It blocks what it can of each list, and names the entries that it skips.
type Blocklists struct {
	Site     string // the site whose firewall this is
	Enforcer Enforcer
	// DescribePlace is called each time that lists are installed. If it is nil, every valid entry is blocked.
	DescribePlace func() (Place, error)

	selection atomic.Pointer[Selection]

	mu     sync.Mutex
	parsed map[Key]*parsedList // the lists of the last Build, if they are short enough to keep
	basis  *selectionBasis     // of selection; nil before the first
}

// Selection returns what was last passed to the enforcer, whether or not it accepted that. It must not be modified.
func (b *Blocklists) Selection() *Selection { return cmp.Or(b.selection.Load(), &Selection{}) }

// ListSkipped implements [PartialBuilder].
func (b *Blocklists) ListSkipped(key Key) Skipped { return b.Selection().Skipped[key] }

// Build implements [Builder]. It refuses only a document in which no entry is valid, because that is no block list.
func (b *Blocklists) Build(docs []Document) (func(context.Context) (int, error), map[Key]string) {
	refused := map[Key]string{}
	lists := make([]*parsedList, len(docs))
	parsed := map[Key]*parsedList{}
	b.mu.Lock()
	defer b.mu.Unlock()
	for i, d := range docs {
		lists[i] = b.parsed[d.Key]
		if list := lists[i]; list == nil || !list.until.Equal(d.Until) || !bytes.Equal(list.body, d.Body) {
			lists[i] = parseBlocklist(d, b.Site)
		}
		if len(d.Body) <= maxKeptListBytes {
			lists[i].body, lists[i].until = d.Body, d.Until
			parsed[d.Key] = lists[i]
		}
		if lists[i].refusal != "" {
			refused[d.Key] = lists[i].refusal
		}
	}
	b.parsed = parsed
	return func(ctx context.Context) (int, error) { return b.install(ctx, lists) }, refused
}

func (b *Blocklists) selectBlocks(place *Place, lists []*parsedList) (selection *Selection) {
	b.mu.Lock()
	defer b.mu.Unlock()
	basis := &selectionBasis{place: *place, lists: map[Key][]candidate{}}
	candidates := make([]candidateList, len(lists))
	for i, list := range lists {
		list.dropKnownOrders(place.HasOrder)
		candidates[i] = list.candidateList
		basis.lists[list.key] = list.entries
	}
	if b.basis != nil {
		selection = b.basis.reselect(b.Selection(), place, lists)
		basis.wanted = b.basis.wanted
	}
	if selection == nil {
		selector := newSelector(place)
		for _, list := range lists {
			for _, e := range list.invalid {
				selector.skipLine(list.key, e)
			}
		}
		selection = selector.selectBlocks(candidates, b.Selection())
		basis.wanted = selector.wanted
	}
	for _, list := range lists {
		list.isSelected = true
	}
	b.basis = basis
	return selection
}

func (b *Blocklists) install(ctx context.Context, lists []*parsedList) (size int, err error) {
	var place Place
	if b.DescribePlace != nil {
		place, err = b.DescribePlace()
		if err != nil {
			return 0, err
		}
	}
	selection := b.selectBlocks(&place, lists)
	b.selection.Store(selection)
	err = b.Enforcer.Apply(ctx, selection.Blocks)
	// Clearing the firewall may fail for lack of privileges, which is harmless while nothing was issued or ordered.
	if err != nil && len(lists)+len(selection.Blocks) > 0 {
		return 0, err
	}
	return len(selection.Blocks), nil
}

// parsedList holds the lines of a block list that apply at one site.
type parsedList struct {
	candidateList
	invalid []SkippedEntry
	refusal string // why it is no block list, or ""

	body       []byte // from which it was parsed
	until      time.Time
	isSelected bool // it was part of the last selection
}

// parseBlocklist parses one address or prefix per line. A line of the form "ADDRESS at SITE" applies only at that site.
func parseBlocklist(d Document, site string) *parsedList {
	list := &parsedList{candidateList: candidateList{key: d.Key, spared: ReadSpared(d.Body)}}
	lineNumber := 0
	for line := range bytes.Lines(d.Body) {
		lineNumber++
		text, comment, _ := strings.Cut(string(line), "#")
		text = strings.TrimSpace(text)
		prefix, onlyAt, problem := parseEntry(text)
		if text == "" || onlyAt != "" && onlyAt != site {
			continue
		}
		if len(list.entries)+len(list.invalid) == PrefixesMax {
			tooLong := SkippedEntry{Line: lineNumber, Reason: fmt.Sprintf("more than %d entries", PrefixesMax)}
			list.entries, list.invalid = nil, []SkippedEntry{tooLong}
			break
		}
		end, err := d.readLineEnd(line)
		if err != nil {
			problem = err.Error()
		}
		if problem != "" {
			list.invalid = append(list.invalid,
				SkippedEntry{Line: lineNumber, Entry: fmt.Sprintf("%.64s", text), Reason: truncateReason(problem)})
			continue
		}
		e := candidate{line: lineNumber}
		e.Block = Block{Prefix: prefix, Until: timeutil.Earlier(end, d.Until)}
		if d.mirrorsOrders() {
			e.Confirmed = onlyAt != "" && !strings.Contains(comment, unconfirmedMark)
			e.reference, _, _ = strings.Cut(strings.TrimSpace(comment), " ")
		}
		list.entries = append(list.entries, e)
	}
	list.refusal = list.explainRefusal()
	return list
}

// parseEntry parses a line without its comment. problem is "" if the entry can be blocked.
func parseEntry(text string) (prefix netip.Prefix, onlyAt, problem string) {
	if words := strings.Fields(text); len(words) == 3 && words[1] == "at" {
		if _, err := identity.ParseSite(words[2]); err != nil {
			return prefix, "", err.Error()
		}
		text, onlyAt = words[0], words[2]
	}
	prefix, problem = parsePrefix(text)
	return prefix, onlyAt, problem
}

func (l *parsedList) explainRefusal() string {
	if len(l.entries) > 0 {
		return ""
	}
	var problems []string
	for _, e := range l.invalid {
		problems = append(problems, fmt.Sprintf("line %d: %s", e.Line, e.Reason))
	}
	return JoinReasons(problems)
}

// dropKnownOrders drops the entries that mirror an order which the node has itself. The order is more current: it may
// have been lifted, or have followed its host to another address. A node keeps an order until its lines have expired.
func (l *parsedList) dropKnownOrders(hasOrder func(string, Block) bool) {
	isKnown := func(e candidate) bool { return hasOrder(e.reference, e.Block) }
	if hasOrder != nil && l.key.mirrorsOrders() && slices.ContainsFunc(l.entries, isKnown) {
		l.entries = slices.Clone(slices.DeleteFunc(slices.Clone(l.entries), isKnown))
	}
}

// ClassifyBlocklistLine reports whether a line has an entry, and whether the line is canonical, which means that it is
// valid at every site.
func ClassifyBlocklistLine(line string) (entry, canonical bool) {
	text, _, _ := strings.Cut(line, "#")
	text = strings.TrimSpace(text)
	if text == "" {
		return false, true
	}
	_, _, problem := parseEntry(text)
	return true, problem == ""
}

// BlocklistEntry returns the prefix of a line, and the site that the line is restricted to, if any. The prefix is
// invalid if the line has none.
func BlocklistEntry(line string) (p netip.Prefix, site string) {
	text, _, _ := strings.Cut(line, "#")
	words := strings.Fields(text)
	if len(words) == 3 && words[1] == "at" {
		site = words[2]
	} else if len(words) != 1 {
		return p, ""
	}
	p, _ = parsePrefix(words[0])
	return p.Masked(), site
}

// CheckBlockable returns an error if no site could block an address or a network.
func CheckBlockable(address string) error {
	if _, problem := parsePrefix(address); problem != "" {
		return errors.New(problem)
	}
	return nil
}

// parsePrefix parses an address or a prefix. The string is the reason why it must not be blocked, or "".
func parsePrefix(text string) (netip.Prefix, string) {
	var p netip.Prefix
	if a, err := netip.ParseAddr(text); err == nil {
		if a.Zone() != "" {
			return p, fmt.Sprintf("%q has a zone", text)
		}
		a = a.Unmap()
		p = netip.PrefixFrom(a, a.BitLen())
	} else if p, err = netip.ParsePrefix(text); err != nil {
		return p, fmt.Sprintf("%q is neither an address nor a prefix", text)
	}
	return checkPrefix(p)
}

// IsBlockable reports whether a list may hold a prefix.
func IsBlockable(p netip.Prefix) bool {
	_, problem := checkPrefix(p)
	return problem == ""
}

func checkPrefix(p netip.Prefix) (netip.Prefix, string) {
	if p.Masked() != p {
		return p, fmt.Sprintf("%s has host bits set, write %s", p, p.Masked())
	}
	if p.Addr().Is4In6() { // the firewall reads such a network as IPv4
		p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-96)
	}
	minBits := minPrefixBitsV4
	if p.Addr().Is6() {
		minBits = minPrefixBitsV6
	}
	switch a := p.Addr(); {
	case p.Bits() < minBits:
		return p, fmt.Sprintf("%s is wider than /%d: it would cut off whole networks", p, minBits)
	case !a.IsGlobalUnicast():
		return p, fmt.Sprintf("%s is not an address a peer can have", p)
	}
	return p, ""
}
