package coding

import (
	"bytes"
	"errors"
	"io"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/zstd"
)

// Kind is a content coding.
type Kind uint8

// Content codings (RFC 9110 8.4.1, RFC 7932, RFC 8878).
const (
	Identity Kind = iota
	Gzip
	Deflate
	Brotli
	Zstd
	Other // recognised but not decoded: compress, lzma
)

// Parse parses one token of a Content-Encoding field. known is false for a token that is not a coding. If such a token
// contains "gzip" or "deflate", that coding is returned, as servers and clients do.
func Parse(word []byte) (k Kind, known bool) {
	w := bytes.ToLower(bytes.TrimSpace(word))
	switch string(w) {
	case "", "identity", "none":
		return Identity, true
	case "gzip", "x-gzip":
		return Gzip, true
	case "deflate", "x-deflate":
		return Deflate, true
	case "br":
		return Brotli, true
	case "zstd":
		return Zstd, true
	case "compress", "x-compress", "lzma", "exi", "pack200-gzip", "dcb", "dcz":
		return Other, true
	}
	switch {
	case bytes.Contains(w, []byte("gzip")):
		return Gzip, false
	case bytes.Contains(w, []byte("deflate")):
		return Deflate, false
	}
	return Identity, false
}

const (
	// Output that exceeds both BombBytes and RatioMax times the input is a decompression bomb. DEFLATE alone can reach
	// 1032 times its input.
	BombBytes = 1 << 20
	RatioMax  = 2048
	// OutputDefault is the default limit on the decoded size of a body.
	OutputDefault = 64 << 20

	maxHeaderBytes = 64 << 10 // size limit of a gzip header, and of the output that is withheld in Decoder.tentative
	// maxRawPrefixBytes is how much input is kept until the first output, in case the body is not encoded at all.
	maxRawPrefixBytes = 4096
	maxZstdInputBytes = 512 << 10
	readBufferBytes   = 8192
)

// Outcome is the state of decoding.
type Outcome uint8

// Outcomes.
const (
	Fine   Outcome = iota // no problem so far
	Plain                 // the input is not in this coding, and is passed through from the start
	Failed                // the data is corrupt after some output
	Bomb                  // the output exceeds the ratio or the size limit
	Enough                // the sink wants no more
)

// Decoder decodes one content coding.
//
// DEFLATE data may have a gzip header, a zlib header or none. Raw DEFLATE, without a header, has no signature. Its
// output is therefore withheld until enough input has been decoded without error.
type Decoder struct {
	kind                    Kind
	inputBytes, outputBytes uint64
	maxOutput               uint64
	pool                    *Pool
	outcome                 Outcome
	// ended is set once the encoded stream or the input has ended. Further input is ignored.
	ended       bool
	rawPrefix   []byte   // input received before the first output
	passthrough bool     // input is passed through unchanged
	wrapping    wrapping // how the DEFLATE data is wrapped
	tentative   []byte   // output withheld until the input proves to be raw DEFLATE
	buffered    []byte   // input that is not decoded yet: a partial gzip or zlib header, or the zstd stream
	inBody      bool     // the header has been consumed
	trailerLeft int      // bytes of a gzip trailer still to skip

	inflate           *Inflater
	brotli            *brotli.Reader
	brotliWindowBytes int // size of the brotli window; 0 until the first byte has arrived
	brotliInput       feeder
	sink              Sink // receives the output; set only during Write and Close
	emitFunc          Sink // the method value d.emit, stored so that it is allocated only once
}

// Pool is shared by the decoders of one worker. It holds spare inflaters. It also holds the credit, a shared allowance
// of bytes that limits the output of streams that expand unusually far.
type Pool struct {
	free  []*Inflater
	spent int64 // credit used
}

const maxSpareInflaters = 16

// These constants keep traffic that is crafted to expand from occupying a worker for long. A stream may always produce
// freeBytes plus freeRatio times its input; ordinary pages and data stay within that. Further output is charged to the
// pool's credit of creditBytes, and counts as a bomb once that is used up. Each byte of input restores creditRatio
// bytes of credit.
const (
	freeRatio   = 16
	freeBytes   = 4 << 10
	creditBytes = 64 << 20
	creditRatio = 8
)

// earn gives credit back for n bytes of input.
func (p *Pool) earn(n int) {
	if p != nil {
		p.spent = max(p.spent-int64(n)*creditRatio, 0)
	}
}

