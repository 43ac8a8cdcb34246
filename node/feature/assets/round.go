package assets

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/analyze/alert"
	"fengsui/analyze/asset"
	"fengsui/federation/task"
	"fengsui/node/feature/assets/portscan"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/infra/background"
)

const (
	maxBatchAddresses = 64   // addresses that are probed concurrently
	maxBatchProbes    = 8192 // keeps batches with many ports small, because an interrupted batch is repeated
	// A scan of more addresses than this is brief. It skips an unknown address if neither a ping nor the most common
	// ports get an answer. An address is unknown if it is in neither the inventory nor the directory of registered
	// assets.
	maxThoroughAddresses = 256
	scanPollInterval     = 15 * time.Second
)

// errSuperseded aborts a batch of a scan that was changed or removed.
var errSuperseded = errors.New("the scan was changed")

// advanceAll scans one batch of each scan that is due. A round is one run of a scan over all its addresses. The scans
// take turns by batch, so that a small scan does not wait for a large one.
func (s *Scans) advanceAll(ctx context.Context) (next time.Duration, err error) {
	list, err := s.List()
	if len(list) > 0 {
		next = scanPollInterval
	}
	for _, progress := range list {
		// A recurring scan that is due starts a new round.
		if !progress.Next.IsZero() && !progress.Next.After(time.Now()) {
			progress.Round = Round{ScanVersion: progress.Scan.Version, State: Queued}
		}
		if !progress.Round.Ended.IsZero() || ctx.Err() != nil {
			continue
		}
		hasMore, advanceErr := s.advance(ctx, progress.Scan, progress.Round)
		err = errors.Join(err, advanceErr)
		if hasMore {
			next = background.AtOnce
		}
	}
	return next, err
}

// advance scans one batch of a round, and reports whether the next can follow at once.
func (s *Scans) advance(ctx context.Context, scan *Scan, r Round) (hasMore bool, err error) {
	before := r
	if r.State == Queued {
		allAddrs, _ := scan.addresses() // the targets were validated when the scan was created
		r.State = Running
		r.Began = time.Now()
		r.Total = len(allAddrs)
	} else {
		err := s.scanBatch(ctx, scan, &r)
		switch {
		case ctx.Err() != nil:
			return false, nil
		// The scan or an exclusion changed during the batch. Discard the batch; the next pass reads the new state.
		case errors.Is(err, errSuperseded) || errors.Is(err, scanpermit.ErrExcluded):
			return true, nil
		// The scan is permitted only at other times, so the round waits.
		case errors.Is(err, scanpermit.ErrNotNow):
			r.State, r.Reason = Waiting, err.Error()
		case err != nil:
			r.State, r.Reason, r.Ended = Failed, err.Error(), time.Now()
			s.alertScanFailed(scan, err)
		case r.Processed == r.Total:
			r.State = Done
			r.Reason = ""
			r.Ended = time.Now()
		default:
			r.State = Running
			r.Reason = ""
		}
	}
	// Nothing needs to be saved, for example because the round is still waiting.
	if r == before {
		return false, nil
	}
	return r.State == Running, s.rounds.Put(scan.ID, r)
}

// alertScanFailed raises an alert for a failed recurring scan, whose result no user is waiting for.
func (s *Scans) alertScanFailed(scan *Scan, cause error) {
	if scan.IntervalHours > 0 {
		s.service.cfg.Raise(&alert.Alert{
			Detector: Detector,
			Rule:     "scan_failed",
			Entity:   "scan:" + scan.ID,
			Msg:      "Regular scan failed: " + cause.Error(),
			Class:    "Asset change",
			Grade:    alert.Low,
			Severity: int(alert.Low),
			Metadata: map[string][]string{"title_zh": {"定期扫描未完成：" + scan.Targets[0]}},
		})
	}
}

// scanBatch probes the next addresses of a round. On error, r is unchanged.
func (s *Scans) scanBatch(ctx context.Context, scan *Scan, r *Round) error {
	allAddrs, errTargets := scan.addresses()
	ports, errPorts := scan.Ports.List()
	if err := errors.Join(errTargets, errPorts); err != nil {
		return err
	}
	var addrs []netip.Addr
	updated, rate := *r, math.MaxInt
	// Collect a batch of addresses of one IP version. Each address needs a permit, which authorises scanning it and
	// limits the rate of probes. The batch runs at the lowest rate among its permits. Excluded addresses are counted
	// and skipped.
	for ; updated.Processed < len(allAddrs) && len(addrs) < batchSize(len(ports)); updated.Processed++ {
		a := allAddrs[updated.Processed]
		permit, err := s.permitFor(a)
		if errors.Is(err, scanpermit.ErrExcluded) {
			updated.Excluded++
			continue
		}
		if len(addrs) > 0 && (err != nil || a.Is4() != addrs[0].Is4()) {
			break // the next batch begins with this address
		}
		if err != nil {
			return err
		}
		addrs = append(addrs, a)
		rate = min(rate, permit.Rate)
	}
	var sightings []asset.Sighting
	err := s.runWhileAllowed(ctx, scan, addrs, func(ctx context.Context) (err error) {
		if scan.Nmap && len(addrs) > 0 {
			sightings, err = portscan.Nmap(ctx, addrs, ports, rate)
		} else {
			brief := len(allAddrs) > maxThoroughAddresses
			sightings, err = s.probeAddresses(ctx, addrs, ports, brief)
		}
		return err
	})
	if err != nil {
		return err
	}
	for i, sighting := range sightings {
		// A sighting is the result for one address, and is Silent if nothing answered. Record which ports were probed,
		// and count the addresses that answered and those that are new.
		sightings[i].Probed = scan.Ports
		if !sighting.Silent {
			updated.Answered++
			if s.service.MachineAt(s.service.cfg.Site, sighting.Addr) == nil {
				updated.New++
			}
		}
	}
	if err = s.service.AddSightings(sightings...); err == nil {
		*r = updated
	}
	return err
}

