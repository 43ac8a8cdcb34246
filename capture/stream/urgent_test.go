package stream_test

import (
	"bytes"
	"math/rand"
	"testing"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/capture/stream"
	"fengsui/internal/testenv"
)

// TestUrgentAnywhere sends pieces of a text in any order, with urgent pointers anywhere: what is read is the text
// without some of its bytes, in order.
func TestUrgentAnywhere(t *testing.T) {
	testenv.Slow(t)
	text := make([]byte, 200)
	for i := range text {
		text[i] = byte(i)
	}
	for seed := range int64(3000) {
		r := rand.New(rand.NewSource(seed))
		f := newFeeder(stream.Config{})
		f.handshake()
		var got bytes.Buffer
		var gaps []int64
		pointers := 0
		for range 60 {
			from := r.Intn(len(text))
			c := packettest.TCP{Seq: f.isn[0] + 1 + uint32(from), Ack: f.isn[1] + 1, Flags: packet.ACK, Window: 65535}
			if r.Intn(4) == 0 {
				c.Flags, c.Urgent = packet.ACK|packet.URG, uint16(r.Intn(60))
				pointers++
			}
			if r.Intn(8) == 0 {
				c.Ack += 9 // a decoy
			}
			f.full(0, c, text[from:min(len(text), from+r.Intn(50))])
			if r.Intn(3) == 0 {
				f.ack(int64(got.Len() + r.Intn(20)))
			}
			f.drain(&got, &gaps)
		}
		f.data(0, text)
		f.ack(int64(len(text)))
		f.drain(&got, &gaps)
		b := got.Bytes()
		for i := 1; i < len(b); i++ {
			if b[i] <= b[i-1] {
				t.Fatalf("seed %d: %d behind %d", seed, b[i], b[i-1])
			}
		}
		if len(gaps) == 0 && len(b) < len(text)-pointers {
			t.Fatalf("seed %d: %d bytes of %d, %d pointers", seed, len(b), len(text), pointers)
		}
		f.a.Release(f.s)
		if s := f.a.Stats(); s.MemoryNow != 0 {
			t.Fatalf("seed %d: %d bytes left behind", seed, s.MemoryNow)
		}
	}
}
