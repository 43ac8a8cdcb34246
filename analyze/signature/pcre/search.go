package pcre

import "slices"

// An expression is compiled to a list of commands. The search tries their alternatives in order and backtracks on
// failure, as PCRE does, so it finds the same match.
//
// Memoization avoids PCRE's worst cases. If a command has failed at a position, it fails there again, however it is
// reached. Such failures are remembered for two kinds of command. A span is a repeat of one byte set, such as [a-z]+,
// and each span caches a range of failed positions. A join is a command with several predecessors, and all joins share
// one table of failures (memo.go). That table is used only once a search has become long. A budget of steps bounds the
// remaining cases.
//
// In a command, op is the operation. x is the index of the next command, and y is the index of the alternative, if
// there is one. n, low and high are operands whose meaning depends on op. noPos stands for a missing command index as
// well as for a missing position.
//
// A register stores a position in the data, such as the start or the end of a capture group.

// frame is an entry of the backtracking stack. The meaning of pc, at and to depends on kind, as described for each kind
// below. pc is normally the index of a command, but for restoreRegister it is the number of a register.
type frame struct {
	kind frameKind
	pc   int32
	at   int32
	to   int32
}

type frameKind uint8

const (
	tryOther        frameKind = iota // continue with command f.pc at position f.at
	restoreRegister                  // set register f.pc back to the value f.at
	shortenSpan                      // the span f.pc failed with the end f.at; try earlier ends, down to f.to
	lengthenSpan                     // the same, but try later ends, up to f.to
	memoizeFailure                   // record that command f.pc fails at position f.at
)

const (
	// framesMax bounds the backtracking stack. Beyond it, the search is abandoned.
	framesMax = 1 << 18
	// maxRetainedFrames is the stack capacity that a Scratch keeps between searches.
	maxRetainedFrames = 1 << 14
	// shortSearch is how many steps a search may take before failures at joins are memoized.
	shortSearch = 2000
	// bytesPerStep is how many scanned bytes cost one step.
	bytesPerStep = 16
)

// search is the state of one search.
type search struct {
	*code         // the compiled expression
	data          []byte
	startOffset   int32 // the caller's start offset
	lookBehindPos int32 // position at which the innermost running look-behind must end
	stepsLeft     int   // remaining budget of steps, which all searches share until the next Scratch.Reset
	memoAfter     int   // number of steps after which failures at joins are memoized
	memoBelow     int   // memoization is active once stepsLeft has fallen below this value
	frames        []frame
	registers     []int32
	spanStates    []spanState
	failures      failureTable
}

// find looks for the first match that begins at from or later.
func (s *search) find(c *code, data []byte, from int, anchored bool) (start, end int, ok bool) {
	s.code = c
	s.data = data
	s.startOffset = int32(from)
	s.memoBelow = s.stepsLeft - s.memoAfter
	s.frames = s.frames[:0]
	s.registers = fill(s.registers, c.registers, noPos)
	// Each span begins with an empty cache. A from of noPos means that no stretch of matching bytes is known. The range
	// of failed positions is empty too, because failFrom (1) exceeds failTo (0).
	s.spanStates = fill(s.spanStates, len(c.spans), spanState{from: noPos, failFrom: 1})
	s.failures.begin()
	for pos := from; pos <= len(data)-c.minLen; pos++ {
		// Skip the bytes with which no match can begin.
		if c.firstBytes != nil {
			skipStart := pos
			for pos < len(data) && !c.firstBytes.has(data[pos]) {
				pos++
			}
			s.stepsLeft -= (pos - skipStart) / bytesPerStep
			if pos == len(data) || (anchored && pos > from) {
				break
			}
		}
		if end, ok := s.run(c.start, int32(pos)); ok {
			start = pos
			// \K moves the reported start of the match.
			if kept := s.registers[keepRegister]; kept != noPos {
				start = int(kept)
			}
			return start, int(end), true
		}
		if anchored || s.stepsLeft <= 0 {
			break
		}
	}
	if cap(s.frames) > maxRetainedFrames {
		s.frames = nil
	}
	return 0, 0, false
}

