package pcre

import (
	"encoding/binary"
	"slices"
)

// A DFA is built lazily from a program while subjects are read. A state is the set of instructions that the program may
// be at, plus the kind of the previous byte. The DFA decides in one step per byte whether an expression can match
// anywhere, and rejects most subjects. Its memory is bounded: an expression with too many states is left to the
// backtracking search.

const (
	// Kinds of the byte before a state.
	beforeNothing uint8 = iota // the start of the subject
	beforeWord
	beforeLF
	beforeOther

	statesMax = 2000 // per automaton, before it is reset
	// cellsMax bounds the tables of all automata of a Scratch: 4 bytes each.
	cellsMax = 4 << 20
	// wastedResetsMax is how many unprofitable resets an automaton may have before it is abandoned.
	wastedResetsMax = 4
	// bytesPerState is how many bytes must be read for each state built, for a reset to count as profitable.
	bytesPerState = 16

	// Table cells that name no state: not computed yet, no match is possible, and a match was found.
	cellUnknown = -1
	cellDead    = -2
	cellMatch   = -3
)

// automaton is a lazily built DFA. Each state has a row of stride cells in table, one per byte class and one for the
// end of the subject, and is identified by the offset of that row. sets and before hold each state's instructions and
// the kind of its previous byte.
type automaton struct {
	prog         *program
	stride       int
	table        []int32 // at state*stride + class: the next state times stride, or one of the cell constants
	sets         [][]uint16
	before       []uint8
	byKey        map[string]int32
	startStates  [4]int32 // start state plus one, by kind of previous byte; 0 if not built yet
	bytesRead    int      // bytes read since the last reset
	resets       int
	wastedResets int
	// closure, mark and round are scratch space for epsilonClosure. An instruction has been seen if its mark equals
	// round.
	closure []uint16
	mark    []uint32
	round   uint32
	key     []byte
}

func newAutomaton(p *program) *automaton {
	return &automaton{prog: p, stride: p.classCount + 1, byKey: map[string]int32{}, mark: make([]uint32, len(p.code))}
}

// verdict is the result of running an automaton.
type verdict uint8

const (
	cannotMatch verdict = iota
	canMatch
	unknown
)

// run scans subject from an offset, and returns the verdict and the number of bytes read. Assertions can see the bytes
// before the offset.
func (a *automaton) run(s *Scratch, subject []byte, from int) (v verdict, read int) {
	state, ok := a.begin(s, subject, from)
	if !ok {
		return unknown, 0
	}
	rest := subject[from:]
	a.bytesRead += len(rest)
	classes, table := &a.prog.classes, a.table
	for i, c := range rest {
		class := int(classes[c])
		next := table[int(state)+class]
		if next < 0 {
			if next == cellUnknown {
				next = a.step(s, state, class, c)
				table = a.table
			}
			if next < 0 {
				return verdictOf(next), i
			}
		}
		state = next
	}
	end := table[int(state)+a.prog.classCount]
	if end == cellUnknown {
		end = a.step(s, state, a.prog.classCount, 0)
	}
	return verdictOf(end), len(rest)
}

func verdictOf(cell int32) verdict {
	switch cell {
	case cellMatch:
		return canMatch
	case cellDead:
		return cannotMatch
	}
	return unknown
}

// begin returns the start state for a scan from the given offset, or false if the automaton has been abandoned.
func (a *automaton) begin(s *Scratch, subject []byte, from int) (int32, bool) {
	before := beforeNothing
	if from > 0 {
		before = a.kindOf(subject[from-1])
	}
	if state := a.startStates[before]; state > 0 {
		return state - 1, true
	}
	at := a.findOrAddState(s, []uint16{a.prog.start}, before)
	if at < 0 {
		return 0, false
	}
	a.startStates[before] = at + 1
	return at, true
}

// kindOf classifies a byte for the assertions that the program has.
func (a *automaton) kindOf(c byte) uint8 {
	switch {
	// Line assertions are ^ and $ in multi-line mode, and word assertions are \b and \B.
	case a.prog.hasLineAssertions && c == '\n':
		return beforeLF
	case a.prog.hasWordAssertions && isWord(c):
		return beforeWord
	}
	return beforeOther
}

func isWord(c byte) bool {
	lower := c | 0x20 // converts an ASCII letter to lower case
	return c == '_' || (c >= '0' && c <= '9') || (lower >= 'a' && lower <= 'z')
}

