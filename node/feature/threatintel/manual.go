package threatintel

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/index"
	"fengsui/analyze/intel/threat"
	"fengsui/gmcrypto"
	"fengsui/node/storage/docstore"
)

const (
	maxManualEntries        = 5000
	defaultManualConfidence = 90 // used when the user gives none
)

// manualEntry is a claim that a user of this site has entered. A claim is one source's statement about one value, such
// as that an address is malicious.
//
// A withdrawn entry stays as a tombstone, so that TAXII clients learn of the withdrawal. It is evicted only when a new
// entry would exceed maxManualEntries.
type manualEntry struct {
	docstore.Head
	OwnClaim datedClaim `json:"said"`
	Shared   time.Time  `json:"shared,omitzero"` // when it was marked for sharing with the sites above
}

// These are the actions of a Decision.
const (
	Add      = "add"
	Tag      = "tag"      // replaces the site's own tags, and changes nothing else
	Dismiss  = "dismiss"  // marks the value as harmless, overriding all sources
	Withdraw = "withdraw" // undoes any earlier decision of this site
)

// Decision is a user's decision about one value. It applies to this site and the sites below. With the action Add,
// Share also reports the value to the sites above.
type Decision struct {
	Act string `json:"act" enum:"add,tag,dismiss,withdraw"`
	claim.Claim
	Share bool `json:"share,omitempty" doc:"add: also report it to the sites above"`
}

// hashKey returns a hash of an indicator's key, for use where names are stored unencrypted.
func hashKey(key string) string { return fmt.Sprintf("%.16x", gmcrypto.SM3([]byte(key))) }

// packClaims encodes claims as one part, which is a file of claims with a limited size. It reports whether they all
// fit.
func packClaims(dated []datedClaim) (body []byte, complete bool) {
	claims := make([]claim.Claim, len(dated))
	for i := range dated {
		claims[i] = dated[i].Claim
	}
	body, packedCount := index.Pack(claims)
	return body, packedCount == len(dated)
}

// Decide stores a decision, and returns the key of its entry.
func (svc *Service) Decide(ctx context.Context, d Decision) (string, error) {
	parsed, err := parseValueOrKey(d.Kind, d.Value)
	if err != nil {
		return "", docstore.Invalidf("%v", err)
	}
	d.Kind = parsed.Kind
	d.Value = parsed.Value
	d.Revoked = false
	d.Benign = d.Act == Dismiss
	d.Seen = time.Now().UTC().Truncate(time.Microsecond)
	return d.Key(), docstore.Retry(func() error {
		entries, err := svc.manualEntries.All()
		if err != nil {
			return err
		}
		entry, evicted, err := svc.draftEntry(d, entries)
		if err != nil {
			return err
		}
		var changes []docstore.Change
		if evicted != nil {
			changes = append(changes, svc.manualEntries.Remove(evicted))
		}
		auditObject := fmt.Sprintf("indicator %.200s", d.Key())
		// Name a sensitive value only by its hash, because the audit log is unencrypted and is replicated upward.
		if entry.OwnClaim.EffectiveTLP() == claim.Red || d.Kind == "email" {
			auditObject = "indicator #" + entry.ID[:8]
		}
		auditAction := map[string]string{
			Add:      "added",
			Tag:      "tagged",
			Dismiss:  "dismissed as harmless",
			Withdraw: "withdrawn",
		}[d.Act]
		if d.Share {
			auditAction = "added and shared"
		}
		return svc.commit(ctx, auditObject, auditAction, append(changes, svc.manualEntries.Put(entry))...)
	})
}

// draftEntry returns the entry for a decision, and the expired one that must make room for it, or nil.
func (svc *Service) draftEntry(d Decision, entries map[string]*manualEntry) (_, evicted *manualEntry, err error) {
	if svc.cfg.Mask != nil {
		d.Name = svc.cfg.Mask(d.Name)
		d.Description = svc.cfg.Mask(d.Description)
	}
	id := hashKey(d.Key())
	entry := manualEntry{Head: docstore.Head{ID: id}}
	if existing := entries[id]; existing != nil {
		entry = *existing
	}
	entry.OwnClaim.Claim, err = svc.applyDecision(d, entry.OwnClaim.Claim)
	if err != nil {
		return nil, nil, err
	}
	if err := entry.updateSharing(d); err != nil {
		return nil, nil, err
	}
	entry.OwnClaim.Added = d.Seen
	// Added is the time at which the entry was stored. Readers use it as a cursor, so make it later than that of
	// every other entry.
	//
	// The same loop finds the oldest expired entry, which is evicted if the collection is full. Freshness is 0 for
	// an expired or withdrawn claim.
	var oldestExpired *manualEntry
	for _, other := range entries {
		if !other.OwnClaim.Added.Before(entry.OwnClaim.Added) {
			entry.OwnClaim.Added = other.OwnClaim.Added.Add(time.Microsecond)
		}
		expired := other.OwnClaim.Freshness(svc.cfg.Docs.Clock.Now()) == 0
		isOldest := oldestExpired == nil || other.OwnClaim.Added.Before(oldestExpired.OwnClaim.Added)
		if expired && isOldest {
			oldestExpired = other
		}
	}
	isNew := entry.Version == 0
	if len(entries) == maxManualEntries && isNew && oldestExpired != nil {
		return &entry, oldestExpired, nil
	}
	return &entry, nil, nil
}