// fill returns list resized to n copies of value.
func fill[T any](list []T, n int, value T) []T {
	list = slices.Grow(list[:0], n)[:n]
	for i := range list {
		list[i] = value
	}
	return list
}

// run executes the commands from index pc at position pos until they accept, and returns the end of the match. The
// frames that it leaves on the stack then belong to the caller, which may use them to restore registers and try other
// alternatives.
func (s *search) run(pc, pos int32) (end int32, ok bool) {
	stackBase, data := len(s.frames), s.data
	for {
		s.stepsLeft--
		if s.stepsLeft <= 0 {
			return 0, false
		}
		cmd := &s.commands[pc]
		// next remains noPos if the command fails.
		next := int32(noPos)
		// In a long search, backtrack at once from a join that is known to fail at this position.
		if cmd.join && s.stepsLeft < s.memoBelow && !s.shouldTry(cmd, pc, pos) {
			pc, pos, ok = s.backtrack(stackBase)
			if !ok {
				return 0, false
			}
			continue
		}
		switch cmd.op {
		case doAccept:
			return pos, true
		case doByte: // low is the byte to match
			if int(pos) < len(data) && data[pos] == cmd.low {
				next = cmd.x
				pos++
			}
		case doSet:
			if int(pos) < len(data) && cmd.set.has(data[pos]) {
				next = cmd.x
				pos++
			}
		case doSpan:
			if to, ok := s.matchSpan(cmd, pc, pos); ok {
				next = cmd.x
				pos = to
			}
		case doFork:
			// cmd.set holds the bytes with which branch x can begin, and cmd.other those with which branch y can begin.
			// A nil set allows any byte. If both branches are possible, x is tried first and y is pushed for
			// backtracking.
			if cmd.set == nil || (int(pos) < len(data) && cmd.set.has(data[pos])) {
				next = cmd.x
			}
			if cmd.other == nil || (int(pos) < len(data) && cmd.other.has(data[pos])) {
				if next != noPos {
					s.push(frame{kind: tryOther, pc: cmd.y, at: pos})
				} else {
					next = cmd.y
				}
			}
		case doBehindEnd: // the last command of a look-behind
			if pos == s.lookBehindPos {
				return pos, true
			}
		default:
			var to int32
			to, next = s.runRareCommand(cmd, pos)
			if next != noPos {
				pos = to
			}
		}
		if next != noPos {
			pc = next
			continue
		}
		pc, pos, ok = s.backtrack(stackBase)
		if !ok {
			return 0, false
		}
	}
}

// push adds a frame to the stack. If the stack is full, it abandons the search by using up the budget of steps.
func (s *search) push(f frame) {
	if len(s.frames) >= framesMax {
		s.stepsLeft = 0
		return
	}
	s.frames = append(s.frames, f)
}

// setRegister writes a register. Backtracking restores it.
func (s *search) setRegister(register, value int32) {
	s.push(frame{kind: restoreRegister, pc: register, at: s.registers[register]})
	s.registers[register] = value
}

// backtrack pops frames until it finds an alternative to try, and returns the alternative's command and position. It
// leaves the first stackBase frames alone, and ok is false if there is no alternative above them.
func (s *search) backtrack(stackBase int) (pc, pos int32, ok bool) {
	for len(s.frames) > stackBase {
		top := len(s.frames) - 1
		f := s.frames[top]
		s.frames = s.frames[:top]
		switch f.kind {
		case tryOther:
			return f.pc, f.at, true
		case restoreRegister:
			s.registers[f.pc] = f.at
		case memoizeFailure:
			// A failure that may be due to the exhausted budget is not recorded.
			if s.stepsLeft > 0 {
				s.failures.add(s.stateKey(&s.commands[f.pc], f.pc, f.at))
			}
		default: // shortenSpan or lengthenSpan
			if pos, ok := s.retrySpan(f); ok {
				return s.commands[f.pc].x, pos, true
			}
		}
	}
	return 0, 0, false
}

