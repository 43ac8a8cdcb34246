package file

import (
	"hash"

	"fengsui/capture/budget"
	"fengsui/capture/flow"
	"fengsui/capture/internal/bufferpool"
)

// State indicates whether a file is still open, complete or truncated.
type State uint8

// States.
const (
	Open      State = iota
	Closed          // all of it was seen
	Truncated       // bytes are missing
)

// File is a file seen in network traffic. Only its first bytes are kept for inspection. If Config.Store is set, the
// remaining bytes are buffered too, so that the store can save the whole file when a rule requests it.
type File struct {
	Name  []byte // as the protocol names it, without interpretation; empty when it has none; at most NameBytesMax
	Dir   flow.Direction
	Size  uint64 // bytes seen, gaps included
	State State
	Data  []byte // its first bytes, see Config.Keep
	// Start is the offset of this piece in the complete file (an HTTP byte range), or 0 for a complete file. Whole is
	// the size of the complete file as the protocol declares it, or 0 if it is not declared.
	Start, Whole uint64
	Store        bool // a rule requested storing it; see Config.Store

	cfg           *Config
	maxDataBytes  int
	expectedBytes int // expected length of Data, from the declared size
	account       *budget.Account
	charged       int    // bytes charged to account
	buffer        []byte // the memory of Data, if it is to be reused
	hashes        []hash.Hash
	largeHasher   *checkpointHasher // replaces hashes if there is a cache
	hashesAtEnd   bool              // Data is the whole file so far, and is hashed when the file ends
	sums          [][]byte
	tail          []byte // the bytes after Data, buffered for the store
	reservedBytes int    // taken from the store's memory budget
	hasGap        bool
	tailDropped   bool // tail exceeded a limit of the store
	logged        bool
	done          bool // Config.Finish, which passes the file to the store, has run

	cachedType    Type
	cachedTypeLen int // number of bytes from which cachedType was identified
}

// New returns an open file. cfg may be nil.
func New(cfg *Config, dir flow.Direction, name []byte) *File {
	f := &File{
		Dir:          dir,
		Name:         append([]byte(nil), name[:min(len(name), NameBytesMax)]...),
		maxDataBytes: KeepDefault,
		cfg:          cfg,
	}
	if cfg != nil {
		if cfg.Keep > 0 {
			f.maxDataBytes = cfg.Keep
		}
		f.hashesAtEnd = cfg.usesDigestCache()
		if !f.hashesAtEnd {
			f.startHashes()
		}
	}
	return f
}

// Charge makes the file charge its memory use to a, which may be nil, until Release. It returns f.
func (f *File) Charge(a *budget.Account) *File {
	f.account = a
	f.adjustCharge(cap(f.Name))
	return f
}

func (f *File) adjustCharge(n int) {
	f.charged += n
	f.account.Take(budget.Files, n)
}

// maxPreallocBytes limits the allocation in Expect, because a declared size may never arrive.
const maxPreallocBytes = 32 << 10

// Expect gives the declared size of the file, so that the buffer for its first bytes is allocated only once.
func (f *File) Expect(n int64) {
	if n > 0 && f.Data == nil {
		f.expectedBytes = int(min(n, int64(f.maxDataBytes)))
		f.growData(min(f.expectedBytes, maxPreallocBytes))
		f.adjustCharge(cap(f.Data))
	}
}

// growData moves Data to a buffer of a given capacity.
func (f *File) growData(capacity int) {
	// Parsers and detectors may keep parts of what a client sent, so only a server's files share memory.
	if f.cfg == nil || !f.cfg.ReuseMemory || f.Dir != flow.ToClient {
		f.Data = append(make([]byte, 0, capacity), f.Data...)
		return
	}
	old := f.buffer
	f.buffer = bufferpool.Get(capacity)
	f.Data = append(f.buffer[:0:capacity], f.Data...)
	bufferpool.Put(old)
}

// Recycle lets other files reuse the memory of an ended file, if Config.ReuseMemory is set. Data is then empty. Call it
// when nothing reads the file's transaction any more.
func (f *File) Recycle() {
	if f.buffer != nil && f.State != Open {
		bufferpool.Put(f.buffer)
		f.buffer = nil
		f.Data = nil
	}
}

