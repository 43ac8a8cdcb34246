package journal

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"sync/atomic"
	"time"
)

// ProcessBytes is the length of a process ID.
const ProcessBytes = 10

// Process identifies one execution of the program: its start time in milliseconds (6 bytes) and 4 random bytes. It is
// generated in memory and never read from disk, so that a node started from a copied disk cannot reuse the original's
// ID.
type Process [ProcessBytes]byte

// NewProcess generates the ID of a process that starts at now.
func NewProcess(now time.Time) (p Process) {
	var ms [8]byte
	binary.BigEndian.PutUint64(ms[:], uint64(now.UnixMilli()))
	copy(p[:6], ms[2:])
	_, _ = rand.Read(p[6:]) // never fails
	return p
}

// Started returns the start time of the process, by its own clock.
func (p Process) Started() time.Time {
	return time.UnixMilli(int64(binary.BigEndian.Uint64(append([]byte{0, 0}, p[:6]...))))
}

// ID identifies a record permanently. It consists of the 10-byte ID of the process that created the record and a 6-byte
// counter. The IDs of one batch are close together, so a range describes them and they compress well.
type ID [16]byte

// String returns the ID in hexadecimal, as it is displayed and written in queries.
func (id ID) String() string { return hex.EncodeToString(id[:]) }

// ParseID parses the output of [ID.String].
func ParseID(s string) (id ID, err error) {
	b, err := hex.DecodeString(s)
	if err != nil || len(b) != len(id) {
		return id, fmt.Errorf("%q is not a record id: %d hexadecimal digits are wanted", s, 2*len(id))
	}
	return ID(b), nil
}

// Process returns the ID of the process that created the record.
func (id ID) Process() Process { return Process(id[:ProcessBytes]) }

// Counter returns the counter part of the ID.
func (id ID) Counter() uint64 {
	return binary.BigEndian.Uint64(id[8:]) & (1<<48 - 1)
}

// IDs generates the record IDs of one process. It is safe for concurrent use.
type IDs struct {
	process Process
	last    atomic.Uint64
}

// NewIDs returns a generator for process p whose counter starts at 1.
func NewIDs(p Process) *IDs { return &IDs{process: p} }

// Next returns a new unique ID.
func (i *IDs) Next() ID { return i.process.ID(i.last.Add(1)) }

// ID returns the record ID made of p and counter.
func (p Process) ID(counter uint64) (id ID) {
	var n [8]byte
	binary.BigEndian.PutUint64(n[:], counter)
	copy(id[:], p[:])
	copy(id[ProcessBytes:], n[2:])
	return id
}
