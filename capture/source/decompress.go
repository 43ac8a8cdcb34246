package source

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// zstdWindowMax bounds the memory that a compressed file can demand. zstd's own default for decompression is 128 MiB,
// which only --ultra and --long need.
const zstdWindowMax = 64 << 20

// decompress wraps in with a gzip, zstd or lz4 decoder, chosen by the first bytes and never by the file name. The
// returned function releases the decoder.
func decompress(in io.Reader, name string) (io.Reader, func(), error) {
	var head [4]byte
	n, err := io.ReadFull(in, head[:])
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, nil, fmt.Errorf("reading %s: %w", name, err)
	}
	full := io.MultiReader(bytes.NewReader(head[:n]), in)
	noRelease := func() {}
	isZstdFrame := head == [4]byte{0x28, 0xb5, 0x2f, 0xfd}
	isSkippableFrame := head[0]&0xf0 == 0x50 && head[1] == 0x2a && head[2] == 0x4d && head[3] == 0x18
	switch {
	case n >= 2 && head[0] == 0x1f && head[1] == 0x8b: // RFC 1952
		z, err := gzip.NewReader(full)
		if err != nil {
			return nil, nil, fmt.Errorf("reading %s: %w: gzip header: %w", name, ErrFormat, err)
		}
		return decompressReader{z, name, "gzip"}, noRelease, nil
	case n == 4 && (isZstdFrame || isSkippableFrame):
		// Zstandard data (RFC 8878) begins with either kind of frame.
		z, err := zstd.NewReader(full, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(zstdWindowMax),
			zstd.WithDecoderLowmem(true))
		if err != nil {
			return nil, nil, fmt.Errorf("reading %s: %w: zstd: %w", name, ErrFormat, err)
		}
		return decompressReader{z, name, "zstd"}, z.Close, nil
	case n == 4 && (head == [4]byte{0x04, 0x22, 0x4d, 0x18} || head == [4]byte{0x02, 0x21, 0x4c, 0x18}):
		// LZ4 frame, current and legacy
		return decompressReader{lz4.NewReader(full), name, "lz4"}, noRelease, nil
	case n >= 3 && string(head[:3]) == "BZh":
		return nil, nil, fmt.Errorf("reading %s: %w: it is compressed with bzip2; readable are gzip, zstd and lz4",
			name, ErrFormat)
	case n == 4 && head == [4]byte{0xfd, '7', 'z', 'X'}:
		return nil, nil, fmt.Errorf("reading %s: %w: it is compressed with xz; readable are gzip, zstd and lz4", name,
			ErrFormat)
	}
	return full, noRelease, nil
}

// decompressReader adds the compression format to errors. It passes on io.ErrUnexpectedEOF unchanged, which the caller
// treats as a truncated capture.
type decompressReader struct {
	r            io.Reader
	name, format string
}

func (r decompressReader) Read(b []byte) (int, error) {
	n, err := r.r.Read(b)
	switch {
	case err == nil, errors.Is(err, io.EOF):
		return n, err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return n, io.ErrUnexpectedEOF
	}
	return n, fmt.Errorf("%w: damaged %s data: %w", ErrFormat, r.format, err)
}
