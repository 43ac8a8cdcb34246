package spread

import (
	"context"
	"fmt"
	"sync"
	"time"

	"fengsui/capture/packet"
	"fengsui/capture/source"
)

// Worker processes the frames assigned to it. *pipeline.Pipeline implements it.
type Worker interface {
	// FrameAt takes a frame and its number in the source. The frame's bytes are valid until it returns.
	FrameAt(number uint64, f *source.Frame)
	// Tick moves the clock while nothing arrives.
	Tick(now time.Time)
	// Flush ends all flows.
	Flush()
}

const (
	batchFrames      = 512
	batchBytes       = 256 << 10
	batchesPerWorker = 8 // sizes the common pool of batches; a single worker may hold the whole pool
	// WorkersMax bounds the workers of a Spread.
	WorkersMax = 255
)

// batch holds frames on their way to a worker, and the bytes that they refer to. A frame with the number 0 is a clock
// tick.
type batch struct {
	frames  []source.Frame
	numbers []uint64
	bytes   []byte
}

// workerSlot is a Spread's state for one worker.
type workerSlot struct {
	worker        Worker
	queue         chan *batch
	pending       *batch // batch being filled
	bytesAssigned uint64
}

// Spread distributes the frames of a source over workers. All frames between the same two addresses go to the same
// worker.
//
// Frames are numbered from 1, and progress tracks how far each worker has got. A worker waits at its gate (see Gate)
// before it uses shared state, so that this state is used in the order of the frames. For that, progress must also know
// the first unsent number: every frame below it has been sent to its worker.
type Spread struct {
	slots            []*workerSlot
	progress         progressTracker
	freeBatches      chan *batch
	batchesAllocated int // number of batches allocated so far
	// workerByAddressPair is indexed by the hash of an address pair. It holds the index of the pair's worker plus one,
	// or 0 if the pair has no worker yet.
	workerByAddressPair [1 << 16]uint8
	// layers is scratch space in which pickWorker decodes a frame's packet and those that are tunnelled in it.
	layers          [packet.TunnelDepthMax + 2]packet.Packet
	lastFrameNumber uint64
	unordered       bool          // see Unordered
	runTokens       chan struct{} // semaphore of running workers; nil means no limit, see Limit
}

// New makes a Spread over workers, at least one and at most WorkersMax.
func New(workers []Worker) (*Spread, error) {
	if len(workers) == 0 || len(workers) > WorkersMax {
		return nil, fmt.Errorf("spread over %d workers: want 1 to %d", len(workers), WorkersMax)
	}
	s := &Spread{freeBatches: make(chan *batch, len(workers)*batchesPerWorker)}
	for _, w := range workers {
		s.slots = append(s.slots, &workerSlot{worker: w})
	}
	s.progress.init(len(workers))
	return s, nil
}

// Gate returns the function that worker i calls before using shared state. The function blocks until every other worker
// has finished all packets before the one that worker i is processing.
func (s *Spread) Gate(i int) func() {
	return func() {
		if s.progress.othersPast(i, s.progress.progress[i].current.Load()) {
			return
		}
		s.releaseToken()
		s.progress.wait(i)
		s.acquireToken()
	}
}

// WorkersFor returns the number of workers needed to keep the given number of threads busy while some workers wait at
// their gates.
func WorkersFor(threads int) int { return max(threads, min(3*threads, WorkersMax)) }

// Limit sets how many workers may run at a time. A worker that waits at its gate, or for frames, yields to another.
// Limit must be called before Run.
func (s *Spread) Limit(threads int) { s.runTokens = make(chan struct{}, max(threads, 1)) }

func (s *Spread) acquireToken() {
	if s.runTokens != nil {
		s.runTokens <- struct{}{}
	}
}

func (s *Spread) releaseToken() {
	if s.runTokens != nil {
		<-s.runTokens
	}
}

// Unordered gives up the ordering of access to shared state. It lets workers pass their gates immediately when they
// flush their flows. If the caller does not use Gate either, each worker uses shared state as soon as it needs it, as
// the workers of a live capture do.
//
// That is faster, but the results can vary between runs. For example, a different packet may reach a rule's threshold
// for a host.
func (s *Spread) Unordered() { s.unordered = true }

// Run reads src to its end, or until ctx is cancelled, and flushes the workers. Any error comes from the source. Run
// may be called again with another source, and the frame numbers then continue.
func (s *Spread) Run(ctx context.Context, src source.Source) error {
	s.progress.start(s.lastFrameNumber)
	var group sync.WaitGroup
	for i := range s.slots {
		s.slots[i].queue = make(chan *batch, cap(s.freeBatches))
		group.Go(func() { s.work(i) })
	}
	err := src.Run(ctx, func(f *source.Frame) error {
		s.dispatch(f)
		return nil
	})
	for i := range s.slots {
		s.send(i)
	}
	s.progress.advanceFirstUnsent(s.lastFrameNumber + 1)
	for _, slot := range s.slots {
		close(slot.queue)
	}
	group.Wait()
	s.flush()
	if err != nil {
		return fmt.Errorf("reading packets: %w", err)
	}
	return nil
}

