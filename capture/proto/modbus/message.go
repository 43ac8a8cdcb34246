package modbus

import "fengsui/capture/proto/wire"

// Function codes, from section 6 of the Modbus Application Protocol specification.
const (
	ReadCoils          = 1
	ReadDiscretes      = 2
	ReadHolding        = 3
	ReadInput          = 4
	WriteCoil          = 5
	WriteRegister      = 6
	ReadException      = 7
	Diagnostics        = 8
	CommEventCounter   = 11
	CommEventLog       = 12
	WriteCoils         = 15
	WriteRegisters     = 16
	ReportServerID     = 17
	ReadFile           = 20
	WriteFile          = 21
	MaskWriteRegister  = 22
	ReadWriteRegisters = 23
	ReadFIFO           = 24
	Encapsulated       = 43
	exceptionBit       = 0x80
)

// Access is a set of bits that describes what a request reads or writes.
type Access uint8

// Access bits. Discretes, Coils, Input and Holding name the table that is accessed; the last two are the input and
// holding registers. Single and Multiple indicate whether a write covers one address or several.
const (
	Read Access = 1 << iota
	Write
	Discretes
	Coils
	Input
	Holding
	Single
	Multiple
)

// Category classifies a function code by how it is allocated (section 5.1 of the specification).
type Category uint8

// Categories are bits, so that a rule can match several.
const (
	Assigned Category = 1 << iota // public and defined
	Unassigned
	User
	Reserved
)

// CategoryOf returns the category of a function code.
func CategoryOf(code uint8) Category {
	switch {
	case functions[code].name != "":
		return Assigned
	case code >= 65 && code <= 72, code >= 100 && code <= 110:
		return User
	case code == 9 || code == 10 || code == 13 || code == 14 || code == 41 || code == 42 || code == 90 || code == 91 ||
		code >= 125:
		return Reserved
	}
	return Unassigned
}

// function holds the name and access bits of a function code.
type function struct {
	name   string
	access Access
}

// functions is indexed by function code. Read-only.
var functions = [256]function{
	ReadCoils:          {"read_coils", Read | Coils},
	ReadDiscretes:      {"read_discrete_inputs", Read | Discretes},
	ReadHolding:        {"read_holding_registers", Read | Holding},
	ReadInput:          {"read_input_registers", Read | Input},
	WriteCoil:          {"write_single_coil", Write | Coils | Single},
	WriteRegister:      {"write_single_register", Write | Holding | Single},
	ReadException:      {"read_exception_status", 0},
	Diagnostics:        {"diagnostics", 0},
	CommEventCounter:   {"get_comm_event_counter", 0},
	CommEventLog:       {"get_comm_event_log", 0},
	WriteCoils:         {"write_multiple_coils", Write | Coils | Multiple},
	WriteRegisters:     {"write_multiple_registers", Write | Holding | Multiple},
	ReportServerID:     {"report_server_id", 0},
	ReadFile:           {"read_file_record", Read},
	WriteFile:          {"write_file_record", Write},
	MaskWriteRegister:  {"mask_write_register", Write | Holding},
	ReadWriteRegisters: {"read_write_multiple_registers", Read | Write | Holding | Multiple},
	ReadFIFO:           {"read_fifo_queue", Read | Holding},
	Encapsulated:       {"encapsulated_interface_transport", 0},
}

// AccessOf returns the access bits of a function code.
func AccessOf(code uint8) Access { return functions[code].access }

// Range is a contiguous range of addresses. Seen is false if the request has no such range.
type Range struct {
	Seen     bool
	Address  uint16
	Quantity uint16
}

// Holds reports whether the range contains an address.
func (r Range) Holds(address int) bool {
	return r.Seen && address >= int(r.Address) && address < int(r.Address)+int(r.Quantity)
}

// Request holds the parsed fields of a Modbus request. Subfunction is valid only if HasSub is set.
type Request struct {
	Function    uint8
	Subfunction uint16
	HasSub      bool
	Read, Write Range
	Values      []uint16 // written values, starting at Write.Address; coils are 0 or 1
}

