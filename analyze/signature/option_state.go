package signature

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/signature/rule"
	"fengsui/analyze/signature/track"
)

// stateKeywords returns the keywords that read or change state beyond a single packet. allowedInAddressOnly means that
// a rule with the keyword can still be address-only: it tests only the endpoints, and so is evaluated once per flow.
func stateKeywords() map[string]keyword {
	return map[string]keyword{
		"flowbits": {value: valueNeeded, parse: optFlowbits, allowedInAddressOnly: true},
		"xbits":    {value: valueNeeded, parse: optXbits, allowedInAddressOnly: true},
		"hostbits": {value: valueNeeded, parse: optHostbits, allowedInAddressOnly: true},
		"flowint":  {value: valueNeeded, parse: optFlowint},
		"flowvar":  {value: valueNeeded, parse: optVariable},
		"pktvar":   {value: valueNeeded, parse: optVariable},
		"iprep":    {value: valueNeeded, parse: optIPRep, allowedInAddressOnly: true},
	}
}

// bitCommand is an operation on a bit.
type bitCommand uint8

const (
	bitSet bitCommand = iota
	bitUnset
	bitToggle
	bitIsSet
	bitIsNotSet
)

func parseBitCommand(word string) (bitCommand, error) {
	switch strings.ToLower(word) {
	case "set":
		return bitSet, nil
	case "unset":
		return bitUnset, nil
	case "toggle":
		return bitToggle, nil
	case "isset":
		return bitIsSet, nil
	case "isnotset":
		return bitIsNotSet, nil
	}
	return 0, errorAt(0, "%q is not set, unset, toggle, isset or isnotset", word)
}

func isFlowbitsSet(value string) bool {
	command, _, _ := strings.Cut(value, ",")
	return strings.TrimSpace(command) == "set"
}

// bitUse records whether a rule reads or changes bits. It is part of the rule's sort key, which determines the order in
// which rules are evaluated.
type bitUse uint8

const (
	bitNone    bitUse = 0
	bitReads   bitUse = 1
	bitChanges bitUse = 2
)

func (b *builder) recordBitUse(use *bitUse, c bitCommand) {
	if c == bitIsSet || c == bitIsNotSet {
		*use |= bitReads
	} else {
		*use |= bitChanges
	}
}

// optFlowbits reads flowbits:command,name[|name…] and flowbits:noalert. Like the other keywords in this file, it adds
// to the compiled rule b.out either a check, which must hold for the rule to match, or an effect, which runs after a
// match.
//
// b.c is the compiler of the whole rule set. Its names table gives each name of a bit or variable a number, by which
// the rules refer to it. The first argument of errorAt is the offset of the error in the option's value.
func optFlowbits(b *builder, o rule.Option) error {
	word, name, hasName := strings.Cut(o.Value, ",")
	word = strings.TrimSpace(word)
	if word == "noalert" && !hasName {
		b.out.NoAlert = true
		return nil
	}
	command, err := parseBitCommand(word)
	if err != nil {
		return err
	}
	name = strings.TrimSpace(name)
	if name == "" {
		return errorAt(0, "flowbits:%s needs a name", word)
	}
	b.recordBitUse(&b.c.sortKeyOf(b.out).flowbits, command)
	var nameIDs []uint32
	for _, n := range strings.Split(name, "|") {
		n = strings.TrimSpace(n)
		takesSeveralNames := command == bitIsSet || command == bitIsNotSet
		tooManyNames := len(nameIDs) > 0 && !takesSeveralNames
		if n == "" || tooManyNames {
			return errorAt(len(word)+1, "only isset and isnotset take several names")
		}
		nameIDs = append(nameIDs, b.c.names.number("flowbits", n))
	}
	switch command {
	case bitIsSet:
		b.out.checks = append(b.out.checks, func(w *Worker) bool { return w.anyFlowbit(nameIDs) })
	case bitIsNotSet:
		b.out.checks = append(b.out.checks, func(w *Worker) bool { return w.flow != nil && !w.allFlowbits(nameIDs) })
	default:
		b.out.effects = append(b.out.effects, func(w *Worker) { w.changeFlowbit(nameIDs[0], command) })
	}
	return nil
}

// defaultXbitTTL is the lifetime of an xbit without expire.
const defaultXbitTTL = 30 * time.Second

