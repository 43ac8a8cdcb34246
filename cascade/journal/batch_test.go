package journal

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/cascade/wire"
)

func codec(t testing.TB) *Codec {
	t.Helper()
	c, err := NewCodec()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// sample makes n alerts of one process, not two alike.
func sample(n int) []Record {
	ids := NewIDs(Process{1, 2, 3})
	list := make([]Record, n)
	for i := range list {
		list[i] = Record{
			ID:    ids.Next(),
			At:    1_700_000_000_000_000_000 + int64(i),
			Level: uint8(1 + i%4),
			Type:  "alert",
			Parts: []Part{
				{
					Tag: TagEvent,
					Data: fmt.Appendf(nil, "signature %d of a scan, seen again and again by the sensor at the gate",
						i%20),
				},
				{Tag: TagParties, Data: fmt.Appendf(nil, "10.0.%d.%d -> 192.0.2.1:443", i/250, i%250)},
			},
		}
	}
	return list
}

func TestBatchComesBack(t *testing.T) {
	c := codec(t)
	records := sample(1000)
	b, err := c.Form(records)
	if err != nil {
		t.Fatal(err)
	}
	got, err := c.Receive(b.Packed)
	if err != nil {
		t.Fatal(err)
	}
	if got.Outline != b.Outline {
		t.Errorf("outline of the receiver %+v, of the sender %+v", got.Outline, b.Outline)
	}
	if b.Records != 1000 || b.Level != 4 || b.Low != 1 || b.High != 1000 || b.Process != (Process{1, 2, 3}) ||
		!b.Holds(records[7].ID) || b.Holds(ID{9}) {
		t.Errorf("outline %+v", b.Outline)
	}
	back, err := c.Unpack(b.Packed)
	if err != nil {
		t.Fatal(err)
	}
	for i := range back {
		if back[i].ID != records[i].ID || !bytes.Equal(back[i].Payload(), records[i].Payload()) ||
			back[i].Type != "alert" {
			t.Fatalf("record %d came back as %+v", i, back[i])
		}
	}
}

// A relay that keeps a part back changes neither leaf nor root; a changed byte changes both.
func TestWithheldPartsKeepTheRoot(t *testing.T) {
	c := codec(t)
	b, err := c.Form(sample(5))
	if err != nil {
		t.Fatal(err)
	}
	records, err := c.Unpack(b.Packed)
	if err != nil {
		t.Fatal(err)
	}
	for i := range records {
		records[i].Withhold(TagParties)
	}
	masked, err := c.Form(records)
	if err != nil {
		t.Fatal(err)
	}
	if masked.Root != b.Root {
		t.Error("the root changed with what was withheld")
	}
	if back, err := c.Unpack(masked.Packed); err != nil || !back[0].Parts[1].Withheld() ||
		bytes.Contains(back[0].Payload(), []byte("192.0.2.1")) {
		t.Errorf("a masked record came back as %+v, %v", back, err)
	}
	records[2].Parts[0].Data[0] ^= 1
	if changed, err := c.Form(records); err != nil || changed.Root == b.Root {
		t.Errorf("a changed byte did not change the root (%v)", err)
	}
}

func TestBadRecordsAreRefusedAlone(t *testing.T) {
	good := sample(1)[0]
	for name, spoil := range map[string]func(*Record){
		"no id":         func(r *Record) { r.ID = ID{} },
		"no type":       func(r *Record) { r.Type = "" },
		"long type":     func(r *Record) { r.Type = string(make([]byte, wire.RecordTypeBytesMax+1)) },
		"no parts":      func(r *Record) { r.Parts = nil },
		"tags in order": func(r *Record) { r.Parts = []Part{{Tag: TagParties}, {Tag: TagEvent}} },
		"too large":     func(r *Record) { r.Parts = []Part{{Tag: TagEvent, Data: make([]byte, RecordBytesMax+1)}} },
		"level":         func(r *Record) { r.Level = 5 },
	} {
		r := good
		if spoil(&r); r.Check() == nil {
			t.Errorf("%s: accepted", name)
		}
	}
	if err := good.Check(); err != nil {
		t.Error(err)
	}
}

// The hashes are what auditors compare: they never change.
func TestGoldenChain(t *testing.T) {
	r := Record{
		ID:    ID{1},
		At:    2,
		Level: 3,
		Type:  "alert",
		Parts: []Part{
			{Tag: TagEvent, Data: []byte("what")},
			{Tag: TagParties, Data: []byte("who"), salt: bytes.Repeat([]byte{7}, saltBytes)},
		},
	}
	leaf := Leaves([]Record{r})[0]
	root := rootOf([]Hash{leaf, leaf})
	first := Genesis("440106", 1_700_000_000, wire.ClassAlert, Hash{9})
	head := Next(first, 1, 2, 5, root)
	ends := Ends{{First: 1, Before: first, Last: 2, After: head}}.Hash()
	for _, g := range []struct {
		name, want string
		got        Hash
	}{
		{"leaf", "b7004f40c4c87d89f6aa25378707fa433395b72bba5b99fc8c2bdd68628a1247", leaf},
		{"root", "0cb0763e5f7c31d2dcb87490782dbcbd612f94de143a993a1f5c80003ac3c5ef", root},
		{"first", "47bfa60a2e0d076a21228f4235661f67f803f00998f3fe0886eb14cbe321a8fb", first},
		{"head", "eba5a72b05110d861c527fa6ecf37de37b8d4bcf0d2043e6839e6ffbb410eaf4", head},
		{"ends", "9558ced5e194f87e36fd1ce5418a5dc87f46befa2e61e2065fadffc12d5b8c69", ends},
	} {
		if hex.EncodeToString(g.got[:]) != g.want {
			t.Errorf("%s is %x, want %s", g.name, g.got, g.want)
		}
	}
}

func TestIDs(t *testing.T) {
	p := NewProcess(time.UnixMilli(1_700_000_000_123))
	if !p.Started().Equal(time.UnixMilli(1_700_000_000_123)) {
		t.Errorf("started %v", p.Started())
	}
	ids := NewIDs(p)
	a, b := ids.Next(), ids.Next()
	if a.Process() != p || a.Counter() != 1 || b.Counter() != 2 || slices.Compare(a[:], b[:]) >= 0 {
		t.Errorf("ids %s, %s", a, b)
	}
	if back, err := ParseID(a.String()); err != nil || back != a {
		t.Errorf("%s read back as %s, %v", a, back, err)
	}
}

func FuzzReceive(f *testing.F) {
	c := codec(f)
	for _, n := range []int{1, 3, 200} {
		b, err := c.Form(sample(n))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b.Packed)
	}
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, packed []byte) {
		b, err := c.Receive(packed)
		if err != nil {
			return
		}
		records, err := c.Unpack(packed)
		if err != nil {
			t.Fatal(err)
		}
		again, err := c.Form(records)
		if err != nil || again.Outline != b.Outline {
			t.Errorf("formed again: %+v, %v; received %+v", again, err, b.Outline)
		}
	})
}

func BenchmarkForm(b *testing.B) {
	c := codec(b)
	records := sample(256)
	for b.Loop() {
		for i := range records {
			records[i].Parts[1].salt = nil
		}
		if _, err := c.Form(records); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/256, "ns/record")
}

func BenchmarkReceive(b *testing.B) {
	c := codec(b)
	batch, err := c.Form(sample(256))
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if _, err := c.Receive(batch.Packed); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/256, "ns/record")
	b.ReportMetric(float64(len(batch.Packed))/256, "B/record")
}
