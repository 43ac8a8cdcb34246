package push

import (
	"bufio"
	"bytes"
	"compress/zlib"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
)

// These are the limits on one request body.
const (
	unpackedMax     = 128 << 20
	documentMax     = 1 << 20 // bytes of one JSON document or line
	bufferedBodyMax = 32 << 20
	zstdWindowMax   = 8 << 20
)

// errTooLarge is wrapped by errors that name the exceeded limit.
var errTooLarge = errors.New("too large")

// errDocumentTooLong is returned with the beginning of a line or document that exceeds documentMax. The rest has been
// skipped, so reading can continue.
var errDocumentTooLong = errors.New("longer than 1 MiB")

// body is a decompressed request body that enforces the size limits.
type body struct {
	*bufio.Reader
	src io.Reader
	// reservation accounts for the request's memory in a shared limiter.
	reservation *reservation
	size        int64
	contentHash maphash.Hash // hash of the decompressed bytes, by which a resent request is recognized
	// stickyErr is the first read error, which every later read returns too. net/http reports a truncated body only
	// once, and after that returns a clean EOF.
	stickyErr error
	closeSrc  func()
	docBuf    []byte
	pending   [][]byte // documents found inside an unclosed object, to be returned next; slices of docBuf
}

// openBody sets the request's body field to a reader that decodes its Content-Encoding.
func (re *request) openBody() error {
	b := &body{reservation: &re.reservation, closeSrc: func() {}}
	b.contentHash.SetSeed(digestSeed)
	raw := re.Body
	switch coding := strings.ToLower(re.Header.Get("Content-Encoding")); coding {
	case "", "identity":
		b.src = raw
	case "gzip", "x-gzip":
		r, err := gzip.NewReader(raw)
		if err != nil {
			return fmt.Errorf("%w: gzip: %w", errMalformed, err)
		}
		b.src = r
	case "deflate":
		r, err := zlib.NewReader(raw)
		if err != nil {
			return fmt.Errorf("%w: deflate: %w", errMalformed, err)
		}
		b.src = r
	case "zstd":
		if err := b.reservation.reserveMemory(zstdWindowMax); err != nil {
			return err
		}
		r, err := zstd.NewReader(raw, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(zstdWindowMax),
			zstd.WithDecoderLowmem(true))
		if err != nil {
			return fmt.Errorf("%w: zstd: %w", errMalformed, err)
		}
		b.src = r
		b.closeSrc = r.Close
	case "snappy": // block format, as Prometheus and Loki send it
		text, err := b.readSnappy(raw)
		if err != nil {
			return err
		}
		b.src = bytes.NewReader(text)
	default:
		return fmt.Errorf("%w: Content-Encoding %.20q is not known; use gzip or zstd", errMalformed, coding)
	}
	b.Reader = bufio.NewReaderSize(b, 64<<10)
	re.body = b
	return nil
}

func (b *body) close() { b.closeSrc() }

// Read implements io.Reader as the source of the embedded bufio.Reader. It hashes and counts the decompressed bytes.
// Other code must read through b.Reader, because this method bypasses the buffer.
func (b *body) Read(p []byte) (int, error) {
	if b.stickyErr != nil {
		return 0, b.stickyErr
	}
	n, err := b.src.Read(p)
	_, _ = b.contentHash.Write(p[:n]) // it never fails
	b.size += int64(n)
	switch {
	case b.size > unpackedMax:
		err = fmt.Errorf("%w: more than %d MiB when unpacked; send smaller batches", errTooLarge, unpackedMax>>20)
	case err != nil && !errors.Is(err, io.EOF):
		err = fmt.Errorf("%w: %w", errMalformed, err)
	}
	b.stickyErr = err
	return n, err
}

// skipBOM drops the byte order mark that Windows programs put before UTF-8.
func (b *body) skipBOM() {
	if head, _ := b.Peek(3); string(head) == "\xef\xbb\xbf" { // the next read returns any error again
		_, _ = b.Discard(3)
	}
}

// readAll reads the whole body into memory, for formats that cannot be streamed.
func (b *body) readAll() ([]byte, error) { return b.readAllFrom(b.Reader) }

// readAllFrom reads r into memory, reserving the memory as the buffer grows.
func (b *body) readAllFrom(r io.Reader) ([]byte, error) {
	var text []byte
	for {
		if len(text) == cap(text) {
			// Double the buffer, up to one byte beyond the limit, so that an oversized body can be detected.
			newCapacity := min(max(2*len(text), 16<<10), bufferedBodyMax+1)
			if err := b.reservation.reserveMemory(newCapacity - len(text)); err != nil {
				return nil, err
			}
			text = append(make([]byte, 0, newCapacity), text...)
		}
		n, err := r.Read(text[len(text):cap(text)])
		text = text[:len(text)+n]
		switch {
		case len(text) > bufferedBodyMax:
			return nil, fmt.Errorf("%w: more than %d MiB; send smaller batches", errTooLarge, bufferedBodyMax>>20)
		case errors.Is(err, io.EOF):
			return text, nil
		case err != nil:
			return nil, err
		}
	}
}

