package sealfile

import (
	"bytes"
	"crypto/subtle"
	"errors"
	"io"
	"testing"

	"fengsui/gmcrypto"
)

func sealer(t testing.TB, key byte) *gmcrypto.Sealer {
	t.Helper()
	s, err := gmcrypto.NewSealer(bytes.Repeat([]byte{key}, 16))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// sealed writes parts, each flushed, and tells where each chunk ends in the file.
func sealed(t testing.TB, s Sealer, parts ...[]byte) (file []byte, ends []int) {
	t.Helper()
	var b bytes.Buffer
	w, err := NewWriter(&b, s, "test")
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range parts {
		if _, err := w.Write(p); err != nil {
			t.Fatal(err)
		}
		if err := w.Flush(); err != nil {
			t.Fatal(err)
		}
		ends = append(ends, b.Len())
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := w.Write([]byte("more")); err == nil {
		t.Error("a closed file takes more")
	}
	return b.Bytes(), ends
}

func read(s Sealer, file []byte, context string) ([]byte, error) {
	r, err := NewReader(bytes.NewReader(file), s, context)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

func TestComesBack(t *testing.T) {
	s := sealer(t, 1)
	for _, size := range []int{0, 1, chunkBytes - 1, chunkBytes, chunkBytes + 1, 5*chunkBytes + 77} {
		want := bytes.Repeat([]byte("packet "), size/7+1)[:size]
		file, _ := sealed(t, s, want)
		got, err := read(s, file, "test")
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("%d bytes: %d came back, %v", size, len(got), err)
		}
		if size > 100 && bytes.Contains(file, []byte("packet packet")) {
			t.Errorf("%d bytes lie in clear", size)
		}
	}
}

// The power goes at each byte: what was whole is there, and the reader says that the end is missing.
func TestCutAnywhere(t *testing.T) {
	s := sealer(t, 1)
	parts := [][]byte{[]byte("first "), []byte("second "), []byte("third")}
	file, ends := sealed(t, s, parts...)
	for n := range len(file) {
		var want []byte
		for i, end := range ends {
			if n >= end {
				want = append(want, parts[i]...)
			}
		}
		got, err := read(s, file[:n], "test")
		if !errors.Is(err, ErrCut) || !bytes.Equal(got, want) {
			t.Errorf("cut after %d of %d bytes: %q, %v; want %q", n, len(file), got, err, want)
		}
	}
}

// Nothing false is ever given out, whatever is done to the file.
func TestTampering(t *testing.T) {
	s := sealer(t, 1)
	file, ends := sealed(t, s, []byte("first "), []byte("second "))
	other, _ := sealed(t, s, []byte("FIRST "), []byte("SECOND "))
	head, one := file[:headerBytes], file[headerBytes:ends[0]]
	two, end := file[ends[0]:ends[1]], file[ends[1]:]
	join := func(parts ...[]byte) []byte { return bytes.Join(parts, nil) }
	for name, f := range map[string][]byte{
		"another order":     join(head, two, one, end),
		"one left out":      join(head, two, end),
		"one twice":         join(head, one, one, two, end),
		"of another file":   join(head, one, other[ends[0]:ends[1]], end),
		"the end too early": join(head, one, end),
		"an endless chunk":  join(head, []byte{0x7f, 0xff, 0xff, 0xff}),
		"no such file":      []byte("a pcapng that somebody put here by hand"),
	} {
		if got, err := read(s, f, "test"); !errors.Is(err, ErrDamaged) ||
			!bytes.HasPrefix([]byte("first second "), got) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	for i := range file {
		f := bytes.Clone(file)
		f[i] ^= 1
		if got, err := read(s, f, "test"); err == nil || !bytes.HasPrefix([]byte("first second "), got) {
			t.Errorf("byte %d changed: %q, %v", i, got, err)
		}
	}
	if _, err := read(s, file, "something else"); !errors.Is(err, ErrDamaged) {
		t.Errorf("another context: %v", err)
	}
	if _, err := read(sealer(t, 2), file, "test"); !errors.Is(err, ErrDamaged) {
		t.Errorf("another key: %v", err)
	}
}

func FuzzReader(f *testing.F) {
	s := sealer(f, 1)
	file, ends := sealed(f, s, []byte("first "), []byte("second "))
	// Each fuzzing process seals a different file, so the input is a mask of changes to that file.
	f.Add(make([]byte, len(file)))
	f.Add(make([]byte, ends[0]))
	f.Fuzz(func(t *testing.T, mask []byte) {
		b := bytes.Clone(mask)
		subtle.XORBytes(b, b, file)
		got, err := read(s, b, "test")
		if err == nil && !bytes.Equal(b[:min(len(b), len(file))], file) {
			t.Errorf("a file that nobody sealed opens: %q", got)
		}
	})
}
