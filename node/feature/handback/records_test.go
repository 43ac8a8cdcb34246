package handback

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/node/auth/audit"
)

func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

type signer struct{ *gmcrypto.PrivateKey }

func (signer) Chain() [][]byte { return nil }

// answer is what a parent sends of three lines, of which the second is covered by a head that key has signed. change
// may alter them first.
func answer(codec *journal.Codec, key *gmcrypto.PrivateKey, change func([]*batch)) []byte {
	var batches []*batch
	var head journal.Hash
	var out bytes.Buffer
	for i := range uint64(3) {
		b := sure(codec.Form([]journal.Record{
			{
				ID:    journal.ID{1, byte(i)},
				Type:  audit.Type,
				Parts: []journal.Part{{Tag: journal.TagEvent, Data: []byte{byte(i)}}},
			},
		}))
		batches = append(batches, &batch{
			Epoch:  1,
			Class:  wire.ClassAudit,
			First:  i + 1,
			Before: bytes.Clone(head[:]),
			Ingest: 100,
			Packed: b.Packed,
		})
		if head = journal.Next(head, i+1, 1, 100, b.Root); i == 1 {
			s := journal.Statement{
				Kind: journal.StatementHead,
				By:   "440106",
				Lane: journal.Stream{Origin: "440106", Epoch: 1, Class: wire.ClassAudit},
				Seq:  2,
				Head: head,
			}
			out.Write(append(sure(json.Marshal(frame{Head: sure(s.Sign(signer{key})).Encode()})), '\n'))
		}
	}
	change(batches)
	for _, b := range batches {
		out.Write(append(sure(json.Marshal(frame{Batch: b})), '\n'))
	}
	return append(out.Bytes(), `{"end":{}}`...)
}

func TestOnlyWhatTheSiteSignedCountsAsSigned(t *testing.T) {
	codec, own := sure(journal.NewCodec()), sure(gmcrypto.GenerateKey())
	f := func(what string, key *gmcrypto.PrivateKey, change func([]*batch), want [3]bool) {
		c := &collector{site: "440106", codec: codec, keys: []*gmcrypto.PublicKey{own.Public()}, until: time.Now()}
		if err := c.read(bytes.NewReader(answer(codec, key, change))); err != nil || len(c.records) != 3 {
			t.Fatalf("%s: %d records, %v", what, len(c.records), err)
		}
		if got := [3]bool{c.records[0].signed, c.records[1].signed, c.records[2].signed}; got != want {
			t.Errorf("%s: signed are %v", what, got)
		}
	}
	f("as it was", own, func([]*batch) {}, [3]bool{true, true, false})
	f("another key", sure(gmcrypto.GenerateKey()), func([]*batch) {}, [3]bool{})
	f("the first line replaced", own, func(b []*batch) { b[0].Packed = b[2].Packed }, [3]bool{false, true, false})
	f("the second line replaced", own, func(b []*batch) { b[1].Packed = b[2].Packed }, [3]bool{})
}

func FuzzAnswer(f *testing.F) {
	codec, key := sure(journal.NewCodec()), sure(gmcrypto.GenerateKey())
	f.Add(answer(codec, key, func([]*batch) {}))
	f.Fuzz(func(t *testing.T, sent []byte) {
		c := &collector{site: "440106", codec: codec, until: time.Now()}
		_ = c.read(bytes.NewReader(sent))
		for _, r := range c.records {
			if r.signed {
				t.Error("signed without a key")
			}
		}
	})
}
