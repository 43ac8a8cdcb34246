package lead

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ctxsync"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/limits"
	"fengsui/node/site/siteranges"
)

const (
	topic = "lead"
	// Retention is how long a lead is kept after it was sent.
	Retention = 30 * 24 * time.Hour
	// renewalGap is how much later a host must have been active for its lead to be sent again.
	renewalGap = 6 * time.Hour
	// maxBatchLeads limits one command of the ledger.
	maxBatchLeads = 100
)

// These limits apply to the leads that one site sends within Retention.
const (
	maxFactLeadsPerSource   = 2000
	maxAttackLeadsPerSource = 500
	// Beyond maxLeads, only the sources that have caused fewer than reservedLeadsPerSource are served.
	maxLeads               = 20_000
	reservedLeadsPerSource = 50
	// maxLeadsPerOrigin limits what is read from another site, which may not keep to the limits.
	maxLeadsPerOrigin = 2 * maxLeads
)

// Log is the part of the expiring log of acts that a Store needs.
type Log interface {
	Append(ctx context.Context, auditLabel string, drafts ...actlog.Draft) ([]string, error)
	Follow(after uint64, wanted func(topic string) bool, each func(actlog.Act)) (uint64, error)
}

// Config holds the dependencies of a Store.
type Config struct {
	Site identity.Site
	Tree *topology.Lineage
	Log  Log
	Now  func() time.Time
	// BlindIndex returns a digest under a key that only this site has.
	BlindIndex func(purpose string, value []byte) []byte
	// Route returns the site to tell about an address that has a fact in some site's traffic, or "" for none. It may be nil.
	Route func(seenAt identity.Site, address netip.Addr) identity.Site
}

// message is the body of an act. Fields may only be added.
type message struct {
	Lead
	// Quota stands for the source. Only the sender can tell which site that is.
	Quota string `json:"quota"`
}

// entry is a valid act of the log.
type entry struct {
	message
	key     string
	origin  identity.Site
	expires time.Time
}

// Store sends and lists leads. It is safe for concurrent use.
type Store struct {
	cfg    Config
	sendMu ctxsync.Mutex // keeps two senders from spending the same quota

	mu       sync.Mutex
	position uint64
	entries  []entry
	leads    map[string]Lead // the entries, merged by key
	byOrigin map[string]int  // the number of entries from each county
	byQuota  map[string]int  // the number of this site's entries for each source
	refused  map[string]bool // the keys of the leads that were invalid or beyond a limit

	revisions map[string]revision // by the key of the lead
}

// NewStore returns a Store, which reads the log when it is first used.
func NewStore(cfg Config) *Store {
	return &Store{
		cfg: cfg, leads: map[string]Lead{}, byOrigin: map[string]int{}, byQuota: map[string]int{}, refused: map[string]bool{},
		revisions: map[string]revision{},
	}
}

// Send tells the site of each lead, which is this site or one below. It skips the leads that any tier has sent already.
// A lead that is invalid or beyond its source's quota is counted in [Store.ListLimits], and does not stop the others.
func (s *Store) Send(ctx context.Context, leads ...Lead) error {
	if err := s.sendMu.Lock(ctx); err != nil {
		return err
	}
	defer s.sendMu.Unlock()
	drafts, err := s.draftNew(s.route(leads))
	if err != nil {
		return err
	}
	return s.appendDrafts(ctx, "lead sent", drafts)
}

// route addresses each lead about a fact to its host's site, which need not be the site whose sensor has seen it.
func (s *Store) route(leads []Lead) (routed []Lead) {
	for _, l := range leads {
		isFromTraffic := l.Site != "" && l.Name == "" && l.Attack == nil && l.Sighting == nil && !l.isDisclaimer()
		if isFromTraffic && s.cfg.Route != nil {
			l.Site = s.cfg.Route(l.Site, l.Address.Unmap())
			if l.Site == "" {
				continue
			}
		}
		routed = append(routed, l)
	}
	return routed
}

