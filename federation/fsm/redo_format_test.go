package fsm

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"reflect"
	"testing"

	"github.com/hashicorp/raft"
)

func sampleRedo(tx uint64, logs ...*raft.Log) []byte {
	b, seed := appendRedoHeader(nil, tx, &metaPages{1, 2, 3})
	return appendRedoRecord(b, seed, [2]uint32{4, 5}, logs)
}

func TestRedoRecordsBelongToOneCheckpoint(t *testing.T) {
	logs := []*raft.Log{
		{Index: 8, Term: 2, Type: raft.LogCommand, Data: []byte("entry")},
		{Index: 9, Term: 3, Type: raft.LogConfiguration, Data: []byte{}},
	}
	file := sampleRedo(7, logs...)
	if c, err := decodeRedo(file); err != nil || c.tx != 7 || !reflect.DeepEqual(c.logs, logs) ||
		c.sums[1] != [2]uint32{4, 5} {
		t.Fatalf("%+v, %v", c, err)
	}
	copy(file, sampleRedo(8)[:redoHeaderBytes+4])
	if c, err := decodeRedo(file); err != nil || len(c.logs) > 0 {
		t.Fatalf("under the next header: %+v, %v", c.logs, err)
	}
	file[len(redoMagic)+1]++
	if c, err := decodeRedo(file); c != nil || err != nil {
		t.Fatalf("a torn header is read: %v", err)
	}
	binary.BigEndian.PutUint32(file[redoHeaderBytes:], crc32c(file[:redoHeaderBytes]))
	if _, err := decodeRedo(file); !errors.Is(err, ErrTooNew) {
		t.Fatalf("a later format: %v", err)
	}
}

func FuzzRedoRecord(f *testing.F) {
	first := roundUpToPage(int64(redoHeaderBytes))
	file := sampleRedo(1, &raft.Log{Index: 1, Data: []byte("entry")})
	f.Add(file[first+redoFrameBytes:])
	f.Fuzz(func(t *testing.T, body []byte) {
		b := binary.BigEndian.AppendUint32(file[:first:first], uint32(len(body)))
		b = binary.BigEndian.AppendUint32(b, crc32.Update(crc32c(file[:redoHeaderBytes]), castagnoliTable, body))
		c, err := decodeRedo(append(b, body...))
		if err != nil || len(c.sums) == 1 {
			return
		}
		if again := appendRedoRecord(nil, 0, c.sums[1], c.logs); string(again[redoFrameBytes:]) != string(body) {
			t.Fatalf("%x is read as %x", body, again[redoFrameBytes:])
		}
	})
}
