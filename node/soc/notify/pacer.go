package notify

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/node/soc/notify/gateway"
)

const (
	// paceWindow is the sliding window in which the posts to a robot are counted.
	//
	// A robot is the bot of a group chat, and a post is one message sent to it. A notice is a
	// notification for one addressee. A channel is a configured way to send notices, such as a robot, and a delivery is
	// the sending of one notice over one channel. Several deliveries can be combined into one post, called a summary.
	paceWindow        = time.Minute + paceMargin
	paceMargin        = 2 * time.Second // allows for clock skew between this node and the robot
	minSummaryBacklog = 6               // this many non-urgent messages due together become a summary
	// how many posts should still be free after a burst of messages has been combined into a summary
	reservedPosts = 2
	// After this many attempts, a summary omits a notice's title, because the robot may be rejecting that text.
	maxAttemptsWithTitle = 3
)

// postLimitByPriority is indexed by priority: 0 for alerts, 1 for other urgent notices, and 2 for the rest. A message
// must wait once the window holds this many posts of any priority. The lower limits keep posts free for more urgent
// messages. A robot accepts 20 posts a minute.
var postLimitByPriority = [...]int{18, 14, 10}

// pacer keeps the posts to one robot below its rate limit. It has no lock: it is used by the goroutine of Notifier.Run,
// except while a batch is being sent to the robot, when only the sending goroutine uses it.
type pacer struct {
	posts       []time.Time // completion times, oldest first
	nextPost    time.Time   // the earliest time of the next post, for a robot that also limits posts per second
	cooldownEnd time.Time   // end of the cooldown, the pause after the robot has reported its rate limit
}

// queueKey identifies a queue, which sends one batch at a time. Each channel has its own, except that channels with the
// same robot share one.
func queueKey(name string, c *Channel) string {
	if c != nil && c.IsRobot() {
		return c.Address
	}
	return name
}

// pacers maps queue keys to pacers.
type pacers map[string]*pacer

// forChannel returns the pacer of a channel, and creates it if necessary. Another node may have posted to the robot
// recently, while it was the cluster's leader. A new pacer therefore restores the recent posts and any cooldown from
// the stored deliveries.
func (pa pacers) forChannel(c *Channel, s *snapshot, notices map[string]*Notice) *pacer {
	if p := pa[c.Address]; p != nil {
		return p
	}
	// Drop the pacers of robots that no channel uses any more.
	maps.DeleteFunc(pa, func(address string, _ *pacer) bool {
		return !slices.ContainsFunc(s.channels, func(c *Channel) bool { return c.Address == address })
	})
	p := &pacer{}
	now := time.Now()
	countedSummaries := map[int64]bool{}
	for _, n := range notices {
		for _, d := range n.deliveries {
			if d.At.Before(now.Add(-paceWindow)) || queueKey(d.Channel, s.channel(d.Channel)) != c.Address {
				continue
			}
			// Restored times are computed from now plus an offset. That gives them a monotonic clock reading, so
			// a change of the system clock does not move them.
			offset := d.At.Sub(now)
			// The deliveries of one summary share a timestamp and count as one post.
			alreadyCounted := d.Summarized && countedSummaries[d.At.UnixNano()]
			if d.State == Accepted && !alreadyCounted {
				if d.Summarized {
					countedSummaries[d.At.UnixNano()] = true
				}
				p.posts = append(p.posts, now.Add(min(offset, 0))) // a post cannot lie in the future
				continue
			}
			// For a rate-limited delivery, At is the time of its next attempt, which marks the end of the cooldown.
			// The cooldown is dropped if the channel was edited after the notice last changed.
			rateLimited := d.State == Waiting && d.isRateLimited()
			channelEditedSince := n.Changed.Before(c.Changed)
			if rateLimited && d.At.After(p.cooldownEnd) && !channelEditedSince {
				p.cooldownEnd = now.Add(min(offset, c.Cooldown()+paceMargin))
			}
		}
	}
	slices.SortFunc(p.posts, time.Time.Compare)
	pa[c.Address] = p
	return p
}

