package bundle

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"fengsui/gmcrypto"
)

func signedUpdate(t testing.TB) (data []byte, key *gmcrypto.PrivateKey, trusted []string) {
	key, err := gmcrypto.GenerateKey()
	if err == nil {
		data, err = MakeUpdate([]UpdateFile{{"ruleset/a", []byte("rules")}}, time.Unix(1e9, 0), key)
	}
	if err != nil {
		t.Fatal(err)
	}
	return data, key, []string{key.Public().Fingerprint().String()}
}

func TestAnUpdatePackageOpensOnlyAsItWasSigned(t *testing.T) {
	data, key, trusted := signedUpdate(t)
	if u, err := OpenUpdate(data, trusted); err != nil || u.Created.Unix() != 1e9 || len(u.Files) != 1 ||
		string(u.Files[0].Content) != "rules" {
		t.Fatalf("%+v, %v", u, err)
	}
	if _, err := OpenUpdate(data, nil); !errors.Is(err, ErrUpdateSigner) {
		t.Errorf("without a trusted key: %v", err)
	}
	for i := range data {
		changed := slices.Clone(data)
		changed[i] ^= 1
		for _, wrong := range [][]byte{changed, data[:i]} {
			if _, err := OpenUpdate(wrong, trusted); !errors.Is(err, ErrUpdateDamaged) {
				t.Fatalf("changed or cut at byte %d: %v", i, err)
			}
		}
	}
	release, err := Make(Content{Version: "1", Program: []byte("x")}, key)
	if _, asUpdate := OpenUpdate(release, trusted); err != nil || !errors.Is(asUpdate, ErrUpdateDamaged) {
		t.Errorf("a release as an update package: %v, %v", err, asUpdate)
	}
	if _, err := Open(bytes.NewReader(data), int64(len(data)), trusted); !errors.Is(err, ErrDamaged) {
		t.Errorf("an update package as a release: %v", err)
	}
}

func FuzzOpenUpdate(f *testing.F) {
	data, _, trusted := signedUpdate(f)
	f.Add(data)
	f.Fuzz(func(t *testing.T, other []byte) {
		if u, err := OpenUpdate(other, trusted); err == nil && string(u.Files[0].Content) != "rules" {
			t.Errorf("opened with other content: %q", u.Files)
		}
	})
}
