package wire

import "fengsui/capture/flow"

// Frames splits both directions of a stream into messages.
type Frames struct {
	// Size returns the length of a message, including its header, from its first bytes. It returns 0 if more bytes are
	// needed, and a negative number if b does not start a message.
	Size func(dir flow.Direction, b []byte) int64
	// Sync reports whether a message certainly starts at b. It is called after a gap. If it is nil, b must hold a
	// complete message according to Size.
	Sync func(dir flow.Direction, b []byte) bool
	// Max is the maximum number of bytes returned for a message; the rest of a longer one is skipped.
	Max int

	skip [2]int64 // bytes of the current message still to skip
	lost [2]bool  // the start of the next message is unknown
}

// Frame is one message.
type Frame struct {
	Bytes []byte // including the header, at most Max bytes; valid until the next call
	Size  int64  // the declared size
	Taken int    // input bytes consumed, even if there is no message
}

// Cut reports whether the message was truncated.
func (f *Frame) Cut() bool { return int64(len(f.Bytes)) < f.Size }

// Next returns the message at the front of b. Bytes is nil if there is none yet. ok is false if b does not start a
// message, and then only Taken is meaningful.
func (f *Frames) Next(dir flow.Direction, b []byte) (m Frame, ok bool) {
	if n := min(f.skip[dir], int64(len(b))); n > 0 {
		f.skip[dir] -= n
		m.Taken = int(n)
		b = b[n:]
	}
	if len(b) == 0 {
		return m, true
	}
	if f.lost[dir] {
		if !f.isMessageStart(dir, b) {
			m.Taken += len(b)
			return m, true
		}
		f.lost[dir] = false
	}
	size := f.Size(dir, b)
	switch {
	case size < 0:
		return m, false
	case size == 0, size > int64(len(b)) && len(b) < f.Max:
		// Wait for more bytes: the size is unknown, or the message is incomplete and has not reached Max.
		return m, true
	}
	n := int(min(size, int64(len(b)), int64(f.Max)))
	m.Bytes = b[:n]
	m.Size = size
	have := int(min(size, int64(len(b))))
	m.Taken += have
	f.skip[dir] = size - int64(have)
	return m, true
}

func (f *Frames) isMessageStart(dir flow.Direction, b []byte) bool {
	if f.Sync != nil {
		return f.Sync(dir, b)
	}
	size := f.Size(dir, b)
	return size > 0 && size <= int64(len(b))
}

// Gap records that n bytes were lost after rest, the unconsumed input. It reports whether the start of the next message
// is still known.
func (f *Frames) Gap(dir flow.Direction, rest []byte, n int64) bool {
	if f.lost[dir] {
		return false
	}
	if len(rest) > 0 {
		if size := f.Size(dir, rest); size > int64(len(rest)) {
			f.skip[dir] = size - int64(len(rest))
		}
	}
	if f.skip[dir] >= n {
		f.skip[dir] -= n
		return true
	}
	f.skip[dir], f.lost[dir] = 0, true
	return false
}

// Lose drops input until Sync finds the start of a message, as after a gap at an unknown position.
func (f *Frames) Lose(dir flow.Direction) { f.skip[dir], f.lost[dir] = 0, true }

// Lost reports whether the start of the next message is unknown.
func (f *Frames) Lost(dir flow.Direction) bool { return f.lost[dir] }
