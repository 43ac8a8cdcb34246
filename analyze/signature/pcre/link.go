package pcre

// firstSet holds the bytes with which a match from a command can begin. A command is one instruction of the compiled
// expression. If nullable is set, the match can also be empty.
type firstSet struct {
	bytes    byteSet
	nullable bool
}

// link analyses the compiled code, and annotates it for the search. It computes the first set of each command. It marks
// the joins, which are commands with several predecessors. It also marks the contextual commands, whose outcome depends
// on captured groups or on a look-behind's position. The search memoizes failures at joins. At a contextual command, a
// memoized failure is valid only for the same groups and look-behind position.
//
// In a command, op is the operation. x and y are the indexes of its successors, or noPos. For an atomic group or a
// look-ahead, n is the index of the first command of its content, which runs as a sub-search. For a span (a repeat of
// one byte set), n is an index into c.spans.
func (c *compiler) link() {
	for i := range c.commands {
		cmd := &c.commands[i]
		cmd.contextual = cmd.op == doBackref || cmd.op == doIfGroup || cmd.op == doBehindEnd
		c.addEdge(cmd.x)
		c.addEdge(cmd.y)
		// A span or an atomic group can reach its successor from many positions in the subject. Count the edge twice,
		// so that the successor becomes a join.
		if cmd.op == doSpan || cmd.op == doAtomic {
			c.addEdge(cmd.x)
		}
	}
	firstSets := make([]firstSet, len(c.commands))
	// Iterate to a fixed point. The code is emitted back to front, so a command's successors normally precede it in the
	// list. Only loops need another pass.
	for changed := true; changed; {
		changed = false
		for i := range c.commands {
			cmd := &c.commands[i]
			if updated := c.firstSetOf(firstSets, cmd); updated != firstSets[i] {
				firstSets[i] = updated
				changed = true
			}
			subSearchContextual := (cmd.op == doAtomic || cmd.op == doLookAhead) && c.commands[cmd.n].contextual
			successorContextual := c.isContextual(cmd.x) || c.isContextual(cmd.y)
			if !cmd.contextual && (subSearchContextual || successorContextual) {
				cmd.contextual = true
				changed = true
			}
		}
	}
	// Store with each fork and span the bytes that may come next, so that the search can skip paths that must fail. A
	// fork tries x and then y; set holds the bytes for x, and other those for y. Equal sets are stored only once.
	shared := map[byteSet]*byteSet{}
	c.firstBytes = firstSets[c.start].requiredBytes(shared)
	for i := range c.commands {
		switch cmd := &c.commands[i]; cmd.op {
		case doSet:
			cmd.set = internSet(*cmd.set, shared)
		case doFork:
			cmd.set, cmd.other = firstSets[cmd.x].requiredBytes(shared), firstSets[cmd.y].requiredBytes(shared)
		case doSpan:
			// If no byte that may follow the span is in the span's own set, only the longest run can match. The span is
			// then made possessive, so that it never backtracks.
			s := &c.spans[cmd.n]
			s.set = internSet(*s.set, shared)
			s.follow = firstSets[cmd.x].requiredBytes(shared)
			if s.follow != nil && !s.follow.intersects(s.set) {
				s.form = possessive
			}
		}
	}
}

// isContextual reports whether the command at pc is marked as contextual. pc may be noPos.
func (c *compiler) isContextual(pc int32) bool { return pc != noPos && c.commands[pc].contextual }

// addEdge records that the command at index to has one more predecessor. The first edge marks the command as reached,
// and any further edge marks it as a join.
func (c *compiler) addEdge(to int32) {
	if to != noPos {
		cmd := &c.commands[to]
		cmd.join = cmd.reached
		cmd.reached = true
	}
}

// firstSetOf computes the first set of cmd from those known so far for its successors.
func (c *compiler) firstSetOf(firstSets []firstSet, cmd *command) (result firstSet) {
	addFirstSetOf := func(pc int32) {
		if pc != noPos {
			result.bytes.addSet(&firstSets[pc].bytes)
			result.nullable = result.nullable || firstSets[pc].nullable
		}
	}
	switch cmd.op {
	// These end the whole search, or the sub-search of a look-behind, so no byte has to follow.
	case doAccept, doBehindEnd:
		result.nullable = true
	case doByte:
		result.bytes.add(cmd.low) // low holds the byte to match
	case doSet:
		result.bytes = *cmd.set
	case doSpan:
		if s := &c.spans[cmd.n]; s.max > 0 {
			result.bytes = *s.set
		}
		if c.spans[cmd.n].min == 0 {
			addFirstSetOf(cmd.x)
		}
	case doAtomic:
		// An atomic group begins like its sub-search. If the sub-search can be empty, the group can also begin like its
		// successor.
		result = firstSets[cmd.n]
		if result.nullable {
			result.nullable = false
			addFirstSetOf(cmd.x)
		}
	// A back-reference can begin with any byte, and can also be empty.
	case doBackref:
		addFirstSetOf(cmd.x)
		result.bytes = allBytes()
	default:
		addFirstSetOf(cmd.x)
		addFirstSetOf(cmd.y)
	}
	return result
}

// requiredBytes returns the bytes of which one must come next, or nil if there is no such restriction.
func (s *firstSet) requiredBytes(shared map[byteSet]*byteSet) *byteSet {
	if s.nullable || s.bytes == allBytes() {
		return nil
	}
	return internSet(s.bytes, shared)
}

// internSet returns a shared copy of a set.
func internSet(set byteSet, shared map[byteSet]*byteSet) *byteSet {
	s, ok := shared[set]
	if !ok {
		s = &set
		shared[set] = s
	}
	return s
}