// spend charges n bytes of output to the credit, and reports whether any credit was left.
func (p *Pool) spend(n int) bool {
	if p == nil {
		return true
	}
	if p.spent > creditBytes {
		return false
	}
	p.spent += int64(n)
	return true
}

func (p *Pool) getInflater() *Inflater {
	if p != nil && len(p.free) > 0 {
		z := p.free[len(p.free)-1]
		p.free = p.free[:len(p.free)-1]
		z.Reset()
		return z
	}
	return &Inflater{}
}

// New returns a decoder. maxOutput limits the decoded size; 0 means OutputDefault. pool may be nil.
func New(kind Kind, maxOutput uint64, pool *Pool) *Decoder {
	if maxOutput == 0 {
		maxOutput = OutputDefault
	}
	d := &Decoder{kind: kind, maxOutput: maxOutput, pool: pool}
	switch kind {
	case Gzip, Deflate:
		d.inflate = pool.getInflater()
	case Brotli:
		d.brotli = brotli.NewReader(&d.brotliInput)
	}
	d.emitFunc = d.emit
	return d
}

// Release gives the decoder's memory back. The decoder is not used afterwards.
func (d *Decoder) Release(pool *Pool) {
	if d.inflate != nil && pool != nil && len(pool.free) < maxSpareInflaters {
		pool.free = append(pool.free, d.inflate)
	}
	d.inflate = nil
	d.brotli = nil
	d.buffered = nil
	d.rawPrefix = nil
}

// Approximate memory use of decoders, excluding the brotli window.
const (
	inflateOverheadBytes = 100 << 10
	brotliOverheadBytes  = 64 << 10
)

// Held returns the number of bytes that the decoder holds.
func (d *Decoder) Held() int {
	n := cap(d.buffered)
	if d.inflate != nil {
		n += inflateOverheadBytes
	}
	if d.brotli != nil {
		n += brotliOverheadBytes + d.brotliWindowBytes
	}
	return n
}

// brotliWindow reads the window's size from the first byte of a stream (RFC 7932 9.1).
func brotliWindow(b byte) int {
	// The size is encoded in up to three fields, from the lowest bit: one flag bit, and then two fields of three bits.
	if b&1 == 0 {
		return 1 << 16
	}
	if large := (b >> 1) & 7; large != 0 {
		return 1 << (17 + large)
	}
	if small := (b >> 4) & 7; small != 0 {
		return 1 << (8 + small)
	}
	return 1 << 17
}

// Produced returns the number of bytes decoded.
func (d *Decoder) Produced() uint64 { return d.outputBytes }

// emit passes output to the sink and enforces the limits. It reports whether decoding may continue.
func (d *Decoder) emit(b []byte) bool {
	allowance := freeBytes + freeRatio*d.inputBytes
	outBefore := d.outputBytes
	d.outputBytes += uint64(len(b))
	if d.outputBytes > allowance && !d.pool.spend(len(b)) {
		d.outcome = Bomb
		if outBefore < allowance { // still deliver the part of b that lies within the free allowance
			d.sink(b[:allowance-outBefore])
		}
		return false
	}
	exceedsRatio := d.outputBytes > BombBytes && d.outputBytes > RatioMax*d.inputBytes
	if d.outputBytes > d.maxOutput || exceedsRatio {
		d.outcome = Bomb
		return false
	}
	if !d.sink(b) {
		d.outcome = Enough
		return false
	}
	return true
}

// Write decodes the next bytes, and passes the output to sink. It returns Plain once, from the call that discovers that
// the input is not encoded. After an outcome other than Fine and Plain, it does nothing.
func (d *Decoder) Write(b []byte, sink Sink) Outcome {
	if d.outcome != Fine || d.ended {
		return d.outcome
	}
	d.inputBytes += uint64(len(b))
	d.pool.earn(len(b))
	d.sink = sink
	defer func() { d.sink = nil }()
	if d.passthrough {
		d.emit(b)
		return d.outcome
	}
	// Until there is output, keep the start of the input, so that it can be passed through if it proves not to be
	// encoded.
	var overflow []byte
	switch {
	case d.kind == Zstd: // the buffered input serves as the prefix
		overflow = b[min(len(b), maxZstdInputBytes-len(d.buffered)):]
	case d.outputBytes == 0:
		n := min(len(b), maxRawPrefixBytes-len(d.rawPrefix))
		d.rawPrefix = append(d.rawPrefix, b[:n]...)
		overflow = b[n:]
	}
	return d.updateOutcome(d.decode(b), overflow)
}

