package source

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"
)

// regain waits until the interface can be captured again: the same one, whatever it is called by then, or another one by its name. What the workers
// know of their flows stays. idle is called each second.
func (s *live) regain(ctx context.Context, r *ring, idle func() error) (*ring, error) {
	t := s.tap
	s.away.Store(true)
	defer s.away.Store(false)
	s.tell(errDown)
	look := time.NewTicker(pollEvery)
	defer look.Stop()
	ticked, fresh := time.Now(), false
	for {
		if !isUp(r.index) { // the one we had, or the one we have found since
			fresh = false
			next, err := t.rebind(s.index)
			if err != nil {
				return r, err
			}
			if next != nil {
				s.counts.drops.Add(r.abandon())
				r, fresh = next, true
			}
		}
		if isUp(r.index) && (!fresh || t.together(r.index)) {
			if fresh {
				if err := r.filter(t.code); err != nil {
					return r, err
				}
			}
			s.noCarrier = false
			s.watchCarrier(r)
			return r, nil
		}
		select {
		case <-ctx.Done():
			return r, nil
		case now := <-look.C:
			if now.Sub(ticked) >= idleTick {
				ticked = now
				if err := idle(); err != nil {
					return r, err
				}
			}
		}
	}
}

// watchCarrier is called each second. The kernel tells a socket nothing of the carrier. It must be missing twice, because the flag lags behind an interface
// that has just come up; the ring is read meanwhile, so a wrong flag loses nothing.
func (s *live) watchCarrier(r *ring) {
	switch {
	case s.index > 0:
	case r.hasCarrier():
		s.noCarrier = false
		s.tell(nil)
	case s.noCarrier:
		s.tell(errNoCarrier)
	default:
		s.noCarrier = true
	}
}

// tell passes on why nothing is captured, or nil, if that has changed.
func (s *live) tell(why error) {
	if s.index > 0 || errors.Is(s.told, why) {
		return
	}
	if s.told == nil {
		s.counts.outages.Add(1)
	}
	if s.told = why; why != nil {
		why = fmt.Errorf("capturing %s: %w", s.tap.iface, why)
	}
	if s.tap.opts.Notice != nil {
		s.tap.opts.Notice(why)
	}
}

func isUp(index int) bool {
	ifc, err := net.InterfaceByIndex(index)
	return err == nil && ifc.Flags&net.FlagUp != 0
}

// rebind opens ring i on the interface that has the name now; nil when there is none yet, or when it is not the ring's turn: the order in which rings
// join decides which flows each gets.
func (t *tap) rebind(i int) (*ring, error) {
	ifc, err := net.InterfaceByName(t.iface)
	if err != nil || ifc.Flags&net.FlagUp == 0 {
		return nil, nil //nolint:nilnil,nilerr // not yet
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	// The same interface may have come up since the caller looked. A new ring would be in another group than the rest, and all would get every packet.
	if t.bound[i] == ifc.Index || i > 0 && t.bound[i-1] != ifc.Index {
		return nil, nil //nolint:nilnil // not yet
	}
	if link, err := interfaceLink(t.iface); err != nil || link != t.link {
		return nil, fmt.Errorf("the interface has come back as another kind (%s, was %s): start the capture anew", link, t.link)
	}
	return t.bind(i, ifc)
}

// together tells whether all rings are bound to an interface.
func (t *tap) together(index int) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, b := range t.bound {
		if b != index {
			return false
		}
	}
	return true
}
