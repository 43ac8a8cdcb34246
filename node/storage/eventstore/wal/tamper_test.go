package wal

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"fengsui/gmcrypto"
	"fengsui/internal/tampertest"
)

func signWithTestKey(text []byte) ([]byte, error) {
	sum := gmcrypto.SM3([]byte("key"), text)
	return sum[:], nil
}

func verifyWithTestKey(text, signature []byte) error {
	want, err := signWithTestKey(text)
	if !bytes.Equal(signature, want) {
		return errors.New("another signature")
	}
	return err
}

// writeSigned returns the files of a journal with one batch for each name, in which all but the newest are signed.
func writeSigned(t *testing.T, names []string) tampertest.Files {
	t.Helper()
	dir := t.TempDir()
	j := open(t, Config{Dir: dir, SegmentBytes: 1000, BytesMax: 1 << 20, Sign: signWithTestKey})
	for _, name := range names {
		add(t, j, name)
	}
	if err := j.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	for range j.segments {
		j.writeNextManifest()
	}
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	found, err := Verify(t.Context(), dir, verifyWithTestKey)
	if err != nil || len(found.Changed) > 0 || len(found.Proved) != len(j.segments)-1 || len(found.Pending) != 1 {
		t.Fatalf("the honest journal: got %+v, %v, want all proved but the newest", found, err)
	}
	return tampertest.ReadFiles(t, dir)
}

// rewriteSegment edits the batches of a segment, and gives each a correct checksum for its new position.
func rewriteSegment(random *rand.Rand, s *segment, content []byte) (edited []byte) {
	type record struct {
		header header
		body   []byte
	}
	var records []record
	file := segmentFile{ReaderAt: bytes.NewReader(content), segment: s.first, size: int64(len(content))}
	for h, at, err := file.find(0); err == nil; h, at, err = file.find(at) {
		at += headerBytes + int64(h.size)
		records = append(records, record{h, content[at-int64(h.size) : at]})
	}
	borrowBody := func(r record) record {
		other := records[random.IntN(len(records))]
		other.header.first = r.header.first
		other.header.totalsBefore = r.header.totalsBefore
		return other
	}
	for _, r := range tampertest.EditList(random, records, records, borrowBody) {
		encoded := make([]byte, headerBytes)
		r.header.write(encoded, s.first, int64(len(edited)))
		edited = slices.Concat(edited, encoded, r.body)
	}
	return edited
}

func TestNoEditOfASignedFilePasses(t *testing.T) {
	var names []string
	for i := range 40 {
		names = append(names, fmt.Sprint("event ", i))
	}
	original := writeSigned(t, names)
	segments, err := listSegments(original.Write(t))
	if err != nil || len(segments) < 5 {
		t.Fatalf("got %d segments, %v, want at least 5", len(segments), err)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		files, edit := original.Edit(random)
		victim := segments[random.IntN(len(segments))]
		if name := filepath.Base(victim.path); random.IntN(2) == 0 {
			files, edit = maps.Clone(original), "rewrite "+name
			files[name] = rewriteSegment(random, victim, original[name])
			_, signature, _ := bytes.Cut(files[manifestPath(name)], []byte("\n"))
			files[manifestPath(name)] = fmt.Appendf(nil, "sm3 %x  %s\n%s", gmcrypto.SM3(files[name]), name, signature)
			if random.IntN(2) == 0 {
				delete(files, manifestPath(name))
			}
		}
		found, err := Verify(t.Context(), files.Write(t), verifyWithTestKey)
		if err != nil {
			t.Fatalf("%s: %v", edit, err)
		}
		hasFailed := len(found.Changed)+len(found.Damaged) > 0
		for i, s := range segments {
			name := filepath.Base(s.path)
			if bytes.Equal(files[name], original[name]) {
				continue
			}
			// The oldest file may have been removed for space, and the newest was never signed.
			_, exists := files[name]
			mayBeGone := !exists && (i == 0 || i == len(segments)-1)
			isPending := i >= len(segments)-pendingFilesMax && slices.Contains(found.Pending, name)
			if slices.Contains(found.Proved, name) || (!hasFailed && !mayBeGone && !isPending) {
				t.Fatalf("%s: got %+v, want a failure and %s not proved", edit, found, name)
			}
		}
	}
}

func TestRemovingTheNewestFilesIsNoticedByTheirManifests(t *testing.T) {
	dir := writeSigned(t, slices.Repeat([]string{"event"}, 40)).Write(t)
	segments, err := listSegments(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range segments[len(segments)-2:] {
		if err := os.Remove(s.path); err != nil {
			t.Fatal(err)
		}
	}
	if found, err := Verify(t.Context(), dir, verifyWithTestKey); err != nil || len(found.Changed) != 1 {
		t.Errorf("got %+v, %v, want one removed file", found, err)
	}
}