// step computes the transition of a state on a class, of which c is a member. It returns the new cell, or cellUnknown
// if the automaton has been abandoned.
func (a *automaton) step(s *Scratch, current int32, class int, c byte) int32 {
	number := int(current) / a.stride
	end := class == a.prog.classCount
	if a.epsilonClosure(a.sets[number], a.before[number], end, c) {
		a.table[int(current)+class] = cellMatch
		return cellMatch
	}
	if end {
		a.table[int(current)+class] = cellDead
		return cellDead
	}
	// The next state holds the successor (x) of each instruction that consumes c.
	var next []uint16
	for _, pc := range a.closure {
		if i := &a.prog.code[pc]; i.op == opSet && i.set.has(c) && !slices.Contains(next, i.x) {
			next = append(next, i.x)
		}
	}
	// An unanchored match may also begin at the next byte.
	if !slices.Contains(next, a.prog.start) && !a.onlyAtStart() {
		next = append(next, a.prog.start)
	}
	if len(next) == 0 {
		a.table[int(current)+class] = cellDead
		return cellDead
	}
	resetsBefore := a.resets
	to := a.findOrAddState(s, next, a.kindOf(c))
	if to >= 0 && a.resets == resetsBefore { // the tables were not reset in between
		a.table[int(current)+class] = to
	}
	return to
}

// onlyAtStart reports whether a match can begin only at the start of the search or of the subject.
func (a *automaton) onlyAtStart() bool {
	if a.prog.anchored {
		return true
	}
	i := &a.prog.code[a.prog.start]
	return i.op == opAssert && i.assert == kindBegin
}

// epsilonClosure collects the instructions reachable from set without consuming a byte, and reports whether a match is
// among them.
func (a *automaton) epsilonClosure(set []uint16, before uint8, end bool, c byte) bool {
	a.round++
	a.closure = append(a.closure[:0], set...)
	matched := false
	for _, pc := range set {
		a.mark[pc] = a.round
	}
	push := func(pc uint16) {
		if a.mark[pc] != a.round {
			a.mark[pc] = a.round
			a.closure = append(a.closure, pc)
		}
	}
	for k := 0; k < len(a.closure); k++ {
		switch i := &a.prog.code[a.closure[k]]; i.op {
		case opMatch:
			matched = true
		case opSplit:
			push(i.x)
			push(i.y)
		case opAssert:
			if assertionHolds(i.assert, before, end, c) {
				push(i.x)
			}
		}
	}
	return matched
}

func assertionHolds(assert kind, before uint8, end bool, c byte) bool {
	switch assert {
	case kindBegin:
		return before == beforeNothing
	case kindBeginLine:
		return before == beforeNothing || (before == beforeLF && !end) // PCRE: a line feed at the end begins no line
	case kindEnd:
		return end
	case kindEndLine:
		return end || c == '\n'
	}
	// Only \b and \B remain.
	wordBefore, wordAfter := before == beforeWord, !end && isWord(c)
	if assert == kindWord {
		return wordBefore != wordAfter
	}
	return wordBefore == wordAfter
}

// findOrAddState returns the state for a set of instructions, and creates it if necessary. It returns cellUnknown if
// the automaton has been abandoned.
func (a *automaton) findOrAddState(s *Scratch, set []uint16, before uint8) int32 {
	slices.Sort(set)
	a.key = append(a.key[:0], before)
	for _, pc := range set {
		a.key = binary.LittleEndian.AppendUint16(a.key, pc)
	}
	if state, ok := a.byKey[string(a.key)]; ok {
		return state
	}
	if len(a.sets) >= statesMax || s.tableCells+a.stride > cellsMax {
		if !a.resetStates(s) {
			return cellUnknown
		}
	}
	at := int32(len(a.table))
	for range a.stride {
		a.table = append(a.table, cellUnknown)
	}
	s.tableCells += a.stride
	a.sets = append(a.sets, slices.Clone(set))
	a.before = append(a.before, before)
	a.byKey[string(a.key)] = at
	return at
}

// resetStates drops all states. It returns false if the automaton builds too many to be worth its memory.
func (a *automaton) resetStates(s *Scratch) bool {
	if a.bytesRead < bytesPerState*len(a.sets) {
		a.wastedResets++
	}
	a.resets++
	s.tableCells -= len(a.table)
	a.table = a.table[:0]
	a.sets = a.sets[:0]
	a.before = a.before[:0]
	a.startStates = [4]int32{}
	a.bytesRead = 0
	clear(a.byKey)
	return a.wastedResets <= wastedResetsMax && s.tableCells+a.stride <= cellsMax
}
