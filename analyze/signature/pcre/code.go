package pcre

// action says what a command of the search does.
type action uint8

const (
	doAccept     action = iota // the expression has matched, or the group that is searched on its own
	doByte                     // takes the byte low
	doSet                      // takes a byte out of set
	doSpan                     // takes a run of bytes: spans[n]
	doFork                     // goes on at x, and at y when that fails; set and other are what the next byte must be for either, nil where that is not known
	doAssert                   // goes on where an assertion holds, whose kind is low
	doSave                     // writes the position into register n
	doClose                    // ends the group whose registers begin at n
	doLoopCheck                // goes on at x; at y when the round of the loop that register n saw begin has taken nothing
	doBackref                  // takes what the group at n took; without regard to case when low is 1
	doIfGroup                  // goes on at x when the group at n has matched, else at y
	doAtomic                   // searches what begins at n on its own and keeps the first way it matches
	doLookAhead                // the same, but takes nothing: goes on at x when it matches, else at y
	doLookBehind               // the same for what ends here, low to high bytes before
	doBehindEnd                // holds where the look-behind was asked
)

// command is one step of a code. x and y are where to go on, nowhere when there is no such way.
type command struct {
	do         action
	reached    bool // some way leads here
	join       bool // several ways lead here: worth remembering that it was tried
	contextual bool // what follows depends on what groups took, or on where a look-behind was asked
	low, high  byte
	x, y, n    int32
	set        *byteSet
	other      *byteSet
}

const noPos = -1

// span is a repeat of one set of bytes.
type span struct {
	set      *byteSet
	min, max int32
	form     repeatForm
	follow   *byteSet // what the next byte must be for the search to go on behind the span; nil when that is not known
	stop     int16    // the only byte that is not in set; stopNever when all are, stopMany when several are not
}

const (
	stopNever = -1
	stopMany  = -2
	spanMax   = 1<<31 - 1
)

// Registers: keepAt holds what \K says, then come three for each group that is asked for, then one for each loop whose rounds may take nothing.
const (
	keepAt     = 0
	groupBegin = 0 // relative to the group's first register
	groupEnd   = 1
	groupOpen  = 2 // where it was entered; begin and end change only when it is left
)

// code is an expression as the search runs it. It is immutable.
type code struct {
	list          []command
	spans         []span
	start         int32
	first         *byteSet // bytes a match can begin with; nil when it may take none
	minLen        int      // bytes a match takes at least
	registers     int
	context       []int32 // registers of groups that back references and conditions ask for
	loopRegisters []int32 // registers of loops
	wanted        int32   // first register of the group the caller wants to read; 0 for none
}
