package bundle

import (
	"bytes"
	"errors"
	"testing"
	"testing/fstest"

	"fengsui/gmcrypto"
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
