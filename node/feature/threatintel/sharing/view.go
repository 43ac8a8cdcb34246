package sharing

import (
	"go.etcd.io/bbolt"

	"fengsui/cascade/issue"
)

// isBehind reports whether a site below holds a later version of a policy than this site, its issuer. That can happen
// after this site was restored from a backup.
func (s *Service) isBehind(key issue.Key) (behind bool, err error) {
	err = s.cfg.Policies.Ledger.View(func(b *bbolt.Bucket) error {
		// Highest includes the versions that the sites below have reported. Newest considers only those stored here.
		highestAnywhere, err := issue.Highest(b, key)
		if err != nil || highestAnywhere == 0 {
			return err
		}
		newestHere, err := issue.Newest(b, key)
		behind = err == nil && highestAnywhere > newestHere.GetHeader().GetVersion()
		return err
	})
	return behind, err
}
