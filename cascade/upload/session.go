package upload

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

// How a backlog is sent.
const (
	pageBytes   = 256 << 10 // read from the journal at once
	newestFirst = 8         // with more waiting than so many windows, the newest go first
	newestBytes = 64 << 10  // from so many before the end on
	yieldBytes  = 32 << 10  // under way while a more urgent class has something to send
	retryAfter  = time.Minute
)

// session is one stream to the parent, for one class. One goroutine sends, one receives; mu guards what both touch.
type session struct {
	*Client
	conn   *wire.Conn
	class  wire.Class
	wake   chan struct{} // receive tells send that something changed
	cancel context.CancelFunc

	mu       sync.Mutex
	greeted  bool
	begun    bool  // the first lanes have been answered
	moved    bool  // the parent committed something
	failed   error // what ended receive
	lines    map[journal.Lane]*line
	hellos   [][]*line  // not answered yet, in order
	asked    []*line    // questions not answered yet, in order
	flight   []sent     // batches not answered yet, in order
	flying   [turns]int // bytes of them, by what sent them
	pace     pace
	spent    map[identity.Site]int // bytes sent lately for each child
	crowded  bool                  // more waits than the window takes
	number   uint64                // of the last batch sent
	refusal  time.Time             // when the first lane or run began to wait; only send looks at it
	headsDue time.Time             // when to look for heads to sign; zero: there are none
	since    time.Time             // when the parent last did what was asked, or was asked with nothing open
	low      sweep                 // from what is known to be delivered upward
	high     sweep                 // from the newest on, while low has a backlog
	store    []*journal.Signed
	suspects []*line // own lanes in which the parent holds a head that is not ours
	unread   unread  // only send writes it
}

// unread is the lowest position that was passed over because its run could not be read from the archive.
type unread struct {
	run      *journal.Run // nil: there is none
	position uint64
}

// sent is a batch under way.
type sent struct {
	line     *line
	link     journal.Link
	position uint64
	number   uint64
	bytes    int
	by       turn
	at       time.Time
}

// turn is what sent a batch: each has room of its own in the window.
type turn int

const (
	older  turn = iota // the sweep from what is known to be delivered upward
	newer              // the sweep of the newest
	others             // a child that would wait behind another's bulk
	turns
)

// send names the lanes, fills the window, and waits for the ledger or the parent to have something new.
func (s *session) send(ctx context.Context) error {
	if err := s.begin(); err != nil {
		return err
	}
	for {
		changed := s.cfg.Ledger.Watch()
		some, err := s.fill(ctx)
		if err != nil {
			return err
		}
		if err := s.headsInTime(); err != nil {
			return err
		}
		if some {
			continue
		}
		if err := s.wait(ctx, changed); err != nil {
			return err
		}
	}
}

// begin finds where to start, and names all lanes: a parent that was restored shows older ends also of those that had been delivered.
func (s *session) begin() error {
	state, err := readClass(s.cfg.Ledger, s.class)
	if err != nil {
		return err
	}
	lanes, err := readLanes(s.cfg.Ledger, s.class)
	if err != nil {
		return err
	}
	s.low.next = state.Above
	if err := s.leap(); err != nil {
		return err
	}
	list := make([]*line, 0, len(lanes))
	for _, l := range lanes {
		list = append(list, s.meet(l))
	}
	return s.greet(list, true)
}

