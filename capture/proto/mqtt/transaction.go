package mqtt

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Progress of an exchange.
const (
	NotStarted = iota
	Begun      // the first packet is complete
	Done       // no more packets will be added
)

const messagesMax = 64

// Transaction is one exchange of related packets. It has the direction of its first packet.
type Transaction struct {
	proto.State
	Version        uint8 // protocol level of the session, 0 when CONNECT was not seen
	Messages       []Message
	done           bool
	pendingPayload int // payload bytes counted against the flow's limit
}

var _ proto.Transaction = (*Transaction)(nil)

// Anomalies lists the app-layer events that the parser raises. It must not be modified.
var Anomalies = []string{
	"missing_connect", "missing_publish", "missing_subscribe",
	"missing_unsubscribe", "double_connect", "unintroduced_message",
	"invalid_qos_level", "missing_msg_id", "unassigned_msg_type", "too_many_transactions", "malformed_traffic",
}

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "mqtt" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int {
	switch {
	case t.done:
		return Done
	// Only is the transaction's direction: that of its first packet.
	case dir == t.Only:
		return Begun
	}
	return NotStarted
}

// Complete implements proto.Transaction.
func (t *Transaction) Complete(flow.Direction) bool { return t.done }

// First returns the first message of the given type, or nil if there is none.
func (t *Transaction) First(kind uint8) *Message {
	for i := range t.Messages {
		if t.Messages[i].Type == kind {
			return &t.Messages[i]
		}
	}
	return nil
}

func (t *Transaction) add(m Message) {
	if len(t.Messages) < messagesMax {
		t.Messages = append(t.Messages, m)
	}
}
