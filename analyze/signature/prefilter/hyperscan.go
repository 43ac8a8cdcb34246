//go:build hyperscan

package prefilter

/*
#cgo pkg-config: libhs
#include <stdlib.h>
#include <hs.h>

// bounds describes a pattern. from and to are the range in which it must lie. They count from the offset search.anchor,
// and a negative to means no upper bound.
typedef struct { unsigned int id, length; long long from, to; } bounds;

// search holds the input and the results of a scan. round numbers the scans. stamp holds for each pattern the round in
// which it last matched, so that it is reported only once per scan. out receives the IDs of the matching patterns, and
// found counts them.
//
// seen is the number of leading bytes that were scanned before. A match that ends within them is ignored.
typedef struct {
	const bounds *patterns;
	unsigned int *stamp, *out;
	unsigned int round, found;
	long long anchor, seen;
} search;

static int on_match(unsigned int id, unsigned long long start, unsigned long long end, unsigned int flags, void *context) {
	search *s = context;
	const bounds *p = &s->patterns[id];
	long long to = (long long)end, from = to - (long long)p->length;
	(void)start;
	(void)flags;
	if (s->stamp[id] == s->round || to <= s->seen)
		return 0;
	if (p->to >= 0 && (from - s->anchor < p->from || to - s->anchor > p->to))
		return 0;
	if (p->to < 0 && p->from > 0 && from - s->anchor < p->from)
		return 0;
	s->stamp[id] = s->round;
	s->out[s->found++] = p->id;
	return 0;
}

static int run(const hs_database_t *db, const char *data, unsigned int length, hs_scratch_t *scratch, search *s, long long anchor, long long seen) {
	s->round++;
	s->found = 0;
	s->anchor = anchor;
	s->seen = seen;
	return hs_scan(db, data, length, 0, scratch, on_match, s);
}
*/
import "C"

import (
	"runtime"
	"slices"
	"unsafe"
)

// Parted reports whether it pays to partition the patterns and build a smaller lookup table for each subset. This build
// uses Hyperscan, with which it does not pay: compiling a database takes about 20 ms, and search time hardly depends on
// the number of patterns.
const Parted = false

// accelerator is a Hyperscan (or Vectorscan) database of the patterns of a zone. A zone is a group of patterns that
// must all occur within the same number of leading bytes. The accelerator finds the same matches as the package's own
// lookup tables.
type accelerator struct {
	db       *C.hs_database_t
	patterns *C.bounds
	count    int
}

// workspace is the scratch memory for the accelerator scans of one goroutine.
type workspace struct {
	scratch  **C.hs_scratch_t // in C memory, because the library replaces it with a larger one
	searches map[*accelerator]*C.search
	padded   []byte
}

// overread is how many bytes Hyperscan may read past the end of a buffer, which is the size of the widest vector.
// Hyperscan 5.4.0 does so for some buffers, and crashes if the next page is not mapped.
const overread = 64

// readable returns data if it is safe to read overread bytes past its end, and otherwise a padded copy.
func (w *workspace) readable(data []byte) []byte {
	const smallestPage = 4096
	end := uintptr(unsafe.Pointer(unsafe.SliceData(data))) + uintptr(len(data))
	// The read is safe if the slice has enough spare capacity, or if the page has enough bytes left. end is unsigned,
	// so -end%smallestPage is the distance to the end of the page.
	if cap(data)-len(data) >= overread || -end%smallestPage >= overread {
		return data
	}
	w.padded = append(slices.Grow(w.padded[:0], len(data)+overread), data...)
	return w.padded
}

// acceleratedMin is the buffer size below which a call into C costs more than it saves.
const acceleratedMin = 64

