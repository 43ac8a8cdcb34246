package inspect

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
)

// Trace explains why a program did or did not match a buffer. A program is the list of a rule's keywords for that
// buffer, with one Step for each keyword. Matching backtracks, so one run may make several attempts.
type Trace struct {
	Matched bool
	// Reached is how many keywords held in the attempt that got furthest.
	Reached int
	// Found holds the range that each of those keywords matched. For a pcre it is the empty range at the end of the
	// match, and for keywords without a position both ends are -1.
	Found []Span
	// Failed is why the next keyword did not hold, "" when all did.
	Failed string
	// Near is the position that Failed refers to, if there is one. Otherwise From is negative.
	Near Span
	// Cut reports that the search was abandoned because it exceeded the step limit.
	Cut bool
}

// Span is a range of a buffer.
type Span struct{ From, To int }

// noSpan stands for the absence of a position. It is read-only.
var noSpan = Span{From: -1, To: -1}

// recorder wraps each keyword while a program is traced.
type recorder struct {
	inner Step
	index int
	state *traceState
}

// traceState collects the data of the recorders.
type traceState struct {
	path []int // start offset of each keyword in the current attempt
	best []int // the same, for the attempt that got furthest
	// variables holds the rule's variables, such as those of byte_extract, when each keyword was first reached.
	variables [][VarsMax]uint64
}

// match implements Step. It records the offset at which the keyword starts, and then runs the keyword. That offset is
// s.matchEnd, the end of the previous match, whereas at is the keyword's index in the program.
func (r *recorder) match(p *Program, at int, s *Scratch, b *Buffer) bool {
	t := r.state
	t.path = append(t.path[:r.index], s.matchEnd)
	if len(t.path) > len(t.best) {
		t.best = append(t.best[:0], t.path...)
		t.variables = append(t.variables, s.Values)
	}
	return r.inner.match(p, at, s, b)
}

// endStep is a final keyword that always holds, so that the end of the last real one is recorded.
type endStep struct{}

func (endStep) match(p *Program, at int, s *Scratch, b *Buffer) bool { return p.matchFrom(at+1, s, b) }

// Trace runs the program as Match does, and explains the result. It is slow and allocates, but adds no cost to Match.
func (p *Program) Trace(s *Scratch, b *Buffer) Trace {
	run := &traceState{}
	traced := &Program{}
	for i, step := range p.keywords {
		traced.keywords = append(traced.keywords, &recorder{inner: step, index: i, state: run})
	}
	traced.keywords = append(traced.keywords, &recorder{inner: endStep{}, index: len(p.keywords), state: run})
	traced.memoKinds = make([]memoKind, len(traced.keywords)) // no memoization, so that every attempt is recorded
	// Exceeds counts the searches that were abandoned at the step limit.
	exceedsBefore := s.Exceeds
	t := Trace{Matched: traced.Match(s, b), Near: noSpan}
	t.Cut = s.Exceeds > exceedsBefore
	// The last entry of best belongs to the keyword that failed, or to endStep, so it is not counted.
	t.Reached = max(len(run.best)-1, 0)
	for i := range t.Reached {
		t.Found = append(t.Found, matchSpan(p.keywords[i], run.best[i+1], b))
	}
	if t.Matched || t.Reached >= len(p.keywords) {
		return t
	}
	// Restore the variables and the offset with which the failing keyword was reached.
	if n := t.Reached; n < len(run.variables) {
		s.Values = run.variables[n]
	}
	if n := len(run.best); n > 0 {
		s.matchEnd = run.best[n-1]
	}
	t.Failed, t.Near = explainFailure(p.keywords[t.Reached], s, b)
	if t.Cut {
		t.Failed = fmt.Sprintf("given up after %d steps; %s", s.workLimit, t.Failed)
	}
	return t
}

