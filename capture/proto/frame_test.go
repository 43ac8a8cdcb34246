package proto

import (
	"bytes"
	"slices"
	"testing"

	"fengsui/capture/budget"
	"fengsui/capture/flow"
)

// counted reads records of a length byte and content. It waits for short ones and passes over long ones, as real
// parsers do.
type counted struct {
	Parser
	skip int
}

func (co *counted) Data(c *Context, _ flow.Direction, b []byte) (int, Verdict) {
	done := 0
	for done < len(b) {
		if co.skip == 0 {
			size := 1 + int(b[done])
			c.Frames.Record("pdu", "hdr", "data", b[done:], 1, size)
			c.Frames.Mark("data", bytes.Clone(b[done:done+1]), 0, 1) // a copy has no place in the stream
			if size < 8 && size > len(b)-done {
				break
			}
			co.skip = size
		}
		n := min(co.skip, len(b)-done)
		co.skip, done = co.skip-n, done+n
	}
	return done, Continue
}

// cutFrames plays a stream in pieces and returns the complete frames of one name.
func cutFrames(t *testing.T, name string, stream []byte, piece int) (frames []string, lost uint64) {
	t.Helper()
	var account budget.Account
	r, p := NewFramer(&account), &counted{}
	r.Want(flow.AppSMB, []string{name})
	keep := func(f *Frame) {
		if f.Complete(flow.ToServer) {
			frames = append(frames, string(f.Data))
		}
	}
	for done, seen := 0, 0; seen < len(stream); {
		seen = min(seen+piece, len(stream))
		n, _ := r.Stream(p, &Context{}, flow.ToServer, uint64(done), stream[done:seen])
		done += n
		lost += r.Deliver(flow.ToServer, keep)
	}
	r.End(flow.ToServer)
	r.Deliver(flow.ToServer, keep)
	if r.Waiting(flow.ToServer) || account.Held() != 0 {
		t.Errorf("after the end frames wait, or %d bytes are booked", account.Held())
	}
	return frames, lost
}

// FuzzFramer holds that frames are the same wherever segments end.
func FuzzFramer(f *testing.F) {
	for piece := range uint8(6) {
		f.Add([]byte("\x03abc\x00\x0a0123456789\x02xy\x05cut"), piece)
	}
	f.Fuzz(func(t *testing.T, stream []byte, piece uint8) {
		var want []string
		for b := stream; len(b) > 0; {
			size := min(1+int(b[0]), len(b))
			if size > 1 {
				want = append(want, string(b[1:size]))
			}
			b = b[size:]
		}
		if got, _ := cutFrames(t, "data", stream, int(piece)+1); !slices.Equal(got, want) {
			t.Errorf("frames %q, want %q", got, want)
		}
	})
}

func TestFramesAreBounded(t *testing.T) {
	if frames, lost := cutFrames(t, "pdu", make([]byte, framesMax+5), 1<<20); len(frames) != framesMax || lost != 5 {
		t.Errorf("%d frames at once, %d counted as lost", len(frames), lost)
	}
	if frames, _ := cutFrames(t, StreamFrame, bytes.Repeat([]byte{200}, 2*frameBytesMax),
		1400); len(frames) != 1 || len(frames[0]) != frameBytesMax {
		t.Errorf("a long stream gives %d frames, or one that is not cut", len(frames))
	}
}
