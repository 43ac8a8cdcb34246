package pcre

import "slices"

const (
	// commandsMax bounds the size of an expression after its counted repeats are expanded. PCRE's own limit is about
	// the same.
	commandsMax = 1 << 16
	// behindMax is how many bytes a look-behind may look back.
	behindMax = 255
)

// compiler translates a syntax tree into code for the backtracking search. It works from the end of the expression to
// its beginning, so that the successor of each part is known when that part is compiled.
//
// The embedded code holds the result. Its commands field is the program: a list of instructions, which refer to each
// other by index. The methods that add commands return such an index.
//
// In a command, the field op is the operation. The fields x and y are the successors, or noPos for none. A fork tries x
// first and y on backtracking, and a conditional command continues at x if its condition holds. The fields n, low and
// high are operands, whose meaning depends on the operation. Registers hold positions in the searched text during a
// search.
type compiler struct {
	code
	groups map[int]int32 // by group number: the first register of each group that captures
	err    error
}

// compile translates root into code. captureGroup is the number of the group whose text the caller wants, or 0 for
// none. Only that group and the groups that the expression itself refers to capture anything.
func compile(root *node, captureGroup int) (*code, error) {
	// Register 0 is keepRegister, which holds the position of \K.
	c := &compiler{code: code{registers: 1}, groups: map[int]int32{}}
	c.minLen, _ = root.width()
	c.allocReferencedGroups(root)
	if captureGroup > 0 {
		c.captureRegister = c.groupRegister(captureGroup)
	}
	c.start = c.build(root, c.add(command{op: doAccept, x: noPos, y: noPos}))
	if c.err != nil {
		return nil, c.err
	}
	// link analyses the finished code, for example to find the bytes with which each command can begin.
	c.link()
	// Copy the slices to drop their spare capacity.
	c.commands = slices.Clone(c.commands)
	c.spans = slices.Clone(c.spans)
	return &c.code, nil
}

// groupRegister returns the first register of a group, allocating its registers if necessary.
func (c *compiler) groupRegister(index int) int32 {
	firstRegister, ok := c.groups[index]
	if !ok {
		firstRegister = int32(c.registers)
		c.groups[index] = firstRegister
		// A group has three registers. Those at the offsets groupBegin and groupEnd delimit its last capture. The one
		// at groupOpen holds the start of the capture in progress.
		c.registers += 3
	}
	return firstRegister
}

// allocReferencedGroups allocates registers for the groups that the expression itself refers to.
func (c *compiler) allocReferencedGroups(n *node) {
	conditionOnGroup := n.kind == kindConditional && n.index > 0
	if n.kind == kindBackref || conditionOnGroup {
		if _, ok := c.groups[n.index]; !ok {
			firstRegister := c.groupRegister(n.index)
			// The outcome of a command may depend on the registers in referencedRegisters.
			c.referencedRegisters = append(c.referencedRegisters, firstRegister+groupBegin, firstRegister+groupEnd,
				firstRegister+groupOpen)
		}
	}
	for _, sub := range n.subs {
		c.allocReferencedGroups(sub)
	}
}

func (c *compiler) fail(reason string) int32 {
	if c.err == nil {
		c.err = &SyntaxError{Reason: reason}
	}
	return 0
}

func (c *compiler) add(cmd command) int32 {
	if len(c.commands) >= commandsMax {
		return c.fail("counted repeats make the expression too large")
	}
	c.commands = append(c.commands, cmd)
	return int32(len(c.commands) - 1)
}

// addLinear adds a command with a single successor.
func (c *compiler) addLinear(cmd command, next int32) int32 {
	cmd.x = next
	cmd.y = noPos
	return c.add(cmd)
}

func (c *compiler) addFork(x, y int32) int32 { return c.add(command{op: doFork, x: x, y: y}) }

