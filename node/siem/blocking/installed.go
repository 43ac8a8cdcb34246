package blocking

import (
	"fmt"
	"net/netip"
	"slices"

	"fengsui/node/site/policy"
)

// readInstalled tells a place which entries the machine's firewall blocks. After a restart the kernel still has them.
// After a reboot only the saved selection does.
func (s *Service) readInstalled(place *policy.Place) {
	if installed := s.installed.Load(); installed != nil {
		place.InForce = *installed
		return
	}
	place.Inherited = s.cfg.Firewall.ListInherited()
	if len(place.Inherited) > 0 {
		return
	}
	saved, _, _ := s.savedSelections.Get(s.cfg.Site, s.cfg.Node) // An unreadable store must not prevent blocking.
	for _, prefix := range saved[:min(len(saved), place.Limit+policy.IsolationsMax)] {
		place.InForce = append(place.InForce, policy.Block{Prefix: prefix})
	}
}

// saveSelection stores the firewall's entries while more are wanted than fit. Otherwise the lists and orders suffice to
// select them again.
func (s *Service) saveSelection() error {
	installed := s.installed.Load()
	if installed == s.lastSaved {
		return nil
	}
	var prefixes []netip.Prefix
	if s.lists.Selection().IsOverLimit {
		for _, block := range *installed {
			prefixes = append(prefixes, block.Prefix)
		}
	}
	saved, _, err := s.savedSelections.Get(s.cfg.Site, s.cfg.Node)
	if err != nil || !slices.Equal(saved, prefixes) {
		if err := s.savedSelections.Put(s.cfg.Node, prefixes); err != nil {
			return fmt.Errorf("save the entries of the full firewall: %w", err)
		}
	}
	s.lastSaved = installed
	return nil
}