// Write appends the next bytes of the file.
func (f *File) Write(b []byte) {
	if f.State != Open || len(b) == 0 {
		return
	}
	f.Size += uint64(len(b))
	if f.hashesAtEnd && len(f.Data)+len(b) > f.maxDataBytes {
		f.startHashes()
	}
	if f.largeHasher != nil {
		f.largeHasher.write(b)
	}
	for _, h := range f.hashes {
		h.Write(b) //nolint:errcheck // hash.Hash never fails
	}
	if f.hasGap {
		return
	}
	if free := f.maxDataBytes - len(f.Data); free > 0 {
		n, oldCap := min(free, len(b)), cap(f.Data)
		// Grow the slice explicitly, because append grows large slices by only a quarter, which would copy a file five
		// times.
		if need := len(f.Data) + n; need > oldCap {
			f.growData(f.nextCapacity(need))
		}
		f.Data = append(f.Data, b[:n]...)
		f.adjustCharge(cap(f.Data) - oldCap)
		b = b[n:]
	}
	if len(b) > 0 && f.cfg != nil && f.cfg.Store != nil {
		f.bufferTail(b)
	}
}

// nextCapacity returns the capacity that Data needs for need bytes. Below a declared size it grows faster, but not
// beyond that size.
func (f *File) nextCapacity(need int) int {
	if need <= f.expectedBytes {
		return min(max(need, 4*cap(f.Data)), f.expectedBytes)
	}
	return min(max(need, 2*cap(f.Data)), f.maxDataBytes)
}

// Wants returns how many of the n bytes at offset would be kept or hashed. A caller that buffers out-of-order data may
// discard the other bytes, and report them with Skip.
func (f *File) Wants(offset uint64, n int) int {
	switch {
	case f.State != Open || f.hasGap:
		return 0
	case len(f.hashes) > 0, f.hashesAtEnd, f.largeHasher != nil, f.cfg != nil && f.cfg.Store != nil:
		return n // the digests and the store need every byte
	case offset >= uint64(f.maxDataBytes):
		return 0
	}
	return min(n, f.maxDataBytes-int(offset))
}

// Skip counts the next n bytes without receiving them. It is for the bytes that Wants excludes.
func (f *File) Skip(n int) {
	if f.State == Open {
		f.Size += uint64(n)
	}
}

// bufferTail buffers the bytes after Data for the store, within the store's limits.
func (f *File) bufferTail(b []byte) {
	s := f.cfg.Store
	if f.tailDropped {
		return
	}
	if len(f.Data)+len(f.tail)+len(b) > s.cfg.FileBytesMax || !s.reserve(len(b)) {
		f.tailDropped = true
		f.dropTail()
		return
	}
	f.reservedBytes += len(b)
	oldCap := cap(f.tail)
	f.tail = append(f.tail, b...)
	f.adjustCharge(cap(f.tail) - oldCap)
}

// Gap records that n bytes are missing. After a gap, no further bytes are kept, and no digests are computed.
func (f *File) Gap(n int64) {
	if f.State != Open {
		return
	}
	f.Size += uint64(max(n, 0))
	f.hasGap = true
	f.stopHashes()
}

// Close ends the file after all its bytes, except for gaps, have been written.
func (f *File) Close() {
	if f.State != Open {
		return
	}
	f.State = Closed
	if f.hasGap {
		f.State = Truncated
	}
	f.finishDigests()
}

// Abort ends the file prematurely. Its digests cover the bytes received so far.
func (f *File) Abort() {
	if f.State == Open {
		f.State = Truncated
		f.finishDigests()
	}
}

// Sum returns a digest by name, nil when it was not computed or bytes in the middle are missing. The caller must not
// change it.
func (f *File) Sum(name string) []byte {
	if f.cfg == nil {
		return nil
	}
	for i, d := range f.cfg.Digests {
		if d.Name == name && i < len(f.sums) {
			return f.sums[i]
		}
	}
	return nil
}

// HasGaps reports whether bytes in the middle are missing.
func (f *File) HasGaps() bool { return f.hasGap }

// Cut reports whether Data lacks some of the bytes seen so far.
func (f *File) Cut() bool { return f.hasGap || f.Size > uint64(len(f.Data)) }

// TakeLog reports whether the file's event is still to be logged. It returns true only on the first call.
func (f *File) TakeLog() bool {
	alreadyLogged := f.logged
	f.logged = true
	return !alreadyLogged
}

// Release frees the bytes buffered for the store and returns the file's charge to its account. Call it when the file's
// transaction has ended.
func (f *File) Release() {
	f.dropTail()
	f.account.Give(budget.Files, f.charged)
	f.account = nil
	f.charged = 0
}

// dropTail frees the bytes buffered for the store.
func (f *File) dropTail() {
	f.adjustCharge(-cap(f.tail))
	if f.reservedBytes > 0 {
		f.cfg.Store.release(f.reservedBytes)
	}
	f.reservedBytes = 0
	f.tail = nil
}
