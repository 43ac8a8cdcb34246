package logfile

import (
	"errors"
	"io"
	"math/bits"
	"slices"
)

// Deflate64 is Deflate (RFC 1951) with a window of 64 KiB, two more distance codes, and 16 extra bits for the last
// length code.
const (
	deflate64Window = 64 << 10
	maxCodeBits     = 15
	endOfBlock      = 256
	lastLengthCode  = 285
)

var errDeflate64 = errors.New("invalid Deflate64 data")

// codeLengthOrder is the order in which a block lists the lengths of the code for code lengths.
var codeLengthOrder = [...]uint8{16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15}

// huffmanTable maps the next bits of the input to a symbol times 16, plus the length of its code. It has 0 for bits
// that begin no code.
type huffmanTable []uint16

// build fills the table from the lengths of the symbols' codes. It returns false if no such code exists.
func (t *huffmanTable) build(lengths []uint8) bool {
	var counts, nextCode [maxCodeBits + 1]int
	for _, length := range lengths {
		counts[length]++
	}
	code := 0
	for length := 1; length <= maxCodeBits; length++ {
		nextCode[length] = code
		code += counts[length]
		if code > 1<<length {
			return false
		}
		code <<= 1
	}
	size := 1 << slices.Max(lengths)
	table := slices.Grow((*t)[:0], size)[:size]
	clear(table)
	for symbol, length := range lengths {
		if length == 0 {
			continue
		}
		// The input has the highest bit of a code first.
		first := int(bits.Reverse16(uint16(nextCode[length])) >> (16 - length))
		nextCode[length]++
		for i := first; i < size; i += 1 << length {
			table[i] = uint16(symbol)<<4 | uint16(length)
		}
	}
	*t = table
	return true
}

// deflate64Reader decompresses a stream. It may read a few bytes beyond the stream's end.
type deflate64Reader struct {
	in       io.ByteReader
	inErr    error
	bits     uint64
	bitCount int

	isInBlock, isLastBlock bool
	storedBytes            int // what is left of a block that is not compressed
	literals, distances    huffmanTable

	out      []byte // the window, followed by the bytes that Read has not yet returned
	returned int
	err      error
}

// Read implements io.Reader.
func (d *deflate64Reader) Read(p []byte) (int, error) {
	if d.returned == len(d.out) {
		d.out = append(d.out[:0], d.out[max(0, len(d.out)-deflate64Window):]...)
		d.returned = len(d.out)
		for d.err == nil && len(d.out) < 3*deflate64Window {
			d.decodeNext()
		}
	}
	if d.returned == len(d.out) {
		return 0, d.err
	}
	n := copy(p, d.out[d.returned:])
	d.returned += n
	return n, nil
}

func (d *deflate64Reader) fail(err error) {
	if d.err == nil {
		d.err = err
	}
}

// peekBits returns at least the next 16 bits, with zeros after the end of the input.
func (d *deflate64Reader) peekBits() int {
	for d.bitCount < 16 && d.inErr == nil {
		var b byte
		b, d.inErr = d.in.ReadByte()
		if d.inErr == nil {
			d.bits |= uint64(b) << d.bitCount
			d.bitCount += 8
		}
	}
	return int(d.bits)
}

func (d *deflate64Reader) readBits(n int) int {
	value := d.peekBits() & (1<<n - 1)
	if n > d.bitCount {
		if !errors.Is(d.inErr, io.EOF) {
			d.fail(d.inErr)
		}
		d.fail(io.ErrUnexpectedEOF)
		return 0
	}
	d.bits >>= n
	d.bitCount -= n
	return value
}

func (d *deflate64Reader) readSymbol(t huffmanTable) int {
	entry := t[d.peekBits()&(len(t)-1)]
	if entry == 0 {
		d.fail(errDeflate64)
	}
	d.readBits(int(entry & 15))
	return int(entry >> 4)
}

