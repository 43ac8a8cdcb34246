package pcre

// opcode is the operation of an NFA instruction.
type opcode uint8

const (
	opMatch  opcode = iota
	opSet           // consumes a byte in set, and continues at next
	opSplit         // continues at both next and alt
	opAssert        // continues at next if the assertion holds
)

// instruction is one state of the NFA. next and alt are indexes into program.code.
type instruction struct {
	op        opcode
	assert    kind // kindTextBegin, kindBeginLine, kindEnd, kindEndLine, kindWord, kindNotWord
	set       *byteSet
	next, alt uint16
}

const (
	programMax = 2000 // instructions
	// repeatsMax limits the copies to which a counted repeat is expanded. A larger count is treated as unbounded, so
	// that the program accepts more than the expression.
	repeatsMax = 64
)

// program is a regular expression compiled to an NFA, which only decides whether there is a match. It accepts every
// subject (input text) that the expression does. Constructs that an NFA cannot express are approximated, so that it
// accepts more. If exact is set, nothing was approximated.
type program struct {
	code              []instruction
	start             uint16
	exact             bool
	anchored          bool // a match begins where the search does
	hasWordAssertions bool // has \b or \B
	hasLineAssertions bool // has ^ or $ of lines
	// classes maps each byte to its class; see classify.
	classes    [256]uint8
	classCount int // number of byte classes; the end of the subject has the class classCount
	// tooLarge is set once the code would exceed programMax. The indexes that the build returns are then meaningless,
	// and the program is discarded.
	tooLarge bool
}

// newProgram builds the automaton of an expression. It returns nil if that would need more than programMax
// instructions.
func newProgram(root *node, anchored bool) *program {
	p := &program{exact: true, anchored: anchored}
	match := p.add(instruction{op: opMatch})
	p.start = p.build(root, match)
	if p.tooLarge {
		return nil
	}
	p.classify()
	return p
}

func (p *program) add(i instruction) uint16 {
	if len(p.code) >= programMax {
		p.tooLarge = true
		return 0
	}
	p.code = append(p.code, i)
	return uint16(len(p.code) - 1)
}

// build adds the instructions of n, which continue at next, and returns their entry point.
func (p *program) build(n *node, next uint16) uint16 {
	if p.tooLarge {
		return 0
	}
	switch n.kind {
	case kindSet:
		return p.add(instruction{op: opSet, set: n.set, next: next})
	case kindConcat:
		for i := len(n.subs) - 1; i >= 0; i-- {
			next = p.build(n.subs[i], next)
		}
		return next
	case kindAlternate:
		entry := p.build(n.subs[len(n.subs)-1], next)
		for i := len(n.subs) - 2; i >= 0; i-- {
			entry = p.add(instruction{op: opSplit, next: p.build(n.subs[i], next), alt: entry})
		}
		return entry
	case kindRepeat:
		// A possessive repeat is treated as an ordinary one, which accepts at least as much.
		p.exact = p.exact && n.form != possessive
		return p.repeat(n, next)
	case kindGroup:
		return p.build(n.subs[0], next)
	case kindAtomic: // Treat an atomic group as an ordinary group, which accepts at least as much.
		p.exact = false
		return p.build(n.subs[0], next)
	case kindBackref: // A backreference could match any text, so treat it as a loop over all bytes.
		p.exact = false
		var allBytes byteSet
		allBytes.negate()
		loop := p.add(instruction{op: opSplit, alt: next})
		if !p.tooLarge {
			p.code[loop].next = p.add(instruction{op: opSet, set: &allBytes, next: loop})
		}
		return loop
	case kindLook, kindSearchStart: // Look-arounds and \G only restrict matches, so ignoring them loses no match.
		p.exact = false
		return next
	case kindEndOrFinalLF:
		// kindEndOrFinalLF matches at the end of the subject, or before a final line feed. If more of the expression
		// follows, approximate it as the end of any line. Otherwise it is exactly an optional line feed and then the
		// end.
		const matchInstruction = 0 // newProgram adds opMatch first
		if next != matchInstruction {
			p.exact = false
			p.hasLineAssertions = true
			return p.add(instruction{op: opAssert, assert: kindEndLine, next: next})
		}
		var lf byteSet
		lf.add('\n')
		end := p.add(instruction{op: opAssert, assert: kindEnd, next: next})
		return p.add(instruction{op: opSplit, next: p.add(instruction{op: opSet, set: &lf, next: end}), alt: end})
	case kindConditional: // Ignore the condition, and accept either branch.
		p.exact = false
		yes := p.build(n.subs[0], next)
		return p.add(instruction{op: opSplit, next: yes, alt: p.build(n.subs[1], next)})
	case kindWord, kindNotWord:
		p.hasWordAssertions = true
		return p.add(instruction{op: opAssert, assert: n.kind, next: next})
	case kindBeginLine, kindEndLine:
		p.hasLineAssertions = true
		return p.add(instruction{op: opAssert, assert: n.kind, next: next})
	case kindTextBegin, kindEnd:
		return p.add(instruction{op: opAssert, assert: n.kind, next: next})
	}
	return next // kindEmpty
}

// repeat adds the instructions of a repetition, and returns their entry point. Like build, it works backwards from
// next: first the optional copies or the loop, then the required copies.
func (p *program) repeat(n *node, next uint16) uint16 {
	sub := n.subs[0]
	minCount := n.min
	maxCount := n.max
	if minCount > repeatsMax || maxCount > repeatsMax {
		p.exact = false
		minCount = min(minCount, repeatsMax)
		maxCount = noMax
	}
	entry := next
	if maxCount == noMax {
		loop := p.add(instruction{op: opSplit, alt: next})
		body := p.build(sub, loop)
		if p.tooLarge {
			return 0
		}
		p.code[loop].next = body
		entry = loop
	} else {
		for range maxCount - minCount {
			entry = p.add(instruction{op: opSplit, next: p.build(sub, entry), alt: next})
		}
	}
	for range minCount {
		entry = p.build(sub, entry)
	}
	return entry
}

// classify partitions the 256 byte values into classes. Two bytes are in the same class if every instruction treats
// them alike.
func (p *program) classify() {
	var sets []*byteSet
	for i := range p.code {
		if p.code[i].op == opSet {
			sets = append(sets, p.code[i].set)
		}
	}
	if p.hasWordAssertions {
		sets = append(sets, wordBytes())
	}
	if p.hasLineAssertions {
		var lf byteSet
		lf.add('\n')
		sets = append(sets, &lf)
	}
	p.classCount = 1
	for _, s := range sets {
		// Split each class of which only some bytes are in s.
		var inside, outside [256]bool
		for c := range 256 {
			if s.has(byte(c)) {
				inside[p.classes[c]] = true
			} else {
				outside[p.classes[c]] = true
			}
		}
		// newClass maps a class that is split to the class that receives its bytes in s. An entry of 0 means that this
		// class has not been created yet.
		var newClass [256]uint8
		for c := range 256 {
			class := p.classes[c]
			if !s.has(byte(c)) || !inside[class] || !outside[class] {
				continue
			}
			if newClass[class] == 0 {
				newClass[class] = uint8(p.classCount)
				p.classCount++
			}
			p.classes[c] = newClass[class]
		}
	}
}
