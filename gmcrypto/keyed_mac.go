package gmcrypto

import (
	"crypto/hmac"
	"hash"
	"sync"

	"github.com/emmansun/gmsm/sm3"
)

// keyedMAC computes HMAC-SM3 under one key. It reuses pooled HMAC states, in which the key's inner and outer pads are
// already hashed. That saves half the work for a short value.
type keyedMAC struct{ states sync.Pool }

type macState struct {
	hash.Hash
	out [sm3.Size]byte
}

func newKeyedMAC(key []byte) *keyedMAC {
	return &keyedMAC{states: sync.Pool{New: func() any { return &macState{Hash: hmac.New(sm3.New, key)} }}}
}

func (m *keyedMAC) sum(parts ...[]byte) [sm3.Size]byte {
	state := m.states.Get().(*macState)
	defer m.states.Put(state)
	for _, p := range parts {
		state.Write(p)
	}
	state.Sum(state.out[:0])
	state.Reset()
	return state.out
}
