package proof

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

type authority struct {
	key   *gmcrypto.PrivateKey
	chain []*identity.Certificate
}

func (a authority) Sign(l gmcrypto.Label, msg []byte) ([]byte, error) { return a.key.Sign(l, msg) }

func (a authority) Chain() (list [][]byte) {
	for _, c := range a.chain {
		list = append(list, c.Raw())
	}
	return list
}

// authorities makes a province and a county below it.
func authorities(t testing.TB) (province, county authority) {
	t.Helper()
	from, valid := time.Now().Add(-time.Hour), 24*time.Hour
	for _, a := range []*authority{&province, &county} {
		k, err := gmcrypto.GenerateKey()
		if err != nil {
			t.Fatal(err)
		}
		a.key = k
	}
	root, err := identity.NewRoot(province.key, "440000", "", from, valid)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := identity.IssueSite(province.key, root, "440106", "", county.key.Public(), from, valid)
	if err != nil {
		t.Fatal(err)
	}
	province.chain, county.chain = []*identity.Certificate{root}, []*identity.Certificate{cert, root}
	return province, county
}

// export writes a lane of three batches and a gap; who reports whether addresses are withheld.
func export(t testing.TB, withhold bool) []byte {
	t.Helper()
	province, county := authorities(t)
	lane, life := journal.Stream{Origin: "440106", Epoch: 7, Class: wire.ClassAlert}, journal.Hash{1}
	ids, number := journal.NewIDs(journal.NewProcess(time.Now())), 0
	codec, err := journal.NewCodec()
	if err != nil {
		t.Fatal(err)
	}
	var entries []*journal.Entry
	var batches [][]journal.Record
	first, head := uint64(1), journal.Genesis(lane.Origin, lane.Epoch, lane.Class, life)
	for i := range 4 {
		e := &journal.Entry{Lane: lane, First: first, Before: head, Ingest: int64(i)}
		var records []journal.Record
		if i == 2 {
			e.Records, e.Gap = 5, &journal.Gap{After: journal.Hash{5}, By: "440000", Reason: "disk full"}
		} else {
			for range 3 {
				number++
				records = append(records, journal.Record{ID: ids.Next(), Type: "alert", Parts: []journal.Part{
					{Tag: journal.TagEvent, Data: fmt.Appendf(nil, "alert %d", number)},
					{Tag: journal.TagParties, Data: []byte("10.106.8.14")},
				}})
			}
			b, err := codec.Form(records)
			if err != nil {
				t.Fatal(err)
			}
			e.Outline = b.Outline
		}
		if withhold {
			for i := range records {
				records[i].Withhold(journal.TagParties)
			}
		}
		entries, batches = append(entries, e), append(batches, records)
		first, head = first+uint64(e.Records), e.After()
	}
	var signed []*journal.Signed
	now := time.Now().UnixNano()
	for _, s := range []struct {
		by authority
		journal.Statement
	}{
		{
			province,
			journal.Statement{
				Kind: journal.StatementGrant,
				By:   "440000",
				Lane: journal.Stream{Origin: "440106", Epoch: 7},
				Head: life,
				At:   now,
			},
		},
		{
			county,
			journal.Statement{
				Kind: journal.StatementHead,
				By:   "440106",
				Lane: lane,
				Seq:  first - 1,
				Head: head,
				At:   now,
			},
		},
		{
			county,
			journal.Statement{
				Kind: journal.StatementHead,
				By:   "440106",
				Lane: lane,
				Seq:  entries[2].First - 1,
				Head: entries[2].Before,
				At:   now,
			},
		},
		{
			province,
			journal.Statement{
				Kind: journal.StatementReceipt,
				By:   "440000",
				Lane: lane,
				Seq:  first - 1,
				Head: head,
				At:   now,
			},
		},
	} {
		one, err := s.Sign(s.by)
		if err != nil {
			t.Fatal(err)
		}
		signed = append(signed, one)
	}
	var out bytes.Buffer
	w, err := NewWriter(&out, "440000", time.Now(), []Stream{{lane, []journal.Hash{life}, signed}})
	if err != nil {
		t.Fatal(err)
	}
	for i, e := range entries {
		if e.Gap != nil {
			err = w.Gap(e)
		} else {
			err = w.Batch(e, batches[i])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Seal(province); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestVerify(t *testing.T) {
	for _, withhold := range []bool{false, true} {
		b := export(t, withhold)
		r, err := Verify(bytes.NewReader(b), nil)
		if err != nil {
			t.Fatal(err)
		}
		l := r.Lanes[0]
		if r.Records != 9 || l.Records != 9 || l.GivenUp != 5 || l.Signed != 14 || len(l.Receipts) != 1 || !l.Whole ||
			(l.Withheld == 9) != withhold {
			t.Errorf("%+v, %+v", r, l)
		}
		if bytes.Contains(b, []byte("10.106.8.14")) == withhold {
			t.Error("an address is there that should not, or the other way round")
		}
		if _, err := Verify(bytes.NewReader(b), &r.Root); err != nil {
			t.Error(err)
		}
		if _, err := Verify(bytes.NewReader(b), &gmcrypto.Fingerprint{1}); err == nil {
			t.Error("another root was accepted")
		}
	}
}

// Whatever byte is changed, the file is refused; inside a record, the record is named.
func TestOneChangedByte(t *testing.T) {
	b := export(t, false)
	for i := range b {
		changed := bytes.Clone(b)
		changed[i] ^= 1
		if _, err := Verify(bytes.NewReader(changed), nil); err == nil {
			t.Fatalf("byte %d of %d was changed, and the file accepted", i, len(b))
		}
	}
	at := bytes.Index(b, []byte("alert 5"))
	b[at] ^= 1
	_, err := Verify(bytes.NewReader(b), nil)
	var fault *Fault
	if !errors.As(err, &fault) || fault.Seq != 5 || fault.Lane.Origin != "440106" || fault.ID == (journal.ID{}) ||
		!strings.Contains(err.Error(), "record 5") {
		t.Errorf("the fifth record was changed: %v", err)
	}
	for n := range 60 {
		if _, err := Verify(bytes.NewReader(b[:len(b)*n/60]), nil); err == nil {
			t.Errorf("a file cut at %d of 60 was accepted", n)
		}
	}
}

func FuzzVerify(f *testing.F) {
	f.Add(export(f, false))
	f.Add([]byte(magic))
	f.Fuzz(func(_ *testing.T, b []byte) { _, _ = Verify(bytes.NewReader(b), nil) })
}