// Maximum quantities in a request (section 6 of the specification). The last is the number of registers that a
// ReadWriteRegisters request may write.
const (
	coilsReadMax               = 2000
	coilsWriteMax              = 1968
	registersReadMax           = 125
	registersWriteMax          = 123
	readWriteRegistersWriteMax = 121
)

// parse parses the part of a request after the function code. It returns the name of an anomaly, or "".
func (re *Request) parse(b []byte) string {
	r := wire.NewReader(b)
	valid := true
	checkQuantity := func(span Range, highest uint16) {
		if span.Quantity == 0 || span.Quantity > highest {
			valid = false
		}
	}
	switch re.Function {
	case ReadCoils, ReadDiscretes, ReadHolding, ReadInput:
		re.Read = Range{Seen: true, Address: r.BE16(), Quantity: r.BE16()}
		if re.Function == ReadCoils || re.Function == ReadDiscretes {
			checkQuantity(re.Read, coilsReadMax)
		} else {
			checkQuantity(re.Read, registersReadMax)
		}
	case WriteCoil:
		re.Write = Range{Seen: true, Address: r.BE16(), Quantity: 1}
		value := r.BE16()
		// A coil is switched on by 0xff00 and off by 0. The top bit gives the value 1 or 0.
		valid = value == 0 || value == 0xff00
		re.Values = []uint16{value >> 15}
	case WriteRegister:
		re.Write = Range{Seen: true, Address: r.BE16(), Quantity: 1}
		re.Values = []uint16{r.BE16()}
	case MaskWriteRegister:
		re.Write = Range{Seen: true, Address: r.BE16(), Quantity: 1}
		// Skip the AND and OR masks.
		r.Skip(4)
	case WriteCoils, WriteRegisters:
		re.Write = Range{Seen: true, Address: r.BE16(), Quantity: r.BE16()}
		valid = re.parseWriteValues(&r)
	case ReadWriteRegisters:
		re.Read = Range{Seen: true, Address: r.BE16(), Quantity: r.BE16()}
		re.Write = Range{Seen: true, Address: r.BE16(), Quantity: r.BE16()}
		checkQuantity(re.Read, registersReadMax)
		checkQuantity(re.Write, readWriteRegistersWriteMax)
		valid = re.parseWriteValues(&r) && valid
	case ReadFIFO:
		// The request names only the address of the queue.
		re.Read = Range{Seen: true, Address: r.BE16(), Quantity: 1}
	case Diagnostics:
		re.Subfunction = r.BE16()
		re.HasSub = true
		r.Skip(2) // the subfunction's data
	case Encapsulated:
		re.Subfunction = uint16(r.U8())
		re.HasSub = true
		r.Skip(r.Len())
	case ReadFile, WriteFile:
		// Skip the sub-requests, which follow their total length in bytes.
		r.Skip(int(r.U8()))
	default:
		r.Skip(r.Len())
	}
	switch {
	// A read went past the end, or bytes are left over.
	case r.Short() || r.Len() > 0:
		return "invalid_length"
	case !valid:
		return "invalid_value"
	}
	return ""
}

// parseWriteValues parses the values of a request that writes multiple coils or registers, and reports whether the
// quantity and the byte count are valid. Coils are packed eight to a byte, lowest bit first. Registers take two bytes
// each, in big-endian order.
func (re *Request) parseWriteValues(r *wire.Reader) bool {
	byteCount := int(r.U8())
	b := r.Bytes(byteCount)
	quantity := int(re.Write.Quantity)
	if re.Function == WriteCoils {
		if quantity == 0 || quantity > coilsWriteMax || byteCount != (quantity+7)/8 || r.Short() {
			return false
		}
		for i := range quantity {
			re.Values = append(re.Values, uint16(b[i/8]>>(i%8)&1))
		}
		return true
	}
	if quantity == 0 || quantity > registersWriteMax || byteCount != 2*quantity || r.Short() {
		return false
	}
	for i := range quantity {
		re.Values = append(re.Values, uint16(b[2*i])<<8|uint16(b[2*i+1]))
	}
	return true
}
