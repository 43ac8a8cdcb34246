package source

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"
)

// waitForInterface waits until capture can resume, on the same interface under any name or on a new interface with the
// configured name. It returns the ring to read from. The workers keep their flow state. idle is called each second.
//
// Several sources share one interface (l.shared), each with its own packet ring in a common fanout group. l.index is
// the number of this source, whereas r.index is the kernel's index of the interface to which the ring is bound.
func (l *live) waitForInterface(ctx context.Context, r *ring, idle func() error) (*ring, error) {
	t := l.shared
	l.interfaceDown.Store(true)
	defer l.interfaceDown.Store(false)
	l.notify(errDown)
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	lastTick, reopened := time.Now(), false
	for {
		if !isUp(r.index) { // r is bound to the original interface, or to a replacement that was found since
			reopened = false
			next, err := t.rebind(l.index)
			if err != nil {
				return r, err
			}
			if next != nil {
				// Close the old ring, and count the packets that are lost with it.
				l.counts.drops.Add(r.abandon())
				r, reopened = next, true
			}
		}
		// A reopened ring starts with a filter that drops everything. It gets the real filter, t.filterCode, only when
		// all rings have joined the fanout group. Until then it could receive the other rings' packets too.
		if isUp(r.index) && (!reopened || t.allBoundTo(r.index)) {
			if reopened {
				if err := r.setFilter(t.filterCode); err != nil {
					return r, err
				}
			}
			l.lastCheckNoCarrier = false
			l.watchCarrier(r)
			return r, nil
		}
		select {
		case <-ctx.Done():
			return r, nil
		case now := <-ticker.C:
			if now.Sub(lastTick) >= idleTickInterval {
				lastTick = now
				if err := idle(); err != nil {
					return r, err
				}
			}
		}
	}
}

// watchCarrier checks the interface's carrier. It is polled once a second, because the kernel does not notify sockets
// of a change. It reports a loss only at the second check in a row that finds no carrier, because the flag lags after
// an interface comes up. The ring is still read in the meantime, so an incorrect flag loses no packets.
func (l *live) watchCarrier(r *ring) {
	// Only the first source watches the carrier.
	if l.index > 0 {
		return
	}
	switch {
	case r.hasCarrier():
		l.lastCheckNoCarrier = false
		l.notify(nil)
	case l.lastCheckNoCarrier:
		l.notify(errNoCarrier)
	default:
		l.lastCheckNoCarrier = true
	}
}

// notify passes the reason for an outage, or nil at its end, to the Notice callback if the reason has changed. It also
// counts new outages. Only the first source does this.
func (l *live) notify(reason error) {
	if l.index > 0 || errors.Is(l.lastNotice, reason) {
		return
	}
	if l.lastNotice == nil {
		l.counts.outages.Add(1)
	}
	l.lastNotice = reason
	if reason != nil {
		reason = fmt.Errorf("capturing %s: %w", l.shared.iface, reason)
	}
	if l.shared.opts.Notice != nil {
		l.shared.opts.Notice(reason)
	}
}

func isUp(index int) bool {
	ifc, err := net.InterfaceByIndex(index)
	return err == nil && ifc.Flags&net.FlagUp != 0
}

// rebind opens ring i on the interface that has the configured name. It returns nil if there is no such interface yet,
// or if ring i-1 has not joined the fanout group. Rings must join in order, because the order decides which flows each
// ring gets.
func (s *sharedInterface) rebind(i int) (*ring, error) {
	ifc, err := net.InterfaceByName(s.iface)
	if err != nil || ifc.Flags&net.FlagUp == 0 {
		return nil, nil //nolint:nilnil,nilerr // not yet
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// The same interface may have come up since the caller checked. A new ring would then be in a different fanout
	// group from the other rings, and would get a copy of every packet.
	alreadyBound := s.boundIfaceIndex[i] == ifc.Index
	previousNotJoined := i > 0 && s.boundIfaceIndex[i-1] != ifc.Index
	if alreadyBound || previousNotJoined {
		return nil, nil //nolint:nilnil // not yet
	}
	if link, err := interfaceLink(s.iface); err != nil || link != s.link {
		return nil, fmt.Errorf("the interface has come back as another kind (%s, was %s): start the capture anew",
			link, s.link)
	}
	return s.bind(i, ifc)
}

// allBoundTo reports whether all rings are bound to the interface with this index.
func (s *sharedInterface) allBoundTo(index int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, b := range s.boundIfaceIndex {
		if b != index {
			return false
		}
	}
	return true
}
