package blocking

import (
	"net/netip"

	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
	"fengsui/node/site/policy"
)

// SubtreeBlocks is a snapshot for previewing blocks of many addresses at this site and all below it.
type SubtreeBlocks struct {
	account *Account
	own     policy.ProtectedSet
	nodes   []netip.Addr
}

// ReadSubtreeBlocks takes the snapshot.
func (s *Service) ReadSubtreeBlocks() (*SubtreeBlocks, error) {
	account, err := s.ReadAccount()
	if err != nil {
		return nil, err
	}
	own, err := s.cfg.ListOwn(s.Method())
	if err != nil {
		return nil, err
	}
	nodes, err := s.cfg.ListNodeAddresses(s.cfg.Site)
	return &SubtreeBlocks{account: account, own: own, nodes: nodes}, err
}

// IsProtected reports whether [Service.Give] would refuse an address, or ask for a confirmation.
func (b *SubtreeBlocks) IsProtected(address netip.Addr) bool {
	return policy.CheckBlockable(address.String(), b.nodes) != nil || b.account.service.cfg.IsRelay(address) ||
		b.own.Find(netip.PrefixFrom(address, address.BitLen())) != nil
}

// FindOrder returns the order that blocks an address longest in the whole subtree, or nil.
func (b *SubtreeBlocks) FindOrder(address string) *orders.Status {
	var longest *orders.Order
	for _, o := range b.account.listActive(blockstate.Block, b.account.service.cfg.Site, address) {
		if o.Subtree && (longest == nil || o.Until.After(longest.Until)) {
			longest = o
		}
	}
	if longest == nil {
		return nil
	}
	return new(b.account.Describe(longest))
}