// runRareCommand runs the commands that few expressions have. It returns the new position and the next command, which
// is noPos on failure.
func (s *search) runRareCommand(cmd *command, pos int32) (to int32, next int32) {
	next = cmd.x
	switch cmd.op {
	case doAssert: // low is the kind of assertion
		if !s.assertionHolds(kind(cmd.low), pos) {
			return pos, noPos
		}
	case doSave: // n is the register that receives the position
		s.setRegister(cmd.n, pos)
	case doClose:
		// A capture group ends. Its registers begin at n, and groupOpen holds the position at which it was entered.
		s.setRegister(cmd.n+groupBegin, s.registers[cmd.n+groupOpen])
		s.setRegister(cmd.n+groupEnd, pos)
	case doLoopCheck:
		// Register n holds the start of the current iteration. Leave the loop if the iteration consumed nothing.
		if s.registers[cmd.n] == pos {
			next = cmd.y
		}
	case doBackref:
		return s.backref(cmd, pos)
	case doIfGroup: // a conditional: take branch y if the group has not matched
		if s.registers[cmd.n+groupEnd] == noPos {
			next = cmd.y
		}
	case doAtomic: // for this and the look-around commands, n is the first command of the subexpression
		stackBase := len(s.frames)
		end, ok := s.run(cmd.n, pos)
		if !ok {
			return pos, noPos
		}
		s.commit(stackBase)
		return end, next
	case doLookAhead: // continue at x if the subexpression matches, and otherwise at y, which may be noPos
		stackBase := len(s.frames)
		if _, ok := s.run(cmd.n, pos); !ok {
			return pos, cmd.y
		}
		s.commit(stackBase)
	case doLookBehind:
		if !s.matchBehind(cmd, pos) {
			next = cmd.y
		}
	}
	return pos, next
}

// matchBehind reports whether a look-behind matches text that ends at pos. It tries every length of text from cmd.low
// to cmd.high.
func (s *search) matchBehind(cmd *command, pos int32) bool {
	outerPos := s.lookBehindPos
	stackBase := len(s.frames)
	found := false
	s.lookBehindPos = pos
	for width := int32(cmd.low); width <= min(int32(cmd.high), pos) && !found; width++ {
		_, found = s.run(cmd.n, pos-width)
	}
	s.lookBehindPos = outerPos
	if found {
		s.commit(stackBase)
	}
	return found
}

// commit drops the alternatives above the first stackBase frames, but keeps the frames that restore registers.
func (s *search) commit(stackBase int) {
	kept := s.frames[:stackBase]
	for _, f := range s.frames[stackBase:] {
		if f.kind == restoreRegister {
			kept = append(kept, f)
		}
	}
	s.frames = kept
}

// backref matches the text of the capture group whose registers begin at cmd.n. Its results are those of
// runRareCommand.
func (s *search) backref(cmd *command, pos int32) (to int32, next int32) {
	from := s.registers[cmd.n+groupBegin]
	end := s.registers[cmd.n+groupEnd]
	if end == noPos || int(pos+end-from) > len(s.data) {
		return pos, noPos
	}
	s.stepsLeft -= int(end-from) / bytesPerStep
	for i, captured := range s.data[from:end] {
		actual := s.data[int(pos)+i]
		if captured == actual {
			continue
		}
		// Setting the bit 0x20 converts an ASCII letter to lower case.
		ignoreCase := cmd.low != 0
		if !ignoreCase || !isLetter(captured) || captured|0x20 != actual|0x20 {
			return pos, noPos
		}
	}
	return pos + end - from, cmd.x
}

func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

// assertionHolds reports whether an assertion holds at a position.
func (s *search) assertionHolds(assert kind, pos int32) bool {
	data, size := s.data, int32(len(s.data))
	switch assert {
	case kindTextBegin:
		return pos == 0
	case kindBeginLine: // a line feed at the very end of the data begins no line
		return pos == 0 || (pos < size && data[pos-1] == '\n')
	case kindEnd:
		return pos == size
	case kindEndOrFinalLF:
		return pos == size || (pos == size-1 && data[pos] == '\n')
	case kindEndLine:
		return pos == size || data[pos] == '\n'
	case kindSearchStart: // \G
		return pos == s.startOffset
	}
	// Only \b and \B remain.
	wordBefore := pos > 0 && isWord(data[pos-1])
	wordAfter := pos < size && isWord(data[pos])
	if assert == kindWord {
		return wordBefore != wordAfter
	}
	return wordBefore == wordAfter
}
