package dht

import (
	"bytes"
	"encoding/hex"
	"net/netip"
	"strconv"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Progress of a message.
const (
	NotStarted = iota
	Done
)

// Anomalies lists the app-layer events that the parser raises. It is read-only.
var Anomalies = []string{"malformed_packet"}

// Transaction is one message.
type Transaction struct {
	proto.State
	Message
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "bittorrent-dht" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(flow.Direction) int { return Done }

// Complete implements proto.Transaction.
func (t *Transaction) Complete(flow.Direction) bool { return true }

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	e.Str(event.BittorrentDHTTransactionID, hex.EncodeToString(t.Transaction))
	switch t.Type {
	case 'q':
		e.Str(event.BittorrentDHTType, "query")
		e.Bytes(event.BittorrentDHTRequestType, t.Request)
	case 'r':
		e.Str(event.BittorrentDHTType, "response")
	case 'e':
		e.Str(event.BittorrentDHTType, "error")
		e.Str(event.BittorrentDHTErrorCode, strconv.FormatInt(t.ErrorCode, 10))
		e.Bytes(event.BittorrentDHTError, t.Error)
	}
	e.Str(event.BittorrentDHTID, hex.EncodeToString(t.NodeID))
	e.Str(event.BittorrentDHTTarget, hex.EncodeToString(t.Target))
	e.Str(event.BittorrentDHTInfoHash, hex.EncodeToString(t.InfoHash))
	if t.HasPort {
		e.Int(event.BittorrentDHTPort, t.Port)
	}
	e.Strs(event.BittorrentDHTPeers, texts(t.Peers))
	e.Strs(event.BittorrentDHTNodes, texts(t.Nodes))
	e.Str(event.BittorrentDHTClientVersion, hex.EncodeToString(t.Client))
}

func texts(list []netip.AddrPort) []string {
	out := make([]string, len(list))
	for i, a := range list {
		out[i] = a.String()
	}
	return out
}

// Recognise is the proto.Recogniser.
func Recognise(p *proto.Probe) proto.Match {
	b := p.Data
	const minMessageBytes = 12
	if !p.Datagram || len(b) < minMessageBytes {
		return proto.No
	}
	// A message is a bencoded dictionary, "d…e", whose first key begins with its length.
	if b[0] != 'd' || b[len(b)-1] != 'e' || b[1] < '1' || b[1] > '9' {
		return proto.No
	}
	// The bencoded key "y" holds the message type: query, response or error.
	if !bytes.Contains(b, []byte("1:y1:q")) && !bytes.Contains(b, []byte("1:y1:r")) &&
		!bytes.Contains(b, []byte("1:y1:e")) {
		return proto.No
	}
	hasType := false
	// The 0 is the nesting depth of the outermost dictionary.
	wellFormed := forEachEntry(b, 0, func(key, _ []byte) { hasType = hasType || string(key) == "y" })
	// A malformed message is also accepted if it begins with a one-letter key, as real ones do.
	if (wellFormed && hasType) || bytes.HasPrefix(b, []byte("d1:")) {
		return proto.Yes
	}
	return proto.No
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct{}

var _ proto.Parser = Parser{}

// New returns a parser. Its argument, which is true for a datagram flow, is ignored.
func New(bool) proto.Parser { return Parser{} }

// Data implements proto.Parser.
func (Parser) Data(c *proto.Context, dir flow.Direction, b []byte) (int, proto.Verdict) {
	t := &Transaction{}
	t.SetOneSide(dir)
	if !t.parse(b) {
		c.Malformed++
		t.Anomaly("malformed_packet")
	}
	c.Begin(t)
	t.Touch(dir) // marks the transaction for inspection
	return len(b), proto.Continue
}

// Gap implements proto.Parser.
func (Parser) Gap(*proto.Context, flow.Direction, []byte, int64) proto.Verdict { return proto.Continue }

// End implements proto.Parser.
func (Parser) End(*proto.Context, flow.Direction, []byte) {}
