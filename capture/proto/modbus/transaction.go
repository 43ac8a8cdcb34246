package modbus

import (
	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Progress of one side.
const (
	NotStarted = iota
	Done       // its message was read, or will not come
)

// Anomalies lists the names that Transaction.Anomalies can hold, those of app-layer-event:modbus. Read-only.
var Anomalies = []string{
	"invalid_protocol_id", "unsolicited_response", "invalid_length",
	"invalid_unit_identifier", "invalid_function_code", "invalid_value",
	"invalid_exception_code", "value_mismatch", "flooded",
}

// Transaction is a request with its response. It implements proto.Transaction.
type Transaction struct {
	proto.State
	Number      uint16 // transaction identifier, chosen by the client
	Unit        uint8
	Request     Request
	RequestSeen bool
	Answered    bool
	Exception   uint8 // exception code; 0 for none

	done [2]bool
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "modbus" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int {
	if t.done[dir] {
		return Done
	}
	return NotStarted
}

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.done[dir] }

func (t *Transaction) finish(dir flow.Direction) {
	t.done[dir] = true
	t.Touch(dir) // marks this side as changed, so that rules inspect it
}

// eventValuesMax is the maximum number of written values in an event.
const eventValuesMax = 16

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	request := &t.Request
	e.Uint(event.ModbusTransactionID, uint64(t.Number))
	e.Uint(event.ModbusUnitID, uint64(t.Unit))
	e.Uint(event.ModbusFunctionCode, uint64(request.Function))
	e.Str(event.ModbusFunction, functions[request.Function].name)
	e.Str(event.ModbusCategory, categoryName(CategoryOf(request.Function)))
	e.Strs(event.ModbusAccessType, accessNames(AccessOf(request.Function)))
	if request.HasSub {
		e.Uint(event.ModbusSubfunction, uint64(request.Subfunction))
	}
	if request.Read.Seen {
		e.Uint(event.ModbusReadAddress, uint64(request.Read.Address))
		e.Uint(event.ModbusReadQuantity, uint64(request.Read.Quantity))
	}
	if request.Write.Seen {
		e.Uint(event.ModbusWriteAddress, uint64(request.Write.Address))
		e.Uint(event.ModbusWriteQuantity, uint64(request.Write.Quantity))
		var values []int64
		for _, v := range request.Values[:min(len(request.Values), eventValuesMax)] {
			values = append(values, int64(v))
		}
		e.Ints(event.ModbusWriteValues, values)
	}
	switch {
	case t.Exception != 0:
		e.Uint(event.ModbusExceptionCode, uint64(t.Exception))
		e.Str(event.EventOutcome, "failure")
	case t.Answered:
		e.Str(event.EventOutcome, "success")
	}
}

func categoryName(c Category) string {
	switch c {
	case Assigned:
		return "assigned"
	case User:
		return "user"
	case Reserved:
		return "reserved"
	}
	return "unassigned"
}

// accessNames returns the names of the bits that are set in a. The list follows the order of the Access constants.
func accessNames(a Access) (names []string) {
	for i, name := range [...]string{"read", "write", "discretes", "coils", "input", "holding", "single", "multiple"} {
		if a&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
