package filter

import (
	"encoding/binary"
	"fmt"

	"golang.org/x/net/bpf"
)

// Program is a compiled filter.
type Program struct {
	raw []bpf.RawInstruction
}

func newProgram(code []bpf.Instruction) (*Program, error) {
	raw, err := bpf.Assemble(code)
	if err != nil {
		return nil, fmt.Errorf("assembling filter: %w", err)
	}
	return &Program{raw}, nil
}

// Raw returns the program for a socket. It must not be changed.
func (p *Program) Raw() []bpf.RawInstruction { return p.raw }

// BPF opcodes, as the kernel numbers them (linux/filter.h). All jumps go forward, so every program terminates.
const (
	opLdImm, opLdxImm            = 0x00, 0x01
	opLdAbsW, opLdAbsH, opLdAbsB = 0x20, 0x28, 0x30
	opLdIndW, opLdIndH, opLdIndB = 0x40, 0x48, 0x50
	opLdMem, opLdxMem            = 0x60, 0x61
	opLdLen, opLdxMsh            = 0x80, 0xb1
	opSt, opStx                  = 0x02, 0x03
	opTax, opTxa, opNeg          = 0x07, 0x87, 0x84
	opRetK, opRetA, opJa         = 0x06, 0x16, 0x05
	extensionOffset              = 0xfffff000 // loads at or above this offset read kernel metadata
)

// Match runs the program over a frame from a capture file; wireLen is the frame's length before truncation. A load
// beyond the captured bytes rejects the frame, as in the kernel.
func (p *Program) Match(b []byte, wireLen int) bool {
	// a and x are BPF's accumulator and index register. Each index into mem is masked with 15, to keep it within the 16
	// scratch slots.
	var a, x uint32
	var mem [scratchSlots]uint32
	for pc := 0; pc < len(p.raw); pc++ {
		in := &p.raw[pc]
		switch in.Op {
		case opLdImm:
			a = in.K
		case opLdxImm:
			x = in.K
		case opLdAbsW, opLdAbsH, opLdAbsB, opLdIndW, opLdIndH, opLdIndB:
			off := uint64(in.K)
			// An indirect load adds x to the offset.
			if in.Op >= opLdIndW {
				off += uint64(x)
			}
			// The size bits (0x18) are 0 for a word, 8 for a half word and 16 for a byte, which gives 4, 2 and 1 bytes.
			size := uint64(4) >> ((in.Op & 0x18) >> 3)
			if off+size > uint64(len(b)) || in.K >= extensionOffset {
				return false
			}
			switch size {
			case 4:
				a = binary.BigEndian.Uint32(b[off:])
			case 2:
				a = uint32(binary.BigEndian.Uint16(b[off:]))
			default:
				a = uint32(b[off])
			}
		case opLdMem:
			a = mem[in.K&15]
		case opLdxMem:
			x = mem[in.K&15]
		case opLdLen:
			a = uint32(wireLen)
		case opLdxMsh:
			if uint64(in.K) >= uint64(len(b)) {
				return false
			}
			// Load the length of an IPv4 header, whose low four bits count 32-bit words.
			x = uint32(b[in.K]&0x0f) * 4
		case opSt:
			mem[in.K&15] = a
		case opStx:
			mem[in.K&15] = x
		case opTax:
			x = a
		case opTxa:
			a = x
		case opNeg:
			a = -a
		case opRetK:
			return in.K != 0
		case opRetA:
			return a != 0
		case opJa:
			pc += int(in.K)
		default:
			// This is a conditional jump (class 5 in the low three bits) or an ALU operation. Bit 0x08 selects X
			// instead of K as the operand.
			other := in.K
			if in.Op&0x08 != 0 {
				other = x
			}
			if in.Op&7 == 5 {
				pc += branch(in, a, other)
			} else if !alu(in.Op, &a, other) {
				return false
			}
		}
	}
	return false
}

// branch returns how many instructions a conditional jump skips.
func branch(in *bpf.RawInstruction, a, k uint32) int {
	var taken bool
	switch in.Op & 0xf0 { // the upper four bits select the comparison
	case 0x10: // BPF_JEQ
		taken = a == k
	case 0x20: // BPF_JGT
		taken = a > k
	case 0x30: // BPF_JGE
		taken = a >= k
	case 0x40: // BPF_JSET
		taken = a&k != 0
	}
	if taken {
		return int(in.Jt)
	}
	return int(in.Jf)
}

// alu applies an arithmetic operation to a. The upper four bits of op select the operation, from BPF_ADD (0x00) to
// BPF_XOR (0xa0). It returns false for a division by zero or an unknown operation, which rejects the packet.
func alu(op uint16, a *uint32, k uint32) bool {
	switch op & 0xf0 {
	case 0x00:
		*a += k
	case 0x10:
		*a -= k
	case 0x20:
		*a *= k
	case 0x30:
		if k == 0 {
			return false
		}
		*a /= k
	case 0x40:
		*a |= k
	case 0x50:
		*a &= k
	case 0x60:
		*a <<= k & 31
	case 0x70:
		*a >>= k & 31
	case 0x90:
		if k == 0 {
			return false
		}
		*a %= k
	case 0xa0:
		*a ^= k
	default:
		return false
	}
	return true
}
