package packet

const (
	// A TTL below lowTTL is too small to reach a host that is not close to the tap. Ordinary routes differ by less than
	// maxTTLVariation hops.
	lowTTL, maxTTLVariation = 8, 16
)

// ExpiresInTransit reports whether a packet seen at the tap with this TTL will expire before it reaches the host, given
// the usual TTL of its sender's packets.
func ExpiresInTransit(ttl, usual uint8) bool {
	return ttl < lowTTL && usual > ttl && usual-ttl > maxTTLVariation
}
