package transform

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"fmt"
	"io"
	"strings"

	"fengsui/analyze/signature/number"
)

// The default and maximum output sizes of decompression, as in Suricata.
const (
	inflatedDefault = 1024
	inflatedMax     = 16 << 20
)

// parseInflate parses the argument of gunzip and zlib_deflate, which is empty or max-size N. Input that does not
// decompress gives no output. If the output is cut off at the limit, or the input is damaged later on, the part that
// was decompressed is used.
func parseInflate(argument string, open func(io.Reader) (io.ReadCloser, error)) (Func, error) {
	limit := uint64(inflatedDefault)
	argument = strings.TrimSpace(argument)
	if argument != "" {
		value, ok := strings.CutPrefix(argument, "max-size ")
		cond, err := number.Parse(value, inflatedMax)
		if !ok || err != nil || cond.Number() == 0 {
			return nil, fmt.Errorf("%q is not max-size and a number up to %d", argument, inflatedMax)
		}
		limit = cond.Number()
	}
	return func(dst, in []byte) []byte {
		r, err := open(bytes.NewReader(in))
		if err != nil {
			return dst
		}
		defer r.Close() //nolint:errcheck // it reads from memory
		out, _ := io.ReadAll(io.LimitReader(r, int64(limit)))
		return append(dst, out...)
	}, nil
}

func openGzip(r io.Reader) (io.ReadCloser, error) { return gzip.NewReader(r) }

func openZlib(r io.Reader) (io.ReadCloser, error) { return zlib.NewReader(r) }
