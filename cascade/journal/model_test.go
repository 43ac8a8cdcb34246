package journal

import (
	"encoding/binary"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// The model plays the tree with the functions the ledger uses (Take, DeliveryStateOf, Next, Genesis) and nothing else:
// sites are values, lines are lists of messages. Counties are copied, restored, burnt, replaced and moved to another
// city; a city is restored from a backup; messages are late, repeated, reordered and lost; sites give up records and
// leave gaps. Whatever happens, in the end every record of every living county is at the province once, or in a gap.

// modelLane names a lane; the class is always the same.
type modelLane struct {
	origin identity.Site
	epoch  uint32
}

// piece is a batch or a gap as a site holds it.
type piece struct {
	Link
	records []int
	gap     bool
}

type held struct {
	ends   Ends
	pieces []piece // in the order the site took them
}

func (h *held) has(seq uint64, head Hash) bool {
	return slices.ContainsFunc(h.pieces, func(p piece) bool { return p.Last == seq && p.After == head })
}

type modelSite struct {
	lanes map[modelLane]*held
	order []modelLane
}

func newSite() *modelSite { return &modelSite{lanes: map[modelLane]*held{}} }

func (s *modelSite) lane(k modelLane) *held {
	h := s.lanes[k]
	if h == nil {
		h = &held{}
		s.lanes[k], s.order = h, append(s.order, k)
	}
	return h
}

func (s *modelSite) clone() *modelSite {
	c := newSite()
	for _, k := range s.order {
		h := s.lanes[k]
		c.lanes[k], c.order = &held{slices.Clone(h.ends), slices.Clone(h.pieces)}, append(c.order, k)
	}
	return c
}

// message is a piece under way, with what its sender had seen.
type message struct {
	to   *modelSite
	lane modelLane
	piece
	seen Hash
}

func (m message) deliver() bool {
	h := m.to.lane(m.lane)
	ends, taken := h.ends.Take(m.Link, m.seen)
	if taken {
		h.ends, h.pieces = ends, append(h.pieces, m.piece)
	}
	return taken
}

// view is what a sender remembers of its parent's answer for one lane.
type view struct {
	ends Ends
	held map[Hash]bool // answers to questions, good as long as the ends are
}

// sender carries one site's lanes to its parent.
type sender struct {
	from, to *modelSite
	views    map[modelLane]*view
}

// look asks the parent for its ends, and about every link that only it can tell.
func (s *sender) look(k modelLane) *view {
	theirs, mine := s.to.lane(k), s.from.lane(k)
	v := &view{ends: theirs.ends, held: map[Hash]bool{}}
	for _, p := range mine.pieces {
		if DeliveryStateOf(mine.ends, v.ends, p.Link, mine.has) == Uncertain {
			v.held[p.After] = theirs.has(p.Last, p.After)
		}
	}
	s.views[k] = v
	return v
}

// next chooses up to n links the parent lacks, the oldest or the newest first.
func (s *sender) next(k modelLane, newest bool, n int) (out []message) {
	v := s.views[k]
	if v == nil {
		v = s.look(k)
	}
	mine, seen := s.from.lane(k), v.ends.Hash()
	var missing []piece
	for _, p := range mine.pieces {
		fate := DeliveryStateOf(mine.ends, v.ends, p.Link, mine.has)
		held, asked := v.held[p.After]
		if fate == Missing || fate == Uncertain && asked && !held { // who has not asked yet does not know
			missing = append(missing, p)
		}
	}
	if newest && len(v.ends) < BranchesMax-1 {
		missing = missing[max(0, len(missing)-n):]
	}
	for _, p := range missing[:min(n, len(missing))] {
		out = append(out, message{to: s.to, lane: k, piece: p, seen: seen})
	}
	return out
}

// county is a site with records of its own.
type county struct {
	*sender
	code  identity.Site
	epoch uint32
	life  Hash
}

type world struct {
	r        *rand.Rand
	clock    uint32
	record   int
	province *modelSite
	cities   [2]*modelSite
	relays   [2]*sender
	counties []*county
	backups  []*county
	city     *modelSite // a backup of the first city
	wires    []message
	given    map[int]bool // records that a site gave up
}

// born gives a county a life: an epoch by its own clock, which may repeat one, and something random.
func (w *world) born(c *county) {
	w.clock += uint32(w.r.IntN(2))
	c.epoch = w.clock
	binary.BigEndian.PutUint64(c.life[:], w.r.Uint64())
}

func (w *world) settle() *county {
	c := &county{sender: &sender{from: newSite(), to: w.cities[0], views: map[modelLane]*view{}}, code: "440106"}
	w.born(c)
	w.counties = append(w.counties, c)
	return c
}

func (c *county) copy() *county {
	return &county{
		sender: &sender{from: c.from.clone(), to: c.to, views: map[modelLane]*view{}},
		code:   c.code,
		epoch:  c.epoch,
		life:   c.life,
	}
}

// produce appends a batch to the county's own lane.
func (w *world) produce(c *county) {
	k := modelLane{c.code, c.epoch}
	h := c.from.lane(k)
	n := 1 + w.r.IntN(3)
	p := piece{Link: Link{First: 1, Before: Genesis(c.code, c.epoch, wire.ClassAlert, c.life), Last: uint64(n)}}
	// The strand that grows is the one of this life: another may lie beside it when two lives began in one second.
	for _, s := range h.ends {
		if s.First == 1 && s.Before == p.Before {
			p = piece{Link: Link{First: s.Last + 1, Before: s.After, Last: s.Last + uint64(n)}}
		}
	}
	for range n {
		w.record++
		p.records = append(p.records, w.record)
	}
	p.After = Next(p.Before, p.First, n, int64(w.clock), Hash{0: byte(w.record), 1: byte(w.record >> 8)})
	ends, taken := h.ends.Take(p.Link, h.ends.Hash())
	if !taken {
		panic("the own lane does not take its own batch")
	}
	h.ends, h.pieces = ends, append(h.pieces, p)
}

// greet looks at a lane; a foreign end in the lane in use means that another life goes on under this name: new records
// get an epoch of their own.
func (w *world) greet(c *county, k modelLane) {
	v, mine := c.look(k), c.from.lane(k)
	if k.epoch == c.epoch && slices.ContainsFunc(v.ends, func(t Link) bool { return !mine.has(t.Last, t.After) }) {
		w.born(c)
	}
}

// shed gives up what a site holds of one piece.
func (w *world) shed(s *modelSite) {
	if len(s.order) == 0 {
		return
	}
	h := s.lanes[s.order[w.r.IntN(len(s.order))]]
	if len(h.pieces) == 0 {
		return
	}
	p := &h.pieces[w.r.IntN(len(h.pieces))]
	for _, id := range p.records {
		w.given[id] = true
	}
	p.records, p.gap = nil, true
}

func (w *world) relay(i int) {
	city := w.relays[i]
	for _, k := range city.from.order {
		if city.views[k] == nil || w.r.IntN(3) == 0 {
			city.look(k)
		}
		w.send(city.next(k, w.r.IntN(2) == 0, 1+w.r.IntN(3)))
	}
}

// send puts messages on the wire, some of them twice.
func (w *world) send(list []message) {
	for _, m := range list {
		for range 1 + w.r.IntN(6)/5 {
			w.wires = append(w.wires, m)
		}
	}
}

func (w *world) step() {
	w.clock += uint32(w.r.IntN(3))
	if len(w.counties) == 0 {
		w.settle()
	}
	i := w.r.IntN(len(w.counties))
	c := w.counties[i]
	switch a := w.r.IntN(1000); {
	case a < 300:
		w.produce(c)
	case a < 600:
		for _, k := range slices.Clone(c.from.order) {
			if w.r.IntN(3) == 0 {
				w.greet(c, k)
			}
			w.send(c.next(k, w.r.IntN(3) == 0, 1+w.r.IntN(3)))
		}
	case a < 800:
		for range min(len(w.wires), 4) {
			at := 0
			if w.r.IntN(10) < 3 {
				at = w.r.IntN(len(w.wires))
			}
			m := w.wires[at]
			w.wires = slices.Delete(w.wires, at, at+1)
			if w.r.IntN(20) > 0 {
				m.deliver()
			}
		}
	case a < 910:
		w.relay(w.r.IntN(2))
	case a < 930:
		w.backups = append(w.backups, c.copy())
	case a < 950 && len(w.backups) > 0: // an old copy of a disk is started, beside the living one or in its place
		if w.r.IntN(2) == 0 {
			w.counties = slices.Delete(w.counties, i, i+1)
		}
		if len(w.counties) < 3 {
			w.counties = append(w.counties, w.backups[w.r.IntN(len(w.backups))].copy())
		}
	case a < 958: // burnt; the next step builds a new one
		w.counties = slices.Delete(w.counties, i, i+1)
	case a < 966: // moved to the other city
		to := w.cities[0]
		if c.to == to {
			to = w.cities[1]
		}
		c.to, c.views = to, map[modelLane]*view{}
	case a < 974:
		w.city = w.cities[0].clone()
	case a < 980 && w.city != nil: // the city is restored: what it took since is gone there
		*w.cities[0] = *w.city.clone()
	case a < 990:
		w.shed(c.from)
	default:
		w.shed(w.cities[w.r.IntN(2)])
	}
}

// finish lets all messages arrive and everybody send until nothing moves.
func (w *world) finish() {
	for _, m := range w.wires {
		m.deliver()
	}
	senders := w.relays[:]
	for _, c := range w.counties {
		senders = append([]*sender{c.sender}, senders...)
	}
	for moved := true; moved; {
		moved = false
		for _, s := range senders {
			for _, k := range slices.Clone(s.from.order) {
				s.look(k)
				for _, m := range s.next(k, false, 32) {
					moved = m.deliver() || moved
				}
			}
		}
	}
}

func (w *world) judge() error {
	places := map[string]*modelSite{"city": w.cities[0], "other city": w.cities[1], "province": w.province}
	for name, s := range places {
		seen := map[int]bool{}
		for _, k := range s.order {
			for _, p := range s.lanes[k].pieces {
				for _, id := range p.records {
					if seen[id] {
						return fmt.Errorf("record %d is twice at the %s", id, name)
					}
					seen[id] = true
				}
			}
		}
		if name != "province" {
			continue
		}
		for _, c := range w.counties {
			for _, k := range c.from.order {
				for _, p := range c.from.lanes[k].pieces {
					for _, id := range p.records {
						if !seen[id] && !w.given[id] && !w.full(k) {
							return fmt.Errorf("record %d of lane %v is lost", id, k)
						}
					}
				}
			}
		}
	}
	return nil
}

// full reports whether a lane has as many strands above as it may: then what cannot be placed stays pending below, where
// it is shown.
func (w *world) full(k modelLane) bool {
	return len(w.province.lane(k).ends) == BranchesMax || len(w.cities[0].lane(k).ends) == BranchesMax ||
		len(w.cities[1].lane(k).ends) == BranchesMax
}

func play(seed uint64) error {
	w := &world{
		r:        rand.New(rand.NewPCG(seed, 7)),
		clock:    100,
		province: newSite(),
		cities:   [2]*modelSite{newSite(), newSite()},
		given:    map[int]bool{},
	}
	for i := range w.relays {
		w.relays[i] = &sender{from: w.cities[i], to: w.province, views: map[modelLane]*view{}}
	}
	for range 50 + w.r.IntN(300) {
		w.step()
	}
	w.finish()
	return w.judge()
}

// seeds runs f for n seeds, and ends early when some have failed.
func seeds(t *testing.T, n uint64, f func(seed uint64) error) {
	t.Helper()
	const workers, enough = 4, 3
	var wg sync.WaitGroup
	var failed atomic.Int32
	for i := range uint64(workers) {
		wg.Go(func() {
			for seed := i; seed < n && failed.Load() < enough; seed += workers {
				if err := f(seed); err != nil {
					failed.Add(1)
					t.Errorf("seed %d: %v", seed, err)
				}
			}
		})
	}
	wg.Wait()
}

var seedCount = flag.Uint64("seeds", 5000, "histories each model plays")

func TestTreeLosesAndDoublesNothing(t *testing.T) { seeds(t, *seedCount, play) }
