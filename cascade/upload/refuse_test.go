package upload

import (
	"bytes"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// hello names one lane with a life of its own.
func hello(class wire.Class, origins ...identity.Site) *wire.UploadUp {
	h := &wire.UploadHello{Version: wire.Version, Class: class}
	for _, o := range origins {
		h.Lanes = append(h.Lanes, &wire.Lane{
			Origin: string(o),
			Epoch:  7,
			Lives:  []*wire.Life{{Life: bytes.Repeat([]byte{9}, 32)}},
		})
	}
	return &wire.UploadUp{Body: &wire.UploadUp_Hello{Hello: h}}
}

// batchOf makes a good batch for the lane that hello named, and the place behind it.
func batchOf(
	t *testing.T, number uint64, origin identity.Site, first uint64, before journal.Hash, n int,
) (*wire.UploadUp, journal.Hash) {
	t.Helper()
	var records []journal.Record
	for i := range n {
		records = append(records, record(origin, wire.ClassAlert, int(first)+i, 30))
	}
	b, err := shared().codec.Form(records)
	if err != nil {
		t.Fatal(err)
	}
	m := &wire.Batch{
		Number:   number,
		Origin:   string(origin),
		Epoch:    7,
		FirstSeq: first,
		Before:   before[:],
		Ingest:   5,
		Packed:   b.Packed,
	}
	if seen := (journal.Ends{}).Hash(); first == 1 {
		m.Seen = seen[:]
	}
	return &wire.UploadUp{Body: &wire.UploadUp_Batch{Batch: m}}, journal.Next(before, first, n, 5, b.Root)
}

// Each way to be wrong is answered by name, in its turn, and the lane beside it goes on.
func TestBadBatchesHarmNobodyElse(t *testing.T) {
	s, low := newTier(t, city), newTier(t, county)
	c, _, _ := talk(t, s, low.peer())
	lanes := exchange(t, c, hello(wire.ClassAlert, county, county2)).GetEnds().GetLanes()
	if len(lanes) != 2 || lanes[0].GetCode() != wire.CodeOK || len(lanes[0].GetGrants()) != 1 ||
		lanes[1].GetCode() != wire.CodeOutOfScope {
		t.Fatalf("lanes %v", lanes)
	}
	life := journal.Hash(bytes.Repeat([]byte{9}, 32))
	start := journal.Genesis(county, 7, wire.ClassAlert, life)
	number, held := uint64(0), uint64(0)
	f := func(
		name string,
		code wire.Code,
		grows uint64,
		origin identity.Site,
		first uint64,
		before journal.Hash,
		spoil func(*wire.Batch),
	) journal.Hash {
		t.Helper()
		number++
		up, after := batchOf(t, number, origin, first, before, 2)
		if spoil != nil {
			spoil(up.GetBatch())
		}
		ends := exchange(t, c, up).GetEnds()
		held += grows
		got := wire.CodeOK
		if len(ends.GetRefused()) > 0 {
			got = ends.GetRefused()[0].GetCode()
		}
		last := uint64(0)
		for _, l := range ends.GetLanes() {
			for _, strand := range l.GetStrands() {
				last = strand.GetLast()
			}
		}
		if ends.GetHandled() != number || got != code || code == wire.CodeOK && last != held {
			t.Errorf("%s: %v, want %s and records up to %d", name, ends, code, held)
		}
		return after
	}
	two := f("good", wire.CodeOK, 2, county, 1, start, nil)
	f("repeated", wire.CodeOK, 0, county, 1, start, nil)
	f("too early", wire.CodeOK, 0, county, 9, journal.Hash{1}, nil)
	f("another history", wire.CodeOK, 0, county, 3, journal.Hash{1}, nil)
	f("a sister's", wire.CodeOutOfScope, 0, county2, 1, start, nil)
	f("truncated", wire.CodeMalformed, 0, county, 3, two, func(b *wire.Batch) { b.Packed = b.Packed[:len(b.Packed)/2] })
	f("no batch", wire.CodeMalformed, 0, county, 3, two, func(b *wire.Batch) { b.Packed = []byte("x") })
	f("a gap by a sister", wire.CodeMalformed, 0, county, 3, two, func(b *wire.Batch) {
		b.Packed, b.Gap = nil, &wire.Gap{Records: 2, After: two[:], By: string(county2), Reason: "r"}
	})
	four := f("good again", wire.CodeOK, 2, county, 3, two, nil)
	f("and again", wire.CodeOK, 2, county, 5, four, nil)
	if st := s.server.Stats(); st.Passed != 3 || st.Malformed != 4 || st.Records != 6 {
		t.Errorf("counted %+v", st)
	}
}

func TestServerRefuses(t *testing.T) {
	low := identity.Peer{Site: county, Node: "n1", Role: identity.RoleNode}
	must := func(err error) {
		if err != nil {
			t.Error(err)
		}
	}
	first, _ := batchOf(t, 2, county, 1, journal.Hash{}, 1)
	for _, c := range []struct {
		name string
		peer identity.Peer
		code wire.Code
		text string
		send func(c *wire.Conn, raw net.Conn)
	}{
		{"batch first", low, wire.CodeMalformed, "hello", func(c *wire.Conn, _ net.Conn) { must(c.Write(first)) }},
		{"number", low, wire.CodeMalformed, "batch.number", func(c *wire.Conn, _ net.Conn) {
			must(c.Write(hello(wire.ClassAlert)))
			must(c.Write(first))
		}},
		{"class", low, wire.CodeMalformed, "hello.class", func(c *wire.Conn, _ net.Conn) {
			must(c.Write(hello(wire.ClassAlert)))
			must(c.Write(hello(wire.ClassAudit)))
		}},
		{"forged head", low, wire.CodeMalformed, "head", func(c *wire.Conn, _ net.Conn) {
			must(c.Write(hello(wire.ClassAlert)))
			must(c.Write(&wire.UploadUp{Body: &wire.UploadUp_Head{Head: &wire.Statement{Signed: []byte{1, 2, 3}}}}))
		}},
		{"garbage", low, wire.CodeMalformed, "decode", func(_ *wire.Conn, raw net.Conn) {
			_, err := raw.Write([]byte{3, 0xff, 0xff, 0xff})
			must(err)
		}},
		{"length", low, wire.CodeTooLarge, "frame of", func(_ *wire.Conn, raw net.Conn) {
			_, err := raw.Write([]byte{0xff, 0xff, 0xff, 0xff, 0x7f})
			must(err)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			conn, raw, done := talk(t, newTier(t, city), c.peer)
			go c.send(conn, raw)
			for {
				var down wire.UploadDown
				if err := conn.Read(&down); err != nil {
					t.Errorf("the session ended without a word: %v", err)
					break
				}
				if end := down.GetEnd(); end != nil {
					if end.Code != c.code || !strings.Contains(end.Text, c.text) {
						t.Errorf("ended with %s %q, want %s %q", end.Code, end.Text, c.code, c.text)
					}
					break
				}
			}
			if err := <-done; err == nil {
				t.Error("Serve returned nil")
			}
		})
	}
}

// A follower answers for a batch when the leader has it, and may get the signed head before it has the batch itself.
// The child shows a head once.
func TestAHeadAheadOfTheReplicaIsNotDropped(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		mid, low := newTier(t, city), newTier(t, county)
		lane := low.produce(wire.ClassAlert, 0, 1, 50)
		head, err := journal.Statement{
			Kind: journal.StatementHead,
			By:   county,
			Lane: lane,
			Seq:  1,
			Head: low.lane(lane).Ends[0].After,
			At:   time.Now().UnixNano(),
		}.Sign(shared().sites[county])
		if err != nil {
			t.Fatal(err)
		}
		for _, catchesUp := range []bool{false, true} {
			c, _, _ := talk(t, mid, low.peer())
			exchange(t, c, hello(wire.ClassAlert))
			if err := c.Write(&wire.UploadUp{
				Body: &wire.UploadUp_Head{Head: &wire.Statement{Signed: head.Encode()}},
			}); err != nil {
				t.Fatal(err)
			}
			if synctest.Wait(); catchesUp {
				low.under(mid).start()
			}
			var down wire.UploadDown
			err := c.ReadWithin(time.Minute, &down)
			if err != nil || catchesUp && down.GetReceipt() == nil ||
				!catchesUp && down.GetEnd().GetCode() != wire.CodeUnavailable {
				t.Errorf("the replica catches up: %v; the answer is %v, %v", catchesUp, &down, err)
			}
		}
	})
}

