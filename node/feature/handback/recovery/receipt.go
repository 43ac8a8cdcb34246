package recovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/restores"
)

const (
	maxReceiptVersions  = 64
	maxReceiptBodyBytes = 256 << 10
	// conflictPeriod is how long health reports a conflict, unless the policy is issued again.
	conflictPeriod = 7 * 24 * time.Hour
)

// outcome says what has become of a lost version.
type outcome int

const (
	committed outcome = iota // it is in the history as it was signed
	merged                   // its changes are in the newest version
	notMerged                // a person must compare it with the newest version
)

// receipt records the lost versions of one policy that have come back, so that none takes effect twice.
type receipt struct {
	docstore.Head
	Key      issue.Key `json:"key"`
	Versions []stamp   `json:"versions"`
	// Merged is the last version that was merged, encoded. It is the base for a later one from the same period.
	Merged   []byte    `json:"merged,omitempty"`
	Conflict *conflict `json:"conflict,omitempty"`
}

type conflict struct {
	Version uint64        `json:"version"`
	Holder  identity.Site `json:"holder"`
	At      time.Time     `json:"at"`
}

// readReceipt returns a copy of a policy's receipt, or an empty one.
func (s *Service) readReceipt(key issue.Key) (*receipt, error) {
	id := fmt.Sprintf("%.16x", gmcrypto.SM3([]byte(key.String())))
	all, err := s.receipts.All()
	if stored := all[id]; stored != nil {
		return new(*stored), err
	}
	return &receipt{Head: docstore.Head{ID: id}, Key: key}, err
}

func (r *receipt) add(lost *wire.Document, holder identity.Site, result outcome) (err error) {
	kept := r.Versions[max(len(r.Versions)-maxReceiptVersions+1, 0):]
	r.Versions = append(slices.Clone(kept), stampOf(lost))
	switch {
	case result == notMerged:
		r.Conflict = &conflict{Version: lost.GetVersion(), Holder: holder, At: time.Now()}
	case result == merged && len(lost.GetBody()) <= maxReceiptBodyBytes:
		r.Merged, err = issue.EncodeDocument(lost)
	}
	return err
}

// recordOverwrite keeps a lost version in health when a generated policy is about to be signed over it.
func (s *Service) recordOverwrite(ctx context.Context, r *receipt) error {
	states, err := s.cfg.Policies.States(r.Key)
	if err != nil {
		return err
	}
	info, err := s.cfg.Policies.DocumentInfo(r.Key)
	if err != nil {
		return err
	}
	for _, state := range states {
		if state.GetVersion() > info.Newest().GetVersion() {
			r.Conflict = &conflict{Version: state.GetVersion(), Holder: identity.Site(state.GetSite()), At: time.Now()}
			return s.cfg.Docs.Commit(ctx, "policy "+r.Key.String(), "signed over a lost version", s.receipts.Put(r))
		}
	}
	return nil
}

// findBehind finds the lost versions that are known only from reports. An older release cannot hand them back.
func (s *Service) findBehind(context.Context) error {
	behind, err := s.cfg.Policies.ListBehind(s.cfg.Site)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.behind = behind
	return err
}

// ListProblems describes the lost versions that have not come back or could not be merged. signed lists versions that
// the site is known to have signed.
func (s *Service) ListProblems(signed []restores.Policy) ([]string, error) {
	s.mu.Lock()
	behind := s.behind
	s.mu.Unlock()
	highest := map[issue.Key]uint64{}
	for _, p := range signed {
		key := issue.Key{Issuer: s.cfg.Site, Kind: p.Kind, Name: p.Name}
		highest[key] = max(highest[key], p.Version)
	}
	for _, key := range behind {
		reported, err := s.cfg.Policies.Highest(key)
		if err != nil {
			return nil, err
		}
		highest[key] = max(highest[key], reported)
	}
	list, err := s.listConflicts()
	for key, version := range highest {
		info, err := s.cfg.Policies.DocumentInfo(key)
		if err != nil {
			return nil, err
		}
		if info.Newest().GetVersion() < version && !s.cfg.IsDerived(key) && !s.cfg.IsExempt(key) {
			list = append(list, fmt.Sprintf("%s %s: the lost version %d has not come back: issue or withdraw it again",
				key.Kind, key.Name, version))
		}
	}
	slices.Sort(list)
	return list, err
}

func (s *Service) listConflicts() (list []string, _ error) {
	all, err := s.receipts.All()
	for _, r := range all {
		c := r.Conflict
		if c == nil || s.cfg.Docs.Clock.Age(c.At) > conflictPeriod {
			continue
		}
		info, err := s.cfg.Policies.DocumentInfo(r.Key)
		if err != nil {
			return nil, err
		}
		// A generated policy is issued again without anybody looking at it.
		if s.cfg.Rebuilders[r.Key.Kind] != nil || !createdAt(info.Newest()).After(c.At) {
			list = append(list, fmt.Sprintf("%s %s: the lost version %d, held by %s, conflicts with another: check version %d",
				r.Key.Kind, r.Key.Name, c.Version, c.Holder, info.Newest().GetVersion()))
		}
	}
	return list, err
}
