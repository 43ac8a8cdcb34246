package lwwstore

import (
	"bytes"
	"errors"
	"time"
)

// expired tells whether an item of this site has had its time. That counts from when it was written, which is the same on all nodes however late each
// got it. Sites below may have wrong clocks, so their items count from their arrival.
func (s *Store) expired(p place, at int64) bool {
	k, known := s.kinds.Load(p.shelf)
	return known && p.origin == s.cfg.Site && k.(Kind).Keep > 0 && s.cfg.Clock.Age(time.Unix(0, at)) > k.(Kind).Keep
}

// sweep forgets what has had its time or is evicted, and what belongs to sites that stand below this one no more.
func (s *Store) sweep() error {
	if err := s.renew(s.cfg.Clock.Now()); err != nil {
		return err
	}
	return s.forget(nil, func(t tables, p place, r row) bool {
		keep := s.kind(p.shelf).Keep
		if !r.live() || !s.cfg.Tree.Carries(s.cfg.Site, p.origin) {
			keep = forgotten
		}
		return keep > 0 && s.cfg.Clock.Age(r.arrived()) > keep || r.live() && s.expired(p, r.at()) || s.cutOff(t, p, r.at())
	})
}

// enforce removes what the cutoffs among entries have evicted. If the node stops before, the next sweep does it.
func (s *Store) enforce(list []entry) (err error) {
	done := map[place]bool{}
	for _, e := range list {
		if e.shelf == cutoffs && !done[e.place] {
			done[e.place] = true
			err = errors.Join(err, s.forget(place{e.key, e.origin, ""}.bytes(), func(t tables, p place, r row) bool { return s.cutOff(t, p, r.at()) }))
		}
	}
	return err
}

// forget removes rows below a prefix, from this file alone. The key of the place that over gets is still encrypted.
func (s *Store) forget(prefix []byte, over func(tables, place, row) bool) (err error) {
	var page [][]byte
	remove := func(t tables) (done []entry, err error) {
		for _, k := range page {
			if r := row(t.items.Get(k)); r != nil && over(t, placeOf(k), r) { // unless it was written meanwhile
				p := s.unhide(k)
				if !bytes.Equal(s.hide(p), k) { // its key cannot be read
					continue
				}
				if r.live() {
					done = append(done, entry{place: p, at: r.at()})
				}
				err = errors.Join(err, s.replace(t, p, k, r, nil))
			}
		}
		return done, err
	}
	flush := func() {
		if len(page) > 0 && err == nil {
			err = s.update(remove)
		}
		page = nil
	}
	walked := s.walkTables(prefix, func(t tables, k []byte, r row) {
		if over(t, placeOf(k), r) {
			page = append(page, bytes.Clone(k))
		}
	}, func() bool {
		if len(page) >= pageRows {
			flush()
		}
		return err == nil
	})
	flush()
	return errors.Join(walked, err)
}