// A signed head is committed like records are: in one of its child's turns, however many sessions bring heads.
func TestHeadsWaitForTheirTurn(t *testing.T) {
	shared()
	synctest.Test(t, func(t *testing.T) {
		mid, low := newTier(t, city), newTier(t, county)
		low.under(mid).start()
		lane := low.produce(wire.ClassAlert, 0, 1, 50)
		mid.await(lane, 1)
		low.stop()
		head, err := journal.Statement{
			Kind: journal.StatementHead,
			By:   county,
			Lane: lane,
			Seq:  1,
			Head: mid.lane(lane).Ends[0].After,
			At:   time.Now().UnixNano(),
		}.Sign(shared().sites[county])
		if err != nil {
			t.Fatal(err)
		}
		c, _, _ := talk(t, mid, low.peer())
		exchange(t, c, hello(wire.ClassAlert))
		mid.server.mu.Lock()
		turns := mid.server.children[county].proposals
		mid.server.mu.Unlock()
		if err := turns.Acquire(t.Context(), proposalsMax); err != nil { // when the county's own session has ended
			t.Fatal(err)
		}
		before := mid.ledger.Site.Commits()
		if err := c.Write(&wire.UploadUp{
			Body: &wire.UploadUp_Head{Head: &wire.Statement{Signed: head.Encode()}},
		}); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if n := mid.ledger.Site.Commits() - before; n != 0 {
			t.Errorf("%d commits while all turns were taken", n)
		}
		turns.Release(proposalsMax)
		var down wire.UploadDown
		if err := c.Read(&down); err != nil || down.GetReceipt() == nil {
			t.Errorf("the answer to the head is %v, %v", &down, err)
		}
	})
}
