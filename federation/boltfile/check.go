// Package boltfile prevents a damaged bbolt file from crashing the program.
//
// bbolt trusts its file: a bad page causes a panic, and a page beyond the end of the file causes a memory fault. Check
// validates the pages with ordinary reads instead of mmap. DB wraps transactions so that damage that appears later is
// returned as an error.
//
// The package repairs nothing. bbolt has no checksums over its data, so a changed value in a well-formed page can be
// detected only by comparing Summary.Sum.
package boltfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"io"
	"os"
)

// ErrDamaged means that a file has been corrupted since bbolt wrote it.
var ErrDamaged = errors.New("the database file is damaged")

// These constants describe version 2 of bbolt's file format.
const (
	magic            = 0xED0CDAED
	headerBytes      = 16 // header size of a page, an element or a bucket
	metaBytes        = 64
	branchPage       = 0x01
	leafPage         = 0x02
	metaPage         = 0x04
	freelistPage     = 0x10
	nestedBucketFlag = 0x01
	noFreelist       = 1<<64 - 1

	formatVersion = 2
	minPageBytes  = 1 << 10
	maxPageBytes  = 1 << 24
)

const (
	// depthMax is the greatest depth of a tree, including its nested buckets, that is accepted.
	depthMax = 256
	// minZeroRunBytes is the length from which a run of zeros in an encrypted value counts as damage.
	minZeroRunBytes = 64
)

// These are the offsets of the fields in a page header. The page id is at offset 0.
const (
	pageKindOffset     = 8
	pageElementsOffset = 10 // the number of elements
	pageOverflowOffset = 12 // the number of overflow pages
)

// These are the offsets of the fields of a meta page, counted from the end of the page header. The magic number is at
// offset 0.
const (
	metaVersionOffset   = 4
	metaPageBytesOffset = 8
	metaRootOffset      = 16
	metaFreelistOffset  = 32
	metaPageCountOffset = 40
	metaTxOffset        = 48
	metaChecksumOffset  = 56 // the checksum covers all fields before it
)

// Options controls the extent of a check.
type Options struct {
	BytesMax int64 // the check stops, without an error, after reading this many page bytes; 0 = no limit
	Sealed   bool  // values are encrypted, so a run of zeros in a value is damage
}

// Summary describes a file that has passed the check.
type Summary struct {
	Tx      uint64 // number of the last transaction
	Sum     uint32 // CRC-32 of the pages that were read
	OneMeta bool   // only one meta page is valid, so the last transaction may be lost

	pageBytes int64
}

// meta holds the fields of a meta page: the page size, the page ids of the root bucket and the freelist, the number of
// pages in use, and the transaction number.
type meta struct{ pageBytes, root, freelist, pageCount, tx uint64 }

func damagedErrorf(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, args...))
}

// Check validates a bbolt file, which must not be written concurrently. Any error other than ErrDamaged comes from the
// operating system.
func Check(path string, opt Options) (Summary, error) {
	f, err := os.Open(path)
	if err != nil {
		return Summary{}, err
	}
	defer func() { _ = f.Close() }() // read-only file
	info, err := f.Stat()
	if err != nil {
		return Summary{}, err
	}
	return check(f, info.Size(), opt)
}

func check(f io.ReaderAt, size int64, opt Options) (Summary, error) {
	m, validMetas, err := newestMeta(f)
	switch {
	case err != nil:
		return Summary{}, err
	case validMetas == 0:
		return Summary{}, damagedErrorf("it has no meta page")
	case m.pageCount > uint64(size)/m.pageBytes:
		return Summary{}, damagedErrorf("it has %d of its %d pages", uint64(size)/m.pageBytes, m.pageCount)
	}
	w := &walker{file: f, meta: m, opt: opt, seen: make([]bool, m.pageCount)}
	if err = w.checkFreelist(); err == nil {
		err = w.checkTree(m.root, 0)
	}
	return Summary{Tx: m.tx, Sum: w.sum, OneMeta: validMetas == 1, pageBytes: int64(m.pageBytes)}, err
}

