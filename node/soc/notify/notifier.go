package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/node/soc/directory"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify/gateway"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

const (
	channelsMax      = 16
	noticesMax       = 20_000 // beyond this the oldest notices are evicted, and no longer prevent duplicates
	noticesPerCommit = 250    // notices in one commit
	titleRunesMax    = 200    // characters
	bodyRunesMax     = 1000
)

// Config holds the dependencies of a Notifier.
type Config struct {
	Site    string // display name
	Docs    *docstore.Store
	People  func() (*directory.View, error)
	Duty    *duty.Service
	Members func() map[string][]string // the accounts of each group
	Logger  *slog.Logger

	Plan func() plan.Notify // returns the notification settings of the emergency plan in force; nil means no settings

	// delivers one message through a gateway; nil means Gateway.Send
	Post func(*gateway.Gateway, context.Context, gateway.Message) error
}

// Notifier notifies the people of one site. It turns each message into notices, one for each party that the message
// addresses. A party is a responsible addressee: a person, an organisation, or a post on the duty roster.
//
// A notice that needs confirmation escalates in rounds. Each round notifies further people.
type Notifier struct {
	cfg      Config
	rules    *docstore.Collection[*Rules]
	channels *docstore.Collection[*Channel]
	notices  *docstore.Collection[*Notice]
	issued   atomic.Pointer[[]IssuedChannel]
	writeMu  sync.Mutex // avoids write conflicts between goroutines of this node

	// Accepted counts the deliveries that were accepted, and Failed those that were given up. Unreached counts the
	// notices that went unanswered or had no recipient. All three start at zero when the node starts.
	Accepted, Failed, Unreached atomic.Uint64
}

// New returns a Notifier.
func New(cfg Config) *Notifier {
	if cfg.Post == nil {
		cfg.Post = (*gateway.Gateway).Send
	}
	if cfg.Plan == nil {
		cfg.Plan = func() plan.Notify { return plan.Notify{} }
	}
	return &Notifier{
		cfg:      cfg,
		rules:    docstore.Open[*Rules](cfg.Docs, "notification rules", 1),
		channels: docstore.Open[*Channel](cfg.Docs, "channels", channelsMax),
		// Twice the limit leaves headroom for nodes that send at the same time.
		notices: docstore.Open[*Notice](cfg.Docs, "notices", 2*noticesMax),
	}
}

// Len returns the number of stored notices.
func (n *Notifier) Len() uint64 { return n.notices.Len() }

func (n *Notifier) sortedChannels() ([]*Channel, error) {
	all, err := n.channels.All()
	channels := slices.Collect(maps.Values(all))
	for _, c := range n.IssuedChannels() {
		c.isIssued = true
		channels = append(channels, &c.Channel)
	}
	slices.SortFunc(channels, func(a, b *Channel) int { return cmp.Compare(a.ID, b.ID) })
	return channels, err
}

// loadSnapshot reads the current state that decides who is notified and how.
func (n *Notifier) loadSnapshot() (*snapshot, error) {
	s := &snapshot{
		now:             time.Now().UTC(),
		groupMembers:    sync.OnceValue(n.cfg.Members),
		escalationPosts: n.cfg.Plan().Then, // the posts that are called, in order, if nobody confirms
		hasLeft:         n.cfg.Duty.NewLeftCheck(),
	}
	var errs [4]error
	s.directory, errs[0] = n.cfg.People()
	s.shift, errs[1] = n.cfg.Duty.At(s.now)
	s.rules, errs[2] = n.Rules()
	s.channels, errs[3] = n.sortedChannels()
	return s, errors.Join(errs[:]...)
}

// IsDutyRoomReachable reports whether a message to the site's staff on duty has any destination: a current duty shift,
// or a notification channel.
func (n *Notifier) IsDutyRoomReachable() bool {
	// shift is nil if no duty shift covers the current time.
	shift, err := n.cfg.Duty.At(time.Now().UTC())
	channels, errChannels := n.sortedChannels()
	return err == nil && errChannels == nil && (shift != nil || len(channels) > 0)
}

// noticeID returns the ID of the notice with the given number, counted from 0, of the message with the given key. It
// hashes the key, because a key may name people and IDs are not encrypted.
func (n *Notifier) noticeID(key string, number int) string {
	return fmt.Sprintf("%.10x-%d", n.cfg.Docs.Sealer.BlindIndex("notice", []byte(key)), number)
}

// Send accepts messages, and ignores those whose key it has accepted before. When it returns, the notices are in the
// site's replicated store and in the recipients' inboxes. Run later delivers them through the channels.
func (n *Notifier) Send(ctx context.Context, messages ...Message) error {
	n.writeMu.Lock()
	defer n.writeMu.Unlock()
	return docstore.Retry(func() error {
		s, errSnapshot := n.loadSnapshot()
		stored, err := n.notices.All()
		if err = errors.Join(err, errSnapshot); err != nil {
			return err
		}
		var newNotices []*Notice
		seen := map[string]bool{}
		for _, m := range messages {
			if seen[m.Key] || stored[n.noticeID(m.Key, 0)] != nil {
				continue
			}
			seen[m.Key] = true
			// Store notice 0 last, so that its presence means that all notices of the message are stored.
			for i, notice := range slices.Backward(s.buildNotices(m)) {
				notice.ID = n.noticeID(m.Key, i)
				if stored[notice.ID] == nil {
					newNotices = append(newNotices, notice)
				}
			}
		}
		for batch := range slices.Chunk(newNotices, noticesPerCommit) {
			if err := n.storeNotices(ctx, batch); err != nil {
				return err
			}
		}
		return nil
	})
}

