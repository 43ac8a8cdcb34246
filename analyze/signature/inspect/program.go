package inspect

import (
	"bytes"

	"fengsui/analyze/signature/pcre"
)

const (
	// baseWorkLimit bounds the work of one rule on one buffer. The limit is baseWorkLimit units of work, plus one unit
	// for each byte of the buffer. Trying a keyword costs one unit. A rule that exceeds the limit does not match.
	baseWorkLimit = 30000
	// bytesPerWorkUnit is how many bytes of a content search cost one unit of work.
	bytesPerWorkUnit = 16
)

// VarsMax is how many byte_extract and byte_math results one rule may name.
const VarsMax = 32

// Var is the index of a byte_extract or byte_math result in Scratch.Values.
type Var int8

// NoVar marks a Number as a constant.
const NoVar Var = -1

// Number is a numeric argument of a keyword. It is the constant Plain if Var is NoVar, and otherwise the variable Var.
type Number struct {
	Plain int64
	Var   Var
}

// Plain returns the Number that is the constant n.
func Plain(n int64) Number { return Number{Plain: n, Var: NoVar} }

func (n Number) value(s *Scratch) int64 {
	if n.Var == NoVar {
		return n.Plain
	}
	return int64(s.Values[n.Var])
}

// Scratch is the working memory of one goroutine. Values are the variables of the rule being evaluated. They persist
// across the buffers of one rule, and StartRule clears them.
type Scratch struct {
	Regex    pcre.Scratch
	Values   [VarsMax]uint64
	Exceeds  uint64            // counts the searches that were cut off at the work limit
	Spent    uint64            // total units of work, excluding those counted in Regex
	Little   bool              // the current DCE/RPC call is little-endian
	Captured map[uint32][]byte // by Group.Name; cleared by StartRule
	decoded  []byte            // output of base64_decode
	inner    Buffer            // wraps decoded, for the keywords that follow base64_data

	matchEnd   int // where relative keywords start
	workDone   int
	workLimit  int         // maximum value of workDone for the current buffer
	stop       bool        // ends the search, because backtracking cannot help
	overBudget bool        // the work limit was exceeded
	memo       failureMemo // attempts that have already failed, so that backtracking can skip them
	length     int         // length of the buffer that was passed to Match
}

// StartRule clears the variables and captures of the previous rule.
func (s *Scratch) StartRule() {
	s.Values = [VarsMax]uint64{}
	s.Captured = nil
}

// Buffer is the input of a program.
type Buffer struct {
	Data []byte
	// Start is the position of Data[0] in its stream: depth counts from the start of the stream.
	Start uint64
}

// Step is one keyword of a program.
type Step interface {
	// match tries the keyword at s.matchEnd and then the rest of the program.
	match(p *Program, index int, s *Scratch, b *Buffer) bool
}

// Program is the list of a rule's keywords that inspect one buffer. They are tried in order, with backtracking. A
// relative keyword starts where the previous match ended, so its failure makes an earlier keyword look for its next
// match.
type Program struct {
	keywords  []Step
	memoKinds []memoKind // for each keyword: how its failures are remembered
}

// NewProgram returns a program of the steps. It prepares the steps that precede a relative keyword for backtracking.
func NewProgram(steps []Step) *Program {
	for i, step := range steps {
		if !isRelative(step) {
			continue
		}
		// Every earlier pcre must report where its match ends, because a relative keyword may start there.
		for _, earlier := range steps[:i] {
			if r, ok := earlier.(*Regex); ok {
				r.positionMatters = true
			}
		}
		// The nearest earlier content or pcre must also try its next match if this keyword fails.
		for j := i - 1; j >= 0; j-- {
			if markDependent(steps[j]) {
				break
			}
		}
	}
	return &Program{keywords: steps, memoKinds: memoKinds(steps)}
}

func isRelative(step Step) bool {
	switch t := step.(type) {
	case *Content:
		return t.HasDistance || t.HasWithin
	case *Regex:
		return t.Relative
	case *DataAt:
		return t.Relative
	case *ByteTest:
		return t.Source.Relative
	case *ByteJump:
		return t.Source.Relative
	case *ByteExtract:
		return t.Source.Relative
	case *ByteMath:
		return t.Source.Relative
	case *Base64:
		return t.Relative
	case *At: // a keyword that applies its own test to the bytes from an offset
		return t.Relative
	}
	return false
}

// markDependent marks a content or pcre step as one that a later relative keyword depends on, and reports whether the
// step is of such a type.
func markDependent(step Step) bool {
	switch t := step.(type) {
	case *Content:
		t.hasDependent = true
		return true
	case *Regex:
		t.hasDependent = true
		return true
	}
	return false
}

// Empty reports whether the program has no keyword.
func (p *Program) Empty() bool { return p == nil || len(p.keywords) == 0 }

// Steps lists the keywords.
func (p *Program) Steps() []Step { return p.keywords }

// Match tries the program on a buffer.
func (p *Program) Match(s *Scratch, b *Buffer) bool {
	s.Regex.Reset(len(b.Data))
	s.matchEnd = 0
	s.workDone = 0
	s.stop = false
	s.length = len(b.Data)
	s.workLimit = baseWorkLimit + len(b.Data)
	s.overBudget = false
	ok := p.outerRun(s, b)
	s.Spent += uint64(s.workDone)
	return ok
}

