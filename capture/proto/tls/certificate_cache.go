package tls

import (
	"bytes"
	"hash/maphash"
	"slices"
	"sync/atomic"
)

// Servers send the same certificates in every handshake, so recently parsed ones are cached: at most 4 MiB of DER per
// process.
const (
	certificateCacheSlots     = 1024
	cachedCertificateBytesMax = 4 << 10
)

var (
	certificateCache [certificateCacheSlots]atomic.Pointer[Certificate]
	certificateSeed  = maphash.MakeSeed()
)

// parsedCertificate returns the certificate that der encodes. It is shared between flows and workers, and must not be
// changed.
func parsedCertificate(der []byte) *Certificate {
	slot := &certificateCache[maphash.Bytes(certificateSeed, der)%certificateCacheSlots]
	if c := slot.Load(); c != nil && bytes.Equal(c.DER, der) {
		return c
	}
	c := &Certificate{DER: slices.Clip(bytes.Clone(der))}
	c.parse()
	// Remove spare capacity, so that an append by one user of the shared certificate copies the slice.
	c.AltNames, c.anomalies = slices.Clip(c.AltNames), slices.Clip(c.anomalies)
	if len(der) <= cachedCertificateBytesMax {
		slot.Store(c)
	}
	return c
}