// build adds the commands of n, which continue at next, and returns their entry point.
func (c *compiler) build(n *node, next int32) int32 {
	if c.err != nil {
		return 0
	}
	if s := c.asSet(n); s != nil {
		if b, ok := s.single(); ok {
			return c.addLinear(command{op: doByte, low: b}, next)
		}
		return c.addLinear(command{op: doSet, set: s}, next)
	}
	switch n.kind {
	case kindConcat:
		for _, sub := range slices.Backward(n.subs) {
			next = c.build(sub, next)
		}
		return next
	case kindAlternate:
		return c.alternate(n.subs, next)
	case kindRepeat:
		return c.repeat(n, next)
	case kindGroup:
		firstRegister, ok := c.groups[n.index]
		if !ok {
			return c.build(n.subs[0], next)
		}
		// At run time, doSave records where the capture starts, the group's content is matched, and doClose completes
		// the capture.
		end := c.addLinear(command{op: doClose, n: firstRegister}, next)
		return c.addLinear(command{op: doSave, n: firstRegister + groupOpen}, c.build(n.subs[0], end))
	case kindAtomic:
		return c.addLinear(command{op: doAtomic, n: c.buildSubSearch(n.subs[0], doAccept)}, next)
	case kindLook:
		return c.look(n, next, noPos)
	case kindBackref:
		cmd := command{op: doBackref, n: c.groupRegister(n.index)}
		if n.fold {
			// For a back reference, low = 1 means that case is ignored.
			cmd.low = 1
		}
		return c.addLinear(cmd, next)
	case kindConditional:
		yes := c.build(n.subs[0], next)
		no := c.build(n.subs[1], next)
		// Without a group number, the condition is the look-around in subs[2].
		if n.index == 0 {
			return c.look(n.subs[2], yes, no)
		}
		return c.add(command{op: doIfGroup, n: c.groupRegister(n.index), x: yes, y: no})
	case kindKeep:
		return c.addLinear(command{op: doSave, n: keepRegister}, next)
	case kindEmpty:
		return next
	}
	// The remaining kinds are zero-width assertions. The operand low says which.
	return c.addLinear(command{op: doAssert, low: byte(n.kind)}, next)
}

// alternate compiles branches as a binary tree of forks, so that the next byte selects a path without trying each
// branch.
func (c *compiler) alternate(branches []*node, next int32) int32 {
	if len(branches) == 1 {
		return c.build(branches[0], next)
	}
	half := len(branches) / 2
	later := c.alternate(branches[half:], next)
	return c.addFork(c.alternate(branches[:half], next), later)
}

// asSet returns the set of a node that consumes exactly one byte and captures nothing, or nil for other nodes.
func (c *compiler) asSet(n *node) *byteSet {
	switch n.kind {
	case kindSet:
		return n.set
	case kindGroup:
		if _, ok := c.groups[n.index]; !ok {
			return c.asSet(n.subs[0])
		}
	case kindConcat:
		if len(n.subs) == 1 {
			return c.asSet(n.subs[0])
		}
	case kindAlternate:
		var all byteSet
		for _, sub := range n.subs {
			s := c.asSet(sub)
			if s == nil {
				return nil
			}
			all.addSet(s)
		}
		return &all
	}
	return nil
}

// buildSubSearch compiles a part that is run as a separate search, such as an atomic group or a look-around, and
// returns its entry point. end is the operation that finishes that search.
func (c *compiler) buildSubSearch(n *node, end action) int32 {
	return c.build(n, c.addLinear(command{op: end}, noPos))
}

// look compiles a look-around that continues at yes if it holds, and otherwise at no.
func (c *compiler) look(n *node, yes, no int32) int32 {
	if n.negated {
		yes, no = no, yes
	}
	if !n.behind {
		return c.add(command{op: doLookAhead, n: c.buildSubSearch(n.subs[0], doAccept), x: yes, y: no})
	}
	minWidth, maxWidth := n.subs[0].width()
	if maxWidth > behindMax {
		return c.fail("look-behind without a limit of 255 bytes")
	}
	return c.add(command{
		op:   doLookBehind,
		n:    c.buildSubSearch(n.subs[0], doBehindEnd),
		x:    yes,
		y:    no,
		low:  byte(minWidth),
		high: byte(maxWidth),
	})
}

