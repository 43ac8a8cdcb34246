package field

import (
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// View is a transaction seen from one side.
type View struct {
	Tx  proto.Transaction
	Dir flow.Direction
	Now time.Time // time of the packet being evaluated
}

// Dirs is the set of directions in which a value exists.
type Dirs uint8

// Directions.
const (
	ToServer Dirs = 1 << flow.ToServer
	ToClient Dirs = 1 << flow.ToClient
	Both          = ToServer | ToClient
)

// Has reports whether d contains a direction.
func (d Dirs) Has(dir flow.Direction) bool { return d&(1<<dir) != 0 }

// Need says when a value can be inspected. For each direction, it holds the progress (see proto.Transaction.Progress)
// that the transaction must have reached. At that progress the value is final or, if it is a value that grows, has its
// first bytes.
type Need [2]int

// After returns a Need with the same progress for both directions.
func After(progress int) Need { return Need{progress, progress} }

// Buffer defines a sticky buffer: a named source of bytes for content matching.
type Buffer struct {
	Names []string // the first is canonical, the others are older spellings
	Dirs  Dirs
	Need  Need
	Multi bool // has several values: Get is called with i = 0, 1, … until ok is false
	Grows bool // may gain bytes, or values, until the side is complete
	// Record means that the buffer is a frame: a protocol record that the parser marks in the stream. Frames are
	// extracted from flows only if a rule uses them.
	Record bool
	// Ended reports that value i will gain no more bytes although the side is not complete, so that it can be matched
	// without waiting. It applies with Grows, and may be nil.
	Ended func(v *View, i int) bool
	// Get returns a value; ok is false when there is none. scratch may be appended to in order to build it.
	Get func(v *View, i int, scratch []byte) (data []byte, ok bool)
}

// Number defines a numeric keyword. The engine parses its condition in the rule language's integer syntax: 5, !5, <5,
// >=5, 1-5, &0x40=0x40, or a name.
//
// If the keyword has several values, a rule may add a comma and a selector. "any", the default, needs one value to
// match. "all" and its synonym "all1" need at least one value, and every value to match. "nb" puts a condition on the
// number of matching values. An index selects one value: 0 is the first, and -1 the last.
type Number struct {
	Names []string
	Dirs  Dirs
	Need  Need
	Max   uint64            // largest value a rule may name
	Words map[string]uint64 // values with a name, lower case
	Bits  map[string]uint64 // bits with a name, lower case: a rule may list them
	// Get returns value i = 0, 1, …; ok is false when there is none. Any value may match.
	Get  func(v *View, i int) (n uint64, ok bool)
	Late bool // values may appear later, so it is re-evaluated until the side is complete
}

// ValueRule specifies whether a keyword takes a value.
type ValueRule uint8

// Value rules.
const (
	ValueOptional ValueRule = iota
	ValueNeeded
	ValueNone
)

// Test defines a keyword that is neither a buffer nor a number.
type Test struct {
	Names []string
	Dirs  Dirs
	Need  Need
	Value ValueRule
	Late  bool // may become true later, so it is re-evaluated until the side is complete
	Until int  // with Late: the result at this progress is final; 0 means at the end
	// Parse parses the keyword's value as written in the rule. Its error describes the value.
	Parse func(value string) (func(v *View) bool, error)
	// Mark, if not nil, is called when the whole rule has matched. The keyword filestore uses it to mark files for
	// storage.
	Mark func(v *View)
}

// Protocol is the table of the rule keywords of one application protocol.
type Protocol struct {
	App     flow.App
	Buffers []Buffer
	Numbers []Number
	Tests   []Test
	// Files are the directions in which transactions carry files through proto.FileCarrier. The file keywords are added
	// to the table for them.
	Files Dirs
	// Frames are the names of the records that the parser marks, as used in frame:<protocol>.<name>. "stream" is added
	// to them.
	Frames []string
	// Stages are the named points in a transaction's progress that a rule can refer to. Every protocol implicitly has
	// request_started, request_complete, response_started and response_complete. Stages lists only the points between
	// the start and the completion of each side.
	Stages Stages
	// Silent reports whether a side has sent nothing, and counts as complete only because its flow has ended. It may be
	// nil.
	Silent func(v *View) bool
	// Events are the names that app-layer-event accepts after EventPrefix and a dot. They are those that the parser
	// puts into proto.State.Anomalies.
	Events      []string
	EventNames  map[string]string // maps other spellings to the parser's name
	EventPrefix string            // "" means the name of App
}

// findOneSided returns the view's transaction if it is a T, and has the view's direction as its only one.
func findOneSided[T proto.Transaction](v *View) (none T) {
	if t, ok := v.Tx.(T); ok && v.Dir == t.Base().Only {
		return t
	}
	return none
}