// AddAll enters parsed claims in one change, so that the sites below get one new version of the policy. It returns the
// first refusal of a claim, and enters the others. The audit shows them under the given name.
func (svc *Service) AddAll(ctx context.Context, name string, claims []claim.Claim) (refusal, err error) {
	err = docstore.Retry(func() error {
		stored, err := svc.manualEntries.All()
		if err != nil {
			return err
		}
		entries := map[string]*manualEntry{}
		maps.Copy(entries, stored)
		isAdded := map[string]bool{}
		var changes []docstore.Change
		refusal = nil
		for _, c := range claims {
			if isAdded[c.Key()] {
				continue
			}
			c.Seen = time.Now().UTC().Truncate(time.Microsecond)
			entry, evicted, err := svc.draftEntry(Decision{Act: Add, Claim: c}, entries)
			if err != nil {
				refusal = cmp.Or(refusal, err)
				continue
			}
			if evicted != nil {
				changes = append(changes, svc.manualEntries.Remove(evicted))
				delete(entries, evicted.ID)
			}
			isAdded[c.Key()] = true
			entries[entry.ID] = entry
			changes = append(changes, svc.manualEntries.Put(entry))
		}
		return svc.commit(ctx, fmt.Sprintf("indicator %.200s (%d)", name, len(isAdded)), "added", changes...)
	})
	return refusal, err
}

// applyDecision validates a decision, and returns the site's resulting claim. previous is the site's earlier claim
// about the value, or the zero value. d.Seen is the time of the decision.
func (svc *Service) applyDecision(d Decision, previous claim.Claim) (claim.Claim, error) {
	intel := svc.view.Load()
	exists := previous.Value != "" && !previous.Revoked
	_, manualSource := intel.findSource(svc.cfg.Site, claim.ManualSource)
	// The site's manual claims are published together as one part, a file of limited size. Check that the existing
	// claims and the new one fit. An extra, empty claim is packed last, so that the check fails if the new claim would
	// fill the part.
	_, fits := packClaims(append(slices.Clip(manualSource.InlineClaims), datedClaim{Claim: d.Claim}, datedClaim{}))
	d.TLP = cmp.Or(d.TLP, previous.TLP)
	// The guard lists values that must never become indicators. guardReason is empty unless this is such a value.
	guardReason := intel.manualGuard.Check(d.Observable())
	isInvalidTag := func(tag string) bool { return strings.TrimSpace(tag) == "" || len(tag) > 100 }
	switch {
	// The tombstone keeps only the value, its kind, its time and the stricter TLP marking.
	case d.Act == Withdraw && exists:
		return claim.Claim{
			Value:   d.Value,
			Profile: claim.Profile{Kind: d.Kind, TLP: threat.Stricter(d.TLP, previous.EffectiveTLP()), Revoked: true},
			Seen:    previous.Seen,
		}, nil
	case d.Act == Withdraw:
		return claim.Claim{}, fmt.Errorf(
			"%w: nobody at this site has entered %.200s; an indicator from a source can be dismissed",
			docstore.ErrUnknown, d.Key())
	case !fits:
		return claim.Claim{}, fmt.Errorf("%w: withdraw some of what was entered by hand, or import it as a file",
			docstore.ErrFull)
	case len(d.Tags) > 16 || slices.ContainsFunc(d.Tags, isInvalidTag):
		return claim.Claim{}, docstore.Invalidf("there are up to 16 tags, of 1 to 100 bytes each")
	case !d.Until.IsZero() && !d.Until.After(d.Seen):
		return claim.Claim{}, docstore.Invalidf("the expiry time is in the past")
	case d.Act == Tag && exists:
		previous.Tags = d.Tags
		return previous, nil
	case d.Act == Tag && intel.entryByKey(d.Key(), d.Seen) == nil:
		return claim.Claim{}, fmt.Errorf("%w: the intelligence store does not have %.200s",
			docstore.ErrUnknown, d.Key())
	// The site has no entry of its own yet. The new one carries only the tags, so it adds no confidence.
	case d.Act == Tag:
		d.Confidence = 0
	case d.Act == Dismiss && strings.TrimSpace(d.Description) == "":
		return claim.Claim{}, docstore.Invalidf("say why it is harmless")
	case d.Act == Dismiss:
		d.Confidence = 100
	// Only Add reaches this point.
	case guardReason != "":
		return claim.Claim{}, docstore.Invalidf("%.200s is %s", d.Value, guardReason)
	default:
		d.Confidence = cmp.Or(d.Confidence, defaultManualConfidence)
		d.Type = cmp.Or(d.Type, claim.Classify(d.Family, strings.Join(d.Tags, " "), d.Name))
	}
	return d.Claim, nil
}

// parseValueOrKey parses an indicator's value. If kind is empty, it also accepts a key in the form kind:value.
func parseValueOrKey(kind, value string) (claim.Claim, error) {
	if keyed := claim.FromKey(value); kind == "" && keyed.Kind != "" && keyed.Value != "" {
		if c, err := claim.Parse(keyed.Kind, keyed.Value); err == nil {
			return c, nil
		}
	}
	return claim.Parse(kind, value)
}
