package coding

import "bytes"

// wrapping is the container around DEFLATE data.
type wrapping uint8

const (
	wrappingUnknown wrapping = iota
	wrappingGzip
	wrappingZlib
	wrappingRaw
)

// Fields of a gzip member's header (RFC 1952 2.3).
const (
	gzipID1              = 0x1f
	gzipID2              = 0x8b
	methodDeflate        = 8 // zlib uses the same number
	gzipFixedHeaderBytes = 10

	gzipFlagHeaderCRC = 2
	gzipFlagExtra     = 4
	gzipFlagName      = 8
	gzipFlagComment   = 16
)

// isZlibHeader reports whether two bytes are a zlib header (RFC 1950) that can be decoded. Such a header has the method
// DEFLATE, a window of at most 32 KiB, a valid check value, and no preset dictionary.
func isZlibHeader(methodAndWindow, flags byte) bool {
	const maxWindowCode, presetDictionary, checkDivisor = 7, 0x20, 31
	if methodAndWindow&0xf != methodDeflate || methodAndWindow>>4 > maxWindowCode {
		return false
	}
	header := int(methodAndWindow)<<8 | int(flags)
	return header%checkDivisor == 0 && flags&presetDictionary == 0
}

// decodeDeflate decodes gzip, zlib or raw DEFLATE. It detects the format from the first bytes instead of trusting the
// Content-Encoding header, because servers mix up the names and clients detect the format too.
func (d *Decoder) decodeDeflate(b []byte) error {
	if d.wrapping == wrappingUnknown {
		d.buffered = append(d.buffered, b...)
		// Wait until there are enough bytes to detect the format.
		if len(d.buffered) < 3 {
			return nil
		}
		b = d.buffered
		d.buffered = nil
		switch {
		case b[0] == gzipID1 && b[1] == gzipID2:
			d.wrapping = wrappingGzip
		case isZlibHeader(b[0], b[1]):
			d.wrapping = wrappingZlib
			d.inBody = true
			b = b[2:]
		default:
			d.wrapping = wrappingRaw
			d.inBody = true
			// Raw DEFLATE has no signature, so withhold its output until enough input has decoded without error. While
			// d.tentative is not nil, the output is collected there.
			d.tentative = []byte{}
		}
	}
	if d.wrapping == wrappingGzip {
		return d.decodeGzip(b)
	}
	// d.emitFunc passes output on, up to the decoder's output limit.
	sink := d.emitFunc
	if d.tentative != nil {
		sink = func(p []byte) bool { d.tentative = append(d.tentative, p...); return true }
	}
	rest, err := d.inflate.Write(b, sink)
	if err != nil {
		return err
	}
	if d.inflate.Done() {
		if d.tentative != nil && len(rest) > 0 {
			return ErrFormat // data follows the end of the stream, so this is a text that only begins like DEFLATE
		}
		d.ended = true
	}
	// Accept the input as raw DEFLATE once the stream has ended, or enough input or output has passed without error.
	// maxHeaderBytes, the limit for a gzip header, also bounds the withheld output.
	isConfirmed := d.ended || d.inputBytes >= maxRawPrefixBytes || len(d.tentative) > maxHeaderBytes
	if d.tentative != nil && isConfirmed {
		d.flushTentative()
	}
	return nil
}

// flushTentative emits the output that was withheld.
func (d *Decoder) flushTentative() {
	b := d.tentative
	d.tentative = nil
	if len(b) > 0 {
		d.emit(b)
	}
}

// decodeGzip decodes consecutive gzip members (RFC 1952). Data after the last one is skipped. Each member has a header,
// a DEFLATE body and a trailer. d.inBody and d.trailerLeft keep the position within a member between calls.
func (d *Decoder) decodeGzip(b []byte) error {
	for len(b) > 0 {
		if d.trailerLeft > 0 {
			n := min(d.trailerLeft, len(b))
			d.trailerLeft -= n
			b = b[n:]
			continue
		}
		if !d.inBody {
			d.buffered = append(d.buffered, b...)
			n, ok := gzipHeaderLen(d.buffered)
			switch {
			case !ok && d.outputBytes > 0: // an earlier member has produced output, so this is trailing data
				d.ended = true
				return nil
			case !ok, n == 0 && len(d.buffered) > maxHeaderBytes: // not a header, or one that is too long
				return ErrFormat
			case n == 0: // the header is incomplete, so wait for more input
				return nil
			}
			b = d.buffered[n:]
			d.buffered = nil
			d.inBody = true
			d.inflate.Reset()
		}
		rest, err := d.inflate.Write(b, d.emitFunc)
		if err != nil {
			return err
		}
		if !d.inflate.Done() {
			return nil
		}
		// Skip the trailer, which holds the CRC-32 and the size. Neither is checked.
		d.inBody = false
		d.trailerLeft = 8
		b = rest
	}
	return nil
}

// gzipHeaderLen returns the length of a member's header, or 0 if it is incomplete. ok is false if b is not a gzip
// header.
func gzipHeaderLen(b []byte) (n int, ok bool) {
	for i, c := range []byte{gzipID1, gzipID2, methodDeflate} {
		if i < len(b) && b[i] != c {
			return 0, false
		}
	}
	if len(b) < gzipFixedHeaderBytes {
		return 0, true
	}
	flags := b[3]
	n = gzipFixedHeaderBytes
	if flags&gzipFlagExtra != 0 { // the extra field begins with its length, in two bytes, little-endian
		if len(b) < n+2 {
			return 0, true
		}
		n += 2 + int(b[n]) + int(b[n+1])<<8
	}
	for _, flag := range [2]byte{gzipFlagName, gzipFlagComment} { // each is a string that ends with NUL
		if flags&flag == 0 {
			continue
		}
		if n >= len(b) {
			return 0, true
		}
		i := bytes.IndexByte(b[n:], 0)
		if i < 0 {
			return 0, true
		}
		n += i + 1
	}
	if flags&gzipFlagHeaderCRC != 0 {
		n += 2
	}
	if n > len(b) {
		return 0, true
	}
	return n, true
}
