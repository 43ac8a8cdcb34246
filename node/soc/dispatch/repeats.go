package dispatch

import (
	"fmt"
	"strings"
	"time"

	"fengsui/node/soc/notify"
	"fengsui/node/storage/docstore"
)

// maxTestsPerPerson is the number of tests of one kind that a person may receive within rateWindow (ten minutes). Test
// calls are one kind, and the tests of each channel are another.
const maxTestsPerPerson = 3

// checkTestRepeats rejects a test if a recipient has reached maxTestsPerPerson, regardless of who sent the earlier
// tests and how they were addressed.
func (svc *Service) checkTestRepeats(m notify.Message, channels []notify.ChannelStatus) error {
	since := time.Now().Add(-rateWindow)
	// The count restarts when a channel's settings change, so that the corrected settings can be tested.
	for _, s := range channels {
		if s.Channel.ID == m.TestChannel && s.Channel.Changed.After(since) {
			since = s.Channel.Changed
		}
	}
	earlier, err := svc.Notifier.Notices(func(n *notify.Notice) bool {
		return strings.HasPrefix(n.Key, testKeyPrefix) && n.TestChannel == m.TestChannel && n.At.After(since)
	})
	if err != nil {
		return err
	}
	type identity struct{ person, account string }
	received := map[identity]int{}
	for _, notice := range earlier {
		// The first round of a notice holds its direct recipients. Later rounds are escalations.
		for _, r := range notice.Rounds[0].People {
			received[identity{r.Person, r.Account}]++
		}
	}
	recipients, err := svc.Notifier.Recipients(m)
	if err != nil {
		return err
	}
	for _, r := range recipients {
		if received[identity{r.Person, r.Account}] >= maxTestsPerPerson {
			return fmt.Errorf("%w: %s has had %d such tests within ten minutes", docstore.ErrFull, r.Name,
				maxTestsPerPerson)
		}
	}
	return nil
}