// matchSpan returns the range that a successful keyword matched. end is the offset at which the next keyword starts.
func matchSpan(step Step, end int, b *Buffer) Span {
	switch step := step.(type) {
	case *Content:
		if !step.Negated {
			return Span{From: max(end-len(step.Pattern), 0), To: end}
		}
	case *Regex:
		if end <= len(b.Data) {
			return Span{From: end, To: end}
		}
	}
	return noSpan
}

// explainFailure describes why a keyword does not hold at s.matchEnd, the end of the previous match.
func explainFailure(step Step, s *Scratch, b *Buffer) (string, Span) {
	none := noSpan
	switch t := step.(type) {
	case *Content:
		return explainContent(t, s, b)
	case *Regex:
		return explainRegex(t, s, b)
	case *DataAt:
		return explainDataAt(t, s, b), none
	case *ByteTest:
		return explainByteTest(t, s, b)
	case *ByteJump:
		return explainJump(t, s, b)
	case *ByteExtract:
		return explainNumber(&t.Source, s, b), none
	case *ByteMath:
		return explainNumber(&t.Source, s, b), none
	case *Base64:
		return explainBase64(t, s, b), none
	case *Check: // a test of the whole buffer: bsize, dataset or entropy
		return fmt.Sprintf("does not hold for these %d bytes", len(b.Data)), none
	}
	return "does not hold", none
}

func explainContent(c *Content, s *Scratch, b *Buffer) (string, Span) {
	// The window is the range of the buffer in which the modifiers, such as offset and within, allow the pattern.
	from, to, hasWindow := c.searchRange(s, b, s.matchEnd)
	if c.Negated {
		size := int64(len(b.Data))
		window := b.Data[min(max(from, 0), size):min(max(to, 0), size)]
		if at := c.find(window); hasWindow && at >= 0 {
			n := int(from) + at
			return fmt.Sprintf("is there, at %d", n), Span{n, n + len(c.Pattern)}
		}
		return "is there", noSpan
	}
	// Find the nearest occurrence of the pattern regardless of its modifiers. Search from the start of the window
	// first, then the whole buffer, and finally ignoring letter case.
	at := c.indexFrom(b.Data, max(int(from), 0))
	if at < 0 {
		at = c.indexFrom(b.Data, 0)
	}
	if at < 0 {
		if caselessAt := IndexFold(b.Data, bytes.ToLower(c.Pattern)); !c.NoCase && caselessAt >= 0 {
			return fmt.Sprintf("not found; at %d it stands in other case, and the rule has no nocase",
				caselessAt), Span{caselessAt, caselessAt + len(c.Pattern)}
		}
		return "not found", noSpan
	}
	end := at + len(c.Pattern)
	return fmt.Sprintf("found at %d (ends at %d), but %s", at, end,
		c.unmetModifiers(s, from, to, end, len(b.Data))), Span{at, end}
}

// unmetModifiers describes the modifiers of a content that its nearest occurrence violates. from and to are the range
// that the modifiers allow. end is where the occurrence ends, and size is the length of the buffer.
func (c *Content) unmetModifiers(s *Scratch, from, to int64, end, size int) string {
	at := int64(end - len(c.Pattern))
	var parts []string
	switch {
	case at < from && c.Relative():
		parts = append(parts, fmt.Sprintf("the last match ended at %d and distance:%d asks for it at %d or later",
			s.matchEnd, c.Distance.valueOr0(s, c.HasDistance), from))
	case at < from:
		parts = append(parts,
			fmt.Sprintf("offset:%d asks for it at %d or later", c.Offset.valueOr0(s, c.HasOffset), from))
	}
	if int64(end) > to {
		switch {
		case c.HasWithin:
			parts = append(parts, fmt.Sprintf(
				"the last match ended at %d and within:%d asks that it ends at %d or before", s.matchEnd,
				c.Within.value(s), to))
		case c.HasDepth:
			parts = append(parts, fmt.Sprintf("depth:%d asks that it ends at %d or before", c.Depth.value(s), to))
		}
	}
	if c.EndsWith && end != size {
		parts = append(parts, fmt.Sprintf("endswith asks that it ends at %d", size))
	}
	if len(parts) == 0 {
		return "what follows does not hold from there"
	}
	return strings.Join(parts, ", ")
}

