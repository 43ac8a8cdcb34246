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
	"fengsui/internal/chinatime"
	"fengsui/node/soc/notify/gateway"
)

const (
	// A failed delivery is retried after 5 s, 15 s, 45 s and so on, for an hour and a half in total.
	initialRetryDelay       = 5 * time.Second
	maxAttempts             = 8
	maxConcurrentDeliveries = 8           // per channel
	ledgerRetryDelay        = time.Second // after a failed commit
)

// dueDelivery is a delivery that is ready to be attempted.
//
// A notice is a message that must reach someone. Until a recipient confirms it, it escalates in rounds, each to a
// further set of people. A round has one delivery for each channel or recipient. When the notice is confirmed, the
// deliveries that are still waiting are dropped.
//
// A channel may be a chat robot, which posts to a group chat and has a rate limit. A pacer keeps the posts to one robot
// below that limit.
type dueDelivery struct {
	notice *Notice
	deliveryIndex

	// The remaining fields hold the result of the attempt.
	ended       time.Time
	err         error
	summarized  bool      // combined with other notices into one summary message
	throttled   bool      // not attempted, because the chat robot is in the cooldown that follows a rate limit error
	cooldownEnd time.Time // end of the cooldown
}

// batch is the next set of deliveries to send on a channel.
type batch struct {
	deliveries []dueDelivery
	retryAt    time.Time // if deliveries is empty: when the robot's rate limit allows another post
	robot      *pacer    // set for a chat robot, which gets all the deliveries in one message
}

// pendingWork is the work that is due, and the time at which more becomes due.
type pendingWork struct {
	escalations []string                 // IDs of notices whose round has timed out
	deliveries  map[string][]dueDelivery // by channel
	wakeAt      time.Time
}

// findPendingWork collects the escalations and deliveries that are due at now.
func findPendingWork(notices map[string]*Notice, now time.Time) pendingWork {
	// Check again within a minute at most, because the wall clock may be changed.
	work := pendingWork{deliveries: map[string][]dueDelivery{}, wakeAt: now.Add(time.Minute)}
	// checkDue reports whether the given time has passed. For a time in the future, it also lowers work.wakeAt to that
	// time if it is sooner.
	checkDue := func(dueAt time.Time) bool {
		if dueAt.After(now) && dueAt.Before(work.wakeAt) {
			work.wakeAt = dueAt
		}
		return !dueAt.After(now)
	}
	for _, notice := range notices {
		// A Calling notice waits for a confirmation, and NextRoundAt is when it escalates to its next round of people.
		if notice.State == Calling && checkDue(notice.NextRoundAt) && len(work.escalations) < noticesPerCommit {
			work.escalations = append(work.escalations, notice.ID)
		}
		for index, d := range notice.deliveries {
			if d.State == Waiting && checkDue(d.At) {
				work.deliveries[d.Channel] = append(work.deliveries[d.Channel],
					dueDelivery{notice: notice, deliveryIndex: index})
			}
		}
	}
	return work
}

