package fieldquery

import (
	"net/netip"
	"strings"
	"time"
)

// Expr is a parsed expression in the field=value query language.
type Expr struct {
	source string
	root   node

	// These fields help to decide in which of the two query languages the source was written.
	hasComparison bool // at least one term compares a field with a value
	hasLogsQLWord bool // a bare word looks like LogsQL, the other query language
}

// Match reports whether the expression matches r.
func (e *Expr) Match(r *Row) bool {
	return e.root == nil || e.root.match(r)
}

// MatchesAll reports whether the expression matches every row.
func (e *Expr) MatchesAll() bool { return e.root == nil }

// String returns the expression as it was written.
func (e *Expr) String() string { return e.source }

// node is a node of the syntax tree.
type node interface{ match(r *Row) bool }

type (
	andNode  struct{ a, b node }
	orNode   struct{ a, b node }
	notNode  struct{ a node }
	bareWord struct{ lower string }
)

func (n andNode) match(r *Row) bool { return n.a.match(r) && n.b.match(r) }
func (n orNode) match(r *Row) bool  { return n.a.match(r) || n.b.match(r) }
func (n notNode) match(r *Row) bool { return !n.a.match(r) }

// match reports whether any of the row's searchable texts contains the word, ignoring case.
func (w bareWord) match(r *Row) bool {
	for _, h := range haystack(r) {
		if strings.Contains(strings.ToLower(h), w.lower) {
			return true
		}
	}
	return false
}

// inNode is the node for "field in (a, b, …)". It has one comparison for each listed value.
type inNode []node

func (n inNode) match(r *Row) bool {
	for _, m := range n {
		if m.match(r) {
			return true
		}
	}
	return false
}

type op uint8

const (
	opEqual op = iota + 1
	opNotEqual
	opGreater
	opGreaterEqual
	opLess
	opLessEqual
	opContains
)

type textMatch struct {
	get   func(*Row) string
	op    op
	lower string
}

func (m textMatch) match(r *Row) bool {
	have := strings.ToLower(m.get(r))
	switch m.op {
	case opEqual:
		return glob(m.lower, have)
	case opNotEqual:
		return !glob(m.lower, have)
	case opContains:
		return strings.Contains(have, m.lower)
	case opGreater:
		return have > m.lower
	case opGreaterEqual:
		return have >= m.lower
	case opLess:
		return have < m.lower
	default:
		return have <= m.lower
	}
}

// glob reports whether have matches pattern, in which "*" matches any run of bytes. Each star takes time linear in
// len(have).
func glob(pattern, have string) bool {
	first, rest, star := strings.Cut(pattern, "*")
	if !star {
		return pattern == have
	}
	if !strings.HasPrefix(have, first) {
		return false
	}
	have = have[len(first):]
	for {
		part, more, star := strings.Cut(rest, "*")
		if !star {
			return strings.HasSuffix(have, part)
		}
		i := strings.Index(have, part)
		if i < 0 {
			return false
		}
		have = have[i+len(part):]
		rest = more
	}
}

// numberMatch compares a numeric field. get returns two values, because the field "port" stands for both the source and
// the destination port.
type numberMatch struct {
	get  func(*Row) (uint64, uint64)
	op   op
	want uint64
}

// match reports whether either of the field's values satisfies the comparison. != requires that neither is equal.
func (n numberMatch) match(r *Row) bool {
	a, b := n.get(r)
	switch n.op {
	case opEqual:
		return a == n.want || b == n.want
	case opNotEqual:
		return a != n.want && b != n.want
	case opGreater:
		return a > n.want || b > n.want
	case opGreaterEqual:
		return a >= n.want || b >= n.want
	case opLess:
		return a < n.want || b < n.want
	default:
		return a <= n.want || b <= n.want
	}
}

// addrMatch compares an address field. get returns two addresses, because the field "ip" stands for both the source and
// the destination.
type addrMatch struct {
	get     func(*Row) (netip.Addr, netip.Addr)
	negated bool
	want    netip.Prefix
}

// match reports whether either of the field's addresses is in the prefix, or neither if the comparison is negated.
func (m addrMatch) match(r *Row) bool {
	a, b := m.get(r)
	return (m.want.Contains(a) || m.want.Contains(b)) != m.negated
}

type timeMatch struct {
	get  func(*Row) time.Time
	op   op
	want time.Time
}

func (m timeMatch) match(r *Row) bool {
	c := m.get(r).Compare(m.want)
	switch m.op {
	case opEqual:
		return c == 0
	case opNotEqual:
		return c != 0
	case opGreater:
		return c > 0
	case opGreaterEqual:
		return c >= 0
	case opLess:
		return c < 0
	default:
		return c <= 0
	}
}
