package filter

import (
	"fmt"

	"golang.org/x/net/bpf"
)

// scratchSlots is the number of words of BPF scratch memory.
const scratchSlots = 16

// These are the values of arith.op that are not operators.
const (
	arithConstant = ""  // a constant value
	arithLoad     = "[" // a load from the packet, proto[left:size]
)

// buildRelation builds the comparison of the arithmetic expressions n.lhs and n.rhs. The resulting condition also
// requires the packet to contain every protocol whose bytes the expressions read. Those extra conditions are called
// guards.
func (b *builder) buildRelation(n *node) (*cond, error) {
	var guards []*cond
	x, err := b.foldConstants(n.lhs, &guards)
	if err != nil {
		return nil, err
	}
	y, err := b.foldConstants(n.rhs, &guards)
	if err != nil {
		return nil, err
	}
	jumpTests := map[string]bpf.JumpTest{
		"=":  bpf.JumpEqual,
		"==": bpf.JumpEqual,
		"!=": bpf.JumpNotEqual,
		"<":  bpf.JumpLessThan,
		"<=": bpf.JumpLessOrEqual,
		">":  bpf.JumpGreaterThan,
		">=": bpf.JumpGreaterOrEqual,
	}
	comparison := &cond{jump: jumpTests[n.op]}
	b.slotsInUse = 0
	// The jump can compare with a constant directly. Any other operand must be in register X.
	if y.op == arithConstant {
		comparison.val = y.constant
		comparison.load, err = b.compileArith(x)
		if err != nil {
			return nil, err
		}
	} else {
		comparison.compareX = true
		comparison.load, err = b.compileOperands(x, y)
		if err != nil {
			return nil, err
		}
	}
	return allOf(append(guards, comparison)...), nil
}

// foldConstants evaluates constant subexpressions, and appends to guards the conditions under which the loads are
// valid.
func (b *builder) foldConstants(a *arith, guards *[]*cond) (*arith, error) {
	switch a.op {
	case arithConstant, "len":
		return a, nil
	case arithLoad:
		guard, err := b.protocolGuard(a)
		if err != nil {
			return nil, err
		}
		if guard != nil {
			*guards = append(*guards, guard)
		}
		index, err := b.foldConstants(a.left, guards)
		if err != nil {
			return nil, err
		}
		folded := *a
		folded.left = index
		return &folded, nil
	}
	c := *a
	var err error
	c.left, err = b.foldConstants(a.left, guards)
	if err != nil {
		return nil, err
	}
	if a.op == "neg" {
		if c.left.op == arithConstant {
			return &arith{textOffset: a.textOffset, constant: -c.left.constant}, nil
		}
		return &c, nil
	}
	c.right, err = b.foldConstants(a.right, guards)
	if err != nil {
		return nil, err
	}
	rightIsConstant := c.right.op == arithConstant
	if rightIsConstant && c.right.constant == 0 && (a.op == "/" || a.op == "%") {
		return nil, &Error{b.expr.text, a.textOffset, "division by zero"}
	}
	if rightIsConstant && c.right.constant > 31 && (a.op == "<<" || a.op == ">>") {
		return nil, &Error{b.expr.text, a.textOffset, "a shift by more than 31 bits"}
	}
	if c.left.op == arithConstant && rightIsConstant {
		return &arith{textOffset: a.textOffset, constant: calculate(a.op, c.left.constant, c.right.constant)}, nil
	}
	return &c, nil
}

// protocolGuard returns the condition under which proto[...] may be read, or nil if there is none.
func (b *builder) protocolGuard(a *arith) (*cond, error) {
	switch a.proto {
	case "ether", "link":
		return nil, nil
	case "ip":
		return b.matchEtherType(typeIP), nil
	case "ip6":
		return b.matchEtherType(typeIP6), nil
	case "arp", "rarp", "decnet", "lat", "moprc", "mopdl", "aarp", "atalk", "sca", "loopback":
		return b.matchEtherType(etherTypes[a.proto]), nil
	case "icmp6":
		return b.matchIPv6Proto(ipProtocols["icmp6"]), nil
	}
	// The remaining protocols, such as tcp, are read only over IPv4. Their header is only in the first fragment.
	return allOf(b.matchIPv4Proto(ipProtocols[a.proto]), b.matchFirstFragment()), nil
}

func calculate(op string, x, y uint32) uint32 {
	switch op {
	case "+":
		return x + y
	case "-":
		return x - y
	case "*":
		return x * y
	case "/":
		return x / y
	case "%":
		return x % y
	case "&":
		return x & y
	case "|":
		return x | y
	case "^":
		return x ^ y
	case "<<":
		return x << y
	}
	return x >> y
}

