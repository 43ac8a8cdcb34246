package boltfile

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// filled has branches, values of several pages, a small bucket and free pages.
func filled(t testing.TB) (path string, content []byte) {
	path = filepath.Join(t.TempDir(), "db")
	db, err := Open(path, &bbolt.Options{NoSync: true}, true)
	must(t, err)
	for round := range 3 {
		must(t, db.Update(func(tx *bbolt.Tx) error {
			small, err := tx.CreateBucketIfNotExists([]byte("small"))
			must(t, errors.Join(err, small.Put([]byte("k"), []byte("v"))))
			b, err := tx.CreateBucketIfNotExists([]byte("large"))
			for i := range 100 {
				err = errors.Join(err,
					b.Put(fmt.Appendf(nil, "%d-%d", i, round), bytes.Repeat([]byte{1}, 100+i/99*9000)))
			}
			return err
		}))
	}
	must(t, db.Close())
	content, err = os.ReadFile(path)
	must(t, err)
	return path, content
}

func readAll(db *DB) (size int, err error) {
	err = db.View(func(tx *bbolt.Tx) error {
		return tx.ForEach(func(_ []byte, b *bbolt.Bucket) error {
			return b.ForEach(func(_, v []byte) error { size += bytes.Count(v, []byte{1}); return nil })
		})
	})
	return size, err
}

func TestDamageIsAnErrorOrHarmless(t *testing.T) {
	path, whole := filled(t)
	db, err := Open(path, nil, true)
	must(t, err)
	want, err := readAll(db)
	must(t, errors.Join(err, db.Close()))
	rng, found := rand.New(rand.NewPCG(1, 2)), 0
	for i := range 120 {
		b, at := bytes.Clone(whole), 2*os.Getpagesize()+512*rng.IntN(len(whole)/1024)
		if i%3 == 0 {
			b = b[:at]
		} else {
			clear(b[at:min(len(b), at+4096)])
		}
		must(t, os.WriteFile(path, b, 0o600))
		db, err := Open(path, nil, true)
		if errors.Is(err, ErrDamaged) {
			found++
			continue
		}
		must(t, err)
		if got, err := readAll(db); err != nil || got != want {
			t.Errorf("damage %d at %d passed the check: %d of %d bytes, %v", i, at, got, want, err)
		}
		must(t, db.Close())
	}
	if found < 40 {
		t.Errorf("only %d were found", found)
	}
}

func TestDamageWhileOpen(t *testing.T) {
	page := os.Getpagesize()
	for name, spoil := range map[string]func([]byte) []byte{
		"emptied": func([]byte) []byte { return nil },
		"cut":     func(b []byte) []byte { return b[:3*page] },
		"zeroed":  func(b []byte) []byte { clear(b); return b },
		"in part": func(b []byte) []byte { clear(b[2*page:]); return b },
	} {
		for _, write := range []bool{false, true} {
			path, whole := filled(t)
			db, err := Open(path, nil, true)
			must(t, errors.Join(err, os.WriteFile(path, spoil(whole), 0o600)))
			if write {
				err = db.Update(func(tx *bbolt.Tx) error { return tx.Bucket([]byte("large")).Put([]byte("k"), nil) })
			} else {
				_, err = readAll(db)
			}
			if !errors.Is(err, ErrDamaged) {
				t.Errorf("%s, writing %v: %v", name, write, err)
			}
			must(t, db.Close())
		}
	}
}

func TestAMistakeOfTheCallerIsNoDamage(t *testing.T) {
	path, _ := filled(t)
	db, err := Open(path, nil, true)
	must(t, err)
	if err := db.Update(func(*bbolt.Tx) error {
		panic("a mistake")
	}); !errors.Is(err, ErrPanic) || errors.Is(err, ErrDamaged) {
		t.Error(err)
	}
	_, err = readAll(db)
	must(t, errors.Join(err, db.Close()))
}

func FuzzCheck(f *testing.F) {
	_, whole := filled(f)
	f.Add(uint32(8200), []byte{0xff, 0xff, 0xff, 0xff})
	f.Fuzz(func(t *testing.T, at uint32, patch []byte) {
		b := bytes.Clone(whole)
		copy(b[int(at)%len(b):], patch)
		if _, err := check(bytes.NewReader(b), int64(len(b)), Options{}); err != nil && !errors.Is(err, ErrDamaged) {
			t.Error(err)
		}
	})
}
