package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify/gateway"
)

const (
	// A delivery is tried again after 5 s, 15 s, 45 s and so on: for an hour and a half.
	firstPause = 5 * time.Second
	triesMax   = 8
	abreast    = 8           // deliveries that one channel is handed at a time
	ledgerRest = time.Second // after the ledger has taken nothing
)

// errand is a delivery that is due.
type errand struct {
	notice *Notice
	place

	// What came of it.
	ended   time.Time
	err     error
	summary bool      // it went out in one
	held    bool      // it was not tried, because the robot is cooling down
	resume  time.Time // the end of that
}

// batch is what a channel is handed next.
type batch struct {
	errands []errand
	after   time.Time // without errands: when a robot has room again
	robot   *pacer    // for a robot, which gets the errands in one message
}

// agenda is what has to be done now, and when there will be more.
type agenda struct {
	calls   []string            // notices whose round is over
	errands map[string][]errand // by channel
	next    time.Time
}

func agendaOf(notices map[string]*Notice, now time.Time) agenda {
	a := agenda{errands: map[string][]errand{}, next: now.Add(time.Minute)} // no longer, for the clock may be set
	due := func(at time.Time) bool {
		if at.After(now) && at.Before(a.next) {
			a.next = at
		}
		return !at.After(now)
	}
	for _, n := range notices {
		if n.State == Calling && due(n.Next) && len(a.calls) < batchMax {
			a.calls = append(a.calls, n.ID)
		}
		for at, d := range n.deliveries {
			if d.State == Waiting && due(d.At) {
				a.errands[d.Channel] = append(a.errands[d.Channel], errand{notice: n, place: at})
			}
		}
	}
	return a
}

// Run delivers and calls on until ctx ends, or the ledger cannot be read. Each channel goes at its own pace: one that hangs delays no other.
func (n *Notifier) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	couriers := task.Group{Stop: cancel}
	defer couriers.Wait()
	defer cancel()
	busy, back, robots := map[string]bool{}, make(chan string), pacers{}
	for {
		changed := n.notices.Watch()
		notices, err := n.notices.All()
		if err != nil {
			return err
		}
		if len(notices) == 0 && len(busy) == 0 { // an idle node need not read its plan
			select {
			case <-ctx.Done():
				return nil
			case <-changed:
				continue
			}
		}
		s, err := n.scene()
		if err != nil {
			return err
		}
		a := agendaOf(notices, s.now)
		for channel, errands := range a.errands {
			c := s.channel(channel)
			queue := queueOf(channel, c)
			if busy[queue] {
				continue
			}
			b := nextBatch(c, errands, func() *pacer { return robots.of(c, s, notices) })
			if b.errands == nil {
				a.next = slices.MinFunc([]time.Time{a.next, b.after}, time.Time.Compare)
				continue
			}
			busy[queue] = true
			couriers.Go(func() {
				n.post(ctx, s, c, b)
				n.record(ctx, channel, b.errands)
				select {
				case back <- queue:
				case <-ctx.Done():
				}
			})
		}
		if len(a.calls) > 0 && n.callOn(ctx, s, a.calls) != nil {
			a.next = time.Now().Add(ledgerRest)
		}
		select {
		case <-ctx.Done():
			return nil
		case queue := <-back:
			delete(busy, queue)
		case <-changed:
		case <-time.After(time.Until(a.next)):
		}
	}
}

func (n *Notifier) callOn(ctx context.Context, s *scene, ids []string) error {
	return n.change(ctx, "called on", ids, func(notice *Notice) bool {
		if notice.State != Calling || notice.Next.After(s.now) {
			return false
		}
		if s.advance(notice); notice.State == Unanswered {
			n.unreached(notice, "all were called, and nobody has confirmed")
		}
		return true
	})
}

// rank puts alerts before what else is urgent, and that before the rest: a warning to a thousand units does not hold up the duty officer's call.
func rank(n *Notice) int { return slices.Index([]bool{n.Kind == KindAlert, n.Urgent, true}, true) }

func pressing(a, b errand) int {
	if d := rank(a.notice) - rank(b.notice); d != 0 {
		return d
	}
	return cmp.Or(a.of(a.notice).At.Compare(b.of(b.notice).At), a.notice.At.Compare(b.notice.At))
}

func (p place) of(n *Notice) *Delivery { return &n.Rounds[p.round].Deliveries[p.delivery] }

// channel is nil for one that is gone.
func (s *scene) channel(name string) *Channel {
	if i := slices.IndexFunc(s.channels, func(c *Channel) bool { return c.ID == name }); i >= 0 {
		return s.channels[i]
	}
	return nil
}

// closedTo tells that the channel is gone or off. A test goes through one that is off.
func (c *Channel) closedTo(e errand) bool { return c == nil || c.Off && e.notice.Only == "" }