// aluOps maps operators to BPF ALU operations. It is read-only.
var aluOps = map[string]bpf.ALUOp{
	"+": bpf.ALUOpAdd, "-": bpf.ALUOpSub, "*": bpf.ALUOpMul, "/": bpf.ALUOpDiv, "%": bpf.ALUOpMod,
	"&": bpf.ALUOpAnd, "|": bpf.ALUOpOr, "^": bpf.ALUOpXor, "<<": bpf.ALUOpShiftLeft, ">>": bpf.ALUOpShiftRight,
}

// compileArith returns code that leaves the value of a in register A.
func (b *builder) compileArith(a *arith) ([]bpf.Instruction, error) {
	switch a.op {
	case arithConstant:
		return []bpf.Instruction{bpf.LoadConstant{Dst: bpf.RegA, Val: a.constant}}, nil
	case "len":
		return []bpf.Instruction{bpf.LoadExtension{Num: bpf.ExtLen}}, nil
	case arithLoad:
		return b.compileLoad(a)
	case "neg":
		code, err := b.compileArith(a.left)
		return append(code, bpf.NegateA{}), err
	}
	op := aluOps[a.op]
	if a.right.op == arithConstant {
		code, err := b.compileArith(a.left)
		return append(code, bpf.ALUOpConstant{Op: op, Val: a.right.constant}), err
	}
	code, err := b.compileOperands(a.left, a.right)
	return append(code, bpf.ALUOpX{Op: op}), err
}

// compileOperands returns code that leaves x in register A and y in register X.
func (b *builder) compileOperands(x, y *arith) ([]bpf.Instruction, error) {
	code, err := b.compileArith(x)
	if err != nil {
		return nil, err
	}
	slot, err := b.reserveSlot(x)
	if err != nil {
		return nil, err
	}
	code = append(code, bpf.StoreScratch{Src: bpf.RegA, N: slot})
	more, err := b.compileArith(y)
	if err != nil {
		return nil, err
	}
	b.slotsInUse--
	return append(append(code, more...), bpf.TAX{}, bpf.LoadScratch{Dst: bpf.RegA, N: slot}), nil
}

// reserveSlot returns the next free word of scratch memory. The caller releases it by decrementing b.slotsInUse. a
// gives the position for an error message.
func (b *builder) reserveSlot(a *arith) (int, error) {
	if b.slotsInUse >= scratchSlots {
		return 0, &Error{
			b.expr.text,
			a.textOffset,
			fmt.Sprintf("the arithmetic needs more than %d intermediate results", scratchSlots),
		}
	}
	b.slotsInUse++
	return b.slotsInUse - 1, nil
}

// compileLoad returns code that loads proto[index:size] into register A.
func (b *builder) compileLoad(a *arith) ([]bpf.Instruction, error) {
	// Find where the protocol's header starts. afterIPv4 means that it follows a variable-length IPv4 header.
	base := b.layout.netOffset
	afterIPv4 := false
	switch a.proto {
	case "ether", "link":
		base = 0
	case "ip", "ip6", "arp", "rarp", "decnet", "lat", "moprc", "mopdl", "aarp", "atalk", "sca", "loopback":
		// These headers start at the network offset, so base stays as it is.
	case "icmp6":
		base += 40 // the IPv6 header
	default:
		afterIPv4 = true
	}
	// LoadMemShift loads the length of the IPv4 header into register X.
	shift := bpf.LoadMemShift{Off: uint32(b.layout.netOffset)}
	if a.left.op == arithConstant {
		off := uint32(base) + a.left.constant
		const maxOffset = 1 << 20
		overflowed := off < a.left.constant
		if overflowed || off > maxOffset {
			return nil, &Error{b.expr.text, a.textOffset, "the offset is behind every packet"}
		}
		if !afterIPv4 {
			return []bpf.Instruction{bpf.LoadAbsolute{Off: off, Size: int(a.size)}}, nil
		}
		return []bpf.Instruction{shift, bpf.LoadIndirect{Off: off, Size: int(a.size)}}, nil
	}
	code, err := b.compileArith(a.left)
	if err != nil {
		return nil, err
	}
	if afterIPv4 {
		slot, err := b.reserveSlot(a)
		if err != nil {
			return nil, err
		}
		// Add the length of the IPv4 header to the index in A.
		code = append(code, bpf.StoreScratch{Src: bpf.RegA, N: slot}, shift, bpf.LoadScratch{Dst: bpf.RegA, N: slot},
			bpf.ALUOpX{Op: bpf.ALUOpAdd})
		b.slotsInUse--
	}
	return append(code, bpf.TAX{}, bpf.LoadIndirect{Off: uint32(base), Size: int(a.size)}), nil
}
