package assetsmod

import (
	"net/netip"

	"fengsui/node/site/policy/coverage"
)

// registered lists the addresses in the directories (asset inventories) of this site and the sites below. These are the
// addresses of registered assets, and the networks of units (the organisations that a site looks after).
func (m *Module) registered() (cfg coverage.Config, err error) {
	views, err := m.dispatch.Service.Directory.Views()
	for site, v := range views {
		for _, a := range v.Assets {
			if at, err := netip.ParseAddr(a.IP); err == nil {
				cfg.Registered = append(cfg.Registered, coverage.Registered{
					Prefix: netip.PrefixFrom(at, at.BitLen()),
					Site:   site.String(),
					Asset:  a.Name,
					Unit:   v.UnitName(a.Unit),
				})
			}
		}
		for _, u := range v.Units {
			for _, text := range u.Networks {
				if p, err := netip.ParsePrefix(text); err == nil {
					cfg.Registered = append(cfg.Registered, coverage.Registered{
						Prefix: p,
						Site:   site.String(),
						Unit:   u.Name,
					})
				}
			}
		}
	}
	// Find looks up a single address. It also knows the assets in the file that the setting assets_file names.
	cfg.Find = func(a netip.Addr) (name, unit string) {
		found, _ := m.enrich.Assets.Find(a)
		return found.Name, found.Unit
	}
	return cfg, err
}