// readSnappy reads and decompresses a snappy block, which begins with its decoded length.
func (b *body) readSnappy(r io.Reader) ([]byte, error) {
	packed, err := b.readAllFrom(r)
	if err != nil {
		return nil, err
	}
	n, err := snappy.DecodedLen(packed)
	if err != nil {
		return nil, fmt.Errorf("%w: snappy: %w", errMalformed, err)
	}
	if n > bufferedBodyMax {
		return nil, fmt.Errorf("%w: more than %d MiB; send smaller batches", errTooLarge, bufferedBodyMax>>20)
	}
	if err := b.reservation.reserveMemory(n); err != nil {
		return nil, err
	}
	// DecodeStrict is used because Decode also accepts S2 repeats, which expand five bytes to megabytes.
	text, err := snappy.DecodeStrict(nil, packed)
	if err != nil {
		return nil, fmt.Errorf("%w: snappy: %w", errMalformed, err)
	}
	return text, nil
}

// readLine returns the next line without its terminator, or io.EOF after the last one. The line is valid until the next
// call.
func (b *body) readLine() ([]byte, error) {
	line, err := b.ReadSlice('\n')
	if errors.Is(err, bufio.ErrBufferFull) {
		b.docBuf = append(b.docBuf[:0], line...)
		for errors.Is(err, bufio.ErrBufferFull) {
			line, err = b.ReadSlice('\n')
			if len(b.docBuf) <= documentMax {
				b.docBuf = append(b.docBuf, line...)
			}
		}
		if len(b.docBuf) > documentMax && (err == nil || errors.Is(err, io.EOF)) {
			return b.docBuf[:documentMax], errDocumentTooLong
		}
		line = b.docBuf
	}
	if errors.Is(err, io.EOF) && len(line) > 0 {
		err = nil
	}
	return bytes.TrimRight(line, "\r\n"), err
}

// readValue returns the next JSON object, or the next line if that is not an object, or io.EOF after the last one. The
// result is valid until the next call. Objects may be in an array, one per line, or concatenated.
func (b *body) readValue() ([]byte, error) {
	if len(b.pending) > 0 {
		piece := b.pending[0]
		b.pending = b.pending[1:]
		return piece, nil
	}
	for {
		c, err := b.ReadByte()
		if err != nil {
			return nil, err
		}
		switch c {
		case ' ', '\t', '\r', '\n', ',', '[', ']':
			continue
		case '{':
			return b.readObject()
		}
		_ = b.UnreadByte() // cannot fail directly after ReadByte
		return b.readLine()
	}
}

// readObject reads the rest of an object whose opening brace has been read. An unclosed object ends where a line begins
// with a brace that cannot belong to it.
func (b *body) readObject() ([]byte, error) {
	b.docBuf = append(b.docBuf[:0], '{')
	depth := 1
	inString := false
	escaped := false
	tooLong := false
	lastNonSpace := byte('{')
	for depth > 0 {
		c, err := b.ReadByte()
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		// At the end of the input, the object stays unclosed. The JSON parser will report that.
		if err != nil {
			break
		}
		// The object also stays unclosed if the next line starts with a brace, which then begins the next object. Such
		// a brace belongs to this object only where a value may follow: after a colon, a comma or an opening bracket.
		if c == '\n' {
			valueMayFollow := !inString && (lastNonSpace == ':' || lastNonSpace == ',' || lastNonSpace == '[')
			if !valueMayFollow && b.atBrace() {
				break
			}
		}
		tooLong = len(b.docBuf) == documentMax
		if !tooLong {
			b.docBuf = append(b.docBuf, c)
		}
		if c > ' ' {
			lastNonSpace = c
		}
		switch {
		case escaped:
			escaped = false
		case inString:
			escaped = c == '\\'
			inString = c != '"'
		case c == '"':
			inString = true
		case c == '{':
			depth++
		case c == '}':
			depth--
		}
	}
	switch {
	case tooLong:
		return b.docBuf, errDocumentTooLong
	case depth > 0:
		return b.splitUnclosed(), nil
	}
	return b.docBuf, nil
}

func (b *body) atBrace() bool {
	next, _ := b.Peek(1) // the next read returns any error again
	return string(next) == "{"
}

// splitUnclosed splits an unclosed object before each line that begins with a brace. It returns the first piece and
// queues the others as separate documents.
func (b *body) splitUnclosed() []byte {
	rest := b.docBuf
	for at := bytes.Index(rest, []byte("\n{")); at >= 0; at = bytes.Index(rest, []byte("\n{")) {
		b.pending = append(b.pending, rest[:at])
		rest = rest[at+1:]
	}
	b.pending = append(b.pending, rest)
	first := b.pending[0]
	b.pending = b.pending[1:]
	return first
}
