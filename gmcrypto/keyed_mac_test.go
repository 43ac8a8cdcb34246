package gmcrypto

import (
	"sync"
	"testing"
	"testing/cryptotest"

	"fengsui/internal/testenv"
)

func TestKeyedMACEqualsHMAC(t *testing.T) {
	cryptotest.SetGlobalRandom(t, testenv.Seed(t))
	key, text := random(32), random(200)
	mac := newKeyedMAC(key)
	var group sync.WaitGroup
	for range 4 {
		group.Go(func() {
			for n := range len(text) {
				if got, want := mac.sum(text[:n/2], text[n/2:n]), HMACSM3(key, text[:n]); got != want {
					t.Errorf("MAC of %d bytes is %x, want %x", n, got, want)
				}
			}
		})
	}
	group.Wait()
}
