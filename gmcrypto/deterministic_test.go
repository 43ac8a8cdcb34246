package gmcrypto

import (
	"bytes"
	"errors"
	"testing"
)

func TestEqualValuesLookAlike(t *testing.T) {
	s, err := NewSealer(bytes.Repeat([]byte{7}, DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	other, err := NewSealer(bytes.Repeat([]byte{8}, DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"", "z", "13812345678", string(bytes.Repeat([]byte("长"), 10_000))} {
		sealed := s.SealDeterministic([]byte("x"), []byte(text))
		if !bytes.Equal(sealed, s.SealDeterministic([]byte("x"), []byte(text))) ||
			len(sealed) != 1+DeterministicOverhead+len(text) ||
			text != "" && bytes.Contains(sealed, []byte(text)) && len(text) > 1 {
			t.Errorf("%.20q is sealed as %x", text, sealed[:min(len(sealed), 40)])
		}
		if got, err := s.OpenDeterministic([]byte("y"), sealed[1:]); err != nil || string(got) != "y"+text {
			t.Errorf("%.20q comes back as %.20q, %v", text, got, err)
		}
		if bytes.Equal(sealed, other.SealDeterministic([]byte("x"), []byte(text))) {
			t.Errorf("%.20q looks the same under another key", text)
		}
		if _, err := other.OpenDeterministic(nil, sealed[1:]); !errors.Is(err, ErrDecrypt) {
			t.Errorf("%.20q was opened with another key: %v", text, err)
		}
	}
}

func TestAChangedValueIsNotOpened(t *testing.T) {
	s, err := NewSealer(bytes.Repeat([]byte{7}, DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	sealed := s.SealDeterministic(nil, []byte("zhang"))
	for i := range sealed {
		changed := bytes.Clone(sealed)
		changed[i] ^= 1
		if _, err := s.OpenDeterministic(nil, changed); !errors.Is(err, ErrDecrypt) {
			t.Errorf("byte %d was changed, and it opened: %v", i, err)
		}
	}
	for n := range DeterministicOverhead {
		if _, err := s.OpenDeterministic(nil, sealed[:n]); !errors.Is(err, ErrDecrypt) {
			t.Errorf("%d bytes opened: %v", n, err)
		}
	}
}

func TestEachKeyMakesItsOwn(t *testing.T) {
	s, err := NewSealer(bytes.Repeat([]byte{7}, DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	old := s.SealDeterministic(nil, []byte("zhang"))
	if err := s.Add(bytes.Repeat([]byte{9}, DataKeySize)); err != nil {
		t.Fatal(err)
	}
	fresh := s.SealDeterministic(nil, []byte("zhang"))
	if bytes.Equal(old, fresh) || !bytes.Equal(old, s.SealDeterministicWithKey(1, nil, []byte("zhang"))) ||
		!bytes.Equal(fresh, s.SealDeterministicWithKey(2, nil, []byte("zhang"))) {
		t.Errorf("%x, %x", old, fresh)
	}
	if got, err := s.OpenDeterministic(nil, old); err != nil || string(got) != "zhang" {
		t.Errorf("the old one: %q, %v", got, err)
	}
}
