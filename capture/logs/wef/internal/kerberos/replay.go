package kerberos

import (
	"crypto/sha256"
	"sync"
	"time"
)

// maxGenerationSize limits the replay cache to about 20 MB. Beyond it, authenticators are forgotten early. A
// replayed authenticator can then open a session, but only the original client can read that session's key.
const maxGenerationSize = 100_000

// replayCache remembers authenticators for as long as their timestamps are within the allowed clock skew. It has two
// generations, and drops the older one as a whole.
type replayCache struct {
	mu                sync.Mutex
	current, previous map[[sha256.Size]byte]bool
	rotated           time.Time
}

// add records the digest of an authenticator, and reports whether it is new.
func (c *replayCache) add(digest [sha256.Size]byte, now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current[digest] || c.previous[digest] {
		return false
	}
	if c.current == nil || now.Sub(c.rotated) > 2*maxClockSkew || len(c.current) >= maxGenerationSize {
		c.previous = c.current
		c.current = map[[sha256.Size]byte]bool{}
		c.rotated = now
	}
	c.current[digest] = true
	return true
}
