package blocking

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/node/api"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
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

// GiveToDevices stores orders that name their devices, or none if the site has no room for one of them.
func (s *Service) GiveToDevices(ctx context.Context, list []orders.Order) error {
	admission, err := s.BeginAdmission(ctx)
	if err != nil {
		return err
	}
	defer admission.Close()
	for _, o := range list {
		if o.IsByPlan() {
			continue
		}
		if err := admission.Admit(&o); err != nil {
			return api.Problemf(api.CodeRefused, "", "%v", err)
		}
	}
	return s.cfg.Orders.Record(ctx, list)
}

// needsOwnExtension reports whether an order blocks on a device of this site that an order for the whole site would miss.
func (s *Service) needsOwnExtension(o *orders.Order) bool {
	list, _ := s.DeviceList()
	return o.Site == s.cfg.Site && o.Action == blockstate.Block && o.Device != list.Device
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

// extendOnDevices asks the devices of some orders again, because the plan has approved those only for their duration.
func (s *Service) extendOnDevices(ctx context.Context, by blockstate.Person, r *OrderRequest, list []*orders.Order) (OrderResult, error) {
	until := time.Now().Add(r.Duration)
	var given []*orders.Order
	var notices []string
	for _, o := range list {
		isSufficient := func(other *orders.Order) bool {
			return other.Site == o.Site && other.Device == o.Device && other.Target == o.Target && !other.Until.Before(until)
		}
		if o.Site != s.cfg.Site || o.Action != blockstate.Block || slices.ContainsFunc(slices.Concat(list, given), isSufficient) {
			continue
		}
		order, err := s.cfg.Devices().RequestAgain(ctx, by, o, r)
		switch {
		case err != nil:
			return OrderResult{}, err
		case order == nil:
			notices = append(notices, fmt.Sprintf("order %s is not extended yet: see fengsui response list %s", o.ID, o.Target))
		default:
			given = append(given, order)
		}
	}
	if len(given)+len(notices) == 0 {
		longest := slices.MaxFunc(list, func(a, b *orders.Order) int { return a.Until.Compare(b.Until) })
		return OrderResult{}, api.Problemf(api.CodeBadRequest, "the duration counts from now; to end it sooner, lift it",
			"order %s already lasts that long", longest.ID)
	}
	return s.describeResult(given, notices)
}