// next selects the content of the next post from deliveries, which must be sorted by priority. A batch with several
// deliveries is sent as a summary. If the rate limit allows no post, the batch has only the time at which to try again.
func (p *pacer) next(deliveries []dueDelivery) batch {
	now := time.Now()
	// A batch holds at most noticesPerCommit deliveries, the limit for one commit to the store. During a cooldown,
	// return as many as fit. pacer.post then sends nothing, and marks them all as throttled.
	if now.Before(p.cooldownEnd) {
		return batch{deliveries: deliveries[:min(len(deliveries), noticesPerCommit)], robot: p}
	}
	if now.Before(p.nextPost) {
		return batch{retryAt: p.nextPost}
	}
	p.posts = slices.DeleteFunc(p.posts, func(at time.Time) bool { return now.Sub(at) >= paceWindow })
	first := deliveries[0].notice
	postsLeft := postLimitByPriority[priority(first)] - len(p.posts)
	if postsLeft <= 0 {
		// The window holds -postsLeft posts more than the limit. Wait until those and one more have left it.
		return batch{retryAt: p.posts[-postsLeft].Add(paceWindow)}
	}
	deliveries = slices.DeleteFunc(deliveries, func(delivery dueDelivery) bool {
		return priority(delivery.notice) != priority(first)
	})
	const lowestPriority = len(postLimitByPriority) - 1
	urgent := priority(first) < lowestPriority
	// Send a summary in two cases. In the first, the backlog does not fit into the remaining posts, and these are down
	// to the reserve plus one for the summary itself. In the second, many non-urgent messages are due.
	runningOutOfPosts := len(deliveries) > postsLeft && postsLeft <= reservedPosts+1
	largeRoutineBacklog := !urgent && len(deliveries) >= minSummaryBacklog
	if runningOutOfPosts || largeRoutineBacklog {
		return batch{deliveries: deliveries[:min(len(deliveries), noticesPerCommit)], robot: p}
	}
	return batch{deliveries: deliveries[:1], robot: p}
}

// post sends the deliveries in one message, unless the robot is cooling down, and stores the result in each.
func (p *pacer) post(c *Channel, deliveries []dueDelivery, send func() error) {
	err := fmt.Errorf("%w: the chat bot is temporarily not accepting messages", gateway.ErrRateLimited)
	throttled := time.Now().Before(p.cooldownEnd)
	if !throttled {
		err = send()
		p.posts = append(p.posts, time.Now())
		p.nextPost = time.Now().Add(c.MinInterval())
		if errors.Is(err, gateway.ErrRateLimited) {
			p.cooldownEnd = time.Now().Add(c.Cooldown() + paceMargin)
		}
	}
	ended := time.Now()
	for i := range deliveries {
		dd := &deliveries[i]
		dd.ended = ended
		dd.err = err
		dd.throttled = throttled
		dd.summarized = err == nil && len(deliveries) > 1
		if errors.Is(err, gateway.ErrRateLimited) {
			dd.cooldownEnd = p.cooldownEnd
		}
	}
}

// robotMessage returns the message for one delivery, or a summary of several with their count and the titles that fit.
// A summary @-mentions the recipients of all its deliveries.
func (s *snapshot) robotMessage(site string, deliveries []dueDelivery) gateway.Message {
	if len(deliveries) == 1 {
		return s.gatewayMessage(site, deliveries[0])
	}
	first := deliveries[0].notice
	// Build a temporary notice, so that gatewayMessage can format the summary. It needs one round (a step of
	// escalation, with the people to notify) and one delivery. Head is the document header with the notice's ID.
	summary := &Notice{Head: first.Head, At: s.now, Rounds: []Round{{Deliveries: []Delivery{{}}}}}
	summary.Kind = first.Kind
	summary.Urgent = first.Urgent
	summary.Link = "/duty/notices"
	summary.Title.ZH = fmt.Sprintf("%d 条通知汇总", len(deliveries))
	// The type party normally describes a notice's addressee. Here it is used only for its addRound method, which
	// removes duplicate recipients and limits their number. The empty argument of addRound means that the recipients
	// are notified in no particular role.
	var mentioned party
	var recipients []Recipient
	for _, dd := range deliveries {
		recipients = append(recipients, dd.notice.Rounds[dd.round].People...)
		// The summary asks for confirmation if any of its notices does.
		summary.NeedsConfirmation = summary.NeedsConfirmation || dd.notice.NeedsConfirmation
	}
	mentioned.addRound("", recipients...)
	if mentioned.rounds != nil {
		summary.Rounds[0].People = mentioned.rounds[0].People
	}
	const remainderFormat = "另有 %d 条，请在平台查看"
	// Work out how much space the titles may take, beside the summary's own text and the line about the remainder.
	const reservedRunes = 4 // for the digits of the count and for line ends
	fixedText := s.gatewayMessage(site, dueDelivery{notice: summary}).Text + remainderFormat
	runesLeft := gateway.MaxRobotRunes - utf8.RuneCountInString(fixedText) - reservedRunes
	var lines []string
	for _, dd := range deliveries {
		line := fmt.Sprintf("· %.60s", strings.Join(strings.Fields(dd.notice.Title.In("zh")), " "))
		size := utf8.RuneCountInString(line) + len("\n")
		if size <= runesLeft && dd.deliveryIn(dd.notice).Tries < maxAttemptsWithTitle {
			lines = append(lines, line)
			runesLeft -= size
		}
	}
	if len(lines) < len(deliveries) {
		lines = append(lines, fmt.Sprintf(remainderFormat, len(deliveries)-len(lines)))
	}
	summary.Body.ZH = strings.Join(lines, "\n")
	return s.gatewayMessage(site, dueDelivery{notice: summary})
}
