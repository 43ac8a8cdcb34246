package pcre

// action is the opcode of a command of the backtracking search. The lower-case names below, such as n, x and y, are
// fields of the command. A register holds a position in the subject. A sub-search is a nested search for the content of
// an atomic group or a look-around.
type action uint8

const (
	doAccept action = iota // the expression, or a sub-search, has matched
	doByte                 // consumes the byte low
	doSet                  // consumes a byte in set
	doSpan                 // consumes a run of bytes, as defined by code.spans[n]
	// tries x, then y; set and other hold the bytes that x and y can begin with, or are nil if unknown
	doFork
	doAssert    // continues if the assertion of kind low holds
	doSave      // saves the position in register n
	doClose     // ends the group whose registers begin at n
	doLoopCheck // continues at x, or at y if the iteration whose start is in register n consumed nothing
	doBackref   // consumes the text of the group at n; ignores case if low is 1
	doIfGroup   // continues at x if the group at n has matched, else at y
	doAtomic    // runs the sub-search that starts at command n, and commits to its first match
	// runs the sub-search at command n without consuming; continues at x if it matches, else at y
	doLookAhead
	// is like doLookAhead, for a match of low to high bytes that ends at the current position
	doLookBehind
	// ends a look-behind's sub-search; succeeds only at the position where the look-behind was invoked
	doBehindEnd
)

// command is one instruction of a compiled expression. op is its operation. x and y are the indexes of its successors
// in code.commands, or noPos. The fields n, low, high, set and other are operands, whose meaning is given with each
// action above. "The group at n" is the capture group whose registers begin at n.
type command struct {
	op         action
	reached    bool // has a predecessor
	join       bool // has several predecessors, so failures are worth memoizing
	contextual bool // the rest of the match depends on captured groups, or on a look-behind's position
	low, high  byte
	x, y, n    int32
	set        *byteSet
	other      *byteSet
}

// noPos stands for the absence of a successor, or of a position in the subject.
const noPos = -1

// span is a repeat of one set of bytes, such as [a-z]{2,5}. If set lacks only one byte, the search finds the end of a
// run quickly by looking for that byte (stop).
type span struct {
	set      *byteSet
	min, max int32
	form     repeatForm // greedy, lazy or possessive
	follow   *byteSet   // the bytes that may follow the span; nil if unknown
	stop     int16      // the only byte that is not in set; stopNever when all are, stopMany when several are not
}

const (
	stopNever = -1
	stopMany  = -2
	spanMax   = 1<<31 - 1
)

// A search keeps positions in registers. Register keepRegister holds the position of \K. It is followed by three
// registers for each referenced group, and then by one for each loop whose iterations may be empty. groupBegin,
// groupEnd and groupOpen are offsets from a group's first register.
const (
	keepRegister = 0
	groupBegin   = 0 // start of the group's last completed match
	groupEnd     = 1
	groupOpen    = 2 // where the group was entered; groupBegin and groupEnd change only when the group is left
)

// code is an expression compiled for the backtracking search. It is immutable.
type code struct {
	commands            []command
	spans               []span
	start               int32
	firstBytes          *byteSet // bytes that a match can begin with; nil if it may be empty
	minLen              int      // minimum length of a match
	registers           int
	referencedRegisters []int32 // registers of the groups that back references and conditions use
	loopRegisters       []int32
	captureRegister     int32 // first register of the group whose text the caller extracts; 0 for none
}
