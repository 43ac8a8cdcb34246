package migrate

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"reflect"
	"slices"
	"testing"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
)

func stored(id byte) []byte {
	b := slices.Concat([]byte{1}, bytes.Repeat([]byte{id}, 16), make([]byte, 28), appendText(nil, "alert"),
		[]byte("sealed"))
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...)
}

func TestOldCommands(t *testing.T) {
	const own, child = "\x06440100", "\x06440106"
	command := func(kind uint16, parts ...string) ledger.Command {
		c := ledger.Command{Kind: kind, Version: 1}
		for _, p := range parts {
			c.Body = append(c.Body, p...)
		}
		return c
	}
	add := func(id byte) ledger.Command { return command(kindAppend, own, "\x00\x01\x01", string(stored(id))) }
	const lane, seq = child + "\x00\x00\x00\x01\x01", "\x00\x00\x00\x00\x00\x00\x00"
	accept := func(first string) ledger.Command {
		return command(kindAccept, child, "\x00\x01", lane, seq+first, "\x00\x02", string(stored(8)), string(stored(9)))
	}
	commands := []ledger.Command{
		// a repeat is recognised across epochs
		add(1), add(1), add(2), command(kindEpoch, own, "\x00\x00\x00\x05"), add(2), add(3),
		accept("\x01"), accept("\x01"), accept("\x02"), accept("\x09"), // whole, again, overlapping, behind a hole
		command(kindAcked, "\x00\x01", lane, seq+"\x02"), command(kindAcked, "\x00\x01", lane, seq+"\x01"),
	}
	spec := fsm.Spec{
		Name:  oldTableName,
		Kinds: []uint16{kindAppend, kindAccept, kindAcked, kindEpoch},
		Table: oldTable{},
	}
	fsmtest.RoundTrip(t, spec, commands...)
	f := fsmtest.Open(t, spec)
	fsmtest.Apply(t, f, commands...)
	check(t, f.View(func(tx *bbolt.Tx) error {
		got, err := oldStreams(tx.Bucket([]byte(oldTableName)))
		want := []oldStream{
			{journal.Stream{Origin: "440100", Epoch: 1, Class: wire.ClassAlert}, 2, 0},
			{journal.Stream{Origin: "440100", Epoch: 5, Class: wire.ClassAlert}, 1, 0},
			{journal.Stream{Origin: "440106", Epoch: 1, Class: wire.ClassAlert}, 3, 2},
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("lanes %v, want %v", got, want)
		}
		return err
	}))
}

// Sites migrate with different releases, and must compute the same chains.
func TestConversionNeverChanges(t *testing.T) {
	old := oldRecord{
		id:      journal.ID{1},
		at:      2,
		kind:    "alert",
		payload: []byte("\x3a\x04\x0a\x00\x00\x01\x9a\x01\x01x\xa0\x02\x02"),
	}
	codec, err := journal.NewCodec()
	check(t, err)
	r := old.convert()
	if r.Level != 3 || string(r.Parts[1].Data) != "\x3a\x04\x0a\x00\x00\x01" {
		t.Errorf("converted to %+v", r)
	}
	b, err := codec.Form([]journal.Record{r})
	check(t, err)
	head := journal.Next(epochID(journal.Stream{Origin: "440106", Epoch: 1}), 1, 1, 3, b.Root)
	if got := hex.EncodeToString(head[:]); got != "99a2d8659e41de95d73f2b975e4574390ead6c487c429f7dfb83db70fe96346f" {
		t.Errorf("the head is %s", got)
	}
}

func FuzzOldBytes(f *testing.F) {
	f.Add(stored(1)[4:])
	f.Add([]byte("\x3a\x04\x0a\x00\x00\x01\x9a\x01\x01x\xa0\x02\x02"))
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = parseStored(b)
		_, _ = translateEntry(b)
		_, _, _ = parseSpooled(b)
		_, _ = eachFrame(b, func([]byte) error { return nil })
		old := oldRecord{kind: "alert", payload: b}
		if r := old.convert(); len(r.Payload()) != len(b) {
			t.Errorf("%d bytes became %d", len(b), len(r.Payload()))
		}
	})
}