// repeat compiles a quantified node. A repeat of one byte set, such as [a-z]{2,5}, becomes a single command, which
// refers to an entry of c.spans. Any other repeat is unrolled into its required copies, followed by a loop or by its
// optional copies.
func (c *compiler) repeat(n *node, next int32) int32 {
	sub := n.subs[0]
	minCount := n.min
	maxCount := n.max
	// From here on, the count spanMax stands for "unbounded".
	if maxCount == noMax {
		maxCount = spanMax
	}
	if s := c.asSet(sub); s != nil {
		c.spans = append(c.spans, span{
			set:  s,
			min:  int32(minCount),
			max:  int32(maxCount),
			form: n.form,
			stop: stopOf(s),
		})
		return c.addLinear(command{op: doSpan, n: int32(len(c.spans) - 1)}, next)
	}
	// A possessive repeat is a greedy repeat inside an atomic group.
	if n.form == possessive {
		greedyNode := *n
		greedyNode.form = greedy
		return c.addLinear(command{op: doAtomic, n: c.buildSubSearch(&greedyNode, doAccept)}, next)
	}
	minWidth, maxWidth := sub.width()
	if maxWidth == 0 { // after two empty iterations all groups are set, so a third changes nothing
		minCount = min(minCount, 2)
		maxCount = min(maxCount, 2)
	}
	entry := next
	if maxCount == spanMax {
		mayBeEmpty, atLeastOnce := minWidth == 0, minCount > 0
		entry = c.loop(n, next, mayBeEmpty, atLeastOnce)
		if atLeastOnce {
			minCount-- // the loop provides one of the required copies
		}
	} else {
		for range maxCount - minCount {
			entry = c.addChoice(n.form, c.build(sub, entry), next)
			if c.err != nil {
				return 0
			}
		}
	}
	for range minCount {
		entry = c.build(sub, entry)
		if c.err != nil {
			return 0
		}
	}
	return entry
}

// addChoice adds a fork between another iteration and the exit of a repeat. The fork prefers the iteration, unless the
// repeat is lazy.
func (c *compiler) addChoice(form repeatForm, iteration, exit int32) int32 {
	if form == lazy {
		return c.addFork(exit, iteration)
	}
	return c.addFork(iteration, exit)
}

// loop compiles an unbounded repeat. mayBeEmpty means that an iteration can consume nothing. If atLeastOnce is set, the
// loop is entered at the iteration, and otherwise at the fork that chooses between iterating and leaving.
func (c *compiler) loop(n *node, next int32, mayBeEmpty, atLeastOnce bool) int32 {
	// The iteration is not built yet, so the fork's branch to it is filled in below.
	choiceFork := c.addChoice(n.form, noPos, next)
	afterIteration := choiceFork
	// If an iteration may be empty, a new register holds the position at which it began. doLoopCheck uses the register
	// to detect that the iteration consumed nothing.
	register := int32(c.registers)
	if mayBeEmpty { // PCRE leaves the loop after an empty iteration
		c.registers++
		c.loopRegisters = append(c.loopRegisters, register)
		afterIteration = c.add(command{op: doLoopCheck, n: register, x: choiceFork, y: next})
	}
	iteration := c.build(n.subs[0], afterIteration)
	if mayBeEmpty {
		iteration = c.addLinear(command{op: doSave, n: register}, iteration)
	}
	if c.err != nil {
		return 0
	}
	if n.form == lazy {
		c.commands[choiceFork].y = iteration
	} else {
		c.commands[choiceFork].x = iteration
	}
	if atLeastOnce {
		return iteration
	}
	return choiceFork
}

// stopOf returns the byte that ends a run of bytes from s, if exactly one byte is missing from s. It returns stopNever
// if s has all bytes, and stopMany if s lacks several.
func stopOf(s *byteSet) int16 {
	complement := *s
	complement.negate()
	if complement == (byteSet{}) {
		return stopNever
	}
	if b, ok := complement.single(); ok {
		return int16(b)
	}
	return stopMany
}