// batchSize returns the number of addresses in a batch that probes the given number of ports on each. It is at least 1.
func batchSize(ports int) int { return min(maxBatchAddresses, 1+maxBatchProbes/ports) }

// permitFor returns the permit that authorises probing a at this time. A permit names its purposes, and Inventory is
// the purpose of discovering machines and services.
func (s *Scans) permitFor(a netip.Addr) (*scanpermit.Permit, error) {
	return s.service.Permits.Allows(scanpermit.Inventory, a.String(), time.Now())
}

// runWhileAllowed runs work, and cancels it within a second if the scan changes, this node stops being the leader, or
// an address is no longer authorised.
func (s *Scans) runWhileAllowed(
	ctx context.Context, scan *Scan, addrs []netip.Addr, work func(context.Context) error,
) error {
	ctx, stop := context.WithCancelCause(ctx)
	var watch task.Group
	defer watch.Wait()
	defer stop(nil)
	watch.Go(func() {
		for task.Sleep(ctx, time.Second) {
			current, err := s.scanDocs.Get(scan.ID)
			if err != nil || current.Version != scan.Version {
				stop(errSuperseded)
			}
			for _, a := range addrs {
				if _, err := s.permitFor(a); err != nil {
					stop(err)
				}
			}
		}
	})
	if err := work(ctx); ctx.Err() == nil {
		return err
	}
	return context.Cause(ctx)
}

// pace waits until the next probe may be sent. The rate limit applies to all scans of the node together. The
// authorisation is checked again after the wait.
func (s *Scans) pace(ctx context.Context, to netip.Addr) error {
	permit, err := s.permitFor(to)
	if err != nil {
		return err
	}
	s.mu.Lock()
	now := time.Now()
	wait := max(s.nextProbe.Sub(now), 0)
	s.nextProbe = now.Add(wait + time.Second/time.Duration(permit.Rate))
	s.mu.Unlock()
	if !task.Sleep(ctx, wait) {
		return ctx.Err()
	}
	_, err = s.permitFor(to)
	return err
}

// probeAddresses probes addrs concurrently. If brief is set, it skips an unknown address when neither a ping nor the
// most common ports get an answer.
func (s *Scans) probeAddresses(
	ctx context.Context, addrs []netip.Addr, ports []uint16, brief bool,
) ([]asset.Sighting, error) {
	view, err := s.service.cfg.Directory.View()
	if err != nil {
		return nil, err
	}
	prober := portscan.Prober{Pace: s.pace}
	sightings := make([]asset.Sighting, len(addrs))
	group, ctx := errgroup.WithContext(ctx)
	for i, a := range addrs {
		m := s.service.MachineAt(s.service.cfg.Site, a)
		target := portscan.Target{
			Addr:      a,
			Ports:     ports,
			Brief:     brief && m == nil && view.AssetAt(a) == nil,
			KnownOpen: openPorts(m),
		}
		group.Go(func() error {
			// Catch turns a panic into an error.
			return task.Catch(func() (err error) {
				sightings[i], err = prober.Probe(ctx, target)
				return err
			})
		})
	}
	return sightings, group.Wait()
}

func openPorts(m *asset.Machine) (ports []uint16) {
	if m != nil {
		for _, s := range m.Services {
			if s.Transport == "tcp" {
				ports = append(ports, s.Port)
			}
		}
	}
	return ports
}

// Rescan probes one address immediately from this node. If ports is empty, it probes the common ports and those that
// are known to be open. It returns an error if nothing answers, because silence does not prove that a vulnerability was
// fixed.
func (svc *Service) Rescan(ctx context.Context, a netip.Addr, ports asset.Ports) (*asset.Machine, error) {
	if ports == "" {
		ports = asset.CommonPorts
		for _, port := range slices.DeleteFunc(openPorts(svc.MachineAt(svc.cfg.Site, a)), asset.CommonPorts.Has) {
			ports += asset.Ports(fmt.Sprint(",", port))
		}
	}
	list, err := ports.List()
	if err != nil {
		return nil, err
	}
	const brief = false // probe every port, even if the address does not answer at once
	sightings, err := svc.Scans.probeAddresses(ctx, []netip.Addr{a.Unmap()}, list, brief)
	if err != nil {
		return nil, err
	}
	sightings[0].Probed = ports
	if sightings[0].Silent {
		return nil, fmt.Errorf("%s does not answer: it is switched off, or out of this node's reach", a)
	}
	err = svc.AddSightings(sightings...)
	return svc.MachineAt(svc.cfg.Site, a), err
}