// outerRun tries the whole program, starting at s.matchEnd.
func (p *Program) outerRun(s *Scratch, b *Buffer) bool {
	// Runs can be nested, because base64_decode runs a program on its output. The memo's state for the enclosing run is
	// therefore saved here and restored afterwards.
	enclosingRun, enclosingOffset := s.memo.begin(len(p.keywords))
	ok := p.matchFrom(0, s, b)
	s.memo.end(enclosingRun, enclosingOffset)
	return ok
}

// matchFrom runs the program from the keyword at index, and skips an attempt that is known to fail.
func (p *Program) matchFrom(index int, s *Scratch, b *Buffer) bool {
	if index == len(p.keywords) {
		return true
	}
	if !s.spend(1) {
		return false
	}
	memo, offset := p.memoKinds[index], s.matchEnd
	if memo == memoNone {
		return p.keywords[index].match(p, index, s, b)
	}
	if s.isKnownFailure(memo, index) {
		return false
	}
	if p.keywords[index].match(p, index, s, b) {
		return true
	}
	s.recordFailure(memo, index, offset)
	return false
}

// spend adds units to the work done on the current buffer, and reports whether the search may continue. It stops the
// search when the limit is exceeded.
func (s *Scratch) spend(units int) bool {
	s.workDone += units
	if s.workDone <= s.workLimit {
		return true
	}
	if !s.overBudget {
		s.overBudget = true
		s.Exceeds++
	}
	s.stop = true
	return false
}

// Check is a keyword that tests the buffer as a whole: bsize, dataset or entropy. Its result does not depend on the
// offset, so a failure ends the search without backtracking.
type Check struct {
	Test func(data []byte) bool
}

func (c *Check) match(p *Program, index int, s *Scratch, b *Buffer) bool {
	if !c.Test(b.Data) {
		s.stop = true
		return false
	}
	return p.matchFrom(index+1, s, b)
}

// DataAt is the keyword isdataat, which tests whether the buffer extends to an offset.
type DataAt struct {
	Offset   Number
	Relative bool
	Negated  bool
}

func (d *DataAt) match(p *Program, index int, s *Scratch, b *Buffer) bool {
	offset := d.Offset.value(s)
	// A relative test asks whether at least offset bytes follow the previous match. An absolute test asks whether the
	// buffer has a byte at the index offset.
	var has bool
	if d.Relative {
		has = int64(s.matchEnd)+offset <= int64(len(b.Data))
	} else {
		has = offset < int64(len(b.Data))
	}
	if has == d.Negated {
		// An absolute test does not depend on earlier matches, so backtracking cannot help.
		s.stop = s.stop || !d.Relative
		return false
	}
	return p.matchFrom(index+1, s, b)
}

// Regex is the pcre keyword. hasDependent is set if this is the nearest content or pcre before a relative keyword. Only
// then does a failure of the rest of the program make it try its next match.
type Regex struct {
	Expr            *pcre.Regex
	Relative        bool // starts where the last match ended
	Negated         bool
	Groups          []Group
	hasDependent    bool
	positionMatters bool // a relative keyword comes later, so the match position matters
}

func (r *Regex) match(p *Program, index int, s *Scratch, b *Buffer) bool {
	base := 0
	if r.Relative {
		base = s.matchEnd
	}
	if base > len(b.Data) {
		return false
	}
	subject := b.Data[base:]
	// The position of the match is not needed, so the cheaper Match is enough.
	if r.Negated || (!r.positionMatters && r.Groups == nil) {
		if r.Expr.Match(&s.Regex, subject) == r.Negated {
			if !r.Relative && !r.Negated {
				s.stop = true // the buffer has no match, so backtracking cannot help
			}
			return false
		}
		return p.matchFrom(index+1, s, b)
	}
	// Try each match in turn until the rest of the program holds.
	from := 0
	for {
		start, end, ok := r.Expr.Find(&s.Regex, subject, from)
		if !ok {
			if !r.Relative && from == 0 {
				s.stop = true // the buffer has no match, so backtracking cannot help
			}
			return false
		}
		s.matchEnd = base + end
		if p.matchFrom(index+1, s, b) {
			r.capture(s, subject, start)
			return true
		}
		if s.stop || !r.hasDependent {
			return false
		}
		from = start + 1
	}
}

// Group is a capture group whose text is stored in Scratch.Captured. Name is the number that stands for the name of the
// variable that receives the text.
type Group struct {
	Expr *pcre.Capture
	Name uint32
}

// capturedBytesMax is how much of a group is kept.
const capturedBytesMax = 1024

// capture copies the groups of the match that begins at start.
func (r *Regex) capture(s *Scratch, subject []byte, start int) {
	for _, g := range r.Groups {
		if text, ok := g.Expr.Group(subject, start); ok {
			if s.Captured == nil {
				s.Captured = map[uint32][]byte{}
			}
			s.Captured[g.Name] = bytes.Clone(text[:min(len(text), capturedBytesMax)])
		}
	}
}
