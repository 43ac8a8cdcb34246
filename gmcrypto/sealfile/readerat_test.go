package sealfile

import (
	"bytes"
	"crypto/rand"
	"io"
	"slices"
	"testing"
	"testing/iotest"

	"fengsui/gmcrypto"
)

func TestSectionReaderGivesTheContentOrAnError(t *testing.T) {
	sealer, err := gmcrypto.NewSealer([]byte("a key for a test"))
	if err != nil {
		t.Fatal(err)
	}
	readAll := func(file []byte) error {
		r, err := NewSectionReader(bytes.NewReader(file), int64(len(file)), sealer, "test")
		if err == nil {
			_, err = io.ReadAll(r)
		}
		return err
	}
	for _, size := range []int{0, 1, chunkBytes, 2*chunkBytes + 7} {
		content := make([]byte, size)
		rand.Read(content)
		var file bytes.Buffer
		w, err := NewWriter(&file, sealer, "test")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(content); err != nil || w.Close() != nil {
			t.Fatal(err)
		}
		sealed := file.Bytes()
		r, err := NewSectionReader(bytes.NewReader(sealed), int64(len(sealed)), sealer, "test")
		if err == nil {
			err = iotest.TestReader(r, content)
		}
		if err != nil {
			t.Errorf("reading %d bytes: %.200v", size, err)
		}
		changed := slices.Clone(sealed)
		changed[len(changed)/2]++
		firstChunkEnd := headerBytes + lengthBytes + chunkBytes + gmcrypto.SealOverhead
		for name, damaged := range map[string][]byte{
			"changed":           changed,
			"cut":               sealed[:len(sealed)-1],
			"cut after a chunk": sealed[:min(len(sealed)-1, firstChunkEnd)],
			"only the header":   sealed[:headerBytes],
		} {
			if readAll(damaged) == nil {
				t.Errorf("%d bytes, %s: got no error", size, name)
			}
		}
	}
}
