package daily

import (
	"encoding/binary"
	"errors"
	"net/netip"
	"slices"
	"time"
)

// formatVersion begins every stored value. The format is binary because a province's report reads millions of attacks.
const formatVersion = 1

var errFormat = errors.New("the daily totals are damaged, or were written by a newer release")

// The first number of an attack holds its level, whether it has details, and its flags.
const (
	levelMask  = 3
	detailsBit = 4
	flagsShift = 3
)

// The flags of Totals.
const (
	inexactGroupsBit = 1
	detectionsBit    = 2
	furtherStepsBit  = 4 // their number follows the flags
)

// These are the usual sizes of stored values, between two IPv4 addresses.
const (
	typicalAttackBytes = 22
	typicalGroupBytes  = 40
)

// encoder writes numbers as varints. It writes each text once, and its index from then on.
type encoder struct {
	data  []byte
	texts map[string]int
}

func newEncoder() *encoder { return &encoder{data: []byte{formatVersion}, texts: map[string]int{}} }

func (e *encoder) writeNumbers(numbers ...int64) {
	for _, n := range numbers {
		e.data = binary.AppendUvarint(e.data, uint64(n))
	}
}

func (e *encoder) writeBytes(b []byte) {
	e.writeNumbers(int64(len(b)))
	e.data = append(e.data, b...)
}

func (e *encoder) writeAddress(address netip.Addr) {
	e.writeNumbers(int64(address.BitLen() / 8))           // an unknown party has no bytes
	e.data, _ = address.WithZone("").AppendBinary(e.data) // it never fails
}

// reserve makes space for some groups or attacks, so that a large day is not copied as it grows.
func (e *encoder) reserve(items, bytesPerItem int) { e.data = slices.Grow(e.data, items*bytesPerItem) }

func (e *encoder) writeText(text string) {
	if index, found := e.texts[text]; found {
		e.writeNumbers(int64(index))
		return
	}
	index := len(e.texts)
	e.texts[text] = index
	e.writeNumbers(int64(index))
	e.writeBytes([]byte(text))
}

func (e *encoder) writeTotals(t *Totals) {
	var flags int64
	if t.HasInexactGroups {
		flags |= inexactGroupsBit
	}
	if t.HasDetections {
		flags |= detectionsBit
	}
	if t.FurtherSteps > 0 {
		flags |= furtherStepsBit
	}
	e.writeNumbers(t.Levels[:]...)
	e.writeNumbers(t.Hits, t.Unassigned, t.ActedOn, t.WaitSeconds, flags)
	if t.FurtherSteps > 0 {
		e.writeNumbers(t.FurtherSteps)
	}
	for _, counts := range [][]AlertCount{t.ByCategory, t.ByHour} {
		e.writeNumbers(int64(len(counts)))
		for _, c := range counts {
			e.writeNumbers(int64(c.Hour<<2|(c.Level-1)), c.Count)
			e.writeText(c.Category)
			e.writeText(c.Unit)
		}
	}
	e.writeNumbers(int64(len(t.Kinds)))
	for kind, count := range t.Kinds {
		e.writeText(kind)
		e.writeNumbers(count)
	}
	e.writeNumbers(int64(len(t.streams)))
	for stream, seen := range t.streams {
		e.writeText(stream.Class)
		e.writeNumbers(int64(stream.Epoch), int64(seen.first), int64(seen.last))
	}
}

func (e *encoder) writeAttack(a *Attack, withDetails bool) {
	head := int64(a.Flags)<<flagsShift | int64(a.Level-1)
	if withDetails {
		head |= detailsBit
	}
	e.writeNumbers(head, a.Hits)
	e.writeAddress(a.Attacker)
	e.writeAddress(a.Victim)
	e.writeText(a.Kind)
	if withDetails {
		e.writeNumbers(a.Last.Milliseconds(), int64(a.VLAN))
		e.writeText(a.Host)
	}
}

func encodeTotals(t *Totals) []byte {
	e := newEncoder()
	e.writeTotals(t)
	return e.data
}

// encodeGroups includes the counts of alerts, so that one value holds a consistent state of the day.
func encodeGroups(base *Totals, groups []group) []byte {
	e := newEncoder()
	e.writeTotals(base)
	e.writeNumbers(int64(len(groups)))
	e.reserve(len(groups), typicalGroupBytes)
	for i := range groups {
		g := &groups[i]
		e.writeAttack(&g.Attack, true)
		e.writeBytes(g.digest[:])
		e.writeNumbers(g.first.Milliseconds(), g.waitSeconds)
		if g.Flags.Has(exploitStep) {
			e.writeText(g.cves)
		}
	}
	return e.data
}