// updateOutcome derives the outcome from a decoding error. If decoding failed before any output, it passes the input
// through instead: first rawPrefix, and then overflow, the part of the latest input that did not fit into rawPrefix.
func (d *Decoder) updateOutcome(err error, overflow []byte) Outcome {
	if d.outcome != Fine { // emit has already set the outcome
		d.rawPrefix = nil
		return d.outcome
	}
	hasOutput := d.outputBytes > 0
	if err == nil {
		if hasOutput {
			d.rawPrefix = nil // the input is known to be encoded
		}
		return Fine
	}
	if hasOutput {
		d.outcome = Failed
		return Failed
	}
	// The input is not encoded. Switch to passing it through.
	prefix := d.rawPrefix
	d.passthrough = true
	d.ended = false
	d.rawPrefix = nil
	d.buffered = nil
	d.tentative = nil
	if d.emit(prefix) && len(overflow) > 0 {
		d.emit(overflow)
	}
	if d.outcome == Fine {
		return Plain
	}
	return d.outcome
}

func (d *Decoder) decode(b []byte) error {
	switch d.kind {
	case Gzip, Deflate:
		return d.decodeDeflate(b)
	case Brotli:
		return d.decodeBrotli(b)
	case Zstd:
		// zstd is not decoded incrementally. Its input is buffered until the limit is reached or the body ends.
		d.buffered = append(d.buffered, b[:min(len(b), maxZstdInputBytes-len(d.buffered))]...)
		if len(d.buffered) >= maxZstdInputBytes {
			return d.decodeZstd()
		}
	default:
		d.emit(b)
	}
	return nil
}

// Close ends the input.
func (d *Decoder) Close(sink Sink) Outcome {
	if d.outcome != Fine || d.ended || d.passthrough {
		return d.outcome
	}
	d.sink = sink
	defer func() {
		d.sink = nil
		d.ended = true
	}()
	var err error
	switch {
	case d.kind == Zstd:
		err = d.decodeZstd()
		if d.outputBytes > 0 { // an error after some output is ignored
			err = nil
		}
	case (d.kind == Gzip || d.kind == Deflate) && !d.inBody && len(d.buffered) > 0: // the input ended inside a header
		err = ErrFormat
	case d.tentative != nil:
		d.flushTentative()
	}
	return d.updateOutcome(err, nil)
}

// feeder supplies the brotli reader with the input received so far, and then returns errNeedInput.
type feeder struct{ b []byte }

var errNeedInput = errors.New("no more input yet")

func (f *feeder) Read(p []byte) (int, error) {
	if len(f.b) == 0 {
		return 0, errNeedInput
	}
	n := copy(p, f.b)
	f.b = f.b[n:]
	return n, nil
}

// decodeBrotli decodes b. It returns ErrFull if emit has stopped the decoding.
func (d *Decoder) decodeBrotli(b []byte) error {
	if d.brotliWindowBytes == 0 && len(b) > 0 {
		d.brotliWindowBytes = brotliWindow(b[0])
	}
	d.brotliInput.b = b
	var buf [readBufferBytes]byte
	for {
		n, err := d.brotli.Read(buf[:])
		if n > 0 && !d.emit(buf[:n]) {
			return ErrFull
		}
		switch {
		case errors.Is(err, errNeedInput):
			return nil
		case errors.Is(err, io.EOF):
			d.ended = true
			return nil
		case err != nil:
			return ErrFormat
		}
	}
}

// decodeZstd decodes the buffered input.
func (d *Decoder) decodeZstd() error {
	d.ended = true
	d.rawPrefix = d.buffered // passed through if it proves not to be zstd
	r, err := zstd.NewReader(bytes.NewReader(d.buffered), zstd.WithDecoderConcurrency(1),
		zstd.WithDecoderMaxMemory(16<<20), zstd.WithDecoderMaxWindow(8<<20))
	if err != nil {
		return ErrFormat
	}
	defer r.Close()
	d.buffered = nil
	var buf [readBufferBytes]byte
	for {
		n, err := r.Read(buf[:])
		if n > 0 && !d.emit(buf[:n]) {
			return ErrFull
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			if d.outputBytes > 0 { // the stream is truncated; keep the output so far
				return nil
			}
			return ErrFormat
		}
	}
}