// newestMeta returns the meta page that bbolt would use, and how many of the two are valid.
func newestMeta(f io.ReaderAt) (m meta, validCount int, err error) {
	m, firstValid, err := readMeta(f, 0)
	if err != nil {
		return m, 0, err
	}
	if firstValid {
		validCount++
	}
	// The second meta page is one page into the file. If the first meta page is valid, it gives the page size.
	// Otherwise every power of two is tried.
	for at := uint64(minPageBytes); at <= maxPageBytes; at *= 2 {
		if firstValid && at != m.pageBytes {
			continue
		}
		second, secondValid, err := readMeta(f, int64(at))
		if err != nil {
			return m, 0, err
		}
		if secondValid {
			if !firstValid || second.tx > m.tx {
				m = second
			}
			return m, validCount + 1, nil
		}
	}
	return m, validCount, nil
}

// readMeta reads the meta page at a file offset. ok is false unless its magic number, version, checksum and page size
// are valid.
func readMeta(f io.ReaderAt, at int64) (m meta, ok bool, err error) {
	b := make([]byte, metaBytes)
	if _, err := f.ReadAt(b, at+headerBytes); errors.Is(err, io.EOF) {
		return m, false, nil
	} else if err != nil {
		return m, false, err
	}
	h := fnv.New64a()
	_, _ = h.Write(b[:metaChecksumOffset]) // never fails
	m = meta{
		pageBytes: u32(b[metaPageBytesOffset:]),
		root:      u64(b[metaRootOffset:]),
		freelist:  u64(b[metaFreelistOffset:]),
		pageCount: u64(b[metaPageCountOffset:]),
		tx:        u64(b[metaTxOffset:]),
	}
	knownFormat := u32(b) == magic && u32(b[metaVersionOffset:]) == formatVersion
	checksumMatches := u64(b[metaChecksumOffset:]) == h.Sum64()
	return m, knownFormat && checksumMatches && m.pageBytes >= minPageBytes, nil
}

// ParseMetaPage parses meta page 0 or 1 of a file. It returns the page's transaction number, and a reconstruction of
// the page as bbolt wrote it, because the checksum covers neither the header nor the padding. ok is false if the
// checksum does not match.
func ParseMetaPage(page []byte, id int) (tx uint64, original []byte, ok bool) {
	m, ok, err := readMeta(bytes.NewReader(page), 0)
	if err != nil || !ok {
		return 0, nil, false
	}
	original = make([]byte, len(page))
	binary.NativeEndian.PutUint64(original, uint64(id))
	binary.NativeEndian.PutUint16(original[pageKindOffset:], metaPage)
	copy(original[headerBytes:], page[headerBytes:headerBytes+metaBytes])
	return m.tx, original, true
}

func u16(b []byte) uint64 { return uint64(binary.NativeEndian.Uint16(b)) }
func u32(b []byte) uint64 { return uint64(binary.NativeEndian.Uint32(b)) }
func u64(b []byte) uint64 { return binary.NativeEndian.Uint64(b) }

// walker checks the pages that are reachable from a meta page.
type walker struct {
	file      io.ReaderAt
	meta      meta
	opt       Options
	seen      []bool // by page id: already found in the freelist or in a tree
	bytesRead int64
	sum       uint32
}

func (w *walker) markSeen(id uint64) error {
	// Pages 0 and 1 are the meta pages.
	if id < 2 || id >= w.meta.pageCount || w.seen[id] {
		return damagedErrorf("page %d does not exist or is used twice", id)
	}
	w.seen[id] = true
	return nil
}

// readPage reads a page together with its overflow pages.
func (w *walker) readPage(id uint64) ([]byte, error) {
	if err := w.markSeen(id); err != nil {
		return nil, err
	}
	b := make([]byte, w.meta.pageBytes)
	at := int64(id * w.meta.pageBytes)
	if _, err := w.file.ReadAt(b, at); err != nil {
		return nil, err
	}
	if u64(b) != id {
		return nil, damagedErrorf("page %d calls itself %d", id, u64(b))
	}
	if overflow := u32(b[pageOverflowOffset:]); overflow > 0 {
		for i := range overflow {
			if err := w.markSeen(id + 1 + i); err != nil {
				return nil, err
			}
		}
		b = make([]byte, (1+overflow)*w.meta.pageBytes)
		if _, err := w.file.ReadAt(b, at); err != nil {
			return nil, err
		}
	}
	w.bytesRead += int64(len(b))
	w.sum = crc32.Update(w.sum, crc32.IEEETable, b)
	return b, nil
}

