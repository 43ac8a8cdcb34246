package packet

const (
	// lowTTL is fewer routers than a packet passes on its way to a host that is not beside the tap, and maxTTLVariation more than routes differ by.
	lowTTL, maxTTLVariation = 8, 16
)

// Dies tells whether a packet with this TTL at the tap does not get where others of its sender, that have the usual one, do.
func Dies(ttl, usual uint8) bool { return ttl < lowTTL && usual > ttl && usual-ttl > maxTTLVariation }
