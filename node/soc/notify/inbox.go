package notify

import (
	"context"
	"fmt"
	"time"

	"fengsui/node/storage/docstore"
)

const inboxMax = 200 // shown at once

// Inbox holds the notices that one account has received.
type Inbox struct {
	Items   []Item `json:"items" doc:"the newest 200"`
	Unread  int    `json:"unread"`
	Awaited int    `json:"awaited" doc:"how many of the items wait for a confirmation"`
}

// Item is a notice as one recipient sees it, without the other recipients and the channels. Awaited means that the
// notice waits for a confirmation. Answer is the confirmation, once someone has given it.
type Item struct {
	Message
	ID      string    `json:"id"`
	At      time.Time `json:"at"`
	Read    bool      `json:"read,omitempty"`
	Awaited bool      `json:"awaited,omitempty"`
	Answer  *Answer   `json:"answer,omitempty"`
}

// Inbox returns the inbox of an account.
func (n *Notifier) Inbox(account string) (Inbox, error) {
	list, err := n.Notices(func(notice *Notice) bool { return notice.recipient(account) != nil })
	box := Inbox{Items: []Item{}}
	for _, notice := range list[:min(len(list), inboxMax)] {
		item := Item{
			Message: notice.Message,
			ID:      notice.ID,
			At:      notice.At,
			Read:    !notice.recipient(account).Read.IsZero(),
			Awaited: notice.AwaitsConfirmation(),
			Answer:  notice.Answer,
		}
		box.Items = append(box.Items, item)
		if !item.Read {
			box.Unread++
		}
		if item.Awaited {
			box.Awaited++
		}
	}
	return box, err
}

// MarkRead records that an account has seen some of its notices. It does not confirm them.
func (n *Notifier) MarkRead(ctx context.Context, account string, ids []string) error {
	// The second argument of updateNotices is the text for the audit entry.
	return n.updateNotices(ctx, "read", ids, func(notice *Notice) bool { return notice.markReadBy(account) })
}

func (n *Notice) markReadBy(account string) (changed bool) {
	r := n.recipient(account)
	changed = r != nil && r.Read.IsZero()
	if changed {
		r.Read = time.Now().UTC()
	}
	return changed
}

// Confirm stops the escalation of a notice, and returns the notice as it was before. An account can confirm only a
// notice that it has received. If account is empty, that check is skipped: the caller itself attests that the notice
// reached a recipient by other means. Only the first confirmation is recorded.
func (n *Notifier) Confirm(ctx context.Context, id, account string, a Answer) (*Notice, error) {
	all, err := n.notices.All()
	if err != nil {
		return nil, err
	}
	mayConfirm := all[id] != nil && (account == "" || all[id].recipient(account) != nil)
	if !mayConfirm {
		return nil, fmt.Errorf("%w: the notice %.40q", docstore.ErrUnknown, id)
	}
	a.At = time.Now().UTC()
	return all[id], n.updateNotices(ctx, "confirmed", []string{id}, func(notice *Notice) bool {
		changed := notice.markReadBy(account)
		if !notice.AwaitsConfirmation() {
			return changed
		}
		notice.State = Confirmed
		notice.Answer = &a
		notice.NextRoundAt = time.Time{}
		for _, d := range notice.deliveries {
			if d.State == Waiting {
				d.State = Dropped
				d.At = a.At
			}
		}
		return true
	})
}
