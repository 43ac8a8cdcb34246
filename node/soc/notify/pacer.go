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
	paceWindow = time.Minute + paceMargin
	paceMargin = 2 * time.Second // for the difference between our clock and the robot's
	backlogMin = 6               // so many messages that are not urgent, due together, become a summary
	roomKept   = 2               // a burst of urgent messages is summed up early enough to leave so many posts
	listedMax  = 3               // tries after which a summary leaves out a title: the robot may be refusing its words
)

// postsMax is, by rank, how many posts of all ranks in a window make a message wait. A robot takes 20.
var postsMax = [...]int{18, 14, 10}

// pacer keeps the posts to one robot below its rate limit. It belongs to Run, and to a courier while the robot's queue is busy.
type pacer struct {
	posts  []time.Time // when each ended, the oldest first
	resume time.Time   // the end of a cooldown
}

// queueOf names what takes one batch at a time: a channel, or a robot, which several channels may share.
func queueOf(name string, c *Channel) string {
	if c != nil && c.IsRobot() {
		return c.Address
	}
	return name
}

// pacers are by queue.
type pacers map[string]*pacer

// of returns the pacer of a channel. A new one learns from the receipts what an earlier leader has sent, and whether it met the limit.
func (all pacers) of(c *Channel, s *scene, notices map[string]*Notice) *pacer {
	if p := all[c.Address]; p != nil {
		return p
	}
	maps.DeleteFunc(all, func(address string, _ *pacer) bool {
		return !slices.ContainsFunc(s.channels, func(c *Channel) bool { return c.Address == address })
	})
	p, now, summaries := &pacer{}, time.Now(), map[int64]bool{}
	for _, n := range notices {
		for _, d := range n.deliveries {
			if d.At.Before(now.Add(-paceWindow)) || queueOf(d.Channel, s.channel(d.Channel)) != c.Address {
				continue
			}
			// As distances from now, so that setting the clock does not move them.
			if d.State == Accepted && (!d.Summary || !summaries[d.At.UnixNano()]) {
				summaries[d.At.UnixNano()] = summaries[d.At.UnixNano()] || d.Summary
				p.posts = append(p.posts, now.Add(min(d.At.Sub(now), 0)))
			} else if d.State == Waiting && strings.HasPrefix(d.Error, gateway.ErrRateLimited.Error()) && d.At.After(p.resume) && !n.Changed.Before(c.Changed) {
				p.resume = now.Add(min(d.At.Sub(now), c.Cooldown()+paceMargin))
			}
		}
	}
	slices.SortFunc(p.posts, time.Time.Compare)
	all[c.Address] = p
	return p
}

// next chooses what goes into the next post, from errands that are sorted by rank.
func (p *pacer) next(errands []errand) batch {
	now := time.Now()
	if now.Before(p.resume) {
		return batch{errands: errands[:min(len(errands), batchMax)], robot: p}
	}
	p.posts = slices.DeleteFunc(p.posts, func(at time.Time) bool { return now.Sub(at) >= paceWindow })
	first := errands[0].notice
	room := postsMax[rank(first)] - len(p.posts)
	if room <= 0 {
		return batch{after: p.posts[-room].Add(paceWindow)}
	}
	errands = slices.DeleteFunc(errands, func(e errand) bool { return rank(e.notice) != rank(first) })
	urgent := rank(first) < len(postsMax)-1
	if len(errands) > room && room <= roomKept+1 || !urgent && len(errands) >= backlogMin {
		return batch{errands: errands[:min(len(errands), batchMax)], robot: p}
	}
	return batch{errands: errands[:1], robot: p}
}

// post sends errands in one message, unless the robot is cooling down, and notes in each what came of it.
func (p *pacer) post(c *Channel, errands []errand, send func() error) {
	err, held := fmt.Errorf("%w: the robot takes nothing for a while", gateway.ErrRateLimited), time.Now().Before(p.resume)
	if !held {
		err = send()
		if p.posts = append(p.posts, time.Now()); errors.Is(err, gateway.ErrRateLimited) {
			p.resume = time.Now().Add(c.Cooldown() + paceMargin)
		}
	}
	ended := time.Now()
	for i := range errands {
		e := &errands[i]
		if e.ended, e.err, e.held, e.summary = ended, err, held, err == nil && len(errands) > 1; errors.Is(err, gateway.ErrRateLimited) {
			e.resume = p.resume
		}
	}
}

// robotLetter is the letter of one errand, or a summary of several: their number, and the titles that fit. It mentions the people of all.
func (s *scene) robotLetter(site string, errands []errand) gateway.Message {
	if len(errands) == 1 {
		return s.letter(site, errands[0])
	}
	first := errands[0].notice
	summary := &Notice{Head: first.Head, At: s.now, Rounds: []Round{{Deliveries: []Delivery{{}}}}}
	summary.Kind, summary.Urgent, summary.Link = first.Kind, first.Urgent, "/duty/notices"
	summary.Title.ZH = fmt.Sprintf("%d 条通知汇总", len(errands))
	var people party
	var everybody []Recipient
	for _, e := range errands {
		everybody, summary.Confirm = append(everybody, e.notice.Rounds[e.round].People...), summary.Confirm || e.notice.Confirm
	}
	if people.add("", everybody...); people.rounds != nil {
		summary.Rounds[0].People = people.rounds[0].People
	}
	const rest = "另有 %d 条，请在平台查看"
	room := gateway.RobotLetters - utf8.RuneCountInString(s.letter(site, errand{notice: summary}).Text+rest) - 4 // digits and line ends
	var lines []string
	for _, e := range errands {
		line := fmt.Sprintf("· %.60s", strings.Join(strings.Fields(e.notice.Title.In("zh")), " "))
		if size := utf8.RuneCountInString(line) + 1; size <= room && e.of(e.notice).Tries < listedMax {
			lines, room = append(lines, line), room-size
		}
	}
	if len(lines) < len(errands) {
		lines = append(lines, fmt.Sprintf(rest, len(errands)-len(lines)))
	}
	summary.Body.ZH = strings.Join(lines, "\n")
	return s.letter(site, errand{notice: summary})
}
