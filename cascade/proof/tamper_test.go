package proof

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/tampertest"
)

var (
	auditStream = journal.Stream{Origin: "440106", Epoch: 7, Class: wire.ClassAudit}
	auditEpoch  = journal.Hash{1}
)

// draftEntry is a batch, or a gap if it has no records.
type draftEntry struct {
	journal.Entry
	records []journal.Record
}

// draft is the content of an export of auditStream, in a form that a forger can edit.
type draft struct {
	site       identity.Site
	entries    []draftEntry
	statements []*journal.Signed
}

func newBatch(text string) draftEntry {
	e := draftEntry{Entry: journal.Entry{Lane: auditStream}}
	for i := range 2 {
		part := journal.Part{Tag: journal.TagEvent, Data: fmt.Appendf(nil, "%s %d", text, i)}
		e.records = append(e.records, journal.Record{ID: journal.ID{1}, Type: "audit", Parts: []journal.Part{part}})
	}
	e.Records = len(e.records)
	e.Root = journal.RootOf(journal.Leaves(e.records))
	return e
}

// toGap returns a gap that ends in the same head as e.
func (e draftEntry) toGap() draftEntry {
	e.Gap = &journal.Gap{After: e.After(), By: "440106", Reason: "disk full"}
	e.records = nil
	return e
}

// newDraft returns an unsigned export of batches of two records.
func newDraft(site identity.Site, batches int) draft {
	d := draft{site: site}
	for i := range batches {
		d.entries = append(d.entries, newBatch(fmt.Sprint("batch ", i)))
	}
	d.rechain()
	return d
}

// rechain recomputes the sequence numbers and heads.
func (d *draft) rechain() {
	first, head := uint64(1), journal.Genesis(auditStream.Origin, auditStream.Epoch, auditStream.Class, auditEpoch)
	for i := range d.entries {
		e := &d.entries[i]
		e.First = first
		e.Before = head
		first += uint64(e.Records)
		head = e.After()
	}
}

// sign adds statements, as earlier releases make them, for the ends of the entries with the given indexes.
func (d *draft) sign(t *testing.T, by authority, indexes ...int) {
	t.Helper()
	for _, i := range indexes {
		link := d.entries[i].Link()
		s := journal.Statement{
			Kind: journal.StatementReceipt, By: by.chain[0].Site(), Lane: auditStream, Seq: link.Last, Head: link.After,
			At: time.Now().Truncate(time.Second).UnixNano(),
		}
		if s.By == auditStream.Origin {
			s.Kind = journal.StatementHead
		}
		signed, err := s.Sign(by)
		if err != nil {
			t.Fatal(err)
		}
		d.statements = append(d.statements, signed)
	}
}

// encode writes the file with correct leaves, counts and digest. end writes its last frame.
func (d *draft) encode(t *testing.T, at time.Time, end func(*Writer) error) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := NewWriter(&out, d.site, at, []Stream{{auditStream, []journal.Hash{auditEpoch}, d.statements}})
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range d.entries {
		if e.Gap != nil {
			err = errors.Join(err, w.Gap(&e.Entry))
		} else {
			err = errors.Join(err, w.Batch(&e.Entry, e.records))
		}
	}
	if err := errors.Join(err, end(w)); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// edit returns a copy with up to three random edits of records, batches, gaps and statements.