// storeNotices commits new notices, and evicts the oldest ones if the total would exceed noticesMax.
func (n *Notifier) storeNotices(ctx context.Context, newNotices []*Notice) error {
	stored, err := n.notices.All()
	if err != nil {
		return err
	}
	var changes []docstore.Change
	if len(stored)+len(newNotices) > noticesMax {
		// Keep only the newest notices, so that a full batch of new ones fits.
		for _, old := range slices.SortedFunc(maps.Values(stored), newestFirst)[noticesMax-noticesPerCommit:] {
			changes = append(changes, n.notices.Remove(old))
			// Calling means that the notice was still waiting for a confirmation.
			if old.State == Calling {
				n.recordUnreached(old, "a call gave way to newer ones")
			}
		}
	}
	for _, notice := range newNotices {
		changes = append(changes, n.notices.Put(notice))
		if notice.State == NoRecipient {
			n.Unreached.Add(1)
		}
	}
	return n.cfg.Docs.Commit(ctx, "notice "+newNotices[0].ID, fmt.Sprintf("sent: %d", len(newNotices)), changes...)
}

func (n *Notifier) recordUnreached(notice *Notice, reason string) {
	n.Unreached.Add(1)
	n.cfg.Logger.Warn(reason, "notice", notice.ID, "kind", notice.Kind)
}

// drillTitlePrefix is the prefix of every message that belongs to a drill.
var drillTitlePrefix = Text{ZH: "【演练】", EN: "[DRILL] "}

func (t Text) truncated(maxRunes int) Text {
	return Text{ZH: fmt.Sprintf("%.*s", maxRunes, t.In("zh")), EN: fmt.Sprintf("%.*s", maxRunes, t.In("en"))}
}

// buildNotices creates a notice for each party of a message and starts its first round. A person who is addressed twice
// is notified once.
func (s *snapshot) buildNotices(m Message) (list []*Notice) {
	m.Title = m.Title.truncated(titleRunesMax)
	m.Body = m.Body.truncated(bodyRunesMax)
	if m.Drill {
		m.Title = Text{
			ZH: drillTitlePrefix.ZH + strings.TrimPrefix(m.Title.ZH, drillTitlePrefix.ZH),
			EN: drillTitlePrefix.EN + strings.TrimPrefix(m.Title.EN, drillTitlePrefix.EN),
		}
	}
	notified := map[Recipient]bool{}
	needsNotice := func(r Recipient) bool { return !notified[r] }
	for _, a := range m.To {
		for _, p := range s.parties(a) {
			// Copy marks every notice of the message but the first, so that shared channels (chat robots, webhooks and
			// files) get the message only once. Calling is the state of a notice that waits for a confirmation.
			n := &Notice{Message: m, At: s.now, For: p.address, Copy: list != nil, State: Calling, Rounds: p.rounds}
			switch {
			case p.rounds == nil: // the party has nobody to notify
				n.State = NoRecipient
				// The code below needs a first round, even an empty one.
				n.Rounds = []Round{{}}
			// Skip a party if earlier notices already reach everyone in its first round.
			case !slices.ContainsFunc(p.rounds[0].People, needsNotice):
				continue
			// Without confirmation there is no escalation. Keep only the first round, less those already notified.
			case !m.NeedsConfirmation:
				n.State = Notified
				n.Rounds = p.rounds[:1]
				n.Rounds[0].People = slices.DeleteFunc(n.Rounds[0].People, func(r Recipient) bool {
					return notified[r]
				})
			}
			for _, r := range n.Rounds[0].People {
				notified[r] = true
			}
			s.startNextRound(n)
			list = append(list, n)
		}
	}
	return list
}

// updateNotices applies edit to copies of the given notices and commits them. edit returns false to leave a notice
// unchanged.
func (n *Notifier) updateNotices(ctx context.Context, auditText string, ids []string, edit func(*Notice) bool) error {
	n.writeMu.Lock()
	defer n.writeMu.Unlock()
	return docstore.Retry(func() error {
		stored, err := n.notices.All()
		if err != nil || len(ids) == 0 {
			return err
		}
		var changes []docstore.Change
		for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
			if stored[id] == nil {
				continue
			}
			if c := stored[id].clone(); edit(c) {
				changes = append(changes, n.notices.Put(c))
			}
		}
		return n.cfg.Docs.Commit(ctx, "notice "+ids[0], auditText, changes...)
	})
}

func newestFirst(a, b *Notice) int { return cmp.Or(b.At.Compare(a.At), cmp.Compare(a.ID, b.ID)) }

// Notices returns the notices for which keep returns true, newest first.
func (n *Notifier) Notices(keep func(*Notice) bool) ([]*Notice, error) {
	all, err := n.notices.All()
	list := []*Notice{}
	for _, notice := range all {
		if keep(notice) {
			list = append(list, notice)
		}
	}
	slices.SortFunc(list, newestFirst)
	return list, err
}
