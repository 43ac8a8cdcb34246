package gmcrypto

import (
	"bytes"
	"crypto/cipher"
	"slices"
	"testing"
	"testing/cryptotest"

	"fengsui/internal/testenv"
)

func TestAlikeKeyStreamEqualsCTR(t *testing.T) {
	cryptotest.SetGlobalRandom(t, testenv.Seed(t))
	key, err := newSIVKey(random(DataKeySize))
	if err != nil {
		t.Fatal(err)
	}
	for carried := range 17 { // bytes at the end of the counter that overflow
		iv := slices.Concat(random(16-carried), bytes.Repeat([]byte{0xff}, carried))
		for n := range shortInputBytesMax + 20 {
			got := random(n)
			want := make([]byte, n)
			cipher.NewCTR(key.block, iv).XORKeyStream(want, got)
			if key.xorKeyStream(got, iv); !bytes.Equal(got, want) {
				t.Fatalf("%d bytes from counter %x: got %x, want %x", n, iv, got, want)
			}
		}
	}
}
