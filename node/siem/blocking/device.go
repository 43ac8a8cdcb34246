package blocking

import (
	"errors"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/node/site/policy"
)

const (
	// maxDeviceAddresses limits the addresses that lists and people's orders block on a device. Each takes one of the
	// site's 1,000 open orders, and the rest are left for isolations and the emergency plan.
	maxDeviceAddresses = 500
	// deviceReserve is the number of entries that a list leaves for orders if it does not fit whole.
	deviceReserve = 100
)

// DeviceList holds the addresses that the site's device is to block.
type DeviceList struct {
	Device string         // "" if the site does not block on a device
	Chosen time.Time      // when the device was last chosen
	Blocks []policy.Block // single addresses
}

// DeviceList returns what the chosen device is to block. ok is false while the block lists have not been applied since
// the start or the last choice. The caller must not lift any block then.
func (s *Service) DeviceList() (list DeviceList, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.choice.Method != Device {
		return DeviceList{}, s.choice.Method != ""
	}
	return DeviceList{Device: s.choice.Device, Chosen: s.choice.Changed, Blocks: s.blocks}, s.hasBlocks
}

// selectForDevice returns the blocks of a node whose file chooses nftables that a device can take. Such a node accepts
// any list, and may yet be the leader that serves the device.
func (s *Service) selectForDevice(device string, blocks []policy.Block) ([]policy.Block, error) {
	held, _, err := s.cfg.Devices().ListHeld(device)
	isHeld := map[netip.Prefix]bool{}
	for _, block := range held {
		isHeld[block.Prefix] = true
	}
	var kept, added []policy.Block
	for _, block := range blocks {
		if isHeld[block.Prefix] {
			kept = append(kept, block)
		} else if block.Prefix.IsSingleIP() {
			added = append(added, block)
		}
	}
	free := max(0, maxDeviceAddresses-len(kept))
	return append(kept, added[:min(len(added), free)]...), err
}

// EntryErrors means that a device blocks some addresses of its list, and has failed for these.
type EntryErrors map[netip.Prefix]error

func (e EntryErrors) Error() string {
	return e[slices.MinFunc(slices.Collect(maps.Keys(e)), netip.Prefix.Compare)].Error()
}

// checkDevice returns the addresses that the device blocks, and those for which it has failed. err concerns the whole list.
func (s *Service) checkDevice() (confirmed []netip.Prefix, failed EntryErrors, err error) {
	list, _ := s.DeviceList()
	confirmed, err = s.cfg.Devices().CheckList(list)
	if errors.As(err, &failed) {
		err = nil
	}
	return confirmed, failed, err
}

// listAllSkipped returns the entries of each block list that this node skips, or that its device has refused.
func (s *Service) listAllSkipped() map[policy.Key]policy.Skipped {
	var failed EntryErrors
	if s.Method() == Device {
		_, failed, _ = s.checkDevice() // Status reports an error of the whole list
	}
	return s.lists.Selection().ListSkipped(failed)
}
