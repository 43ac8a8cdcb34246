package event

import (
	"encoding/binary"
	"iter"
	"unsafe"
)

// nameTable finds a Name by a text. It is faster than a map, because it hashes only the length and the end of a text.
// Every field of a Windows event is looked up several times.
type nameTable struct {
	// slots is a hash table with linear probing. It holds indexes into entries, and 0 where it is free.
	slots   [1 << nameTableBits]uint16
	entries []namedEntry
}

type namedEntry struct {
	text string
	name Name
}

// nameTableBits leaves most slots free, so that a text that is absent is seldom compared with any entry.
const nameTableBits = 13

// The table of the dictionary must not fill up. This fails to compile if it is more than a quarter full.
const _ = uint(1<<nameTableBits/4 - len(names))

func newNameTable(all iter.Seq2[string, Name]) *nameTable {
	t := &nameTable{entries: make([]namedEntry, 1)}
	for text, name := range all {
		slot := hashNameEnd(text)
		for t.slots[slot] != 0 {
			slot = (slot + 1) % uint(len(t.slots))
		}
		t.slots[slot] = uint16(len(t.entries))
		t.entries = append(t.entries, namedEntry{text, name})
	}
	return t
}

func (t *nameTable) find(text string) (Name, bool) {
	for slot := hashNameEnd(text); t.slots[slot] != 0; slot = (slot + 1) % uint(len(t.slots)) {
		if entry := &t.entries[t.slots[slot]]; entry.text == text {
			return entry.name, true
		}
	}
	return 0, false
}

// hashNameEnd reads the last eight bytes of a name, because many names share a long prefix.
func hashNameEnd(name string) uint {
	var end uint64
	if len(name) >= 8 {
		end = binary.LittleEndian.Uint64(unsafe.Slice(unsafe.StringData(name), len(name))[len(name)-8:])
	} else {
		for i := range len(name) {
			end = end<<8 | uint64(name[i])
		}
	}
	const goldenRatio = 0x9e3779b97f4a7c15
	return uint((end + uint64(len(name))) * goldenRatio >> (64 - nameTableBits))
}
