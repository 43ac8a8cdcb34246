package bag

import (
	"archive/zip"
	"bytes"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/tampertest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// sealed is a bag that a province of its own has signed in the name of a site, long ago.
func sealed(as identity.Site) ([]byte, gmcrypto.Fingerprint) {
	at, key := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC), must(gmcrypto.GenerateKey())
	root := must(identity.NewRoot(key, "440000", "", at, time.Hour))
	archive, _, err := Seal(Label{Site: as, At: at, Why: "case 7"}, map[string][]byte{"a.txt": []byte("li")}, key,
		[]*identity.Certificate{root})
	return must(archive, err), root.Fingerprint()
}

func TestEveryChangeShows(t *testing.T) {
	archive, root := sealed("440000")
	if r, err := Verify(archive, &root); err != nil || r.Why != "case 7" || string(r.Files["a.txt"]) != "li" {
		t.Fatalf("%+v, %v", r, err)
	}
	changed := func(change func(map[string][]byte)) []byte {
		files := must(unpack(archive))
		change(files)
		return must(pack(files, time.Time{}))
	}
	with := func(h zip.FileHeader) []byte {
		var b bytes.Buffer
		z := zip.NewWriter(&b)
		must(z.Create("a.txt"))
		must(z.CreateRaw(&h))
		return must(&b, z.Close()).Bytes()
	}
	stranger, _ := sealed("440000")
	for want, bad := range map[string][]byte{
		"a.txt was changed":          changed(func(f map[string][]byte) { f["a.txt"] = []byte("wu") }),
		"b.txt was changed or added": changed(func(f map[string][]byte) { f["b.txt"] = nil }),
		"taken out":                  changed(func(f map[string][]byte) { delete(f, "a.txt") }),
		"SM3SUMS.sig is missing":     changed(func(f map[string][]byte) { delete(f, signatureFile) }),
		"signature of 440000": changed(func(f map[string][]byte) {
			f["b.txt"], f[sumsFile] = nil, append(f[sumsFile], sumLine("b.txt", nil)...)
		}),
		"certificates of":    stranger,
		"truncated":          archive[:len(archive)/2],
		"twice":              with(zip.FileHeader{Name: "a.txt"}),
		"not a regular file": with(zip.FileHeader{Name: "x/a.txt"}),
		"more than 128 MiB":  with(zip.FileHeader{Name: "bomb", UncompressedSize64: 1 << 31}),
	} {
		if _, err := Verify(bad, &root); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	other, _ := sealed("440106")
	if _, err := Verify(other, nil); err == nil {
		t.Error("a site has signed in another's name")
	}
}

func TestNoEditedBagVerifies(t *testing.T) {
	archive, root := sealed("440000")
	original := tampertest.Files(must(unpack(archive)))
	random := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		files, edit := original.Edit(random)
		if random.IntN(4) == 0 {
			files["added.txt"] = []byte("wu")
		}
		if random.IntN(2) == 0 {
			files[sumsFile] = nil
			for _, name := range slices.Sorted(maps.Keys(files)) {
				if name != sumsFile && name != signatureFile && name != chainFile {
					files[sumsFile] = append(files[sumsFile], sumLine(name, files[name])...)
				}
			}
		}
		_, err := Verify(must(pack(files, time.Time{})), &root)
		// The certificates are signed, and not the text around them.
		files[chainFile] = original[chainFile]
		if err == nil && !files.Equal(original) {
			t.Errorf("%s: got no error, want one", edit)
		}
	}
}

func FuzzVerify(f *testing.F) {
	archive, root := sealed("440000")
	f.Add(archive)
	f.Fuzz(func(t *testing.T, archive []byte) {
		if r, err := Verify(archive, &root); err == nil && string(r.Files["a.txt"]) != "li" {
			t.Error("another content holds")
		}
	})
}
