package collector

import (
	"net/netip"
	"slices"

	"fengsui/capture/logs"
)

var _ logs.Gate = (*input)(nil)

// Admit implements logs.Gate. A refused address gets no entry among the senders, so that forged datagrams cannot fill
// that table.
func (in *input) Admit(addr netip.Addr) bool {
	if len(in.Allow) == 0 {
		return true
	}
	plain := addr.WithZone("") // no network contains an address that has a zone
	if slices.ContainsFunc(in.Allow, func(network netip.Prefix) bool { return network.Contains(plain) }) {
		return true
	}
	refused := addr // only this copy is allocated, so admitted datagrams cost no memory
	in.lastRefused.Store(&refused)
	in.refused.Add(1)
	return false
}
