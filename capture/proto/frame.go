package proto

import (
	"math"
	"slices"

	"fengsui/capture/budget"
	"fengsui/capture/event"
	"fengsui/capture/flow"
)

// StreamFrame is the name of the frame that every TCP protocol has: the entire stream of one side.
const StreamFrame = "stream"

const (
	frameBytesMax = 256 << 10 // a longer frame ends here
	framesMax     = 4096      // per direction, waiting to be inspected
	frameCost     = 256       // estimated overhead per frame, in bytes
	unbounded     = math.MaxInt64
)

// Frame is an exact copy of a named part of one side's data, such as a record, its header, or a line. Inspectors
// receive it like a one-sided transaction, while it grows and when it is complete. It has no ID and produces no event.
type Frame struct {
	State
	App  flow.App
	Name string
	Data []byte // excludes bytes lost in capture

	next, end  int64 // stream offsets of the next byte to copy, and of the frame's end
	endUnknown bool  // the parser has yet to find its end
	complete   bool
}

// Protocol implements Transaction.
func (f *Frame) Protocol() string { return f.App.String() }

// Progress implements Transaction.
func (f *Frame) Progress(flow.Direction) int { return 0 }

// Complete implements Transaction.
func (f *Frame) Complete(flow.Direction) bool { return f.complete }

// Event implements Transaction.
func (f *Frame) Event(*event.Event) {}

// Framer extracts frames from one flow. The parser only marks their positions, using subslices of its input. The Framer
// copies the frames that were requested with Want, even where they continue into bytes that the parser skips.
//
// Nearly all flows want no frames and have a nil Framer. The methods that parsers call (Mark, Record, Open and Close)
// therefore do nothing on nil.
type Framer struct {
	account *budget.Account
	app     flow.App
	wanted  []wantedFrame
	pending [2][]*Frame // frames not yet inspected in their complete form
	lost    uint64

	// The input of the current parser call.
	dir          flow.Direction
	input        []byte
	streamOffset int64
}

// wantedFrame is a requested frame name. For each direction, start and end are the stream offsets of the latest frame
// of that name, and are 0 before the first. openFrame is the frame that Open has begun and Close has not yet ended, or
// nil.
type wantedFrame struct {
	name       string
	start, end [2]int64
	openFrame  [2]*Frame
}

// NewFramer returns a Framer that charges its memory to account.
func NewFramer(account *budget.Account) *Framer { return &Framer{account: account} }

// Want sets the flow's protocol from here on, and the names of its wanted frames.
func (fr *Framer) Want(app flow.App, names []string) {
	fr.app = app
	fr.wanted = make([]wantedFrame, len(names))
	for i, name := range names {
		fr.wanted[i].name = name
	}
}

// Stream calls p with b, which begins at the given offset of its direction's stream.
func (fr *Framer) Stream(p Parser, c *Context, dir flow.Direction, offset uint64, b []byte) (int, Verdict) {
	fr.dir = dir
	fr.input = b
	fr.streamOffset = int64(offset)
	for i := range fr.wanted {
		// If a gap precedes b, an open frame may have ended in the lost bytes, so end it here.
		if f := fr.wanted[i].openFrame[dir]; f != nil && f.next < fr.streamOffset {
			f.complete = true
		}
	}
	// If the whole stream is wanted, begin its frame on the first call.
	if w := fr.find(StreamFrame); w != nil && w.end[dir] == 0 {
		fr.begin(w, fr.streamOffset, unbounded)
	}
	return fr.read(p, c)
}

// Datagram calls p with b. All frames end with the datagram.
func (fr *Framer) Datagram(p Parser, c *Context, dir flow.Direction, b []byte) (int, Verdict) {
	fr.dir = dir
	fr.input = b
	n, v := fr.read(p, c)
	fr.streamOffset += int64(len(b))
	fr.End(dir)
	return n, v
}

// read calls the parser, which marks frames, and then copies the input into the unfinished frames.
func (fr *Framer) read(p Parser, c *Context) (int, Verdict) {
	c.Frames = fr
	n, v := p.Data(c, fr.dir, fr.input)
	for _, f := range fr.pending[fr.dir] {
		if f.complete {
			continue
		}
		if f.endUnknown {
			// Copy only the consumed bytes, because the others may belong to the next frame.
			fr.fill(f, min(n, len(fr.input)))
		} else {
			fr.fill(f, len(fr.input))
		}
	}
	c.Frames = nil
	fr.input = nil
	return n, v
}

// fill copies the frame's part of the first n input bytes into it.
func (fr *Framer) fill(f *Frame, n int) {
	reached := fr.streamOffset + int64(n)
	from := max(f.next, fr.streamOffset)
	freeBytes := int64(frameBytesMax - len(f.Data))
	to := min(f.end, reached, from+freeBytes)
	if from < to {
		f.Data = append(f.Data, fr.input[from-fr.streamOffset:to-fr.streamOffset]...)
		f.next = to
		// Charge the bytes to the flow's memory account, and mark the frame as changed.
		fr.account.Take(budget.Messages, int(to-from))
		f.Touch(fr.dir)
	}
	f.complete = f.end <= reached || len(f.Data) == frameBytesMax
}

