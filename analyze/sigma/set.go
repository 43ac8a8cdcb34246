package sigma

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"fengsui/analyze/sigma/rule"
)

// File is the text of one file of rules.
type File struct {
	Name string
	Text []byte
}

// Rule is a rule of a Set.
type Rule struct {
	*rule.Rule
	Number int  // its index in the set
	Silent bool // its hits are not reported, and serve only as input to correlations
	// feeds lists the correlations for which the rule's hits count.
	feeds []correlationInput
	sums  []sumLink // the correlations that add up its findings
}

// originsMax limits the number of matchers in a set. A matcher holds the rules that apply to one Origin, which is the
// Sigma log source of an event. A site has tens of log sources. Those beyond the limit share one matcher that has every
// rule.
const originsMax = 1024

// FeedsCorrelation reports whether hits of the rule count for a correlation.
func (r *Rule) FeedsCorrelation() bool { return len(r.feeds) > 0 }

// Set is a set of compiled rules. It is safe for concurrent use.
type Set struct {
	rules []*Rule
	// readsTrafficAlike is set if the rules mean the same for all kinds of traffic, which then share one matcher.
	readsTrafficAlike bool

	mu        sync.Mutex
	matchers  map[Origin]*matcher
	overflows atomic.Uint64
	unparsed  atomic.Uint64
}

// Compile parses files of rules, applies filters to the rules that they name, and resolves correlations. Rejected rules
// are left out and returned as errors.
func Compile(files []File, options rule.Options) (*Set, []*rule.Error) {
	s := &Set{matchers: map[Origin]*matcher{}}
	var filters []*rule.Rule
	var refused []*rule.Error
	byID := map[string]*rule.Rule{}
	seen := map[string]bool{}
	for _, f := range files {
		if seen[string(f.Text)] { // the same file from two places counts once
			continue
		}
		seen[string(f.Text)] = true
		rules, errs := rule.Read(f.Name, f.Text, options)
		refused = append(refused, errs...)
		for _, r := range rules {
			if other := byID[r.ID]; r.ID != "" && other != nil {
				refused = append(refused, newRuleError(r, "its id is that of "+other.File))
				continue
			}
			byID[r.ID] = r
			if r.IsFilter {
				filters = append(filters, r)
			} else {
				s.rules = append(s.rules, &Rule{Rule: r, Number: len(s.rules)})
			}
		}
	}
	for _, f := range filters {
		if !s.applyFilter(f) {
			refused = append(refused, newRuleError(f, "the filter names no rule of this set and log source"))
		}
	}
	refused = append(refused, s.resolveCorrelations()...)
	s.linkSums()
	slices.SortStableFunc(refused, func(a, b *rule.Error) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
	})
	return s, refused
}

// SetOf makes a set from bare conditions, which apply to events of every source. Each rule's Number is the index of its
// condition.
func SetOf(conditions []*rule.Expr) *Set {
	s := &Set{matchers: map[Origin]*matcher{}}
	s.readsTrafficAlike = !slices.ContainsFunc(conditions, func(x *rule.Expr) bool { return testsField(x, isTrafficAlias) })
	for i, x := range conditions {
		s.rules = append(s.rules, &Rule{Rule: &rule.Rule{Condition: x}, Number: i})
	}
	return s
}

func newRuleError(r *rule.Rule, reason string) *rule.Error {
	return &rule.Error{File: r.File, Line: r.Line, Column: 1, Reason: reason}
}

// applyFilter adds a filter's condition to the rules that it names, and reports whether there were any.
func (s *Set) applyFilter(filter *rule.Rule) bool {
	found := false
	for _, r := range s.rules {
		o := Origin{Product: r.Source.Product, Category: r.Source.Category, Service: r.Source.Service}
		// A correlation rule has no condition, so a filter cannot apply to it.
		if r.Condition == nil || !o.matchesSource(filter.Source) || !isNamedIn(filter.Filters, r.Rule) {
			continue
		}
		found = true
		r.Condition = &rule.Expr{Op: rule.And, Of: []*rule.Expr{r.Condition, filter.Condition}}
	}
	return found
}

// isNamedIn reports whether names contains the ID or the name of r. The name "any" matches every rule.
func isNamedIn(names []string, r *rule.Rule) bool {
	return slices.ContainsFunc(names, func(n string) bool {
		return n != "" && (n == r.ID || n == r.Name || n == "any")
	})
}

// Rules lists the rules, in the order of their files.
func (s *Set) Rules() []*Rule { return s.rules }

// matcher returns the matcher for an origin, and builds it on first use.
func (s *Set) matcher(o Origin) *matcher {
	s.mu.Lock()
	defer s.mu.Unlock()
	if o.Sensor && s.readsTrafficAlike {
		o = Origin{Sensor: true}
	}
	m := s.matchers[o]
	if m == nil && len(s.matchers) >= originsMax {
		// Switch to the catch-all origin, but keep activitySource, which derives activities such as commands and
		// registry writes from the events. It has few possible values, so the number of matchers stays bounded.
		source := o.activitySource
		o = s.catchAllOrigin()
		o.activitySource = source
		m = s.matchers[o]
	}
	if m == nil {
		// Besides the rules on the event itself, compile those on its activities. An activity is the meaning of an
		// event, such as "a command was run", whichever log has recorded it.
		m = buildWithActivities(s.rules, o)
		// The fallback is the shared matcher for the origins beyond the limit. Its events count in SourceOverflows.
		m.isFallback = len(s.matchers) >= originsMax
		s.matchers[o] = m
	}
	return m
}

// catchAllOrigin returns an origin to which every rule applies. Each field of an Origin may list several names,
// separated by commas, so it lists all names that the rules use.
func (s *Set) catchAllOrigin() Origin {
	var products, categories, services []string
	for _, r := range s.rules {
		products, categories, services = append(products, r.Source.Product), append(categories, r.Source.Category),
			append(services, r.Source.Service)
	}
	all := func(names []string) string {
		slices.Sort(names)
		return strings.Trim(strings.Join(slices.Compact(names), ","), ",")
	}
	return Origin{Product: all(products), Category: all(categories), Service: all(services)}
}

// SourceOverflows counts the events that were evaluated against every rule, because there were too many log sources.
func (s *Set) SourceOverflows() uint64 { return s.overflows.Load() }

// UnparsedCommands counts the events with a command or a script that could not be parsed, and was matched as text.
func (s *Set) UnparsedCommands() uint64 { return s.unparsed.Load() }
