package archive

import (
	"testing"
)

// noSeal seals nothing, so that the fuzzer reaches what lies behind the seal.
type noSeal struct{}

func (noSeal) Seal(dst, plaintext, _ []byte) []byte       { return append(dst, plaintext...) }
func (noSeal) Open(dst, sealed, _ []byte) ([]byte, error) { return append(dst, sealed...), nil }

// FuzzSegment reads footers and blocks that may be anything. What is accepted must be usable: no panic, no more memory
// than the bytes can stand for, and footers are written back as they were.
func FuzzSegment(f *testing.F) {
	a, err := Open(Config{Dir: f.TempDir(), Sealer: noSeal{}})
	if err != nil {
		f.Fatal(err)
	}
	for _, run := range []Run{{Class: 1, Number: 1, First: 1}, {Class: 2, Number: 7, First: 1 << 40, Plain: true}} {
		built := build(f, a, run, small(journal(6, run.First)))
		sealed, err := a.readLocalBlock(a.path(built.Digest), &built.Footer.Blocks[0])
		if err != nil {
			f.Fatal(err)
		}
		f.Add(built.Footer.appendEncoded(nil), sealed)
	}
	f.Fuzz(func(t *testing.T, footer, block []byte) {
		got, err := decodeFooter(footer)
		if err != nil {
			return
		}
		if again := got.appendEncoded(nil); string(again) != string(footer) {
			t.Fatalf("a footer was read as\n%x\nand written as\n%x", footer, again)
		}
		for i := range got.Blocks {
			if n, ok := got.BlockAt(got.Blocks[i].First); !ok || n != i {
				t.Fatalf("block %d is not found by its position", i)
			}
		}
		for _, s := range got.Stretches {
			if len(got.Find(s.Lane, s.Last)) == 0 {
				t.Fatalf("the end of %v is not found", s.Lane)
			}
		}
		batches, err := a.packer.open(got, 0, block)
		if err != nil {
			return
		}
		records := uint32(0)
		for _, b := range batches {
			records += b.Records
		}
		if records != got.Blocks[0].Records {
			t.Fatalf("%d records in a block of %d", records, got.Blocks[0].Records)
		}
	})
}