// Mark declares that a frame of size bytes begins at b[from]; it may extend beyond b. Marking the same frame again, as
// a parser does while it waits for the rest of a record, has no effect.
func (fr *Framer) Mark(name string, b []byte, from, size int) {
	if fr != nil {
		fr.mark(name, b, from, size)
	}
}

// Record marks three frames for a record of size bytes at the start of b: the whole record, its header of headerSize
// bytes, and the data after the header. The arguments whole, header and data are the names of these frames.
func (fr *Framer) Record(whole, header, data string, b []byte, headerSize, size int) {
	if fr != nil {
		fr.record(whole, header, data, b, headerSize, size)
	}
}

func (fr *Framer) record(whole, header, data string, b []byte, headerSize, size int) {
	fr.mark(whole, b, 0, size)
	fr.mark(header, b, 0, min(headerSize, size))
	fr.mark(data, b, headerSize, size-headerSize)
}

func (fr *Framer) mark(name string, b []byte, from, size int) {
	w, start := fr.locate(name, b, from)
	if w == nil || size <= 0 {
		return
	}
	if end := start + int64(size); start != w.start[fr.dir] || end != w.end[fr.dir] {
		fr.begin(w, start, end)
	}
}

// Open declares that a frame begins at b[from], and that its end is not known yet. It does nothing if a frame of that
// name is already open.
func (fr *Framer) Open(name string, b []byte, from int) {
	if w, start := fr.locate(name, b, from); w != nil && w.openFrame[fr.dir] == nil {
		f := fr.begin(w, start, unbounded)
		w.openFrame[fr.dir] = f
		f.endUnknown = true
	}
}

// Close ends the open frame of that name, if there is one, just before b[to].
func (fr *Framer) Close(name string, b []byte, to int) {
	if w, end := fr.locate(name, b, to); w != nil && w.openFrame[fr.dir] != nil {
		f := w.openFrame[fr.dir]
		w.openFrame[fr.dir] = nil
		f.endUnknown = false
		f.end = end
	}
}

func (fr *Framer) find(name string) *wantedFrame {
	for i := range fr.wanted {
		if fr.wanted[i].name == name {
			return &fr.wanted[i]
		}
	}
	return nil
}

// locate returns the wanted frame of that name and the stream offset of b[at]. It returns nil if the frame is not
// wanted, or if b is not part of the input. Bytes that a parser has reassembled or decoded therefore yield no frames.
func (fr *Framer) locate(name string, b []byte, at int) (*wantedFrame, int64) {
	if fr == nil || len(b) == 0 {
		return nil, 0
	}
	// If b is a subslice of the input, the difference in capacity is its offset.
	offset := cap(fr.input) - cap(b)
	if offset < 0 || offset >= len(fr.input) || &fr.input[offset] != &b[0] {
		return nil, 0
	}
	return fr.find(name), fr.streamOffset + int64(offset+at)
}

// begin starts a frame between two stream offsets. If too many frames are pending, the frame is counted as lost. It is
// still returned, but is never filled or delivered.
func (fr *Framer) begin(w *wantedFrame, start, end int64) *Frame {
	w.start[fr.dir], w.end[fr.dir] = start, end
	f := &Frame{State: State{OneSide: true, Only: fr.dir}, App: fr.app, Name: w.name, next: start, end: end}
	if len(fr.pending[fr.dir]) == framesMax {
		fr.lost++
		return f
	}
	fr.account.Take(budget.Messages, frameCost)
	fr.pending[fr.dir] = append(fr.pending[fr.dir], f)
	return f
}

// End marks the frames of a direction as complete, with the data that they have so far.
func (fr *Framer) End(dir flow.Direction) {
	for _, f := range fr.pending[dir] {
		f.complete = true
	}
}

// Waiting reports whether a direction has frames that Deliver has not yet passed on as complete.
func (fr *Framer) Waiting(dir flow.Direction) bool { return fr != nil && len(fr.pending[dir]) > 0 }

// Deliver calls deliver for each frame of a direction that has grown or is complete, and discards the complete ones. It
// returns the number of frames dropped since the last call because there were too many.
func (fr *Framer) Deliver(dir flow.Direction, deliver func(*Frame)) (lost uint64) {
	fr.pending[dir] = slices.DeleteFunc(fr.pending[dir], func(f *Frame) bool {
		// TakeChange reports whether fill has added bytes since the last call.
		if (f.TakeChange(dir) || f.complete) && len(f.Data) > 0 {
			deliver(f)
		}
		if f.complete {
			fr.account.Give(budget.Messages, frameCost+len(f.Data)) // releases the charges of begin and fill
		}
		return f.complete
	})
	lost = fr.lost
	fr.lost = 0
	return lost
}