// decoder reads what an encoder wrote. After an error it returns zero values.
type decoder struct {
	data  []byte
	texts []string
	err   error
}

func newDecoder(data []byte) *decoder {
	d := &decoder{data: data}
	if d.readNumber() != formatVersion {
		d.fail()
	}
	return d
}

func (d *decoder) fail() {
	d.data = nil
	d.err = errFormat
}

func (d *decoder) readNumber() int64 {
	n, size := binary.Uvarint(d.data)
	if size <= 0 {
		d.fail()
		return 0
	}
	d.data = d.data[size:]
	return int64(n)
}

// readLength reads a number of items, each of which takes at least a byte.
func (d *decoder) readLength() int {
	n := d.readNumber()
	if n < 0 || n > int64(len(d.data)) {
		d.fail()
		return 0
	}
	return int(n)
}

func (d *decoder) readBytes() []byte {
	n := d.readLength()
	b := d.data[:n]
	d.data = d.data[n:]
	return b
}

func (d *decoder) readText() string {
	index := d.readNumber()
	if index < 0 || index > int64(len(d.texts)) {
		d.fail()
		return ""
	}
	if index == int64(len(d.texts)) {
		d.texts = append(d.texts, string(d.readBytes()))
	}
	return d.texts[index]
}

func (d *decoder) readCounts() []AlertCount {
	counts := make([]AlertCount, d.readLength())
	for i := range counts {
		c := &counts[i]
		head := d.readNumber()
		c.Hour = int(uint64(head) >> 2 % 24)
		c.Level = int(head&levelMask) + 1
		c.Count = d.readNumber()
		c.Category = d.readText()
		c.Unit = d.readText()
	}
	return counts
}

func (d *decoder) readTotals() Totals {
	t := Totals{streams: map[Stream]sequenceRange{}}
	for i := range t.Levels {
		t.Levels[i] = d.readNumber()
	}
	t.Hits = d.readNumber()
	t.Unassigned = d.readNumber()
	t.ActedOn = d.readNumber()
	t.WaitSeconds = d.readNumber()
	flags := d.readNumber()
	t.HasInexactGroups = flags&inexactGroupsBit != 0
	t.HasDetections = flags&detectionsBit != 0
	if flags&furtherStepsBit != 0 {
		t.FurtherSteps = d.readNumber()
	}
	t.ByCategory = d.readCounts()
	t.ByHour = d.readCounts()
	kinds := d.readLength()
	t.Kinds = make(map[string]int64, kinds)
	for range kinds {
		kind := d.readText()
		t.Kinds[kind] = d.readNumber()
	}
	for range d.readLength() {
		stream := Stream{Class: d.readText(), Epoch: uint32(d.readNumber())}
		t.streams[stream] = sequenceRange{first: uint64(d.readNumber()), last: uint64(d.readNumber())}
	}
	return t
}

func (d *decoder) readAttack(a *Attack) {
	head := d.readNumber()
	*a = Attack{Level: int(head&levelMask) + 1, Flags: Flags(head >> flagsShift), Hits: d.readNumber()}
	a.Attacker, _ = netip.AddrFromSlice(d.readBytes()) // an unknown party has no bytes
	a.Victim, _ = netip.AddrFromSlice(d.readBytes())
	a.Kind = d.readText()
	if head&detailsBit != 0 {
		a.Last = time.Duration(d.readNumber()) * time.Millisecond
		a.VLAN = uint16(d.readNumber())
		a.Host = d.readText()
	}
}

func decodeTotals(data []byte) (Totals, error) {
	d := newDecoder(data)
	totals := d.readTotals()
	return totals, d.err
}

// decodeAttacks passes the same Attack to each call of visit. Nil data holds no attacks.
func decodeAttacks(data []byte, visit func(*Attack)) error {
	if data == nil {
		return nil
	}
	d := newDecoder(data)
	var a Attack
	for len(d.data) > 0 {
		d.readAttack(&a)
		if d.err == nil {
			visit(&a)
		}
	}
	return d.err
}

// decodeGroups leaves space for spare further groups.
func decodeGroups(data []byte, spare int) (base Totals, groups []group, err error) {
	d := newDecoder(data)
	base = d.readTotals()
	count := min(d.readLength(), maxUrgentGroups)
	groups = make([]group, count, min(count+spare, maxUrgentGroups))
	for i := range groups {
		g := &groups[i]
		d.readAttack(&g.Attack)
		copy(g.digest[:], d.readBytes())
		g.first = time.Duration(d.readNumber()) * time.Millisecond
		g.waitSeconds = d.readNumber()
		if g.Flags.Has(exploitStep) {
			g.cves = d.readText()
		}
	}
	return base, groups, d.err
}
