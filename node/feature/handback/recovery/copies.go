package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
	"fengsui/node/storage/lwwstore"
)

// These limit the copies that a site sends upward. The smallest policies go first.
const (
	maxCopies         = 512
	maxCopyBytes      = 1 << 20
	maxAllCopiesBytes = 16 << 20
)

const (
	// copyRenewalAge is when a copy is written again, because it may be sealed with a data key that the site has lost.
	copyRenewalAge    = 30 * 24 * time.Hour
	copyCheckInterval = time.Hour
	copyPause         = 200 * time.Millisecond
	relayedTTL        = 30 * 24 * time.Hour
)

// copyKey differs for each version, so that a site that went back in time cannot overwrite the copy that it needs. Keys
// sort by version, because a version cannot be taken back after a later one.
func copyKey(v *wire.DocumentVersion) string {
	return fmt.Sprintf("%s/%020d/%d", issue.KeyOf(v), v.GetVersion(), v.GetCreated())
}

func copyContext(key string) []byte { return []byte("fengsui policy copy v1 " + key) }

// Jobs returns the recurring work of the service. Call it once.
func (s *Service) Jobs() ([]background.Job, error) {
	policies := func() <-chan struct{} { return s.cfg.Policies.Ledger.WatchTopic(issue.TopicDocuments) }
	isDowntimeSaved := false
	saveDowntime := func(ctx context.Context) (_ time.Duration, err error) {
		if !isDowntimeSaved {
			isDowntimeSaved, err = s.saveLastDowntime(ctx)
		}
		return 0, err
	}
	err := s.relayed.WatchOtherSites(func(item lwwstore.Item[[]byte]) {
		if strings.HasPrefix(item.Key, s.cfg.Site.String()+"/") {
			task.Signal(s.relayedChanged)
		}
	})
	return []background.Job{
		{
			Name:      "record the downtime",
			Pass:      saveDowntime,
			EveryNode: true,
			NoAlarm:   true, // It fails only with the ledger or the observation store.
			Watch:     []background.Watch{policies},
		},
		{
			Name:  "copy policies to the parent",
			Pass:  background.Every(copyCheckInterval, s.SyncCopies),
			Watch: []background.Watch{policies},
			Pause: copyPause,
		},
		{
			Name:      "look for lost policies",
			Pass:      background.Every(0, s.findBehind),
			Watch:     []background.Watch{s.cfg.Policies.Ledger.Watch},
			EveryNode: true,
			Delay:     lossWait,
			Pause:     time.Minute,
		},
		{
			Name:  "take back relayed policies",
			Pass:  background.Every(0, s.collectRelayed),
			Watch: []background.Watch{background.OnSignal(s.relayedChanged)},
			Pause: time.Second,
		},
	}, err
}

// selectCopies returns the versions that the parent should hold, by the key of their copy.
func (s *Service) selectCopies() (map[string]*wire.StoredDocument, error) {
	own, err := s.listOwnPolicies()
	slices.SortStableFunc(own, func(a, b *wire.StoredDocument) int {
		return cmp.Compare(a.GetHeader().GetBodySize(), b.GetHeader().GetBodySize())
	})
	own = slices.DeleteFunc(own, func(d *wire.StoredDocument) bool { return s.cfg.IsDerived(issue.KeyOf(d.GetHeader())) })
	selected := map[string]*wire.StoredDocument{}
	var total uint64
	addIfItFits := func(d *wire.StoredDocument) bool {
		size := d.GetHeader().GetBodySize()
		if size > maxCopyBytes || total+size > maxAllCopiesBytes || len(selected) == maxCopies {
			return false
		}
		total += size
		selected[copyKey(issue.VersionOf(d.GetHeader()))] = d
		return true
	}
	// Predecessors get only the space that the newest versions leave.
	var predecessors []*wire.StoredDocument
	for _, d := range own {
		if !addIfItFits(d) {
			break
		}
		versions, err := s.cfg.Policies.ListPredecessors(d.GetHeader())
		if err != nil {
			return nil, err
		}
		predecessors = append(predecessors, versions...)
	}
	for _, d := range predecessors {
		addIfItFits(d)
	}
	return selected, err
}

