package vulnmgmt

import (
	"net/netip"
	"strings"

	"fengsui/node/storage/lwwstore"
)

// evictVanished lets the store drop the software of machines that asset discovery has dropped. Findings, and what any other source said, stay.
func (r *Service) evictVanished() {
	r.statements.Evict(statementsMax/2, func(it lwwstore.Item[statement]) lwwstore.Worth {
		host, _, _ := strings.Cut(it.Key, "\n")
		if it.Value.Source != sourceAssets || len(it.Value.Findings) > 0 {
			return lwwstore.Referenced
		}
		s, _, err := r.sheets.Get(r.cfg.Site, host)
		if err != nil {
			return lwwstore.Referenced
		}
		return r.worthOf(host, s)
	})
	r.sheets.Evict(hostsMax/2, func(it lwwstore.Item[sheet]) lwwstore.Worth { return r.worthOf(it.Key, it.Value) })
}

func (r *Service) worthOf(host string, s sheet) lwwstore.Worth {
	addr, err := netip.ParseAddr(host)
	if err != nil || len(s.Lines) > 0 || s.Surveyed != 0 {
		return lwwstore.Referenced
	}
	view, err := r.cfg.View()
	if a := view.At(r.cfg.Site, addr); err != nil || a.Entry != nil || a.Machine != nil {
		return lwwstore.Referenced
	}
	return lwwstore.Transient
}
