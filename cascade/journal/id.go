package journal

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"sync/atomic"
	"time"
)

// ProcessBytes is the length of a process's name.
const ProcessBytes = 10

// Process names one run of one program: the start in milliseconds (6 bytes) and 4 random bytes. It is drawn in memory and never read from a
// disk, so that no copy of a disk can speak in the name of another.
type Process [ProcessBytes]byte

// NewProcess draws the name of a process that starts now.
func NewProcess(now time.Time) (p Process) {
	var ms [8]byte
	binary.BigEndian.PutUint64(ms[:], uint64(now.UnixMilli()))
	copy(p[:6], ms[2:])
	_, _ = rand.Read(p[6:]) // never fails
	return p
}

// Started is when the process began, by its own clock.
func (p Process) Started() time.Time {
	return time.UnixMilli(int64(binary.BigEndian.Uint64(append([]byte{0, 0}, p[:6]...))))
}

// ID names a record for ever: 10 bytes of the process that made it and a 6-byte counter. Ids of one batch lie close together: a range finds
// them, and they compress.
type ID [16]byte

// String is the id as people and the query language write it.
func (id ID) String() string { return hex.EncodeToString(id[:]) }

// ParseID reads what String wrote.
func ParseID(s string) (id ID, err error) {
	b, err := hex.DecodeString(s)
	if err != nil || len(b) != len(id) {
		return id, fmt.Errorf("%q is not a record id: %d hexadecimal digits are wanted", s, 2*len(id))
	}
	return ID(b), nil
}

// Process is the part of the id that names who made it.
func (id ID) Process() Process { return Process(id[:ProcessBytes]) }

// Counter is the rest.
func (id ID) Counter() uint64 {
	return binary.BigEndian.Uint64(id[8:]) & (1<<48 - 1)
}

// IDs hands out the ids of one process. Safe for concurrent use.
type IDs struct {
	process Process
	last    atomic.Uint64
}

// NewIDs counts from 1 in the name of a process.
func NewIDs(p Process) *IDs { return &IDs{process: p} }

// Next returns an id that was never given before.
func (i *IDs) Next() ID { return i.process.ID(i.last.Add(1)) }

// ID is the process's id with a counter.
func (p Process) ID(counter uint64) (id ID) {
	var n [8]byte
	binary.BigEndian.PutUint64(n[:], counter)
	copy(id[:], p[:])
	copy(id[ProcessBytes:], n[2:])
	return id
}