// SyncCopies takes back the lost versions among the site's copies, and then makes the copies match its policies.
func (s *Service) SyncCopies(ctx context.Context) error {
	parent := s.cfg.Parent()
	if parent == "" {
		return nil
	}
	selected, err := s.selectCopies()
	if err != nil {
		return err
	}
	written := map[string]time.Time{}
	var errs error
	err = s.copies.Each(s.cfg.Site, "", func(item lwwstore.Item[[]byte]) bool {
		written[item.Key] = item.At
		if selected[item.Key] != nil {
			return true
		}
		// A copy under a data key that the site has lost is of no use.
		if encoded, err := s.cfg.Docs.Sealer.Open(nil, item.Value, copyContext(item.Key)); err == nil {
			errs = errors.Join(errs, s.collectEncoded(ctx, parent, encoded))
		}
		return true
	})
	if err := errors.Join(err, errs); err != nil {
		return err
	}
	selected, err = s.selectCopies()
	if err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(selected)) {
		if time.Since(written[key]) > copyRenewalAge {
			if err := s.writeCopy(key, selected[key]); err != nil {
				return err
			}
		}
		delete(written, key)
	}
	if len(written) == 0 {
		return nil
	}
	return s.copies.Delete(slices.Collect(maps.Keys(written))...)
}

func (s *Service) writeCopy(key string, stored *wire.StoredDocument) (err error) {
	d := stored.GetHeader()
	d.Body, err = s.cfg.Policies.Body(stored)
	if err != nil {
		return err
	}
	encoded, err := issue.EncodeDocument(d)
	if err != nil {
		return err
	}
	return s.copies.Put(key, s.cfg.Docs.Sealer.Seal(nil, encoded, copyContext(key)))
}

// collectEncoded takes back an encoded document if it is a lost one of this site.
func (s *Service) collectEncoded(ctx context.Context, from identity.Site, encoded []byte) error {
	d := &wire.Document{}
	if issue.DecodeDocument(encoded, d) != nil || issue.KeyOf(d).Issuer != s.cfg.Site {
		return nil
	}
	if lost, err := s.isLost(ctx, issue.VersionOf(d)); err != nil || !lost {
		return err
	}
	return s.Collect(ctx, from, d)
}

// shouldRelay reports whether a child holds a policy from above that this site has lost. Its issuer may have lost it
// too, and cannot ask that child.
func (s *Service) shouldRelay(v *wire.DocumentVersion) (bool, error) {
	key := issue.KeyOf(v)
	if !s.cfg.Tree.Above(key.Issuer, s.cfg.Site) || v.GetBodySize() > maxCopyBytes || s.cfg.IsExempt(key) {
		return false, nil
	}
	info, err := s.cfg.Policies.DocumentInfo(key)
	if err != nil || info.Version(v.GetVersion()).GetHeader().GetCreated() == v.GetCreated() {
		return false, err
	}
	// A version before the oldest stored one has usually just left the history.
	if n := len(info.Versions); n > 0 && v.GetVersion() < info.Versions[n-1].GetHeader().GetVersion() {
		if restored, err := s.restores.Last(); err != nil || restored.Before(time.Unix(0, v.GetCreated())) {
			return false, err
		}
	}
	_, isRelayed, err := s.relayed.Get(s.cfg.Site, copyKey(v))
	return !isRelayed && err == nil, nil // A damaged observation store must not keep policies from the child.
}

// relay sends a policy of a site above to its issuer. It never comes into force here, because only the issuer knows
// whether it has been withdrawn.
func (s *Service) relay(from identity.Site, d *wire.Document) error {
	if wanted, err := s.shouldRelay(issue.VersionOf(d)); err != nil || !wanted {
		return err
	}
	encoded, err := issue.EncodeDocument(d)
	if err == nil {
		err = s.verifyIssuer(d)
	}
	if err == nil {
		err = s.relayed.Put(copyKey(issue.VersionOf(d)), encoded)
	}
	if err != nil {
		s.logRefusal(from, d, err)
	}
	return nil
}

// verifyIssuer checks a document against the certificates that come with it.
func (s *Service) verifyIssuer(d *wire.Document) error {
	signer, err := issue.SignedBy(d, s.cfg.Trust, createdAt(d))
	if err != nil {
		return err
	}
	if issuer := issue.KeyOf(d).Issuer; signer.Role != identity.RoleSite || signer.Site != issuer {
		return fmt.Errorf("signed by %s (%s), not by the authority of %s", signer.Site, signer.Role, issuer)
	}
	return issue.VerifySignature(d, signer.Key)
}

func (s *Service) collectRelayed(ctx context.Context) (errs error) {
	err := s.relayed.Each("", s.cfg.Site.String()+"/", func(item lwwstore.Item[[]byte]) bool {
		errs = errors.Join(errs, s.collectEncoded(ctx, item.Origin, item.Value))
		return ctx.Err() == nil
	})
	return errors.Join(err, errs)
}
