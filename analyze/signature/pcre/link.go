package pcre

// firstSet holds the bytes with which a match from a command can begin. If nullable is set, the match can also be
// empty.
type firstSet struct {
	first    byteSet
	nullable bool
}

// link analyses the code: the first set of each command, the joins, and the commands that depend on captured groups.
func (c *compiler) link() {
	for i := range c.list {
		o := &c.list[i]
		o.contextual = o.do == doBackref || o.do == doIfGroup || o.do == doBehindEnd
		c.addEdge(o.x)
		c.addEdge(o.y)
		if o.do == doSpan || o.do == doAtomic { // these reach their successor from many positions
			c.addEdge(o.x)
		}
	}
	look := make([]firstSet, len(c.list))
	for changed := true; changed; { // code is emitted back to front, so only loops need a second pass
		changed = false
		for i := range c.list {
			o := &c.list[i]
			if now := c.firstSetOf(look, o); now != look[i] {
				look[i], changed = now, true
			}
			inside := (o.do == doAtomic || o.do == doLookAhead) && c.list[o.n].contextual
			if !o.contextual &&
				(inside || o.x != noPos && c.list[o.x].contextual || o.y != noPos && c.list[o.y].contextual) {
				o.contextual, changed = true, true
			}
		}
	}
	shared := map[byteSet]*byteSet{}
	c.first = look[c.start].requiredBytes(shared)
	for i := range c.list {
		switch o := &c.list[i]; o.do {
		case doSet:
			o.set = internSet(*o.set, shared)
		case doFork:
			o.set, o.other = look[o.x].requiredBytes(shared), look[o.y].requiredBytes(shared)
		case doSpan:
			// If no byte that may follow the span is in its set, only the longest run can match.
			s := &c.spans[o.n]
			s.set = internSet(*s.set, shared)
			s.follow = look[o.x].requiredBytes(shared)
			if s.follow != nil && !s.follow.intersects(s.set) {
				s.form = possessive
			}
		}
	}
}

// addEdge records a predecessor of a command.
func (c *compiler) addEdge(to int32) {
	if to != noPos {
		o := &c.list[to]
		o.join, o.reached = o.reached, true
	}
}

// firstSetOf computes the first set of o from those known so far for its successors.
func (c *compiler) firstSetOf(look []firstSet, o *command) (a firstSet) {
	follow := func(pc int32) {
		if pc != noPos {
			a.first.addSet(&look[pc].first)
			a.nullable = a.nullable || look[pc].nullable
		}
	}
	switch o.do {
	case doAccept, doBehindEnd:
		a.nullable = true
	case doByte:
		a.first.add(o.low)
	case doSet:
		a.first = *o.set
	case doSpan:
		if s := &c.spans[o.n]; s.max > 0 {
			a.first = *s.set
		}
		if c.spans[o.n].min == 0 {
			follow(o.x)
		}
	case doAtomic:
		a = look[o.n]
		if a.nullable {
			a.nullable = false
			follow(o.x)
		}
	case doBackref:
		follow(o.x)
		a.first = everything()
	default:
		follow(o.x)
		follow(o.y)
	}
	return a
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
