package response

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/internal/netrange"
	"fengsui/node/feature/response/driver"
)

const (
	resolveEvery   = time.Minute
	resolveTimeout = 2 * time.Second
)

// hostAddresses caches the addresses of the devices that are configured with a host name. Devices carry out orders to
// block or isolate an address.
type hostAddresses struct {
	mu    sync.Mutex
	hosts map[string]resolved
}

type resolved struct {
	addrs []netip.Addr
	at    time.Time
}

// deviceAt returns the name of the device whose address is target, or "" if there is none. refreshHost is a host name
// that is resolved again even if its addresses are cached.
func (s *Service) deviceAt(
	ctx context.Context, devices map[string]*Device, target netip.Addr, refreshHost string,
) string {
	known := s.resolveHosts(ctx, devices, refreshHost)
	for _, name := range slices.Sorted(maps.Keys(devices)) {
		if host := devices[name].Host(); netrange.ParseUnmapped(host).Contains(target) ||
			slices.Contains(known[host].addrs, target) {
			return name
		}
	}
	return ""
}

// resolveHosts resolves all device names concurrently. A name that fails to resolve keeps its last addresses.
func (s *Service) resolveHosts(
	ctx context.Context, devices map[string]*Device, refreshHost string,
) map[string]resolved {
	s.addresses.mu.Lock()
	cached := s.addresses.hosts // the map is replaced, never modified
	s.addresses.mu.Unlock()

	var hosts []string
	for _, v := range devices {
		if host := v.Host(); host != "" && !netrange.ParseUnmapped(host).IsValid() && !slices.Contains(hosts, host) {
			hosts = append(hosts, host)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	results := make([]resolved, len(hosts))
	var lookups task.Group
	for i, host := range hosts {
		results[i] = cached[host]
		if host != refreshHost && time.Since(results[i].at) < resolveEvery {
			continue
		}
		lookups.Go(func() {
			if addrs, err := s.cfg.Resolve(ctx, host); err == nil {
				results[i].addrs = nil
				for _, a := range addrs {
					results[i].addrs = append(results[i].addrs, a.Unmap().WithZone(""))
				}
			}
			results[i].at = time.Now()
		})
	}
	lookups.Wait()

	known := make(map[string]resolved, len(hosts))
	for i, host := range hosts {
		known[host] = results[i]
	}
	s.addresses.mu.Lock()
	defer s.addresses.mu.Unlock()
	s.addresses.hosts = known
	return known
}

// connectFor connects to the worker's device for an order to block or isolate target. It refuses the order if target is
// itself a device. This was checked before, but while the order waited, a device may have been added, or its name may
// have begun to resolve to target.
func (w *worker) connectFor(ctx context.Context, target netip.Addr) error {
	if err := w.connect(ctx); err != nil {
		return err
	}
	devices, err := w.devices.All()
	if err != nil {
		return err
	}
	if name := w.deviceAt(ctx, devices, target, w.device.Host()); name != "" {
		return fmt.Errorf("%w: %s is the device %s, which must stay within reach", driver.ErrRefused, target, name)
	}
	return nil
}
