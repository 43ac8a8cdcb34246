package dispatch

import (
	"fmt"
	"strings"
	"time"

	"fengsui/node/soc/notify"
	"fengsui/node/storage/docstore"
)

// maxTestsPerPerson is how many test calls one person gets in ten minutes, and how many tests of each channel.
const maxTestsPerPerson = 3

// checkTestRepeats refuses a test for somebody who has had enough of them, whoever sent those and however they were addressed.
func (svc *Service) checkTestRepeats(m notify.Message, channels []notify.Standing) error {
	since := time.Now().Add(-rateWindow)
	// Somebody who corrects a channel's settings must be able to try them.
	for _, s := range channels {
		if s.Channel.ID == m.Only && s.Channel.Changed.After(since) {
			since = s.Channel.Changed
		}
	}
	earlier, err := svc.Notifier.Notices(func(n *notify.Notice) bool {
		return strings.HasPrefix(n.Key, testKeyPrefix) && n.Only == m.Only && n.At.After(since)
	})
	if err != nil {
		return err
	}
	type identity struct{ person, account string }
	received := map[identity]int{}
	for _, notice := range earlier {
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
			return fmt.Errorf("%w: %s has had %d such tests within ten minutes", docstore.ErrFull, r.Name, maxTestsPerPerson)
		}
	}
	return nil
}
