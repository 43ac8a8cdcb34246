package journal

import (
	"slices"
	"testing"

	"fengsui/gmcrypto"
)

func TestLeavesOfManyRecordsAreThoseOfEach(t *testing.T) {
	records := sample(100)
	addSalts(records)
	var want []Hash
	for i := range records {
		r := &records[i]
		if i%3 == 0 {
			r.Withhold(TagParties)
		}
		what, who := r.Parts[0].digest(), r.Parts[1].digest()
		want = append(want, gmcrypto.SM3(r.appendLeafHeader(nil), what[:], who[:]))
	}
	if !slices.Equal(Leaves(records), want) {
		t.Error("the leaves differ")
	}
}

func TestBatchesShareNoMemory(t *testing.T) {
	c := codec(t)
	first, err := c.Form(sample(50))
	if err != nil {
		t.Fatal(err)
	}
	records, err := c.Unpack(first.Packed)
	if err != nil {
		t.Fatal(err)
	}
	second, err := c.Form(sample(40))
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range []*Batch{first, second} {
		if got, err := c.Receive(b.Packed); err != nil || got.Outline != b.Outline {
			t.Fatalf("a batch of %d records has changed: %v", b.Records, err)
		}
	}
	if RootOf(Leaves(records)) != first.Root {
		t.Error("unpacked records have changed")
	}
}
