package packet

// GiveUp is the earlier name of [Defragmenter.EvictOlderHalf].
//
// Deprecated: Use [Defragmenter.EvictOlderHalf].
func (d *Defragmenter) GiveUp() {
	d.EvictOlderHalf()
}

// Dies is the earlier name of [ExpiresInTransit].
//
// Deprecated: Use [ExpiresInTransit].
func Dies(ttl, usual uint8) bool {
	return ExpiresInTransit(ttl, usual)
}

// Lost is the earlier name of [Packet.DroppedByHosts].
//
// Deprecated: Use [Packet.DroppedByHosts].
func (p *Packet) Lost() bool {
	return p.DroppedByHosts()
}