// optXbits reads xbits:command,name,track ip_src|ip_dst|ip_pair|tx[,expire seconds].
func optXbits(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	if len(parts) == 1 && parts[0] == "noalert" {
		b.out.NoAlert = true
		return nil
	}
	command, err := parseBitCommand(parts[0])
	if err != nil {
		return err
	}
	if len(parts) < 3 {
		return errorAt(0, "want xbits:command,name,track ip_src|ip_dst|ip_pair|tx[,expire seconds]")
	}
	nameID := b.c.names.number("xbits", parts[1])
	trackBy, expire := "", defaultXbitTTL
	for _, word := range parts[2:] {
		name, text, _ := strings.Cut(word, " ")
		if name == "track" {
			trackBy = text
			continue
		}
		if name != "expire" {
			return errorAt(0, "%q is neither track ip_src, ip_dst or ip_pair nor expire seconds", word)
		}
		n, err := parseUint(strings.TrimSpace(text), 1<<31)
		if err != nil || n == 0 {
			return errorAt(0, "%q is no number of seconds", text)
		}
		expire = time.Duration(n) * time.Second
	}
	var key func(w *Worker) track.BitKey
	switch strings.TrimSpace(trackBy) {
	case "tx":
		return b.addTxBit(command, nameID)
	case "ip_src":
		key = func(w *Worker) track.BitKey { return track.BitKey{Name: nameID, A: w.pkt.Src} }
	case "ip_dst":
		key = func(w *Worker) track.BitKey { return track.BitKey{Name: nameID, A: w.pkt.Dst} }
	case "ip_pair":
		key = func(w *Worker) track.BitKey { return track.PairKey(nameID, w.pkt.Src, w.pkt.Dst) }
	default:
		return errorAt(0, "%q is not ip_src, ip_dst, ip_pair or tx", trackBy)
	}
	b.addBit(command, key, expire)
	b.recordBitUse(&b.c.sortKeyOf(b.out).xbits, command)
	return nil
}

// addTxBit adds an operation on a bit of the current transaction.
func (b *builder) addTxBit(command bitCommand, nameID uint32) error {
	switch command {
	case bitSet:
		b.out.effects = append(b.out.effects, func(w *Worker) {
			if t := w.currentTxState; t != nil && len(t.bits) < flowbitsMax && !slices.Contains(t.bits, nameID) {
				t.bits = append(t.bits, nameID)
			}
		})
	case bitIsSet:
		b.out.checks = append(b.out.checks, func(w *Worker) bool {
			return w.currentTxState != nil && slices.Contains(w.currentTxState.bits, nameID)
		})
	default:
		return errorAt(0, "bits of a transaction can be set and asked for by isset")
	}
	b.recordBitUse(&b.c.sortKeyOf(b.out).xbits, command)
	return nil
}

// defaultHostbitTTL is the lifetime of a hostbit without expire.
const defaultHostbitTTL = 300 * time.Second

// optHostbits reads hostbits:command,name[,src|dst|both[,expire]].
func optHostbits(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	if len(parts) == 1 && parts[0] == "noalert" {
		b.out.NoAlert = true
		return nil
	}
	command, err := parseBitCommand(parts[0])
	if err != nil {
		return err
	}
	if len(parts) < 2 || len(parts) > 4 || parts[1] == "" {
		return errorAt(0, "want hostbits:command,name[,src|dst|both[,seconds]]")
	}
	side := "src"
	if len(parts) > 2 {
		side = parts[2]
	}
	expire := defaultHostbitTTL
	if len(parts) > 3 {
		n, err := parseUint(strings.TrimSpace(strings.TrimPrefix(parts[3], "expire")), 1<<31)
		if err != nil || n == 0 {
			return errorAt(0, "%q is no number of seconds", parts[3])
		}
		expire = time.Duration(n) * time.Second
	}
	nameID := b.c.names.number("hostbits", parts[1])
	src := func(w *Worker) track.BitKey { return track.BitKey{Name: nameID, A: w.pkt.Src} }
	dst := func(w *Worker) track.BitKey { return track.BitKey{Name: nameID, A: w.pkt.Dst} }
	switch side {
	case "src":
		b.addBit(command, src, expire)
	case "dst":
		b.addBit(command, dst, expire)
	case "both":
		b.addBit(command, src, expire)
		b.addBit(command, dst, expire)
	default:
		return errorAt(0, "%q is not src, dst or both", side)
	}
	b.recordBitUse(&b.c.sortKeyOf(b.out).hostbits, command)
	return nil
}

// hostBits returns the per-host bits, which all workers share. It first waits until the other workers have evaluated
// all earlier packets, so that the bits change in packet order.
func (w *Worker) hostBits() *track.Bits {
	w.waitTurn()
	return &w.shared.bits
}

// addBit adds a check or an effect on the shared bit that key selects. A bit that is set lasts for expire.
func (b *builder) addBit(command bitCommand, key func(w *Worker) track.BitKey, expire time.Duration) {
	switch command {
	case bitIsSet:
		b.out.checks = append(b.out.checks, func(w *Worker) bool { return w.hostBits().Has(key(w), w.pkt.Time) })
	case bitIsNotSet:
		b.out.checks = append(b.out.checks, func(w *Worker) bool { return !w.hostBits().Has(key(w), w.pkt.Time) })
	case bitSet:
		b.out.effects = append(b.out.effects, func(w *Worker) { w.hostBits().Set(key(w), w.pkt.Time, expire) })
	case bitUnset:
		b.out.effects = append(b.out.effects, func(w *Worker) { w.hostBits().Unset(key(w)) })
	case bitToggle:
		b.out.effects = append(b.out.effects, func(w *Worker) {
			if k := key(w); w.hostBits().Has(k, w.pkt.Time) {
				w.hostBits().Unset(k)
			} else {
				w.hostBits().Set(k, w.pkt.Time, expire)
			}
		})
	}
}