func (d draft) edit(random *rand.Rand, foreign []*journal.Signed) draft {
	d.entries = slices.Clone(d.entries)
	forgeRecord := func(r journal.Record) journal.Record {
		r.Parts = []journal.Part{{Tag: journal.TagEvent, Data: []byte("forged")}}
		return r
	}
	forgeEntry := func(e draftEntry) draftEntry {
		if e.Gap != nil || random.IntN(2) == 0 {
			e = e.toGap()
			e.Gap.Reason = "forged"
			return e
		}
		e.records = tampertest.EditList(random, e.records, newBatch("forged").records, forgeRecord)
		e.Records = len(e.records)
		e.Root = journal.RootOf(journal.Leaves(e.records))
		return e
	}
	forgeStatement := func(s *journal.Signed) *journal.Signed {
		moved := *s
		link := d.entries[random.IntN(len(d.entries))].Link()
		moved.Seq = link.Last
		moved.Head = link.After
		return &moved
	}
	for range 1 + random.IntN(3) {
		switch i := random.IntN(len(d.entries) - 1); random.IntN(6) {
		case 0:
			d.statements = tampertest.EditList(random, d.statements, foreign, forgeStatement)
		case 1:
			d.statements = d.statements[:random.IntN(len(d.statements)+1)]
		case 2: // The gap leads back to the genuine chain.
			d.entries[i+1] = d.entries[i+1].toGap()
			d.entries[i] = forgeEntry(d.entries[i])
			d.entries[i+1].Before = d.entries[i].After()
		default:
			inserted := []draftEntry{d.entries[i].toGap(), forgeEntry(d.entries[i])}
			d.entries = tampertest.EditList(random, d.entries, inserted, forgeEntry)
		}
		if random.IntN(2) == 0 {
			d.rechain()
		}
	}
	return d
}

// sealOf returns the seal of a file.
func sealOf(file []byte) []byte {
	rest := file[len(magic):]
	for rest[0] != frameEnd {
		rest = rest[5+binary.BigEndian.Uint32(rest[1:]):]
	}
	const headerCountsAndDigest = 5 + 8 + 8 + 32
	return rest[headerCountsAndDigest:]
}

func TestNoEditOfASealedExportPasses(t *testing.T) {
	province, county := authorities(t)
	_, stranger := authorities(t)
	root, at := province.chain[0].Fingerprint(), time.Now()
	honest := newDraft("440106", 7)
	honest.entries[3] = honest.entries[3].toGap()
	for _, i := range []int{2, 6} {
		link := honest.entries[i].Link()
		signed, err := SignEnd(county, "440106", auditStream, link.Last, link.After)
		if err != nil {
			t.Fatal(err)
		}
		honest.statements = append(honest.statements, signed)
	}
	file := honest.encode(t, at, func(w *Writer) error { return w.Seal(county) })
	if r, err := Verify(bytes.NewReader(file), &root); err != nil || !r.Sealed || r.Proved != 12 {
		t.Fatalf("the honest file: got %+v, %v, want 12 proved records and a seal", r, err)
	}
	foreign := newDraft("440106", 7)
	foreign.sign(t, stranger, 2, 6)
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 100 {
		forged := honest.edit(random, foreign.statements)
		for name, end := range map[string]func(*Writer) error{
			"the old seal":      func(w *Writer) error { return w.writeEnd(sealOf(file)) },
			"no seal":           (*Writer).Close,
			"a stranger's seal": func(w *Writer) error { return w.Seal(stranger) },
		} {
			candidate := forged.encode(t, at, end)
			if _, err := Verify(bytes.NewReader(candidate), &root); err == nil && !bytes.Equal(candidate, file) {
				t.Fatalf("round %d with %s: got no error, want one", round, name)
			}
		}
	}
}

// Records can be taken out of a file without a seal, but a record that is called proved is always genuine.
func TestAnUnsealedExportProvesOnlyGenuineRecords(t *testing.T) {
	province, county := authorities(t)
	root := province.chain[0].Fingerprint()
	honest := newDraft("440106", 7)
	honest.sign(t, county, 1, 4, 6)
	random := rand.New(rand.NewPCG(3, 4))
	unprovedFiles := 0
	for round := range 200 {
		forged := honest.edit(random, nil)
		r, err := Verify(bytes.NewReader(forged.encode(t, time.Now(), (*Writer).Close)), &root)
		if r == nil {
			continue
		}
		var genuine uint64
		for _, e := range honest.entries {
			isCopy := func(other draftEntry) bool { return other.Gap == nil && other.Link() == e.Link() }
			isProved := func(r Range) bool { return r.First <= e.First && e.First <= r.Last }
			if slices.ContainsFunc(forged.entries, isCopy) && slices.ContainsFunc(r.Lanes[0].Proved, isProved) {
				genuine += uint64(e.Records)
			}
		}
		if r.Sealed || r.Proved != genuine || (err == nil) != (r.Proved == r.Records) {
			t.Fatalf("round %d: got %d of %d proved, sealed %t and %v, want %d proved, no seal, and an error for the rest",
				round, r.Proved, r.Records, r.Sealed, err, genuine)
		}
		if err != nil {
			unprovedFiles++
		}
	}
	if unprovedFiles < 10 {
		t.Errorf("got %d files with unproved records, want at least 10", unprovedFiles)
	}
}