// nextBatch chooses among the errands of a channel that are due.
func nextBatch(c *Channel, errands []errand, robot func() *pacer) batch {
	slices.SortFunc(errands, pressing)
	switch {
	case slices.ContainsFunc(errands, c.closedTo):
		errands = slices.DeleteFunc(errands, func(e errand) bool { return !c.closedTo(e) })
	case c.IsRobot():
		return robot().next(errands)
	}
	return batch{errands: errands[:min(len(errands), abreast)]}
}

// post tries a batch, and notes in each errand what came of it.
func (n *Notifier) post(ctx context.Context, s *scene, c *Channel, b batch) {
	if b.robot != nil {
		b.robot.post(c, b.errands, func() error { return n.cfg.Post(&c.Gateway, ctx, s.robotLetter(n.cfg.Site, b.errands)) })
		return
	}
	var posting task.Group
	for i, e := range b.errands {
		posting.Go(func() {
			if c.closedTo(e) {
				e.err = fmt.Errorf("%w: the channel was switched off or removed", gateway.ErrRefused)
			} else {
				e.err = n.cfg.Post(&c.Gateway, ctx, s.letter(n.cfg.Site, e))
			}
			e.ended = time.Now()
			b.errands[i] = e
		})
	}
	posting.Wait()
}

// record returns when the ledger knows what came of the errands.
func (n *Notifier) record(ctx context.Context, channel string, errands []errand) {
	var ids []string
	for _, e := range errands {
		ids = append(ids, e.notice.ID)
	}
	record := func(notice *Notice) bool {
		for _, e := range errands {
			if e.notice.ID == notice.ID && e.notice.At.Equal(notice.At) {
				*e.of(notice) = e.outcome(e.of(notice).State)
			}
		}
		return true
	}
	for ctx.Err() == nil && n.change(ctx, "delivered", ids, record) != nil { // to give up would be to send them again
		select {
		case <-ctx.Done():
		case <-time.After(ledgerRest):
		}
	}
	for _, e := range errands {
		switch e.outcome(Waiting).State {
		case Accepted:
			n.Accepted.Add(1)
		case Failed:
			n.Failed.Add(1)
			n.cfg.Logger.Warn("a delivery is given up", "channel", channel, "notice", e.notice.ID, "error", e.err)
		}
	}
}

// outcome is the delivery after its try. It may have been dropped meanwhile.
func (e errand) outcome(state string) Delivery {
	d := *e.of(e.notice)
	if !e.held {
		d.Tries++
	}
	d.State, d.At, d.Error, d.Summary = Accepted, e.ended.UTC(), "", e.summary
	switch {
	case e.err == nil:
		return d
	case errors.Is(e.err, gateway.ErrUnchecked):
		d.State = Unchecked
		return d
	}
	d.State, d.Error = Failed, fmt.Sprintf("%.160s", e.err)
	switch {
	case e.held && state != Waiting:
		d.State, d.Error = state, ""
	case state != Waiting || d.Tries >= triesMax || errors.Is(e.err, gateway.ErrRefused):
	case !e.resume.IsZero():
		d.State, d.At = Waiting, e.resume.UTC()
	default:
		pause := firstPause
		for range d.Tries - 1 {
			pause *= 3
		}
		d.State, d.At = Waiting, d.At.Add(pause)
	}
	return d
}

// letter reads numbers and addresses at every try, so that mending the directory mends a delivery.
func (s *scene) letter(site string, e errand) gateway.Message {
	n, person, language := e.notice, e.of(e.notice).Person, ""
	l := gateway.Message{ID: fmt.Sprintf("%s-%d-%d", n.ID, e.round, e.delivery), Site: site, Kind: n.Kind, At: n.At.In(duty.Zone), Urgent: n.Urgent, Drill: n.Drill}
	for _, r := range n.Rounds[e.round].People {
		if p := s.people.Person(r.Person); p != nil && (person == "" || person == p.ID) {
			if l.To = append(l.To, gateway.Contact{Name: p.Name, Phone: p.Phone, Mail: p.Mail}); person != "" {
				language = p.Language
			}
		}
	}
	if s.rules.Console != "" {
		if l.Link = s.rules.Console + n.Link; n.Confirm {
			l.Link = s.rules.Console + "/inbox"
		}
	}
	mark := ""
	if l.Title = n.Title.In(language); n.Drill {
		mark = drillMark.In(language)
	}
	fill := strings.NewReplacer("{site}", site, "{title}", strings.TrimPrefix(l.Title, mark), "{body}", n.Body.In(language), "{time}", l.At.Format("01-02 15:04"), "{link}", l.Link)
	l.Text = mark + strings.TrimSpace(fill.Replace(s.rules.Template.In(language)))
	return l
}
