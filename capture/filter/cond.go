package filter

import (
	"slices"

	"golang.org/x/net/bpf"
)

// cond is a condition on a packet: a single test, or a Boolean combination of conditions.
type cond struct {
	op   condOp
	list []*cond // condAnd, condOr; one for condNot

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

// step is one instruction with symbolic targets.
type step struct {
	ins             bpf.Instruction // nil: a jump
	jump            bpf.JumpTest
	val             uint32
	compareX        bool
	onTrue, onFalse int // labels; equal for an unconditional jump
}

// emitter turns conditions into code. Labels are numbers; labelSteps[l] is the index of the step that follows label l.
type emitter struct {
	steps      []step
	labelSteps []int
}

func (e *emitter) newLabel() int {
	e.labelSteps = append(e.labelSteps, -1)
	return len(e.labelSteps) - 1
}

func (e *emitter) placeLabel(l int) { e.labelSteps[l] = len(e.steps) }

// emit generates code for c that jumps to label t if c is true, and to label f otherwise. All jumps go forward.
func (e *emitter) emit(c *cond, t, f int) {
	switch c.op {
	case condTrue:
		e.steps = append(e.steps, step{onTrue: t, onFalse: t})
	case condFalse:
		e.steps = append(e.steps, step{onTrue: f, onFalse: f})
	case condNot:
		e.emit(c.list[0], f, t)
	case condAnd, condOr:
		for i, sub := range c.list {
			if i == len(c.list)-1 {
				e.emit(sub, t, f)
				return
			}
			next := e.newLabel()
			if c.op == condAnd {
				e.emit(sub, next, f)
			} else {
				e.emit(sub, t, next)
			}
			e.placeLabel(next)
		}
	default:
		for _, ins := range c.load {
			e.steps = append(e.steps, step{ins: ins})
		}
		e.steps = append(e.steps, step{jump: c.jump, val: c.val, compareX: c.compareX, onTrue: t, onFalse: f})
	}
}

// assemble resolves the labels and returns the program, or nil if it exceeds programMax. It works backward, so every
// target is known when its jump is written. A conditional jump can skip at most 255 instructions; a farther target is
// reached through an unconditional jump. Label 0 accepts the packet and label 1 rejects it.
func (e *emitter) assemble(snapLen uint32) []bpf.Instruction {
	var out []bpf.Instruction // in reverse order
	// The program ends with the instruction that accepts, followed by the one that rejects.
	out = append(out, bpf.RetConstant{Val: 0}, bpf.RetConstant{Val: snapLen})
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
	for i := len(e.steps); i >= 0; i-- {
		if i < len(e.steps) {
			s := e.steps[i]
			if s.ins != nil {
				out = append(out, s.ins)
			} else {
				out = s.appendJump(out, distToEnd)
			}
		}
		for _, l := range labelsAtStep[i] {
			distToEnd[l] = len(out)
		}
		if len(out) > programMax {
			return nil
		}
	}
	slices.Reverse(out)
	return out
}

// appendJump appends the jump s to the reversed program. A target more than 250 instructions away gets an unconditional
// jump in between, which keeps both skips within a byte.
func (s step) appendJump(out []bpf.Instruction, distToEnd []int) []bpf.Instruction {
	if s.onTrue == s.onFalse {
		if d := len(out) - distToEnd[s.onTrue]; d > 0 {
			out = append(out, bpf.Jump{Skip: uint32(d)})
		}
		return out
	}
	t, f := distToEnd[s.onTrue], distToEnd[s.onFalse]
	if len(out)-t > 250 {
		out = append(out, bpf.Jump{Skip: uint32(len(out) - t)})
		t = len(out)
	}
	if len(out)-f > 250 {
		out = append(out, bpf.Jump{Skip: uint32(len(out) - f)})
		f = len(out)
	}
	skipT := uint8(len(out) - t)
	skipF := uint8(len(out) - f)
	if s.compareX {
		return append(out, bpf.JumpIfX{Cond: s.jump, SkipTrue: skipT, SkipFalse: skipF})
	}
	return append(out, bpf.JumpIf{Cond: s.jump, Val: s.val, SkipTrue: skipT, SkipFalse: skipF})
}