func (s *Store) appendDrafts(ctx context.Context, auditLabel string, drafts []actlog.Draft) error {
	for batch := range slices.Chunk(drafts, maxBatchLeads) {
		if _, err := s.cfg.Log.Append(ctx, auditLabel, batch...); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) draftNew(leads []Lead) (drafts []actlog.Draft, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.catchUpLocked(); err != nil {
		return nil, err
	}
	now := s.cfg.Now()
	used := maps.Clone(s.byQuota)
	isDrafted := map[string]bool{}
	for _, l := range leads {
		l = normalize(l, now)
		key := l.computeKey()
		sent, isRenewal := s.leads[key]
		if isDrafted[key] || isRenewal && l.Last.Sub(sent.Last) < renewalGap {
			continue
		}
		quota, limit := s.findQuota(&l, s.byOrigin[siteranges.CountyOf(s.cfg.Site)]+len(drafts))
		// Renewals leave half of a quota to new hosts.
		if isRenewal && used[quota] >= limit/2 {
			continue
		}
		if !l.isValid() || !s.maySend(s.cfg.Site, &l) || used[quota] >= limit {
			s.refuseLocked(key)
			continue
		}
		body, err := json.Marshal(message{Lead: l, Quota: quota})
		if err != nil {
			return nil, err
		}
		used[quota]++
		isDrafted[key] = true
		subject := actlog.Case{Topic: l.chooseTopic(), Home: l.Site, Key: key}
		drafts = append(drafts, actlog.Draft{Case: subject, Body: body, Expires: now.Add(Retention), Unjudged: true})
	}
	return drafts, nil
}

// normalize moves times out of the future, and repairs the texts that JSON would change, so that the key stays the same.
func normalize(l Lead, now time.Time) Lead {
	repair := func(text string) string { return strings.ToValidUTF8(text, "\uFFFD") }
	l.Address = l.Address.Unmap().WithZone("")
	l.Name = repair(l.Name)
	l.Fact.Value = repair(l.Fact.Value)
	l.Last = timeutil.Earlier(cmp.Or(l.Last, l.First), now).UTC()
	l.First = timeutil.Earlier(l.First, l.Last).UTC()
	if l.Attack != nil {
		attack := *l.Attack
		attack.Address = attack.Address.Unmap().WithZone("")
		attack.Name = repair(attack.Name)
		l.Attack = &attack
	}
	return l
}

// findQuota returns the quota that a lead uses, and its size once this site has sent sentCount leads.
func (s *Store) findQuota(l *Lead, sentCount int) (name string, limit int) {
	source := "facts of " + cmp.Or(l.Share, siteranges.CountyOf(l.Source))
	limit = maxFactLeadsPerSource
	if l.Attack != nil {
		source = "attacks on " + siteranges.CountyOf(l.Attack.Site)
		limit = maxAttackLeadsPerSource
	}
	if l.Sighting != nil {
		source = "hosts of " + siteranges.CountyOf(l.Site) + " with " + string(l.Sighting.readProof().Victim) + " evidence"
	}
	if l.isDisclaimer() {
		source = "disclaimers for " + siteranges.CountyOf(l.Site)
	}
	if sentCount >= maxLeads {
		limit = reservedLeadsPerSource
	}
	return fmt.Sprintf("%.8x", s.cfg.BlindIndex(topic, []byte(source))), limit
}

// maySend reports whether every site that a lead names is the sender or below it.
func (s *Store) maySend(sender identity.Site, l *Lead) bool {
	if l.isDisclaimer() {
		return s.cfg.Tree.Above(sender, l.Site)
	}
	// A sighting can convict, so it counts only from the site that has made it, which may confirm the host anyway.
	if l.Sighting != nil {
		return l.Sighting.Site == sender && s.cfg.Tree.Above(sender, l.Site)
	}
	return s.cfg.Tree.Contains(sender, l.Site) && (l.Attack == nil || s.cfg.Tree.Contains(sender, l.Attack.Site))
}

func (s *Store) refuseLocked(key string) {
	if len(s.refused) < maxLeads {
		s.refused[key] = true
	}
}

// catchUpLocked forgets the expired acts, and reads the new ones.
func (s *Store) catchUpLocked() (err error) {
	now := s.cfg.Now()
	isExpired := func(e entry) bool { return !e.expires.After(now) }
	if slices.ContainsFunc(s.entries, isExpired) {
		kept := slices.DeleteFunc(s.entries, isExpired)
		s.entries = nil
		clear(s.leads)
		clear(s.byOrigin)
		clear(s.byQuota)
		for _, e := range kept {
			s.addLocked(e)
		}
		maps.DeleteFunc(s.revisions, func(_ string, r revision) bool { return !r.expires.After(now) })
	}
	isWanted := func(t string) bool { return t == topic || t == disclaimerTopic || t == revisionTopic }
	s.position, err = s.cfg.Log.Follow(s.position, isWanted, func(act actlog.Act) {
		if act.Case.Topic == revisionTopic {
			s.addRevisionLocked(act)
			return
		}
		e, ok := decodeEntry(act)
		switch {
		case isExpired(e):
		case !ok, !s.maySend(act.Origin, &e.Lead), s.byOrigin[siteranges.CountyOf(act.Origin)] >= maxLeadsPerOrigin:
			s.refuseLocked(e.key)
		default:
			s.addLocked(e)
		}
	})
	return err
}

func decodeEntry(act actlog.Act) (e entry, ok bool) {
	e = entry{key: act.Case.Key, origin: act.Origin, expires: act.Expires}
	if err := json.Unmarshal(act.Body, &e.message); err != nil {
		return e, false
	}
	e.First = e.First.UTC()
	e.Last = e.Last.UTC()
	if e.Attack != nil {
		e.Source = e.Attack.Site
	}
	return e, e.isValid() && areShort(e.Quota) && e.Site == act.Case.Home && e.computeKey() == e.key
}

func (s *Store) addLocked(e entry) {
	s.entries = append(s.entries, e)
	s.byOrigin[siteranges.CountyOf(e.origin)]++
	if e.origin == s.cfg.Site {
		s.byQuota[e.Quota]++
	}
	merged := e.Lead
	merged.First = timeutil.Earlier(s.leads[e.key].First, e.First)
	merged.Last = timeutil.Later(s.leads[e.key].Last, e.Last)
	s.leads[e.key] = merged
}

// List returns the leads about the hosts of this site and those below, the earliest first. It omits those that
// have been withdrawn. The caller must not change their attacks.
func (s *Store) List() ([]Lead, error) {
	return s.listWhere(func(l *Lead) bool { return !l.isDisclaimer() && s.cfg.Tree.Contains(s.cfg.Site, l.Site) })
}

func (s *Store) listWhere(isWanted func(*Lead) bool) (list []Lead, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.catchUpLocked(); err != nil {
		return nil, err
	}
	isListed := map[string]bool{}
	for i := range s.entries {
		if e := &s.entries[i]; isWanted(&e.Lead) && !isListed[e.key] && !s.revisions[e.key].IsWithdrawn {
			isListed[e.key] = true
			list = append(list, s.leads[e.key])
		}
	}
	slices.SortStableFunc(list, func(a, b Lead) int { return a.First.Compare(b.First) })
	return list, nil
}

// ListLimits returns how many leads this site has sent, and how many it has refused.
func (s *Store) ListLimits() []limits.Fixed {
	s.mu.Lock()
	defer s.mu.Unlock()
	sent := s.byOrigin[siteranges.CountyOf(s.cfg.Site)]
	return []limits.Fixed{{Name: "leads about hosts", Used: int64(sent), Max: maxLeads, Lost: uint64(len(s.refused))}}
}

// FindSiteName returns the name that the newest lead gives to an attacked site, or "".
func (s *Store) FindSiteName(site identity.Site) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = s.catchUpLocked() // the leads that are loaded suffice, and List reports the error
	for i := range slices.Backward(s.entries) {
		if a := s.entries[i].Attack; a != nil && a.Site == site && a.SiteName != "" {
			return a.SiteName
		}
	}
	return ""
}
