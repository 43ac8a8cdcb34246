package fsm

import (
	"encoding/binary"
	"fmt"

	"fengsui/federation/ledger"
	"fengsui/internal/strutil"
)

// A result is the response of a table, one part of the replicated state, to a command.
//
// Results layout, big-endian: u16 count, then for each result
//
//	u8 0, u32 length, value              the table returned a value
//	u8 1, u32 code, u16 length, text     the table refused
const (
	resultValue   = 0
	resultRefusal = 1

	valueHeaderBytes   = 1 + 4     // tag and length
	refusalHeaderBytes = 1 + 4 + 2 // tag, code and length
	// resultsMax bounds the results in one response to a forwarded proposal.
	resultsMax = 1 << 14
)

// AppendResults appends the encoding of at most 16384 results to b.
func AppendResults(b []byte, results []ledger.Result) ([]byte, error) {
	if len(results) > resultsMax {
		return nil, fmt.Errorf("encoding results: %d of them, at most %d", len(results), resultsMax)
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(results)))
	for i, r := range results {
		if r.Err == nil {
			if len(r.Value) > ResultValueBytesMax {
				return nil, fmt.Errorf("encoding result %d: value of %d bytes, at most %d", i, len(r.Value),
					ResultValueBytesMax)
			}
			b = append(b, resultValue)
			b = binary.BigEndian.AppendUint32(b, uint32(len(r.Value)))
			b = append(b, r.Value...)
			continue
		}
		ref := ledger.RefusalOf(r.Err)
		text := strutil.Truncate(ref.Text, refusalTextBytesMax)
		b = append(b, resultRefusal)
		b = binary.BigEndian.AppendUint32(b, ref.Code)
		b = binary.BigEndian.AppendUint16(b, uint16(len(text)))
		b = append(b, text...)
	}
	return b, nil
}

// DecodeResults decodes the output of AppendResults; b must hold nothing else. Values are copied. Errors wrap
// ErrCorrupt and name the offset.
func DecodeResults(b []byte) ([]ledger.Result, error) {
	if len(b) < 2 {
		return nil, fmt.Errorf("results of %d bytes: %w: too short", len(b), ErrCorrupt)
	}
	count := int(binary.BigEndian.Uint16(b))
	// The smallest result is an empty value.
	if count > resultsMax || count*valueHeaderBytes > len(b)-2 {
		return nil, fmt.Errorf("results: %w: %d of them in %d bytes", ErrCorrupt, count, len(b))
	}
	results := make([]ledger.Result, count)
	off := 2
	for i := range results {
		n, err := decodeResult(&results[i], b[off:])
		if err != nil {
			return nil, fmt.Errorf("results: number %d of %d at offset %d: %w", i, count, off, err)
		}
		off += n
	}
	if off != len(b) {
		return nil, fmt.Errorf("results: %w: %d bytes too many at offset %d", ErrCorrupt, len(b)-off, off)
	}
	return results, nil
}

func decodeResult(r *ledger.Result, b []byte) (int, error) {
	switch {
	case len(b) >= valueHeaderBytes && b[0] == resultValue:
		n := int(binary.BigEndian.Uint32(b[1:]))
		rest := b[valueHeaderBytes:]
		if n > ResultValueBytesMax || n > len(rest) {
			return 0, fmt.Errorf("%w: value of %d bytes where %d are left", ErrCorrupt, n, len(rest))
		}
		if n > 0 {
			r.Value = append([]byte(nil), rest[:n]...)
		}
		return valueHeaderBytes + n, nil
	case len(b) >= refusalHeaderBytes && b[0] == resultRefusal:
		n := int(binary.BigEndian.Uint16(b[1+4:]))
		rest := b[refusalHeaderBytes:]
		if n > refusalTextBytesMax || n > len(rest) {
			return 0, fmt.Errorf("%w: text of %d bytes where %d are left", ErrCorrupt, n, len(rest))
		}
		r.Err = &ledger.Refusal{Code: binary.BigEndian.Uint32(b[1:]), Text: string(rest[:n])}
		return refusalHeaderBytes + n, nil
	default:
		return 0, fmt.Errorf("%w: unknown tag or too short", ErrCorrupt)
	}
}
