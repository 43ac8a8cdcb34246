package bundle

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/fstest"

	"fengsui/gmcrypto"
	"fengsui/internal/tampertest"
)

func made(t testing.TB) (data []byte, trusted []string) {
	t.Helper()
	key, err := gmcrypto.GenerateKey()
	if err == nil {
		data, err = Make(Content{
			"1.2.3", "arm64", []byte("program"), fstest.MapFS{"rules/a.rules": {Data: []byte("alert")}},
		}, key)
	}
	if err != nil {
		t.Fatal(err)
	}
	return data, []string{key.Public().Fingerprint().String()}
}

func open(data []byte, trusted []string) (*Bundle, error) {
	return Open(bytes.NewReader(data), int64(len(data)), trusted)
}

func TestABundleOpensUnderItsKeyAlone(t *testing.T) {
	data, trusted := made(t)
	b, err := open(data, trusted)
	if err != nil {
		t.Fatal(err)
	}
	if program, err := b.Program(); string(program) != "program" || b.Version != "1.2.3" || b.Arch != "arm64" {
		t.Errorf("%+v holds %q: %v", b, program, err)
	}
	_, others := made(t)
	for _, keys := range [][]string{nil, others} {
		if _, err := open(data, keys); !errors.Is(err, ErrSigner) {
			t.Errorf("with keys %v: %v", keys, err)
		}
	}
}

func TestEveryByteOfABundleCounts(t *testing.T) {
	data, trusted := made(t)
	for i := range data {
		changed := bytes.Clone(data)
		changed[i] ^= 1 << (i % 8)
		if _, err := open(changed, trusted); !errors.Is(err, ErrDamaged) {
			t.Errorf("byte %d changed: %v", i, err)
		}
	}
	for _, other := range [][]byte{nil, data[:20], data[:len(data)-1], append(data, 0)} {
		if _, err := open(other, trusted); !errors.Is(err, ErrDamaged) {
			t.Errorf("%d bytes of %d: %v", len(other), len(data), err)
		}
	}
}

func TestNoEditedBundleOpens(t *testing.T) {
	data, trusted := made(t)
	original, err := open(data, trusted)
	if err != nil {
		t.Fatal(err)
	}
	frame := data[prefixBytes : int64(len(data))-original.Bytes]
	_, signature, _ := bytes.Cut(frame, []byte("\n"))
	rules := fstest.MapFS{"rules/a.rules": {Data: []byte("alert")}}
	files, err := Content{Program: []byte("program"), ExtraFiles: rules}.files()
	if err != nil {
		t.Fatal(err)
	}
	stranger, err := gmcrypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 40 {
		archive, err := pack(tampertest.EditList(random, files, []file{{"extra", 0o755, []byte("x")}}, func(f file) file {
			return file{f.name, f.mode, tampertest.FlipBit(random, f.data)}
		}))
		manifest := original.Manifest
		manifest.Bytes = int64(len(archive))
		manifest.Digest = gmcrypto.SM3(archive)
		text, jsonErr := json.Marshal(manifest)
		wrongSignature, signErr := prependManifest(stranger, label, archive, manifest)
		manifest.Key = stranger.Public().Bytes()
		wrongKey, keyErr := prependManifest(stranger, label, archive, manifest)
		if err := errors.Join(err, jsonErr, signErr, keyErr); err != nil {
			t.Fatal(err)
		}
		assemble := func(frame ...[]byte) []byte {
			body := bytes.Join(frame, []byte("\n"))
			return slices.Concat(data[:4], binary.LittleEndian.AppendUint32(nil, uint32(len(body))), body, archive)
		}
		for name, candidate := range map[string][]byte{
			"old manifest":        assemble(frame),
			"old signature":       assemble(text, signature),
			"no signature":        assemble(text),
			"two signatures":      assemble(text, signature, signature),
			"another's signature": wrongSignature,
			"another's key":       wrongKey,
			"edited bytes":        tampertest.EditBytes(random, data),
		} {
			if _, err := open(candidate, trusted); err == nil && !bytes.Equal(candidate, data) {
				t.Errorf("round %d, %s: got no error, want one", round, name)
			}
		}
	}
}

func TestAVersionIsNoPath(t *testing.T) {
	if _, err := Make(Content{Version: "1/../../node.key"}, nil); err == nil {
		t.Error("it was packed")
	}
}

func FuzzOpen(f *testing.F) {
	data, trusted := made(f)
	f.Add(data)
	f.Fuzz(func(t *testing.T, data []byte) {
		if b, err := open(data, trusted); err == nil {
			if program, err := b.Program(); string(program) != "program" {
				t.Errorf("%q was taken: %v", program, err)
			}
		}
	})
}