func (w *walker) checkFreelist() error {
	if w.meta.freelist == noFreelist {
		return nil
	}
	b, err := w.readPage(w.meta.freelist)
	if err != nil {
		return err
	}
	const idBytes = 8
	count, ids := u16(b[pageElementsOffset:]), b[headerBytes:]
	// A count that does not fit in the header is stored before the first id.
	if count == 0xFFFF {
		count = u64(ids)
		ids = ids[idBytes:]
	}
	if u16(b[pageKindOffset:]) != freelistPage || count > uint64(len(ids)/idBytes) {
		return damagedErrorf("page %d is no list of free pages", w.meta.freelist)
	}
	for i := range count {
		if err := w.markSeen(u64(ids[idBytes*i:])); err != nil {
			return err
		}
	}
	return nil
}

func (w *walker) checkTree(id uint64, depth int) error {
	if w.opt.BytesMax > 0 && w.bytesRead >= w.opt.BytesMax {
		return nil
	}
	b, err := w.readPage(id)
	if err != nil {
		return err
	}
	return w.checkNode(id, b, depth)
}

// checkNode validates a branch or leaf node stored in page id, and all its descendants.
func (w *walker) checkNode(id uint64, b []byte, depth int) error {
	if len(b) < headerBytes || depth > depthMax {
		return damagedErrorf("page %d holds no tree", id)
	}
	kind, count := u16(b[pageKindOffset:]), u16(b[pageElementsOffset:])
	isLeaf := kind == leafPage
	isNonEmptyBranch := kind == branchPage && count > 0
	isTreeNode := isLeaf || isNonEmptyBranch
	headersFit := headerBytes*(count+1) <= uint64(len(b)) // the page header, and one header per element
	if !isTreeNode || !headersFit {
		return damagedErrorf("page %d is neither branch nor leaf", id)
	}
	var prevKey []byte
	for i := range count {
		// A branch element holds the key's offset, the key's length and the child's page id. A leaf element holds
		// flags, the key's offset, the key's length and the value's length. The offset is relative to the element.
		element := b[headerBytes*(i+1):]
		keyOffset := u32(element)
		keyBytes := u32(element[4:])
		valueBytes := uint64(0)
		if isLeaf {
			keyOffset = u32(element[4:])
			keyBytes = u32(element[8:])
			valueBytes = u32(element[12:])
		}
		// The key and the value must lie within the node, and the keys must be strictly ascending.
		if keyOffset+keyBytes+valueBytes > uint64(len(element)) ||
			bytes.Compare(prevKey, element[keyOffset:keyOffset+keyBytes]) >= 0 {
			return damagedErrorf("key %d of page %d is out of place", i, id)
		}
		prevKey = element[keyOffset : keyOffset+keyBytes]
		var err error
		value := element[keyOffset+keyBytes:][:valueBytes]
		// The value of a nested bucket begins with a header, whose first field is the id of the bucket's root page.
		isNestedBucket := isLeaf && u32(element)&nestedBucketFlag != 0
		switch {
		case kind == branchPage:
			childPage := u64(element[8:])
			err = w.checkTree(childPage, depth+1)
		case !isNestedBucket:
			var zeros [minZeroRunBytes]byte
			if w.opt.Sealed && bytes.Contains(value, zeros[:]) {
				err = damagedErrorf("value %d of page %d is zeroed", i, id)
			}
		case len(value) < headerBytes:
			err = damagedErrorf("bucket %d of page %d is cut", i, id)
		case u64(value) == 0: // root page 0 means that the bucket is stored inline, after its header
			err = w.checkNode(id, value[headerBytes:], depth+1)
		default:
			err = w.checkTree(u64(value), depth+1)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
