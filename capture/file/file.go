package file

import (
	"hash"

	"fengsui/capture/budget"
	"fengsui/capture/flow"
)

// State says how far a file is.
type State uint8

// States.
const (
	Open      State = iota
	Closed          // all of it was seen
	Truncated       // bytes are missing
)

// File is one file.
type File struct {
	Name  []byte // as the protocol names it, without interpretation; empty when it has none; at most NameBytesMax
	Dir   flow.Direction
	Size  uint64 // bytes seen, gaps included
	State State
	Data  []byte // its first bytes, see Config.Keep
	// Start is where this piece begins in the whole (a byte range of HTTP), 0 for whole files; Whole is the size of the
	// whole as the protocol declares it, 0 when it does not say.
	Start, Whole uint64
	Store        bool // a rule asked for it to be kept; see Config.Store

	cfg           *Config
	keep          int
	expectedBytes int // bytes of Data that are said to come
	account       *budget.Account
	charged       int // bytes of the account
	hashes        []hash.Hash
	sums          [][]byte
	tail          []byte // what follows Data, held for the store
	reservedBytes int    // of the store's budget
	gap           bool
	tailDropped   bool // some bytes were not held
	logged        bool
	done          bool // handed over by Finish

	cachedType    Type
	cachedTypeLen int // bytes that kind was told from
}

// New begins a file. cfg may be nil.
func New(cfg *Config, dir flow.Direction, name []byte) *File {
	f := &File{Dir: dir, Name: append([]byte(nil), name[:min(len(name), NameBytesMax)]...), keep: KeepDefault, cfg: cfg}
	if cfg != nil {
		if cfg.Keep > 0 {
			f.keep = cfg.Keep
		}
		for _, d := range cfg.Digests {
			f.hashes = append(f.hashes, d.New())
		}
	}
	return f
}

// Charge has the file note what it keeps in an account, which may be nil, until Release. It returns the file.
func (f *File) Charge(a *budget.Account) *File {
	f.account = a
	f.adjustCharge(cap(f.Name))
	return f
}

func (f *File) adjustCharge(n int) {
	f.charged += n
	f.account.Take(budget.Files, n)
}

// maxPreallocBytes bounds what Expect sets aside: a size that is declared need not come.
const maxPreallocBytes = 32 << 10

// Expect tells how many bytes are said to come, so that room for the first of them is made once.
func (f *File) Expect(n int64) {
	if n > 0 && f.Data == nil {
		f.expectedBytes = int(min(n, int64(f.keep)))
		f.Data = make([]byte, 0, min(f.expectedBytes, maxPreallocBytes))
		f.adjustCharge(cap(f.Data))
	}
}

// Write takes the next bytes.
func (f *File) Write(b []byte) {
	if f.State != Open || len(b) == 0 {
		return
	}
	f.Size += uint64(len(b))
	for _, h := range f.hashes {
		h.Write(b) //nolint:errcheck // hash.Hash never fails
	}
	if f.gap {
		return
	}
	if free := f.keep - len(f.Data); free > 0 {
		n, oldCap := min(free, len(b)), cap(f.Data)
		if need := len(f.Data) + n; need > oldCap { // append grows large slices by a quarter, which copies a file five times
			f.Data = append(make([]byte, 0, f.nextCapacity(need)), f.Data...)
		}
		f.Data = append(f.Data, b[:n]...)
		f.adjustCharge(cap(f.Data) - oldCap)
		b = b[n:]
	}
	if len(b) > 0 && f.cfg != nil && f.cfg.Store != nil {
		f.bufferTail(b)
	}
}

// nextCapacity is the capacity that Data gets to hold need bytes. Towards a declared size it grows faster, and not beyond it.
func (f *File) nextCapacity(need int) int {
	if need <= f.expectedBytes {
		return min(max(need, 4*cap(f.Data)), f.expectedBytes)
	}
	return min(max(need, 2*cap(f.Data)), f.keep)
}

// Wants tells how many of n bytes at an offset would be kept or go into a digest. Who holds bytes until their turn has come may let go of the others, and
// say that they have come by Pass.
func (f *File) Wants(offset uint64, n int) int {
	switch {
	case f.State != Open || f.gap:
		return 0
	case len(f.hashes) > 0 || f.cfg != nil && f.cfg.Store != nil:
		return n
	case offset >= uint64(f.keep):
		return 0
	}
	return min(n, f.keep-int(offset))
}

// Pass counts the next n bytes, which nobody wants.
func (f *File) Pass(n int) {
	if f.State == Open {
		f.Size += uint64(n)
	}
}

// bufferTail keeps bytes behind Data for the store, as far as its limits allow.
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

// Gap tells that n bytes are missing.
func (f *File) Gap(n int64) {
	if f.State != Open {
		return
	}
	f.Size += uint64(max(n, 0))
	f.gap, f.hashes = true, nil
}

// Close ends the file: all of it was written, but for gaps.
func (f *File) Close() {
	if f.State != Open {
		return
	}
	f.State = Closed
	if f.gap {
		f.State = Truncated
	}
	f.finishDigests()
}

// Abort ends the file before its end. Its digests are those of what has come.
func (f *File) Abort() {
	if f.State == Open {
		f.State = Truncated
		f.finishDigests()
	}
}

func (f *File) finishDigests() {
	for _, h := range f.hashes {
		f.sums = append(f.sums, h.Sum(nil))
	}
	f.hashes = nil
}

// Sum returns a digest by name, nil when it was not computed or bytes in the middle are missing.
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

// Gaps tells whether bytes in the middle are missing.
func (f *File) Gaps() bool { return f.gap }

// Cut tells whether Data is not the whole file as far as it was seen.
func (f *File) Cut() bool { return f.gap || f.Size > uint64(len(f.Data)) }

// TakeLog tells, once, that the file's event is due.
func (f *File) TakeLog() bool {
	was := f.logged
	f.logged = true
	return !was
}

// Release gives up what is held for the store and leaves the account: the file's transaction is over.
func (f *File) Release() {
	f.dropTail()
	f.account.Give(budget.Files, f.charged)
	f.account, f.charged = nil, 0
}

// dropTail gives up what is held for the store.
func (f *File) dropTail() {
	f.adjustCharge(-cap(f.tail))
	if f.reservedBytes > 0 {
		f.cfg.Store.release(f.reservedBytes)
	}
	f.reservedBytes, f.tail = 0, nil
}
