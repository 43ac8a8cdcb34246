package testenv

import (
	"cmp"
	"encoding/binary"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

// Seed returns the seed for a test's random inputs, and logs it. It is 1 unless TEST_SEED holds another number, or
// "random" to search for new failures.
func Seed(t testing.TB) uint64 {
	t.Helper()
	text := cmp.Or(os.Getenv("TEST_SEED"), "1")
	if text == "random" {
		text = strconv.FormatUint(rand.Uint64(), 10)
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("TEST_SEED is %q, want a number or random", text)
	}
	t.Logf("TEST_SEED=%d", seed)
	return seed
}

// RandomBytes returns a reader of random bytes that depend only on [Seed]. It is not safe for concurrent use.
func RandomBytes(t testing.TB) *rand.ChaCha8 {
	t.Helper()
	var key [32]byte
	binary.LittleEndian.PutUint64(key[:], Seed(t))
	return rand.NewChaCha8(key)
}

// Random returns a generator of numbers that depend only on [Seed]. It is not safe for concurrent use.
func Random(t testing.TB) *rand.Rand {
	t.Helper()
	return rand.New(RandomBytes(t))
}