// Run sends deliveries and escalates unconfirmed notices until ctx ends or the ledger cannot be read. Channels are
// independent: one that hangs does not delay the others.
func (n *Notifier) Run(ctx context.Context) error {
	ctx, senders := task.WithContext(ctx)
	defer senders.Close()
	busyQueues := map[string]bool{}
	finished := make(chan string)
	robotPacers := pacers{}
	for {
		changed := n.notices.Watch()
		notices, err := n.notices.All()
		if err != nil {
			return err
		}
		// With nothing to do, wait for a change rather than load the snapshot of channels, plan and other settings.
		if len(notices) == 0 && len(busyQueues) == 0 {
			select {
			case <-ctx.Done():
				return nil
			case <-changed:
				continue
			}
		}
		snap, err := n.loadSnapshot()
		if err != nil {
			return err
		}
		work := findPendingWork(notices, snap.now)
		for channelName, deliveries := range work.deliveries {
			c := snap.channel(channelName)
			// A queue sends one batch at a time. Each channel has its own queue, except that channels with the same
			// robot share one.
			queue := queueKey(channelName, c)
			if busyQueues[queue] {
				continue
			}
			b := nextBatch(c, deliveries, func() *pacer { return robotPacers.forChannel(c, snap, notices) })
			if b.deliveries == nil {
				if b.retryAt.Before(work.wakeAt) {
					work.wakeAt = b.retryAt
				}
				continue
			}
			busyQueues[queue] = true
			senders.Go(func() {
				n.sendBatch(ctx, snap, c, b)
				n.recordOutcomes(ctx, channelName, b.deliveries)
				select {
				case finished <- queue:
				case <-ctx.Done():
				}
			})
		}
		if len(work.escalations) > 0 {
			if err := n.escalate(ctx, snap, work.escalations); err != nil {
				work.wakeAt = time.Now().Add(ledgerRetryDelay)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case queue := <-finished:
			delete(busyQueues, queue)
		case <-changed:
		case <-time.After(time.Until(work.wakeAt)):
		}
	}
}

// escalate starts the next round of each given notice that is still unconfirmed after its deadline.
func (n *Notifier) escalate(ctx context.Context, s *snapshot, ids []string) error {
	// The string describes the change, and the callback reports whether it changed the notice.
	return n.updateNotices(ctx, "called on", ids, func(notice *Notice) bool {
		if notice.State != Calling || notice.NextRoundAt.After(s.now) {
			return false
		}
		s.startNextRound(notice)
		// The notice becomes Unanswered if no round is left. Count and log that it has reached nobody.
		if notice.State == Unanswered {
			n.recordUnreached(notice, "all were called, and nobody has confirmed")
		}
		return true
	})
}

// priority returns 0 for alerts, 1 for other urgent notices and 2 for the rest, so that a warning to a thousand
// organizations does not delay the call to the duty officer.
func priority(notice *Notice) int {
	switch {
	case notice.Kind == KindAlert:
		return 0
	case notice.Urgent:
		return 1
	default:
		return 2
	}
}

func compareByPriority(a, b dueDelivery) int {
	if d := priority(a.notice) - priority(b.notice); d != 0 {
		return d
	}
	return cmp.Or(a.deliveryIn(a.notice).At.Compare(b.deliveryIn(b.notice).At), a.notice.At.Compare(b.notice.At))
}

func (i deliveryIndex) deliveryIn(notice *Notice) *Delivery {
	return &notice.Rounds[i.round].Deliveries[i.delivery]
}

// channel returns the named channel, or nil if it has been removed.
func (s *snapshot) channel(name string) *Channel {
	if i := slices.IndexFunc(s.channels, func(c *Channel) bool { return c.ID == name }); i >= 0 {
		return s.channels[i]
	}
	return nil
}

// isClosedTo reports whether the channel is removed or disabled. A test message may use a disabled channel.
func (c *Channel) isClosedTo(dd dueDelivery) bool {
	isTest := dd.notice.TestChannel != ""
	return c == nil || (c.Off && !isTest)
}

// nextBatch selects the next batch from the due deliveries of a channel.
func nextBatch(c *Channel, deliveries []dueDelivery, robotPacer func() *pacer) batch {
	slices.SortFunc(deliveries, compareByPriority)
	switch {
	// Deliveries to a closed channel go first, in batches of their own. They fail without being sent.
	case slices.ContainsFunc(deliveries, c.isClosedTo):
		deliveries = slices.DeleteFunc(deliveries, func(dd dueDelivery) bool { return !c.isClosedTo(dd) })
	case c.IsRobot():
		return robotPacer().next(deliveries)
	}
	return batch{deliveries: deliveries[:min(len(deliveries), maxConcurrentDeliveries)]}
}

// sendBatch attempts the deliveries of a batch and stores the result in each.
func (n *Notifier) sendBatch(ctx context.Context, s *snapshot, c *Channel, b batch) {
	if b.robot != nil {
		b.robot.post(c, b.deliveries, func() error {
			return n.cfg.Post(&c.Gateway, ctx, s.robotMessage(n.cfg.Site, b.deliveries))
		})
		return
	}
	var posting task.Group
	for i, dd := range b.deliveries {
		posting.Go(func() {
			switch {
			case c.isClosedTo(dd):
				dd.err = fmt.Errorf("%w: the channel was switched off or removed", gateway.ErrRefused)
			// A later round, or the end of the quiet hours, may come long after the recipients were chosen.
			case s.hasLeft(s.directory.Person(dd.deliveryIn(dd.notice).Person)):
				dd.err = fmt.Errorf("%w: the person's account is stopped or has expired", gateway.ErrRefused)
			default:
				dd.err = n.cfg.Post(&c.Gateway, ctx, s.gatewayMessage(n.cfg.Site, dd))
			}
			dd.ended = time.Now()
			b.deliveries[i] = dd
		})
	}
	posting.Wait()
}

// recordOutcomes commits the results of the deliveries to the ledger, retrying until it succeeds or ctx ends.
func (n *Notifier) recordOutcomes(ctx context.Context, channel string, deliveries []dueDelivery) {
	var ids []string
	for _, dd := range deliveries {
		ids = append(ids, dd.notice.ID)
	}
	record := func(notice *Notice) bool {
		for _, dd := range deliveries {
			// Compare the creation time too, in case the notice was evicted and created again under the same ID.
			if dd.notice.ID == notice.ID && dd.notice.At.Equal(notice.At) {
				*dd.deliveryIn(notice) = dd.outcome(dd.deliveryIn(notice).State)
			}
		}
		return true
	}
	// Without the commit, the deliveries would stay Waiting and be sent again.
	for ctx.Err() == nil && n.updateNotices(ctx, "delivered", ids, record) != nil {
		select {
		case <-ctx.Done():
		case <-time.After(ledgerRetryDelay):
		}
	}
	for _, dd := range deliveries {
		// Count the deliveries that have ended. Passing Waiting makes the counters ignore whether a delivery was
		// dropped in the meantime.
		switch dd.outcome(Waiting).State {
		case Accepted:
			n.Accepted.Add(1)
		case Failed:
			n.Failed.Add(1)
			n.cfg.Logger.Warn("a delivery is given up", "channel", channel, "notice", dd.notice.ID, "error", dd.err)
		}
	}
}

// outcome returns the delivery as updated by the attempt. currentState is its state in the ledger now. That is Waiting,
// unless the delivery was dropped during the attempt.
func (dd dueDelivery) outcome(currentState string) Delivery {
	d := *dd.deliveryIn(dd.notice)
	if !dd.throttled {
		d.Tries++
	}
	d.State = Accepted
	d.At = dd.ended.UTC()
	d.Error = ""
	d.ErrorCode = ""
	d.Summarized = dd.summarized
	switch {
	case dd.err == nil:
		return d
	// An SMS gateway responded, but its settings do not define which response means success.
	case errors.Is(dd.err, gateway.ErrUnchecked):
		d.State = Unchecked
		return d
	}
	d.State = Failed
	d.Error = fmt.Sprintf("%.160s", dd.err)
	d.ErrorCode = codeFailed
	if errors.Is(dd.err, gateway.ErrRateLimited) {
		d.ErrorCode = codeRateLimited
	}
	dropped := currentState != Waiting
	switch {
	case dd.throttled && dropped:
		// The delivery was not attempted, so it has not failed and stays dropped.
		d.State = currentState
		d.Error = ""
		d.ErrorCode = ""
	case dropped || d.Tries >= maxAttempts || errors.Is(dd.err, gateway.ErrRefused):
		// The failure is final. ErrRefused is a permanent error.
		return d
	case !dd.cooldownEnd.IsZero():
		// The robot's rate limit was hit, so retry when its cooldown ends.
		d.State = Waiting
		d.At = dd.cooldownEnd.UTC()
	default:
		pause := initialRetryDelay
		for range d.Tries - 1 {
			pause *= 3
		}
		d.State = Waiting
		d.At = d.At.Add(pause)
	}
	return d
}

// gatewayMessage builds the outgoing message. It looks up phone numbers and addresses on every attempt, so that
// correcting the directory fixes a failing delivery.
func (s *snapshot) gatewayMessage(site string, dd dueDelivery) gateway.Message {
	notice := dd.notice
	personID := dd.deliveryIn(dd.notice).Person
	language := ""
	msg := gateway.Message{
		ID:     fmt.Sprintf("%s-%d-%d", notice.ID, dd.round, dd.delivery),
		Site:   site,
		Kind:   notice.Kind,
		At:     notice.At.In(chinatime.Zone()),
		Urgent: notice.Urgent,
		Drill:  notice.Drill,
	}
	for _, r := range notice.Rounds[dd.round].People {
		// A delivery without a person serves all the recipients of its round, and uses the default language.
		if p := s.directory.Person(r.Person); p != nil && (personID == "" || personID == p.ID) {
			msg.To = append(msg.To, gateway.Contact{Name: p.Name, Phone: p.Phone, Mail: p.Mail})
			if personID != "" {
				language = p.Language
			}
		}
	}
	// Console is the base URL of the web console. A notice that needs a confirmation links to the inbox.
	if s.rules.Console != "" {
		msg.Link = s.rules.Console + notice.Link
		if notice.NeedsConfirmation {
			msg.Link = s.rules.Console + "/inbox"
		}
	}
	// A drill's title begins with a prefix that marks it as a drill. In the text, move that prefix in front of the
	// whole template.
	drillPrefix := ""
	msg.Title = notice.Title.In(language)
	if notice.Drill {
		drillPrefix = drillTitlePrefix.In(language)
	}
	fill := strings.NewReplacer("{site}", site, "{title}", strings.TrimPrefix(msg.Title, drillPrefix),
		"{body}", notice.Body.In(language), "{time}", msg.At.Format("01-02 15:04"), "{link}", msg.Link)
	msg.Text = drillPrefix + strings.TrimSpace(fill.Replace(s.rules.Template.In(language)))
	return msg
}