func (n Number) valueOr0(s *Scratch, has bool) int64 {
	if !has {
		return 0
	}
	return n.value(s)
}

// indexFrom finds the pattern at from or later, ignoring its modifiers.
func (c *Content) indexFrom(data []byte, from int) int {
	if from > len(data) {
		return -1
	}
	var at int
	if c.NoCase {
		at = IndexFold(data[from:], c.Pattern)
	} else {
		at = bytes.Index(data[from:], c.Pattern)
	}
	if at < 0 {
		return -1
	}
	return from + at
}

func explainRegex(r *Regex, s *Scratch, b *Buffer) (string, Span) {
	base := 0
	if r.Relative {
		base = min(s.matchEnd, len(b.Data))
	}
	start, end, ok := r.Expr.Find(&s.Regex, b.Data[base:], 0)
	switch {
	case r.Negated && ok:
		return fmt.Sprintf("matches at %d, which the rule forbids", base+start), Span{base + start, base + end}
	case ok:
		return fmt.Sprintf("matches at %d to %d, but what follows does not hold from there", base+start,
			base+end), Span{base + start, base + end}
	case r.Relative:
		return fmt.Sprintf("does not match from %d on, where the last match ended", base), Span{base, base}
	}
	return "does not match", noSpan
}

func explainDataAt(d *DataAt, s *Scratch, b *Buffer) string {
	offset := d.Offset.value(s)
	if d.Relative {
		offset += int64(s.matchEnd)
	}
	if d.Negated {
		return fmt.Sprintf("the buffer has %d bytes, so there is something at %d", len(b.Data), offset)
	}
	return fmt.Sprintf("the buffer ends at %d, the rule asks for data at %d", len(b.Data), offset)
}

// comparisons holds the symbols of byte_test's operators. It is read-only.
var comparisons = map[Operator]string{
	Less:         "<",
	Greater:      ">",
	LessEqual:    "<=",
	GreaterEqual: ">=",
	And:          "&",
	Xor:          "^",
	Equal:        "=",
}

func explainByteTest(t *ByteTest, s *Scratch, b *Buffer) (string, Span) {
	value, at, used, ok := t.Source.read(s, b)
	if !ok {
		return explainNumber(&t.Source, s, b), noSpan
	}
	negation := ""
	if t.Negated {
		negation = "!"
	}
	return fmt.Sprintf("read %d (0x%x) at %d, the rule asks for %s%s %d", mask(value, t.Mask), mask(value, t.Mask), at,
		negation, comparisons[t.Op], t.Value.value(s)), Span{at, at + used}
}

func explainJump(j *ByteJump, s *Scratch, b *Buffer) (string, Span) {
	value, at, used, ok := j.Source.read(s, b)
	if !ok {
		return explainNumber(&j.Source, s, b), noSpan
	}
	return fmt.Sprintf("read %d (0x%x) at %d: the jump leaves the buffer of %d bytes", value, value, at,
		len(b.Data)), Span{at, at + used}
}

func explainNumber(source *Source, s *Scratch, b *Buffer) string {
	start := source.Offset.value(s)
	if source.Relative {
		start += int64(s.matchEnd)
	}
	if n := source.Bytes.value(s); start < 0 || start+n > int64(len(b.Data)) {
		return "wants " + strconv.FormatInt(n, 10) + " bytes at " + strconv.FormatInt(start, 10) +
			", the buffer has " + strconv.Itoa(len(b.Data))
	}
	if source.Text {
		return "no digits at " + strconv.FormatInt(start, 10)
	}
	return "what follows does not hold"
}

func explainBase64(base64 *Base64, s *Scratch, b *Buffer) string {
	if len(s.decoded) == 0 {
		return "nothing there decodes"
	}
	return fmt.Sprintf("decodes to %d bytes (%.60q), but what is asked of them does not hold", len(s.decoded),
		s.decoded)
}
