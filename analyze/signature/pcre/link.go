package pcre

// firstSet is what a search going on at a command needs to find: a byte of first, unless it can also come to its end without taking any.
type firstSet struct {
	first    byteSet
	nullable bool
}

// link finds out what each place asks of the next byte, where several ways meet, and what depends on what groups took.
func (c *compiler) link() {
	for i := range c.list {
		o := &c.list[i]
		o.contextual = o.do == doBackref || o.do == doIfGroup || o.do == doBehindEnd
		c.addEdge(o.x)
		c.addEdge(o.y)
		if o.do == doSpan || o.do == doAtomic { // from many places
			c.addEdge(o.x)
		}
	}
	look := make([]firstSet, len(c.list))
	for changed := true; changed; { // code is written from its end: only loops need a second round
		changed = false
		for i := range c.list {
			o := &c.list[i]
			if now := c.firstSetOf(look, o); now != look[i] {
				look[i], changed = now, true
			}
			inside := (o.do == doAtomic || o.do == doLookAhead) && c.list[o.n].contextual
			if !o.contextual && (inside || o.x != noPos && c.list[o.x].contextual || o.y != noPos && c.list[o.y].contextual) {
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
			// Where what follows is nothing the span itself takes, only its full length can lead on.
			s := &c.spans[o.n]
			s.set = internSet(*s.set, shared)
			if s.follow = look[o.x].requiredBytes(shared); s.follow != nil && !s.follow.intersects(s.set) {
				s.form = possessive
			}
		}
	}
}

// addEdge notes a way to a command.
func (c *compiler) addEdge(to int32) {
	if to != noPos {
		o := &c.list[to]
		o.join, o.reached = o.reached, true
	}
}

// firstSetOf gives what o needs to find, as far as that of its successors is known.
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
		if a = look[o.n]; a.nullable {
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

// requiredBytes gives the bytes of which one must come, nil when the search may do without.
func (s *firstSet) requiredBytes(shared map[byteSet]*byteSet) *byteSet {
	if s.nullable || s.first == everything() {
		return nil
	}
	return internSet(s.first, shared)
}

// internSet keeps one copy of equal sets.
func internSet(set byteSet, shared map[byteSet]*byteSet) *byteSet {
	s, ok := shared[set]
	if !ok {
		s = &set
		shared[set] = s
	}
	return s
}
