package pcre

// firstSet holds the bytes with which a match from a command can begin. If nullable is set, the match can also be
// empty.
type firstSet struct {
	first    byteSet
	nullable bool
}

// link analyses the code. It computes the first set of each command, and marks the joins (commands with several
// predecessors) and the contextual commands (those whose outcome depends on captured groups or on a look-behind's
// position).
//
// In a command, do is the operation, and x and y are the successors. n is the entry point of a sub-search, or the index
// of a span (a repeat of one byte set).
func (c *compiler) link() {
	for i := range c.list {
		cmd := &c.list[i]
		cmd.contextual = cmd.do == doBackref || cmd.do == doIfGroup || cmd.do == doBehindEnd
		c.addEdge(cmd.x)
		c.addEdge(cmd.y)
		// A span or an atomic group can reach its successor from many positions in the subject. Count the edge twice,
		// so that the successor becomes a join and its failures are memoized.
		if cmd.do == doSpan || cmd.do == doAtomic {
			c.addEdge(cmd.x)
		}
	}
	firstSets := make([]firstSet, len(c.list))
	// Iterate to a fixed point. The code is emitted back to front, so a command's successors normally precede it in the
	// list. Only loops need another pass.
	for changed := true; changed; {
		changed = false
		for i := range c.list {
			cmd := &c.list[i]
			if now := c.firstSetOf(firstSets, cmd); now != firstSets[i] {
				firstSets[i] = now
				changed = true
			}
			subSearchContextual := (cmd.do == doAtomic || cmd.do == doLookAhead) && c.list[cmd.n].contextual
			successorContextual := c.isContextual(cmd.x) || c.isContextual(cmd.y)
			if !cmd.contextual && (subSearchContextual || successorContextual) {
				cmd.contextual = true
				changed = true
			}
		}
	}
	// Store with each fork and span the bytes that may come next, so that the search can skip paths that must fail.
	shared := map[byteSet]*byteSet{}
	c.first = firstSets[c.start].requiredBytes(shared)
	for i := range c.list {
		switch cmd := &c.list[i]; cmd.do {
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
func (c *compiler) isContextual(pc int32) bool { return pc != noPos && c.list[pc].contextual }

// addEdge records a predecessor of a command. The second one makes it a join.
func (c *compiler) addEdge(to int32) {
	if to != noPos {
		cmd := &c.list[to]
		cmd.join = cmd.reached
		cmd.reached = true
	}
}

// firstSetOf computes the first set of cmd from those known so far for its successors.
func (c *compiler) firstSetOf(firstSets []firstSet, cmd *command) (result firstSet) {
	follow := func(pc int32) {
		if pc != noPos {
			result.first.addSet(&firstSets[pc].first)
			result.nullable = result.nullable || firstSets[pc].nullable
		}
	}
	switch cmd.do {
	case doAccept, doBehindEnd:
		result.nullable = true
	case doByte:
		result.first.add(cmd.low)
	case doSet:
		result.first = *cmd.set
	case doSpan:
		if s := &c.spans[cmd.n]; s.max > 0 {
			result.first = *s.set
		}
		if c.spans[cmd.n].min == 0 {
			follow(cmd.x)
		}
	case doAtomic:
		// An atomic group begins like its sub-search. If the sub-search can be empty, the group can also begin like its
		// successor.
		result = firstSets[cmd.n]
		if result.nullable {
			result.nullable = false
			follow(cmd.x)
		}
	case doBackref:
		follow(cmd.x)
		result.first = everything()
	default:
		follow(cmd.x)
		follow(cmd.y)
	}
	return result
}

// requiredBytes returns the bytes of which one must come next, or nil if there is no such restriction.
func (s *firstSet) requiredBytes(shared map[byteSet]*byteSet) *byteSet {
	if s.nullable || s.first == everything() {
		return nil
	}
	return internSet(s.first, shared)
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
