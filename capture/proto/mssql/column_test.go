package mssql

import (
	"bytes"
	"encoding/binary"
	"testing"

	"fengsui/capture/proto/wire"
)

func TestChunksAreJoinedWithoutCopyingAllAtEachOne(t *testing.T) {
	const chunks, allocationsMax = 4000, 40
	input := binary.LittleEndian.AppendUint64(nil, chunks)
	var want []byte
	for i := range chunks {
		input = append(input, 1, 0, 0, 0, byte(i))
		want = append(want, byte(i))
	}
	input = append(input, 0, 0, 0, 0)
	original := bytes.Clone(input)
	var got []byte
	allocations := testing.AllocsPerRun(1, func() {
		r := wire.NewReader(input)
		got = column{encoding: partialLength}.readValue(&r, true)
	})
	if !bytes.Equal(got, want) {
		t.Errorf("got the value %x, want %x", got, want)
	}
	if !bytes.Equal(input, original) {
		t.Error("got a changed input, want it left alone")
	}
	if allocations > allocationsMax {
		t.Errorf("got %v allocations, want at most %d", allocations, allocationsMax)
	}
}
