package protocol

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strconv"
	"strings"
	"unicode"
)

// These are the limits on messages. HelloMax, FrameMax, SampleMax and textMax are sizes in bytes.
const (
	HelloMax  = 2 << 10
	FrameMax  = 4 << 20
	SampleMax = 1 << 20
	ListMax   = 256 // items in a list, unless the field has a maxItems tag

	textMax = 512
	// JSON values in a message; limited because a three-byte value can take a hundred bytes once decoded
	valuesMax = 100_000
)

// ErrMalformed means that a frame is oversized or cannot be decoded.
var ErrMalformed = errors.New("the message cannot be read")

// WriteFrame sends one frame, which is the body's length as a big-endian uint32 followed by the body.
func WriteFrame(w io.Writer, body []byte) error {
	_, err := w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...))
	return err
}

// ReadFrame reads one body of at most maxBytes. It allocates memory only for data that actually arrives.
func ReadFrame(r io.Reader, maxBytes uint32) ([]byte, error) {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	if size > maxBytes {
		return nil, fmt.Errorf("%w: %d bytes are more than %d", ErrMalformed, size, maxBytes)
	}
	body, err := io.ReadAll(io.LimitReader(r, int64(size)))
	if err == nil && len(body) < int(size) {
		err = io.ErrUnexpectedEOF
	}
	return body, err
}

// Write sends a message as one frame of JSON.
func Write(w io.Writer, message any) error {
	text, err := json.Marshal(message)
	if err != nil {
		return err
	}
	return WriteFrame(w, text)
}

// Read reads a message of at most maxBytes.
func Read(r io.Reader, maxBytes uint32, message any) error {
	text, err := ReadFrame(r, maxBytes)
	if err != nil {
		return err
	}
	// The number of commas is a cheap estimate of the number of values.
	if bytes.Count(text, []byte(",")) > valuesMax {
		return fmt.Errorf("%w: more than %d values", ErrMalformed, valuesMax)
	}
	if err := json.Unmarshal(text, message); err != nil {
		return fmt.Errorf("%w: %.200s", ErrMalformed, err.Error())
	}
	return nil
}

// Sanitize truncates every list and string of a report to its limit, and replaces characters that a terminal would
// interpret.
func (r *Report) Sanitize() { sanitize(reflect.ValueOf(r), 0) }

// sanitize recurses through v. maxItems applies if v is a slice, and comes from the struct field that holds the slice.
// Byte slices are left unchanged.
func sanitize(v reflect.Value, maxItems int) {
	switch v.Kind() {
	case reflect.Pointer:
		sanitize(v.Elem(), maxItems)
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				bound, _ := strconv.Atoi(cmp.Or(f.Tag.Get("maxItems"), "0"))
				sanitize(v.Field(i), cmp.Or(bound, ListMax))
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		if v.Len() > maxItems { // copy, so that the truncated part can be garbage collected
			v.Set(reflect.AppendSlice(reflect.Zero(v.Type()), v.Slice(0, maxItems)))
		}
		for i := range v.Len() {
			sanitize(v.Index(i), 0)
		}
	case reflect.String:
		s := v.String()
		if len(s) > textMax {
			s = s[:textMax] + "…"
		}
		v.SetString(strings.Map(printable, s))
	}
}

func printable(r rune) rune {
	if unicode.IsGraphic(r) {
		return r
	}
	return unicode.ReplacementChar
}