// leap begins a second sweep near the end when too much waits before it.
func (s *session) leap() error {
	s.mu.Lock()
	from, two, most := s.low.next, s.low.end > 0, uint64(newestFirst*s.pace.window)
	s.mu.Unlock()
	if two {
		return nil
	}
	start, err := readNewest(s.cfg.Ledger, s.class, from, most)
	if err != nil || start <= from {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.low.next < start {
		s.high, s.low.end = sweep{next: start}, start
	}
	return nil
}

func (s *session) meet(l journal.Lane) *line {
	n := &line{Lane: l, child: s.cfg.Child(l.Origin)}
	s.lines[l] = n
	return n
}

// wait returns when there may be something to send. A parent that owes an answer for longer than ReceiptTimeout ends the session.
func (s *session) wait(ctx context.Context, changed <-chan struct{}) error {
	var late, vouch, again <-chan time.Time
	s.mu.Lock()
	refusal := s.unread.run != nil
	if s.owing() {
		t := time.NewTimer(time.Until(s.since.Add(wire.ReceiptTimeout)))
		defer t.Stop()
		late = t.C
	}
	if !s.headsDue.IsZero() {
		t := time.NewTimer(time.Until(s.headsDue))
		defer t.Stop()
		vouch = t.C
	}
	for _, l := range s.lines {
		refusal = refusal || l.phase == refused
	}
	if refusal {
		if s.refusal.IsZero() {
			s.refusal = time.Now()
		}
		t := time.NewTimer(time.Until(s.refusal.Add(retryAfter)))
		defer t.Stop()
		again = t.C
	}
	s.mu.Unlock()
	select {
	case <-again:
		s.refusal = time.Time{}
		s.reread(ctx)
		return s.retry()
	case <-changed:
		s.news()
		return nil
	case <-s.wake:
		return nil
	case <-vouch:
		return nil
	case <-late:
		return fmt.Errorf("the parent owes an answer for %s", wire.ReceiptTimeout)
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *session) owing() bool { return len(s.flight)+len(s.hellos)+len(s.asked) > 0 }

// owe starts the clock of the answers when none was due so far.
func (s *session) owe() {
	if !s.owing() {
		s.since = time.Now()
	}
}

// greet asks for the ends of lanes; the first hello of a session also goes out when there are none.
func (s *session) greet(lines []*line, first bool) error {
	for ; first || len(lines) > 0; first = false {
		part := lines[:min(len(lines), wire.HelloLanesMax)]
		lines = lines[len(part):]
		h := &wire.UploadHello{Version: wire.Version, Class: s.class}
		for _, l := range part {
			k, err := readLane(s.cfg.Ledger, l.Lane)
			if err != nil {
				return err
			}
			if len(k.lives) == 0 {
				return fmt.Errorf("no life of lane %s is on record", l.Lane)
			}
			named := &wire.Lane{Origin: string(l.Origin), Epoch: l.Epoch}
			for _, life := range k.lives[:min(len(k.lives), wire.LivesMax)] {
				one := &wire.Life{Life: life.Life[:]}
				grant, err := s.grantFor(life)
				if err != nil {
					return err
				}
				if grant != nil {
					one.Grant = &wire.Statement{Signed: grant.Encode()}
				}
				named.Lives = append(named.Lives, one)
			}
			h.Lanes = append(h.Lanes, named)
		}
		s.mu.Lock()
		s.owe()
		if first {
			s.pace.asked = time.Now()
		}
		s.hellos = append(s.hellos, part)
		s.mu.Unlock()
		if err := s.conn.Write(&wire.UploadUp{Body: &wire.UploadUp_Hello{Hello: h}}); err != nil {
			return err
		}
	}
	return nil
}

// fill sends what the window takes, the newest first, and tells whether it got anywhere.
func (s *session) fill(ctx context.Context) (some bool, err error) {
	if err := s.chores(ctx); err != nil {
		return false, err
	}
	s.mu.Lock()
	s.begun = s.begun || len(s.hellos) == 0
	begun := s.begun
	s.mu.Unlock()
	if !begun {
		return false, nil // the parent has not said yet what it holds
	}
	if some, err = s.overtake(); err != nil {
		return some, err
	}
	for _, w := range []*sweep{&s.high, &s.low} {
		s.mu.Lock()
		idle := w == &s.high && s.low.end == 0
		need, asked := len(w.pending) == 0, w.next
		s.mu.Unlock()
		if idle {
			continue
		}
		from, list := asked, []*journal.Entry(nil)
		if need {
			if list, from, err = s.read(ctx, asked); err != nil {
				return some, err
			}
		}
		p := s.plan(w, asked, from, list)
		if p.err != nil {
			return some, p.err
		}
		if err := s.write(p); err != nil {
			return some, err
		}
		some = some || p.moved
	}
	s.mu.Lock()
	s.busy[s.class.Rank()].Store(some || len(s.flight) > 0)
	s.mu.Unlock()
	return some, nil
}

// read returns entries from a position on, wherever they lie, and the position behind what has expired.
func (s *session) read(ctx context.Context, from uint64) ([]*journal.Entry, uint64, error) {
	for {
		page, err := readPage(s.cfg.Ledger, s.class, from, pageBytes)
		if err != nil || page.Away == nil {
			return page.Entries, from, err
		}
		if page.Away.Expired {
			from = page.Away.End()
			continue
		}
		if s.cfg.Away == nil {
			return nil, from, fmt.Errorf("run %d of %s lies in a segment, and nobody reads segments here", page.Away.Number, s.class.Word())
		}
		list, err := s.cfg.Away.Around(ctx, page.Away, from)
		if err == nil {
			return slices.DeleteFunc(list, func(e *journal.Entry) bool { return e.Position+uint64(e.Records) <= from }), from, nil
		}
		if ctx.Err() != nil {
			return nil, from, err
		}
		s.passOver(page.Away, from, err)
		from = page.Away.End()
		if gone, ok := errors.AsType[*journal.Unread](err); ok {
			from = gone.End
		}
	}
}

// passOver leaves the rest of a run that cannot be read for later: what lies behind it is of others, too.
func (s *session) passOver(run *journal.Run, position uint64, err error) {
	s.stats.unread.Add(1)
	s.cfg.Logger.Error("upload: an archived run cannot be read; what follows goes up without it, and it is tried again in a minute",
		"class", run.Class.Word(), "run", run.Number, "position", position, "err", err)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unread.run == nil || position < s.unread.position {
		s.unread = unread{run, position}
	}
}

// reread goes back to what was passed over, once it can be read.
func (s *session) reread(ctx context.Context) {
	u := s.unread
	if u.run == nil {
		return
	}
	if _, err := s.cfg.Away.Around(ctx, u.run, u.position); err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unread = unread{}
	s.back(u.position)
}

// chores are what receive found that needs the ledger.
func (s *session) chores(ctx context.Context) error {
	s.mu.Lock()
	store, suspects := s.store, s.suspects
	s.store, s.suspects = nil, nil
	s.mu.Unlock()
	if len(store) > 0 {
		if _, err := s.cfg.Ledger.Propose(ctx, ledger.Command{Kind: journal.KindAttest, Body: journal.AttestBody(store...)}); err != nil {
			s.cfg.Logger.Warn("upload: the parent's receipts are not written down", "count", len(store), "err", err)
		}
	}
	for _, l := range suspects {
		if err := s.another(ctx, l); err != nil {
			return err
		}
	}
	return nil
}

// another looks at an own lane of which the parent holds a head that is not ours: either this replica lags, or another life of this site goes on
// under its name, from a copy of its disk or before it was restored. New records then get an epoch of their own; what only we have still goes up.
func (s *session) another(ctx context.Context, l *line) error {
	if err := s.cfg.Fresh(ctx); err != nil {
		return fmt.Errorf("checking lane %s: %w", l.Lane, err)
	}
	s.mu.Lock()
	theirs := l.theirs
	s.mu.Unlock()
	ours, err := s.ours(l.Lane, theirs)
	if err != nil || !slices.Contains(ours, false) {
		return err
	}
	if _, epoch, err := readOwn(s.cfg.Ledger); err != nil || epoch != l.Epoch {
		return err
	}
	if _, err := s.cfg.Ledger.Propose(ctx, ledger.Command{Kind: journal.KindNewEpoch, Body: journal.NewEpochBody(s.cfg.Origin, l.Epoch)}); err != nil {
		return fmt.Errorf("beginning a new life: %w", err)
	}
	s.stats.lives.Add(1)
	s.cfg.Logger.Error("upload: there are two lives of this site: the parent holds records of its lane that it never had here; new records get an epoch of their own",
		"lane", l.Lane.String())
	return nil
}

// ours tells for each strand whether its end lies in this site's own chains.
func (s *session) ours(l journal.Lane, theirs journal.Ends) ([]bool, error) {
	places := make([]place, 0, len(theirs))
	for _, t := range theirs {
		places = append(places, place{t.Last, t.After})
	}
	held, _, away, err := readPlaces(s.cfg.Ledger, l, places)
	if err != nil || !away || s.cfg.Away == nil {
		return held, err
	}
	for i, p := range places {
		if !held[i] {
			if held[i], err = s.cfg.Away.Holds(context.Background(), l, p.seq, p.head); err != nil {
				return nil, fmt.Errorf("looking for a head of lane %s: %w", l, err)
			}
		}
	}
	return held, nil
}