// decodeNext decodes a block's header, a byte or a repetition.
func (d *deflate64Reader) decodeNext() {
	switch {
	case d.storedBytes > 0:
		d.storedBytes--
		d.appendByte(d.readBits(8))
	case d.isInBlock:
		switch symbol := d.readSymbol(d.literals); {
		case symbol < endOfBlock:
			d.appendByte(symbol)
		case symbol == endOfBlock:
			d.isInBlock = false
		default:
			d.appendRepetition(symbol)
		}
	case d.isLastBlock:
		d.fail(io.EOF)
	default:
		d.readBlockHeader()
	}
}

func (d *deflate64Reader) appendByte(b int) {
	if d.err == nil {
		d.out = append(d.out, byte(b))
	}
}

func (d *deflate64Reader) appendRepetition(symbol int) {
	const minLength = 3
	length := minLength
	switch code := symbol - endOfBlock - 1; {
	case symbol > lastLengthCode:
		d.fail(errDeflate64)
	case symbol == lastLengthCode:
		length += d.readBits(16)
	case code < 4:
		length += code
	default:
		extraBits := code/4 - 1
		length += (4+code%4)<<extraBits + d.readBits(extraBits)
	}
	code := d.readSymbol(d.distances)
	distance := 1 + code
	if code >= 2 {
		extraBits := code/2 - 1
		distance = 1 + (2+code%2)<<extraBits + d.readBits(extraBits)
	}
	if distance > len(d.out) {
		d.fail(errDeflate64)
	}
	// A repetition may be longer than its distance. It then repeats its own output.
	for from := len(d.out) - distance; length > 0 && d.err == nil; {
		n := min(length, len(d.out)-from)
		d.out = append(d.out, d.out[from:from+n]...)
		length -= n
	}
}

func (d *deflate64Reader) readBlockHeader() {
	const stored, fixedCodes, dynamicCodes = 0, 1, 2
	d.isLastBlock = d.readBits(1) == 1
	switch d.readBits(2) {
	case stored:
		d.readBits(d.bitCount % 8)
		d.storedBytes = d.readBits(16)
		if d.readBits(16) != d.storedBytes^0xffff {
			d.fail(errDeflate64)
		}
	case fixedCodes:
		repeat := func(length uint8, count int) []uint8 { return slices.Repeat([]uint8{length}, count) }
		d.beginBlock(slices.Concat(repeat(8, 144), repeat(9, 112), repeat(7, 24), repeat(8, 8)), repeat(5, 32))
	case dynamicCodes:
		d.readDynamicCodes()
	default:
		d.fail(errDeflate64)
	}
}

func (d *deflate64Reader) beginBlock(literalLengths, distanceLengths []uint8) {
	d.isInBlock = true
	if !d.literals.build(literalLengths) || !d.distances.build(distanceLengths) {
		d.fail(errDeflate64)
	}
}

func (d *deflate64Reader) readDynamicCodes() {
	literalCount := 257 + d.readBits(5)
	total := literalCount + 1 + d.readBits(5)
	var codeLengths [len(codeLengthOrder)]uint8
	for _, symbol := range codeLengthOrder[:4+d.readBits(4)] {
		codeLengths[symbol] = uint8(d.readBits(3))
	}
	var lengthCode huffmanTable
	if !lengthCode.build(codeLengths[:]) {
		d.fail(errDeflate64)
	}
	const repeatLast, fewZeros, manyZeros = 16, 17, 18
	lengths := make([]uint8, 0, total)
	for len(lengths) < total && d.err == nil {
		length, count := uint8(0), 1
		switch symbol := d.readSymbol(lengthCode); {
		case symbol == manyZeros:
			count = 11 + d.readBits(7)
		case symbol == fewZeros:
			count = 3 + d.readBits(3)
		case symbol != repeatLast:
			length = uint8(symbol)
		case len(lengths) > 0:
			length, count = lengths[len(lengths)-1], 3+d.readBits(2)
		default:
			d.fail(errDeflate64)
		}
		for range count {
			lengths = append(lengths, length)
		}
	}
	if len(lengths) != total {
		d.fail(errDeflate64)
		return
	}
	d.beginBlock(lengths[:literalCount], lengths[literalCount:])
}
