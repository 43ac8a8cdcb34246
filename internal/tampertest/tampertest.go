// Package tampertest edits signed data at random, for the tests of verifiers. The same seed gives the same edits.
//
// An edit may leave its input as it was, for example by exchanging two equal items. Callers skip such results.
package tampertest

import (
	"bytes"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// EditList returns a copy of items in which one is changed, dropped, exchanged with another or repeated, or into which
// one of foreign is inserted. change must not modify its argument.
func EditList[T any](random *rand.Rand, items, foreign []T, change func(T) T) []T {
	items = slices.Clone(items)
	if len(items) == 0 {
		return items
	}
	i, j := random.IntN(len(items)), random.IntN(len(items))
	switch random.IntN(5) {
	case 0:
		items[i] = change(items[i])
	case 1:
		items = slices.Delete(items, i, i+1)
	case 2:
		items[i], items[j] = items[j], items[i]
	case 3:
		items = slices.Insert(items, j, items[i])
	default:
		if len(foreign) > 0 {
			items = slices.Insert(items, j, foreign[random.IntN(len(foreign))])
		}
	}
	return items
}

// FlipBit returns a copy of b with one bit inverted.
func FlipBit(random *rand.Rand, b []byte) []byte {
	b = bytes.Clone(b)
	if len(b) > 0 {
		b[random.IntN(len(b))] ^= 1 << random.IntN(8)
	}
	return b
}

// EditBytes cuts b into blocks of a random size, and applies [EditList] to them.
func EditBytes(random *rand.Rand, b []byte) []byte {
	blocks := slices.Collect(slices.Chunk(b, 1+random.IntN(len(b)/2+1)))
	flip := func(block []byte) []byte { return FlipBit(random, block) }
	return bytes.Join(EditList(random, blocks, [][]byte{[]byte("inserted")}, flip), nil)
}

// Files holds the content of files by their slash-separated paths.
type Files map[string][]byte

// ReadFiles reads all files below dir.
func ReadFiles(t testing.TB, dir string) Files {
	t.Helper()
	files := Files{}
	tree := os.DirFS(dir)
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files[name], err = fs.ReadFile(tree, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Write writes the files into a new temporary directory, and returns its path.
func (f Files) Write(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range f {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// Equal reports whether both have the same paths and contents.
func (f Files) Equal(other Files) bool { return maps.EqualFunc(f, other, bytes.Equal) }

// Edit returns a copy in which one file is changed, dropped, exchanged with another, or overwritten by another. It also
// describes the edit.
func (f Files) Edit(random *rand.Rand) (edited Files, description string) {
	edited = maps.Clone(f)
	names := slices.Sorted(maps.Keys(f))
	name, other := names[random.IntN(len(names))], names[random.IntN(len(names))]
	switch random.IntN(4) {
	case 0:
		edited[name] = EditBytes(random, f[name])
		return edited, "change " + name
	case 1:
		delete(edited, name)
		return edited, "drop " + name
	case 2:
		edited[name], edited[other] = f[other], f[name]
		return edited, "exchange " + name + " and " + other
	default:
		edited[name] = f[other]
		return edited, "overwrite " + name + " with " + other
	}
}