// flush ends all flows. The workers flush concurrently, but a worker's gate opens only after the workers before it have
// finished.
func (s *Spread) flush() {
	var group sync.WaitGroup
	s.progress.beginFlush(s.lastFrameNumber)
	for i, slot := range s.slots {
		group.Go(func() {
			// Report this worker as finished in advance, so that no other worker waits for it.
			if s.unordered {
				s.progress.endFlush(i)
			}
			s.acquireToken()
			slot.worker.Flush()
			s.releaseToken()
			s.progress.endFlush(i)
		})
	}
	group.Wait()
}

// dispatch hands a frame to its worker's batch.
func (s *Spread) dispatch(f *source.Frame) {
	if len(f.Data) == 0 && f.OrigLen == 0 { // a clock tick: send it to every worker at once
		for i := range s.slots {
			s.addToBatch(i, 0, f)
			s.send(i)
		}
		s.progress.advanceFirstUnsent(s.lastFrameNumber + 1)
		return
	}
	s.lastFrameNumber++
	i := s.pickWorker(f)
	s.addToBatch(i, s.lastFrameNumber, f)
	if b := s.slots[i].pending; len(b.frames) >= batchFrames || len(b.bytes) >= batchBytes {
		s.send(i)
		// Other workers may still have pending batches with earlier frames.
		s.progress.advanceFirstUnsent(s.lowestUnsent())
	}
}

func (s *Spread) addToBatch(i int, number uint64, f *source.Frame) {
	slot := s.slots[i]
	if slot.pending == nil {
		slot.pending = s.emptyBatch()
	}
	b := slot.pending
	start := len(b.bytes)
	b.bytes = append(b.bytes, f.Data...)
	b.frames = append(b.frames, *f)
	b.frames[len(b.frames)-1].Data = b.bytes[start:len(b.bytes):len(b.bytes)]
	b.numbers = append(b.numbers, number)
}

// send queues the pending batch of worker i. It never blocks, because a queue can hold all batches.
func (s *Spread) send(i int) {
	slot := s.slots[i]
	if slot.pending == nil {
		return
	}
	s.progress.markSent(i, slot.pending.numbers)
	slot.queue <- slot.pending
	slot.pending = nil
}

// emptyBatch returns a free batch, blocking if all are in use. Before blocking it sends every pending batch, because
// other workers may be waiting for those frames.
func (s *Spread) emptyBatch() *batch {
	select {
	case b := <-s.freeBatches:
		return b
	default:
	}
	if s.batchesAllocated < cap(s.freeBatches) {
		s.batchesAllocated++
		// The extra 64 KiB are for the last frame, which may take the batch beyond batchBytes.
		return &batch{bytes: make([]byte, 0, batchBytes+1<<16)}
	}
	for i := range s.slots {
		s.send(i)
	}
	// The frame lastFrameNumber is the one being added, so it has not been sent yet.
	s.progress.advanceFirstUnsent(s.lastFrameNumber)
	return <-s.freeBatches
}

// lowestUnsent returns the lowest frame number that has not been sent to its worker yet.
func (s *Spread) lowestUnsent() uint64 {
	low := s.lastFrameNumber + 1
	for _, slot := range s.slots {
		if slot.pending != nil && len(slot.pending.numbers) > 0 {
			low = min(low, slot.pending.numbers[0])
		}
	}
	return low
}

// work is the goroutine of worker i.
func (s *Spread) work(i int) {
	slot := s.slots[i]
	for b := range slot.queue {
		s.acquireToken()
		for k := range b.frames {
			if n := b.numbers[k]; n > 0 {
				s.progress.begin(i, n)
				slot.worker.FrameAt(n, &b.frames[k])
			} else {
				slot.worker.Tick(b.frames[k].Time)
			}
		}
		s.progress.done(i, b.numbers)
		s.releaseToken()
		b.frames = b.frames[:0]
		b.numbers = b.numbers[:0]
		b.bytes = b.bytes[:0]
		s.freeBatches <- b
	}
}

// pickWorker chooses the worker of a frame by the addresses of its innermost packet. A new pair of addresses goes to
// the worker that has been assigned the fewest bytes. A frame without addresses goes to worker 0. A tunnel that
// fragments its frames (TZSP or CAPWAP) goes to one worker as a whole, because fragments hide the inner addresses.
func (s *Spread) pickWorker(f *source.Frame) int {
	if len(s.slots) == 1 {
		return 0
	}
	p := &s.layers[0]
	p.Decode(f.Time, f.Data, f.OrigLen, f.Link)
	for k := 1; k < len(s.layers) && !p.MayFragmentFrames() && p.DecodeInner(&s.layers[k]); k++ {
		p = &s.layers[k]
	}
	// A sender that uses segmentation offload may write an IP length of zero. Decode such a packet again with the
	// length of its frame. It then goes to its flow's worker, even if that worker will not parse it.
	p.UseFrameLength()
	i := 0
	if h, ok := hashAddressPair(p); ok {
		workerPlusOne := &s.workerByAddressPair[h]
		if *workerPlusOne == 0 {
			for k, slot := range s.slots {
				if slot.bytesAssigned < s.slots[i].bytesAssigned {
					i = k
				}
			}
			*workerPlusOne = uint8(i + 1)
		}
		i = int(*workerPlusOne) - 1
	}
	s.slots[i].bytesAssigned += uint64(len(f.Data))
	return i
}
