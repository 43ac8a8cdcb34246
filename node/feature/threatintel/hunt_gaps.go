package threatintel

import (
	"context"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/soc/past"
	"fengsui/node/storage/lwwstore"
)

// Beside its progress, a node stores which hunts could not see everything. The key is that of the progress, gapKeyInfix, and
// the kind of digest that it lacked, or nothing if it lacked events. The value has, for each source, the progress before
// the first such hunt and after the last. Release 0.7.0 takes it for progress in sources that do not exist.
const (
	gapKeyInfix  = "/gaps/"
	beforePrefix = "before gap: "
	afterPrefix  = "after gap: "
)

// recordHuntGaps notes what the hunt for some targets could not see. before is the progress before that hunt.
func (svc *Service) recordHuntGaps(ctx context.Context, progressKey string, targets huntTargets, before huntProgress) error {
	if len(targets.claims) > 0 && svc.cfg.MayHaveGaps() {
		if err := svc.extendHuntGap(progressKey+gapKeyInfix, before, targets.progress); err != nil {
			return err
		}
	}
	for _, kind := range past.ListDigestKinds() {
		isHunted := slices.ContainsFunc(targets.claims, func(c claim.Claim) bool { return c.Kind == kind })
		if !isHunted && len(targets.claims) <= hunt.MaxFilterValues {
			continue
		}
		lacks, err := hunt.LacksDigest(ctx, svc.cfg.Events, svc.nameNode(), kind)
		if err == nil && lacks {
			err = svc.extendHuntGap(progressKey+gapKeyInfix+kind, before, targets.progress)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// extendHuntGap also forgets the sources that are gone.
func (svc *Service) extendHuntGap(key string, before, after huntProgress) error {
	known, _, err := svc.hunts.Get(svc.cfg.Site, key)
	if err != nil {
		return err
	}
	gap := huntProgress{}
	for source, progress := range after {
		start, isKnown := known[beforePrefix+source]
		if !isKnown {
			start = before[source]
		}
		gap[beforePrefix+source] = start
		gap[afterPrefix+source] = progress
	}
	return svc.hunts.Put(key, gap)
}

// coversClaim reports whether an item is a gap in the hunt for a claim of a kind, which a source has added at a time.
func coversClaim(it lwwstore.Item[huntProgress], kind, source string, addedAt time.Time) bool {
	_, lacked, isGap := strings.Cut(it.Key, gapKeyInfix)
	return isGap && (lacked == "" || lacked == kind) &&
		addedAt.After(it.Value[beforePrefix+source]) && !addedAt.After(it.Value[afterPrefix+source])
}