// newAccelerator compiles a database. It returns nil if the library fails, and the tables are then used instead.
func newAccelerator(patterns []pattern) *accelerator {
	n := len(patterns)
	texts := make([]*C.char, n)
	lengths := make([]C.size_t, n)
	flags := make([]C.uint, n)
	ids := make([]C.uint, n)
	a := &accelerator{count: n, patterns: (*C.bounds)(C.calloc(C.size_t(n), C.size_t(unsafe.Sizeof(C.bounds{}))))}
	runtime.AddCleanup(a, func(p *C.bounds) { C.free(unsafe.Pointer(p)) }, a.patterns)
	bounds := unsafe.Slice(a.patterns, n)
	for i, p := range patterns {
		texts[i] = (*C.char)(C.CBytes([]byte(p.lower)))
		lengths[i], flags[i], ids[i] = C.size_t(len(p.lower)), C.HS_FLAG_CASELESS, C.uint(i)
		bounds[i] = C.bounds{
			id:     C.uint(p.id),
			length: C.uint(len(p.lower)),
			from:   C.longlong(p.from),
			to:     C.longlong(p.to),
		}
		if p.to == noBound {
			bounds[i].to = -1
		}
	}
	// The list of texts is in C memory, because C must not be passed Go memory that contains pointers.
	list := C.calloc(C.size_t(n), C.size_t(unsafe.Sizeof(texts[0])))
	copy(unsafe.Slice((**C.char)(list), n), texts)
	var problem *C.hs_compile_error_t
	code := C.hs_compile_lit_multi((**C.char)(list), &flags[0], &ids[0], &lengths[0], C.uint(n), C.HS_MODE_BLOCK, nil,
		&a.db, &problem)
	for _, t := range texts {
		C.free(unsafe.Pointer(t))
	}
	C.free(list)
	if code != C.HS_SUCCESS {
		C.hs_free_compile_error(problem)
		return nil
	}
	runtime.AddCleanup(a, func(db *C.hs_database_t) { C.hs_free_database(db) }, a.db)
	return a
}

// scan implements zone.scan: it adds the patterns that occur in data to h. The patterns' bounds count from the offset
// anchor. Matches that end within the first seen bytes are ignored, because those bytes were scanned before. scan
// returns false if the lookup tables must be used instead.
func (a *accelerator) scan(data []byte, anchor, seen int, h *Hits) bool {
	if len(data) < acceleratedMin {
		return false
	}
	// h.space is the calling goroutine's workspace. It is created on first use, as is its search state for this
	// accelerator.
	if h.space == nil {
		h.space = newWorkspace()
	}
	s := h.space.searches[a]
	if s == nil {
		if s = h.space.add(a); s == nil {
			return false
		}
	}
	data = h.space.readable(data)
	code := C.run(a.db, (*C.char)(unsafe.Pointer(unsafe.SliceData(data))), C.uint(len(data)), *h.space.scratch, s,
		C.longlong(anchor), C.longlong(seen))
	runtime.KeepAlive(a)
	if code != C.HS_SUCCESS {
		return false
	}
	for _, id := range unsafe.Slice(s.out, int(s.found)) {
		h.Add(uint32(id))
	}
	return true
}

func newWorkspace() *workspace {
	var none *C.hs_scratch_t
	w := &workspace{
		scratch:  (**C.hs_scratch_t)(C.calloc(1, C.size_t(unsafe.Sizeof(none)))),
		searches: map[*accelerator]*C.search{},
	}
	runtime.AddCleanup(w, func(cell **C.hs_scratch_t) {
		C.hs_free_scratch(*cell)
		C.free(unsafe.Pointer(cell))
	}, w.scratch)
	return w
}

// add allocates the state for scanning with a database. It returns nil if that fails.
func (w *workspace) add(a *accelerator) *C.search {
	if C.hs_alloc_scratch(a.db, w.scratch) != C.HS_SUCCESS {
		return nil
	}
	s := (*C.search)(C.calloc(1, C.size_t(unsafe.Sizeof(C.search{}))))
	s.patterns = a.patterns
	// Both arrays have one 4-byte unsigned int for each pattern.
	s.stamp = (*C.uint)(C.calloc(C.size_t(a.count), 4))
	s.out = (*C.uint)(C.calloc(C.size_t(a.count), 4))
	w.searches[a] = s
	runtime.AddCleanup(w, func(s *C.search) {
		C.free(unsafe.Pointer(s.stamp))
		C.free(unsafe.Pointer(s.out))
		C.free(unsafe.Pointer(s))
	}, s)
	return s
}
