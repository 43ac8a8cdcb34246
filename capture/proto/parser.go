package proto

import (
	"net/netip"
	"time"

	"fengsui/capture/budget"
	"fengsui/capture/file"
	"fengsui/capture/flow"
)

// Verdict is the result of a parser call.
type Verdict uint8

// Verdicts.
const (
	// Continue asks to be called again when more data arrives.
	Continue Verdict = iota
	// Stop ends parsing of the flow. Its protocol stays known, and the rules' patterns are still matched against its
	// unparsed bytes.
	Stop
	// Sealed means that the rest of the flow is encrypted. Parsing ends, and patterns need not be matched against its
	// bytes either.
	Sealed
	// Fail means that the bytes are invalid. Parsing ends, and the flow keeps its protocol name.
	Fail
	// Restart means that another protocol follows and must be detected (HTTP CONNECT, Upgrade).
	Restart
)

// Context is the state that a parser may use during a call.
type Context struct {
	Now  time.Time // the timestamp of the current packet
	Flow *flow.Flow
	// Flush is indexed by direction. A parser sets it when a message is complete, to request that the raw stream up to
	// this point be matched against the rules' patterns.
	Flush [2]bool
	// Malformed counts messages that could not be read at all.
	Malformed uint64
	// Next names the protocol with which the flow continues after the verdict Restart. AppUnknown leaves the choice to
	// protocol detection. NextData is passed to that protocol's NewExpected function, which creates its parser.
	Next     flow.App
	NextData any
	// Files configures how much of a transferred file is kept, and which digests are computed. nil selects the default.
	Files *file.Config
	// Frames receives the positions of protocol records during a call of Parser.Data. It is nil if no rule inspects
	// them.
	Frames *Framer
	// Expected lists the flows that the parser has announced with Expect during this call. The packet pipeline collects
	// them after the call.
	Expected []Expectation

	live *Live
}

// Expectation announces a TCP flow that this one has negotiated (an FTP data connection).
type Expectation struct {
	Server netip.AddrPort // destination of the expected flow
	Client netip.Addr     // its source; the zero value matches any
	App    flow.App
	Data   any // for Protocol.NewExpected
}

// Expect announces a flow. The expectation expires after 30 seconds of packet time.
func (c *Context) Expect(e Expectation) { c.Expected = append(c.Expected, e) }

// NewFile begins a file that is transferred in direction dir.
func (c *Context) NewFile(dir flow.Direction, name []byte) *file.File {
	return file.New(c.Files, dir, name).Charge(c.Account())
}

// Account returns the flow's memory account, to which a parser charges the memory that it holds. Transactions and files
// charge their own memory to the account.
func (c *Context) Account() *budget.Account {
	if c.live == nil {
		return nil
	}
	return &c.live.Account
}

// Begin starts a transaction, such as a request with its response. It gives tx the flow's next ID, charges txBaseBytes
// to the flow's memory account, and adds tx to the flow's unfinished transactions (Live).
func (c *Context) Begin(tx Transaction) {
	s := tx.Base()
	s.TxID = c.Flow.TxCount
	s.Begun = c.Now
	s.live = c.live
	c.Flow.TxCount++
	s.Hold(txBaseBytes)
	c.live.add(tx)
}

// txBaseBytes is the estimated size of a transaction before it has read anything.
const txBaseBytes = 3 << 10

// Parser parses the protocol of a single flow.
type Parser interface {
	// Data receives the unconsumed bytes of a direction: at least one, in order and without gaps, or one whole datagram
	// for UDP. It returns the number of bytes consumed; the rest is passed again with more data appended. The parser
	// must copy any bytes that it keeps.
	Data(c *Context, dir flow.Direction, b []byte) (int, Verdict)
	// Gap reports that n bytes were lost after rest, the bytes left unconsumed. rest is not passed again.
	Gap(c *Context, dir flow.Direction, rest []byte, n int64) Verdict
	// End reports the end of a direction; rest holds the bytes left unconsumed. It is called once for each direction.
	End(c *Context, dir flow.Direction, rest []byte)
}

// Forgetter is a parser that can drop an unfinished transaction and continue. Other parsers are stopped when their flow
// must free memory.
type Forgetter interface {
	// Forget drops tx, or returns false if tx is currently being parsed. Later data for it begins a new transaction.
	Forget(tx Transaction) bool
}

// TransactionsMax limits the unfinished transactions of a flow, such as requests that wait for their response. Beyond
// the limit, the oldest is dropped.
const TransactionsMax = 512

// Live is the list of a flow's unfinished transactions, oldest first.
type Live struct {
	List     []Transaction
	Lost     uint64         // dropped because there were too many
	Changed  [2]bool        // by direction: whether any transaction has advanced
	Account  budget.Account // memory held by the flow
	overflow []Transaction
}

func (l *Live) add(tx Transaction) {
	if len(l.List) >= TransactionsMax {
		l.overflow = append(l.overflow, l.List[0])
		l.List = append(l.List[:0], l.List[1:]...)
		l.Lost++
	}
	l.List = append(l.List, tx)
}

// Overflow returns the transactions that were dropped from List because of TransactionsMax since the previous call.
func (l *Live) Overflow() []Transaction {
	o := l.overflow
	l.overflow = nil
	return o
}

// NewContext returns a context that begins transactions in live.
func NewContext(f *flow.Flow, now time.Time, live *Live) Context {
	return Context{Now: now, Flow: f, live: live}
}

// Reset reinitializes c as NewContext would. It avoids copying a Context for every packet.
func (c *Context) Reset(f *flow.Flow, now time.Time, live *Live) {
	*c = Context{}
	c.Now = now
	c.Flow = f
	c.live = live
}
