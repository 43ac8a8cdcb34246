package upload

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
)

var (
	randomSeeds = flag.Int("random", 8, "histories that TestRandomHistories plays")
	randomFrom  = flag.Uint64("random-from", 1, "its first seed")
)

// history is a tree with real ledgers, clients and servers, to which things happen.
type history struct {
	t        *testing.T
	r        *rand.Rand
	top      *tier
	cities   []*tier
	counties []*tier
	copies   []saved
	made     map[identity.Site]int
}

// saved is a backup of a county: its state and its segments.
type saved struct {
	site  identity.Site
	state []byte
	shelf map[uint64][]*journal.Entry
}

func (h *history) keep(s *tier, entries map[uint64][]*journal.Entry) *tier {
	shelf := &shelf{t: h.t, entries: map[uint64][]*journal.Entry{}}
	for run, list := range entries {
		shelf.entries[run] = list
	}
	s.away = shelf
	s.server = s.newServer()
	return s
}

func (h *history) below(s *tier) *tier {
	s.under(h.cities[h.r.IntN(len(h.cities))])
	s.start()
	h.counties = append(h.counties, s)
	return s
}

func (h *history) end(i int) {
	h.counties[i].stop()
	h.counties = slices.Delete(h.counties, i, i+1)
}

// step lets one thing happen.
func (h *history) step() {
	if len(h.counties) == 0 {
		h.below(h.keep(newTier(h.t, county), nil))
	}
	i := h.r.IntN(len(h.counties))
	c := h.counties[i]
	city := h.cities[h.r.IntN(len(h.cities))]
	switch a := h.r.IntN(100); {
	case a < 45:
		n := 1 + h.r.IntN(40)
		c.produce(wire.ClassAlert, h.made[c.site], n, 40)
		h.made[c.site] += n
	case a < 60:
		<-time.After(time.Duration(h.r.IntN(1500)) * time.Millisecond)
	case a < 68:
		c.link.Drop()
	case a < 72:
		city.link.Drop()
	case a < 75:
		city.link.Cut()
	case a < 80:
		city.link.Mend()
	case a < 83:
		city.ledger.Site.SetDown(h.r.IntN(2) == 0)
	case a < 87:
		h.copies = append(h.copies, saved{c.site, fsmtest.Snapshot(h.t, c.ledger.Site.FSM), c.away.(*shelf).entries})
	case a < 91 && len(h.copies) > 0: // an old copy is started, beside the others or in the place of one
		if h.r.IntN(2) == 0 || len(h.counties) > 2 {
			h.end(i)
		}
		old := h.copies[h.r.IntN(len(h.copies))]
		h.below(h.keep(again(h.t, newTier(h.t, old.site), old.state), old.shelf))
	case a < 93: // burnt
		h.end(i)
	case a < 95:
		c.moved(h.cities[h.r.IntN(len(h.cities))])
	case a < 98:
		h.leave(c)
	default:
		h.leave(city)
	}
}

// leave lets the open run of a site go to its segment, if there is one.
func (h *history) leave(s *tier) {
	open := false
	if err := s.ledger.View(func(b *bbolt.Bucket) error {
		runs, err := journal.Runs(b, wire.ClassAlert, 1)
		open = len(runs) > 0 && !runs[len(runs)-1].Closed
		return err
	}); err != nil {
		h.t.Fatal(err)
	}
	if down := s.ledger.Site; open {
		down.SetDown(false)
		s.away.(*shelf).leave(s, wire.ClassAlert)
	}
}

// ids lists the records a tier holds, wherever they lie.
func (h *history) ids(s *tier) (list []journal.ID) {
	from := uint64(1)
	for {
		var page *journal.Page
		if err := s.ledger.View(func(b *bbolt.Bucket) (err error) {
			page, err = journal.Read(b, wire.ClassAlert, from, 1<<40)
			return err
		}); err != nil {
			h.t.Fatal(err)
		}
		entries := page.Entries
		if from = page.Next; page.Away != nil {
			entries, from = s.away.(*shelf).entries[page.Away.Number], page.Away.End()
		}
		for _, e := range entries {
			records, err := shared().codec.Records(e, s.sealer)
			if err != nil {
				h.t.Fatal(err)
			}
			for i := range records {
				list = append(list, records[i].ID)
			}
		}
		if page.End {
			return list
		}
	}
}

// judge tells what is wrong when everything has had time to settle.
func (h *history) judge() error {
	for _, s := range append([]*tier{h.top}, h.cities...) {
		seen := map[journal.ID]bool{}
		for _, id := range h.ids(s) {
			if seen[id] {
				return fmt.Errorf("%s holds record %s twice", s.site, id)
			}
			seen[id] = true
		}
		if s != h.top {
			continue
		}
		for i, c := range h.counties {
			missing := 0
			mine := h.ids(c)
			for _, id := range mine {
				if !seen[id] {
					missing++
				}
			}
			if missing > 0 {
				return fmt.Errorf("%d of %d records of county machine %d are not at the top", missing, len(mine), i)
			}
		}
	}
	return nil
}

// Real ledgers, clients and servers; what the model of cascade/journal plays with values happens here to them.
func TestRandomHistories(t *testing.T) {
	testenv.Slow(t)
	shared()
	for i := range *randomSeeds {
		seed := *randomFrom + uint64(i)
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := &history{
					t:    t,
					r:    rand.New(rand.NewPCG(seed, 3)),
					top:  newTier(t, province),
					made: map[identity.Site]int{},
				}
				for range 2 {
					c := h.keep(newTier(t, city), nil)
					c.under(h.top).start()
					h.cities = append(h.cities, c)
				}
				for range 30 + h.r.IntN(80) {
					h.step()
				}
				for _, s := range h.cities {
					s.ledger.Site.SetDown(false)
					s.link.Mend()
				}
				var err error
				for range 40 {
					<-time.After(15 * time.Second)
					if err = h.judge(); err == nil {
						break
					}
				}
				if err != nil {
					t.Error(err)
				}
				for _, s := range append(h.counties, h.cities...) {
					s.stop()
				}
			})
		})
	}
}
