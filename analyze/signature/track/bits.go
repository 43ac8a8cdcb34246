package track

import (
	"net/netip"
	"sync"
	"time"
)

// BitKey identifies one bit of a host (B is zero) or of a pair of hosts.
type BitKey struct {
	Name uint32
	A, B netip.Addr
}

// PairKey returns the key of a bit of two hosts, regardless of their order.
func PairKey(name uint32, a, b netip.Addr) BitKey {
	if b.Less(a) {
		a, b = b, a
	}
	return BitKey{Name: name, A: a, B: b}
}

// Bits holds the xbits and hostbits. The zero value is ready to use.
type Bits struct {
	mu       sync.Mutex
	expiries table[BitKey, expiry]
}

// expiry is the time at which a bit expires.
type expiry time.Time

func (e expiry) expired(now time.Time) bool { return now.After(time.Time(e)) }

// Set sets a bit until now + expire.
func (b *Bits) Set(key BitKey, now time.Time, expire time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.expiries.put(key, expiry(now.Add(expire)), now)
}

// Unset clears a bit.
func (b *Bits) Unset(key BitKey) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.expiries.drop(key)
}

// Has reports whether a bit is set.
func (b *Bits) Has(key BitKey, now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	e, ok := b.expiries.get(key)
	return ok && !e.expired(now)
}

// Lost returns how many bits were evicted before they expired.
func (b *Bits) Lost() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.expiries.lost
}
