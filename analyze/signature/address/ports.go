package address

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

type portSpan struct{ lo, hi uint16 }

// Ports is a set of ports.
type Ports struct {
	any   bool
	spans []portSpan // sorted, disjoint
}

// AnyPort is the set of all ports.
func AnyPort() *Ports { return &Ports{any: true} }

// IsAny reports whether every port is in p.
func (p *Ports) IsAny() bool { return p.any }

// Edges calls visit at each port where membership changes: the first port of each range of p, and the first port after
// the range, if there is one.
func (p *Ports) Edges(visit func(port int)) {
	for _, s := range p.spans {
		visit(int(s.lo))
		if s.hi < 1<<16-1 {
			visit(int(s.hi) + 1)
		}
	}
}

// Each calls visit for each port in p, in order.
func (p *Ports) Each(visit func(port uint16)) {
	spans := p.spans
	if p.any {
		spans = []portSpan{{0, 65535}}
	}
	for _, s := range spans {
		for port := int(s.lo); port <= int(s.hi); port++ {
			visit(uint16(port))
		}
	}
}

// Contains reports whether port is in p.
func (p *Ports) Contains(port uint16) bool {
	if p.any {
		return true
	}
	for _, s := range p.spans {
		if port < s.lo {
			return false
		}
		if port <= s.hi {
			return true
		}
	}
	return false
}

// ParsePorts reads a port expression: any, 80, 1024:, :1023, 80:90, groups, negation, variables. Errors are *Error.
func ParsePorts(text string, vars Vars) (*Ports, error) {
	var included, excluded []portSpan
	hasAny, negatedOnly := false, true
	// Visit each member of the expression. The arguments false and 0 are the initial negation and nesting depth.
	err := walk(text, vars, false, 0, func(member string, negated bool) error {
		if strings.EqualFold(member, "any") {
			if negated {
				return fmt.Errorf("!any matches nothing")
			}
			hasAny, negatedOnly = true, false
			return nil
		}
		s, err := parsePortSpan(member)
		if err != nil {
			return err
		}
		if negated {
			excluded = append(excluded, s)
			return nil
		}
		negatedOnly = false
		included = append(included, s)
		return nil
	})
	if err != nil {
		return nil, err
	}
	// With "any", or with only negated members, start from all ports.
	if hasAny || negatedOnly {
		if len(excluded) == 0 {
			return AnyPort(), nil
		}
		included = []portSpan{{0, 65535}}
	}
	p := &Ports{spans: subtractPorts(included, excluded)}
	if len(p.spans) == 0 {
		return nil, failAt(0, "%s matches no port", strings.TrimSpace(text))
	}
	return p, nil
}

// parsePortSpan parses one port, or a range low:high. Either end of a range may be omitted, and then defaults to 0 or
// 65535.
func parsePortSpan(text string) (portSpan, error) {
	low, high, isRange := strings.Cut(text, ":")
	if !isRange {
		high = low
	}
	s := portSpan{0, 65535}
	var err error
	low = strings.TrimSpace(low)
	if low != "" || !isRange {
		s.lo, err = parsePort(low)
		if err != nil {
			return s, err
		}
	}
	high = strings.TrimSpace(high)
	if high != "" || !isRange {
		s.hi, err = parsePort(high)
		if err != nil {
			return s, err
		}
	}
	if s.hi < s.lo {
		return s, fmt.Errorf("port range %s is not in order", text)
	}
	return s, nil
}

func parsePort(text string) (uint16, error) {
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0, fmt.Errorf("%q is not a port", text)
	}
	return uint16(n), nil
}

// subtractPorts returns the included ports that are not excluded. It uses a bitmap, since there are only 65536 ports.
func subtractPorts(included, excluded []portSpan) []portSpan {
	slices.SortFunc(included, func(a, b portSpan) int { return int(a.lo) - int(b.lo) })
	var spans []portSpan
	var bitmap [65536 / 64]uint64
	for _, s := range included {
		for p := int(s.lo); p <= int(s.hi); p++ {
			bitmap[p>>6] |= 1 << (p & 63)
		}
	}
	for _, s := range excluded {
		for p := int(s.lo); p <= int(s.hi); p++ {
			bitmap[p>>6] &^= 1 << (p & 63)
		}
	}
	// Convert each run of set bits to a span.
	for p := 0; p < 65536; p++ {
		if bitmap[p>>6]&(1<<(p&63)) == 0 {
			continue
		}
		lo := p
		for p+1 < 65536 && bitmap[(p+1)>>6]&(1<<((p+1)&63)) != 0 {
			p++
		}
		spans = append(spans, portSpan{uint16(lo), uint16(p)})
	}
	return spans
}
