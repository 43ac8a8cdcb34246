package filter

import (
	"slices"

	"golang.org/x/net/bpf"
)

// cond is a condition on a packet: a single test, or a Boolean combination of conditions. It is compiled to classic
// BPF, whose two registers are A and X. A test runs load, and then uses jump to compare A with val, or with X if
// compareX is set.
type cond struct {
	op   condOp
	list []*cond // the operands of condAnd and condOr, or the only operand of condNot

	load     []bpf.Instruction // loads the operands into A and, if compareX is set, into X
	jump     bpf.JumpTest
	val      uint32
	compareX bool
}

type condOp uint8

const (
	condTest condOp = iota
	condAnd
	condOr
	condNot
	condTrue
	condFalse
)

func always() *cond { return &cond{op: condTrue} }
func never() *cond  { return &cond{op: condFalse} }

func allOf(list ...*cond) *cond { return &cond{op: condAnd, list: list} }
func anyOf(list ...*cond) *cond { return &cond{op: condOr, list: list} }
func not(c *cond) *cond         { return &cond{op: condNot, list: []*cond{c}} }

// matchBytes tests that size bytes at a fixed offset equal val after masking.
func matchBytes(off, size int, mask, val uint32) *cond {
	c := &cond{load: []bpf.Instruction{bpf.LoadAbsolute{Off: uint32(off), Size: size}}, jump: bpf.JumpEqual, val: val}
	allBits := uint32(0xffffffff) >> (32 - 8*size)
	if mask != allBits {
		c.load = append(c.load, bpf.ALUOpConstant{Op: bpf.ALUOpAnd, Val: mask})
	}
	return c
}

const (
	// programMax is the kernel's limit on the number of instructions.
	programMax = 4096
)

// step is either a finished instruction, or a jump whose targets are still labels. The fields jump, val and compareX
// are those of cond.
type step struct {
	ins             bpf.Instruction // nil if the step is a jump
	jump            bpf.JumpTest
	val             uint32
	compareX        bool
	onTrue, onFalse int // labels; equal for an unconditional jump
}

// emitter turns conditions into code. Labels are numbers; labelSteps[l] is the index of the step that follows label l,
// or -1 if the label has not been placed. The labels 0 (accept the packet) and 1 (reject it) are predefined, and are
// never placed.
type emitter struct {
	steps      []step
	labelSteps []int
}

func (e *emitter) newLabel() int {
	e.labelSteps = append(e.labelSteps, -1)
	return len(e.labelSteps) - 1
}

func (e *emitter) placeLabel(l int) { e.labelSteps[l] = len(e.steps) }

// emit generates code for c that jumps to trueLabel if c is true, and to falseLabel otherwise. All jumps go forward.
func (e *emitter) emit(c *cond, trueLabel, falseLabel int) {
	switch c.op {
	case condTrue:
		e.steps = append(e.steps, step{onTrue: trueLabel, onFalse: trueLabel})
	case condFalse:
		e.steps = append(e.steps, step{onTrue: falseLabel, onFalse: falseLabel})
	case condNot:
		e.emit(c.list[0], falseLabel, trueLabel)
	case condAnd, condOr:
		for i, sub := range c.list {
			if i == len(c.list)-1 {
				e.emit(sub, trueLabel, falseLabel)
				return
			}
			next := e.newLabel()
			if c.op == condAnd {
				e.emit(sub, next, falseLabel)
			} else {
				e.emit(sub, trueLabel, next)
			}
			e.placeLabel(next)
		}
	default:
		for _, ins := range c.load {
			e.steps = append(e.steps, step{ins: ins})
		}
		e.steps = append(e.steps, step{
			jump:     c.jump,
			val:      c.val,
			compareX: c.compareX,
			onTrue:   trueLabel,
			onFalse:  falseLabel,
		})
	}
}

// assemble resolves the labels and returns the program, or nil if it exceeds programMax. It works backward, so every
// target is known when its jump is written. The program keeps snapLen bytes of an accepted packet.
func (e *emitter) assemble(snapLen uint32) []bpf.Instruction {
	var reversed []bpf.Instruction // in reverse order
	// The program ends with the instruction that accepts, followed by the one that rejects.
	reversed = append(reversed, bpf.RetConstant{Val: 0}, bpf.RetConstant{Val: snapLen})
	distToEnd := make([]int, len(e.labelSteps)) // instructions from the label to the end
	const acceptLabel, rejectLabel = 0, 1
	distToEnd[rejectLabel] = 1
	distToEnd[acceptLabel] = 2
	labelsAtStep := map[int][]int{}
	for l, i := range e.labelSteps {
		if l > rejectLabel && i >= 0 {
			labelsAtStep[i] = append(labelsAtStep[i], l)
		}
	}
	// Start one past the last step, because a label may have been placed there.
	for i := len(e.steps); i >= 0; i-- {
		if i < len(e.steps) {
			s := e.steps[i]
			if s.ins != nil {
				reversed = append(reversed, s.ins)
			} else {
				reversed = s.appendJump(reversed, distToEnd)
			}
		}
		for _, l := range labelsAtStep[i] {
			distToEnd[l] = len(reversed)
		}
		if len(reversed) > programMax {
			return nil
		}
	}
	slices.Reverse(reversed)
	return reversed
}

// appendJump appends the jump s to the reversed program. An unconditional jump to the very next instruction is left
// out.
//
// A conditional jump can skip at most 255 instructions, so a farther target is reached through an unconditional jump.
// The limit used is 250, which leaves a margin for the unconditional jumps that are inserted here.
func (s step) appendJump(reversed []bpf.Instruction, distToEnd []int) []bpf.Instruction {
	if s.onTrue == s.onFalse {
		if skip := len(reversed) - distToEnd[s.onTrue]; skip > 0 {
			reversed = append(reversed, bpf.Jump{Skip: uint32(skip)})
		}
		return reversed
	}
	trueDist, falseDist := distToEnd[s.onTrue], distToEnd[s.onFalse]
	if len(reversed)-trueDist > 250 {
		reversed = append(reversed, bpf.Jump{Skip: uint32(len(reversed) - trueDist)})
		trueDist = len(reversed)
	}
	if len(reversed)-falseDist > 250 {
		reversed = append(reversed, bpf.Jump{Skip: uint32(len(reversed) - falseDist)})
		falseDist = len(reversed)
	}
	skipT := uint8(len(reversed) - trueDist)
	skipF := uint8(len(reversed) - falseDist)
	if s.compareX {
		return append(reversed, bpf.JumpIfX{Cond: s.jump, SkipTrue: skipT, SkipFalse: skipF})
	}
	return append(reversed, bpf.JumpIf{Cond: s.jump, Val: s.val, SkipTrue: skipT, SkipFalse: skipF})
}
