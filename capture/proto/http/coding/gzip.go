package coding

import "bytes"

// wrapping is the container around DEFLATE data.
type wrapping uint8

const (
	formUnknown wrapping = iota
	formGzip
	formZlib
	formRaw
)

// decodeDeflate decodes gzip, zlib or raw DEFLATE, detected from the bytes, because servers mix up the names and
// clients detect the format too.
func (d *Decoder) decodeDeflate(b []byte) error {
	if d.wrapping == formUnknown {
		d.head = append(d.head, b...)
		if len(d.head) < 3 {
			return nil
		}
		b = d.head
		d.head = nil
		switch {
		case b[0] == 0x1f && b[1] == 0x8b:
			d.wrapping = formGzip
		// A zlib header (RFC 1950) has method 8, a window of at most 32 KiB, a valid check value, and no preset
		// dictionary.
		case b[0]&0xf == 8 && b[0]>>4 <= 7 && (int(b[0])<<8|int(b[1]))%31 == 0 && b[1]&0x20 == 0:
			d.wrapping = formZlib
			d.inBody = true
			b = b[2:]
		default:
			d.wrapping = formRaw
			d.inBody = true
			// Raw DEFLATE has no signature, so withhold its output until enough input has decoded without error.
			d.tentative = []byte{}
		}
	}
	if d.wrapping == formGzip {
		return d.decodeGzip(b)
	}
	sink := d.limitedSink
	if d.tentative != nil {
		sink = func(p []byte) bool { d.tentative = append(d.tentative, p...); return true }
	}
	rest, err := d.inflate.Write(b, sink)
	if err != nil {
		return err
	}
	if d.inflate.Done() {
		if d.tentative != nil && len(rest) > 0 {
			return ErrFormat // a text that happens to begin like a stream
		}
		d.ended = true
	}
	if d.tentative != nil && (d.ended || d.in >= maxRawPrefixBytes || len(d.tentative) > headBytesMax) {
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

// decodeGzip decodes consecutive gzip members (RFC 1952). Data after the last one is skipped.
func (d *Decoder) decodeGzip(b []byte) error {
	for len(b) > 0 {
		if d.trailerLeft > 0 {
			n := min(d.trailerLeft, len(b))
			d.trailerLeft -= n
			b = b[n:]
			continue
		}
		if !d.inBody {
			d.head = append(d.head, b...)
			n, ok := gzipHeaderLen(d.head)
			switch {
			case !ok && d.out > 0: // no further member
				d.ended = true
				return nil
			case !ok || n == 0 && len(d.head) > headBytesMax:
				return ErrFormat
			case n == 0:
				return nil
			}
			b = d.head[n:]
			d.head = nil
			d.inBody = true
			d.inflate.Reset()
		}
		rest, err := d.inflate.Write(b, d.limitedSink)
		if err != nil {
			return err
		}
		if !d.inflate.Done() {
			return nil
		}
		// The trailer holds the CRC-32 and the size.
		d.inBody = false
		d.trailerLeft = 8
		b = rest
	}
	return nil
}

// gzipHeaderLen returns the length of a member's header, or 0 if it is incomplete. ok is false if b is not a gzip
// header.
func gzipHeaderLen(b []byte) (n int, ok bool) {
	for i, c := range []byte{0x1f, 0x8b, 8} {
		if i < len(b) && b[i] != c {
			return 0, false
		}
	}
	if len(b) < 10 {
		return 0, true
	}
	flags, n := b[3], 10
	// Flag 4 is FEXTRA. Flag 2, below, is FHCRC.
	if flags&4 != 0 {
		if len(b) < n+2 {
			return 0, true
		}
		n += 2 + int(b[n]) + int(b[n+1])<<8
	}
	for _, flag := range [2]byte{8, 16} { // name, comment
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
	if flags&2 != 0 {
		n += 2
	}
	if n > len(b) {
		return 0, true
	}
	return n, true
}