func TestProvedAndUnprovedRanges(t *testing.T) {
	province, county := authorities(t)
	for _, c := range []struct {
		name             string
		build            func(d *draft)
		proved, unproved string
		signed           uint64
	}{
		{"all signed", func(d *draft) { d.sign(t, county, 3) }, "[{1 8 440106}]", "[]", 8},
		{"no signature", func(*draft) {}, "[]", "[{1 8 }]", 0},
		{"no last signature", func(d *draft) { d.sign(t, county, 1) }, "[{1 4 440106}]", "[{5 8 }]", 4},
		{"a gap hides a change", func(d *draft) {
			d.sign(t, county, 3)
			d.entries[2] = d.entries[2].toGap()
			d.entries[1] = newBatch("forged")
			d.rechain()
		}, "[{7 8 440106}]", "[{1 4 }]", 0},
		{"a head before the gap", func(d *draft) {
			d.sign(t, county, 1, 3)
			d.entries[2] = d.entries[2].toGap()
		}, "[{1 4 440106} {7 8 440106}]", "[]", 8},
		{"a head at the end of the gap", func(d *draft) {
			d.sign(t, county, 3)
			d.entries[3] = d.entries[3].toGap()
		}, "[]", "[{1 6 }]", 0},
		{"a hole", func(d *draft) {
			d.sign(t, county, 3)
			d.entries = slices.Delete(d.entries, 1, 2)
		}, "[{5 8 440106}]", "[{1 2 }]", 0},
		{"a hole that was filled later", func(d *draft) {
			d.sign(t, county, 3)
			d.entries = []draftEntry{d.entries[3], d.entries[0], d.entries[2], d.entries[1]}
		}, "[{1 8 440106}]", "[]", 8},
		{"an extra branch", func(d *draft) {
			d.sign(t, county, 3)
			extra := newBatch("forged")
			extra.First = 20
			d.entries = append(d.entries, extra)
		}, "[{1 8 440106}]", "[{20 21 }]", 8},
		{"the exporter's receipt", func(d *draft) {
			d.site = "440000"
			d.sign(t, county, 1)
			d.sign(t, province, 3)
		}, "[{1 4 440106} {5 8 440000}]", "[]", 4},
		{"another site's receipt", func(d *draft) { d.sign(t, province, 3) }, "[]", "[{1 8 }]", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newDraft("440106", 4)
			c.build(&d)
			r, err := Verify(bytes.NewReader(d.encode(t, time.Now(), (*Writer).Close)), nil)
			_, isUnproved := errors.AsType[*UnprovedError](err)
			if r == nil || isUnproved != (c.unproved != "[]") {
				t.Fatalf("got %+v, %v, want a report with the unproved ranges %s", r, err, c.unproved)
			}
			s := r.Lanes[0]
			if fmt.Sprint(s.Proved) != c.proved || fmt.Sprint(s.Unproved) != c.unproved || s.Signed != c.signed {
				t.Errorf("got proved %v, unproved %v, signed to %d, want %s, %s, %d", s.Proved, s.Unproved, s.Signed,
					c.proved, c.unproved, c.signed)
			}
			if s.Whole && isUnproved {
				t.Error("got Whole, want it unset for a stream with unproved records")
			}
		})
	}
}

func TestAnEmptyExportNeedsASignature(t *testing.T) {
	d := draft{site: "440106"}
	if _, err := Verify(bytes.NewReader(d.encode(t, time.Now(), (*Writer).Close)), &gmcrypto.Fingerprint{1}); err == nil {
		t.Error("got no error, want one")
	}
}