// optFlowint reads flowint:name,operation[,value]: +, -, =, >, <, >=, <=, ==, !=, isset, isnotset; the value may be
// another flowint.
func optFlowint(b *builder, o rule.Option) error {
	parts := splitCommas(o.Value)
	if len(parts) < 2 || parts[0] == "" {
		return errorAt(0, "want flowint:name,operation[,value]")
	}
	nameID := b.c.names.number("flowint", parts[0])
	op := parts[1]
	use := &b.c.sortKeyOf(b.out).flowint
	if op == "isset" || op == "isnotset" || op == "notset" {
		*use |= bitReads
		b.out.checks = append(b.out.checks, func(w *Worker) bool {
			_, ok := w.flowint(nameID)
			// The variable must be set for isset, and unset for the other two operations.
			return w.flow != nil && ok == (op == "isset")
		})
		return nil
	}
	if len(parts) != 3 {
		return errorAt(0, "operation %s needs a value", op)
	}
	// value returns the operand, which is a constant or another flowint, and whether that operand is set.
	var value func(*Worker) (uint32, bool)
	if n, err := parseUint(parts[2], 1<<32-1); err == nil {
		value = func(*Worker) (uint32, bool) { return uint32(n), true }
	} else {
		other := b.c.names.number("flowint", parts[2])
		value = func(w *Worker) (uint32, bool) { return w.flowint(other) }
	}
	switch op {
	case "+", "-", "=":
		*use |= bitChanges
		b.out.effects = append(b.out.effects, func(w *Worker) {
			v, ok := value(w)
			have, _ := w.flowint(nameID)
			switch {
			// Nothing changes if the operand is a flowint that is not set, or if the packet has no flow.
			case !ok || w.flow == nil:
			case op == "+":
				w.setFlowint(nameID, have+v)
			case op == "-":
				w.setFlowint(nameID, have-v)
			default:
				w.setFlowint(nameID, v)
			}
		})
		return nil
	}
	compare, ok := flowintCompare[op]
	if !ok {
		return errorAt(0, "operation %q is not known", op)
	}
	*use |= bitReads
	b.out.checks = append(b.out.checks, func(w *Worker) bool {
		v, _ := value(w) // another flowint that is not set counts as 0
		have, set := w.flowint(nameID)
		return set && compare(have, v)
	})
	return nil
}

// flowintCompare holds the comparison operations of flowint. It is read-only.
var flowintCompare = map[string]func(a, b uint32) bool{
	"==": func(a, b uint32) bool { return a == b }, "!=": func(a, b uint32) bool { return a != b },
	"<": func(a, b uint32) bool { return a < b }, ">": func(a, b uint32) bool { return a > b },
	"<=": func(a, b uint32) bool { return a <= b }, ">=": func(a, b uint32) bool { return a >= b },
}

// optIPRep reads iprep:any|src|dst|both,category,operator,score and iprep:side,category,isset|isnotset.
func optIPRep(b *builder, o rule.Option) error {
	rep := b.c.opt.Reputation
	if rep == nil {
		return errorAt(0, "no reputation lists are loaded (give --reputation-categories and --reputation)")
	}
	parts := splitCommas(o.Value)
	if len(parts) < 3 || len(parts) > 4 {
		return errorAt(0, "want iprep:any|src|dst|both,category,operator,score")
	}
	side := parts[0]
	category := parts[1]
	op := parts[2]
	if !rep.Known(category) {
		return errorAt(len(parts[0])+1, "category %q is in no category file", category)
	}
	var threshold uint64
	var err error
	switch op {
	case "<", ">", "=", "!=", ">=", "<=":
		if len(parts) != 4 {
			return errorAt(0, "operator %s needs a score", op)
		}
		threshold, err = parseUint(parts[3], 127)
		if err != nil {
			return err
		}
	case "isset", "isnotset":
	// These operators take no score.
	default:
		return errorAt(0, "operator %q is not known", op)
	}
	lookup := lookupOf(rep)
	test := func(addr netip.Addr) bool {
		score, listed := lookup(category, addr)
		if !listed {
			return op == "isnotset"
		}
		switch n := uint64(score); op {
		case "<":
			return n < threshold
		case ">":
			return n > threshold
		case "<=":
			return n <= threshold
		case ">=":
			return n >= threshold
		case "=":
			return n == threshold
		case "!=":
			return n != threshold
		}
		return op == "isset"
	}
	var match check
	switch side {
	case "src":
		match = func(w *Worker) bool { return test(w.pkt.Src) }
	case "dst":
		match = func(w *Worker) bool { return test(w.pkt.Dst) }
	case "both":
		match = func(w *Worker) bool { return test(w.pkt.Src) && test(w.pkt.Dst) }
	case "any":
		match = func(w *Worker) bool { return test(w.pkt.Src) || test(w.pkt.Dst) }
	default:
		return errorAt(0, "%q is not any, src, dst or both", side)
	}
	b.out.checks = append(b.out.checks, func(w *Worker) bool { return w.pkt.IPVersion != 0 && match(w) })
	return nil
}
