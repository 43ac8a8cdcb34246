package lead

import (
	"context"
	"encoding/json"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/compromise/fact"
)

// revisionTopic is not that of the leads, because release 0.6.0 would count a revision as an invalid lead.
const revisionTopic = "lead-revision"

// revision withdraws a lead, or restores it. Its exported fields are the body of an act.
type revision struct {
	IsWithdrawn bool `json:"withdrawn"`

	origin  identity.Site
	expires time.Time
}

// Revise withdraws the leads whose [Lead.Cause] is false, and restores those whose cause is true again. It leaves alone
// the causes that isFalse lacks, and what a site above has revised. It returns the leads with one of the causes.
func (s *Store) Revise(ctx context.Context, isFalse map[fact.Key]bool) ([]Lead, error) {
	return s.revise(ctx, func(l *Lead) (isWithdrawn, isKnown bool) {
		isWithdrawn, isKnown = isFalse[l.Cause()]
		return isWithdrawn, isKnown
	})
}

// ReviseSightings is like [Store.Revise] for the sightings that this site has sent.
func (s *Store) ReviseSightings(ctx context.Context, isFalse map[SightingKey]bool) ([]Lead, error) {
	return s.revise(ctx, func(l *Lead) (isWithdrawn, isKnown bool) {
		if l.Sighting == nil || l.Sighting.Site != s.cfg.Site {
			return false, false
		}
		isWithdrawn, isKnown = isFalse[l.ComputeSightingKey()]
		return isWithdrawn, isKnown
	})
}

type evaluateFunc func(*Lead) (isWithdrawn, isKnown bool)

func (s *Store) revise(ctx context.Context, evaluate evaluateFunc) ([]Lead, error) {
	if err := s.sendMu.Lock(ctx); err != nil {
		return nil, err
	}
	defer s.sendMu.Unlock()
	leads, drafts, err := s.draftRevisions(evaluate)
	if err != nil {
		return nil, err
	}
	return leads, s.appendDrafts(ctx, "lead revised", drafts)
}

func (s *Store) draftRevisions(evaluate evaluateFunc) (leads []Lead, drafts []actlog.Draft, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.catchUpLocked(); err != nil {
		return nil, nil, err
	}
	for key, l := range s.leads {
		isWithdrawn, isKnown := evaluate(&l)
		last, isRevised := s.revisions[key]
		if !isKnown || !s.cfg.Tree.Contains(s.cfg.Site, l.Site) || isRevised && s.cfg.Tree.Above(last.origin, s.cfg.Site) {
			continue
		}
		leads = append(leads, l)
		if isWithdrawn == last.IsWithdrawn {
			continue
		}
		body, err := json.Marshal(revision{IsWithdrawn: isWithdrawn})
		if err != nil {
			return nil, nil, err
		}
		subject := actlog.Case{Topic: revisionTopic, Home: l.Site, Key: key}
		drafts = append(drafts, actlog.Draft{Case: subject, Body: body, Expires: s.cfg.Now().Add(Retention), Unjudged: true})
	}
	return leads, drafts, nil
}

// addRevisionLocked keeps the last word of the highest site, which knows the most hosts.
func (s *Store) addRevisionLocked(act actlog.Act) {
	r := revision{origin: act.Origin, expires: act.Expires}
	l, isKnown := s.leads[act.Case.Key]
	if json.Unmarshal(act.Body, &r) != nil || !isKnown || !s.cfg.Tree.Contains(act.Origin, l.Site) {
		return
	}
	if last, ok := s.revisions[act.Case.Key]; !ok || !s.cfg.Tree.Above(last.origin, r.origin) {
		s.revisions[act.Case.Key] = r
	}
}
