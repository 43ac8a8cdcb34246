package assets

import (
	"cmp"
	"slices"
	"time"

	"fengsui/analyze/asset"
	"fengsui/node/storage/lwwstore"
)

// evictAtLimits keeps room for new machines and addresses, however many are forged or pass by.
func (b *Service) evictAtLimits() {
	machines := cmp.Or(b.cfg.MachinesMax, asset.MachinesMax)
	b.own.Evict(machines, b.worthOfMachine)
	b.filed.Evict(machines, b.worthOfMachine)
	b.outsiders.Evict(cmp.Or(b.cfg.OutsidersMax, outsidersMax), func(it lwwstore.Item[Acquaintance]) lwwstore.Worth {
		return worthByTime(it.Value.First, it.Value.Last, outsidersKept)
	})
}

func (b *Service) worthOfMachine(it lwwstore.Item[*asset.Machine]) lwwstore.Worth {
	m := it.Value
	if !m.Sound() {
		return lwwstore.Transient
	}
	if view, err := b.cfg.Directory.View(); err != nil || b.entryOf(m, view) != nil {
		return lwwstore.Referenced
	}
	if slices.ContainsFunc(m.Sources, func(s string) bool { return s != asset.Traffic }) {
		return worthByTime(time.Time{}, m.Last, machinesKept)
	}
	return worthByTime(m.First, m.Last, machinesKept)
}

// worthByTime prefers what was seen over more than a day, as long as it would be kept anyway.
func worthByTime(first, last time.Time, kept time.Duration) lwwstore.Worth {
	if last.Sub(first) > day && time.Since(last) < kept {
		return lwwstore.Established
	}
	return lwwstore.Transient
}

// MachinesHeld tells how many machines this site has, and how many this node has evicted.
func (b *Service) MachinesHeld() (held int64, evicted uint64) { return b.own.Len(), b.own.Evicted() }

// OutsidersHeld tells the same of external addresses.
func (b *Service) OutsidersHeld() (held int64, evicted uint64) {
	return b.outsiders.Len(), b.outsiders.Evicted()
}

func (b *Service) limitSightings() {
	b.Listener.Limit(b.cfg.SightingsMax)
	b.sites[b.cfg.Site].LimitUDPOnly(b.cfg.UDPOnlyMax)
}

// UDPOnlyHeld tells how many of this site's machines are known from UDP alone, and how many sightings of further ones were refused.
func (b *Service) UDPOnlyHeld() (held int64, refused uint64) {
	b.read(b.cfg.Site, func(x *asset.Index) { held = int64(x.UDPOnly()) })
	return held, b.refusedUDP.Load()
}
