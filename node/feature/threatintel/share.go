package threatintel

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/feed"
	"fengsui/analyze/intel/threat"
	"fengsui/node/feature/threatintel/taxii"
	"fengsui/node/storage/docstore"
)

const exportMax = 100_000

func (s *source) collectionID() string { return threat.UUID(threat.ID("collection", s.id())) }

// Collections implements taxii.Store. Each source of intelligence that has claims is one collection. A claim is a
// source's statement that a value, such as an address, is malicious or benign. Private sources are omitted, and so is
// SourceUnconfirmed, which holds indicators that only one site has reported.
func (svc *Service) Collections() (list []taxii.Collection) {
	for _, s := range svc.view.Load().sources {
		// s.tables holds the source's claims in memory.
		if !s.private && len(s.tables) > 0 && s.Name != SourceUnconfirmed {
			list = append(list, taxii.Collection{ID: s.collectionID(), Title: s.id()})
		}
	}
	return list
}

// Objects implements taxii.Store. It omits the claims whose TLP marking forbids sharing outside the tree of sites. It
// also omits claims that a value is malicious if this site suppresses the value as a likely false positive (Held) or
// considers it harmless (Dismissed).
func (svc *Service) Objects(
	ctx context.Context,
	collection string,
	after time.Time,
	yield func(o threat.Object, added time.Time) bool,
) error {
	v := svc.view.Load()
	now := svc.cfg.Docs.Clock.Now()
	sourceIndex := slices.IndexFunc(v.sources, func(s *source) bool { return s.collectionID() == collection })
	return cmp.Or(svc.newValueReader(v).eachClaimSince(sourceIndex, after, func(d datedClaim) bool {
		// The entry is this site's combined view of the claimed value. It may be nil.
		entry := v.entryByKey(d.Key(), now)
		tlp := d.EffectiveTLP()
		if entry != nil && !d.Revoked { // a stricter marking from a user or another source also applies
			tlp = threat.Stricter(tlp, entry.TLP)
		}
		claimsMalicious := !d.Benign && !d.Revoked
		rejectedHere := entry != nil && (entry.State == claim.Held || entry.State == claim.Dismissed)
		overruled := claimsMalicious && rejectedHere
		if v.sources[sourceIndex].Name == SourceUnconfirmed || isRestricted(tlp) || overruled {
			return ctx.Err() == nil // skip this claim
		}
		// Seen is the time at which the source last asserted the claim. It defaults to the source's last update.
		d.Seen = cmp.Or(d.Seen, v.sources[sourceIndex].LastUpdate)
		return ctx.Err() == nil && yield(d.Object(v.sources[sourceIndex].id(), d.Added), d.Added)
	}), ctx.Err())
}

// Export is a request for an export file.
type Export struct {
	Format string `json:"format" enum:"stix,gbt36643,gbt36643-legacy,misp,csv"`
	// Source defaults to all sources that are not private.
	Source string `json:"source,omitempty" maxLength:"48" doc:"none: all that are not private"`
}

// Exported is the result of an export. Losses describes the data that could not be written to the file.
type Exported struct {
	Content    []byte          `json:"content"`
	Indicators int             `json:"indicators"`
	Losses     []document.Loss `json:"losses,omitempty"`
}

// Export writes a file with the objects that TAXII would serve, except revoked ones.
func (svc *Service) Export(ctx context.Context, export Export) (out Exported, err error) {
	all := threat.NewCollection(time.Now())
	known := export.Source == ""
	var losses document.Losses
	for _, s := range svc.view.Load().sources {
		includedByDefault := export.Source == "" && !s.private
		if s.Name == export.Source || includedByDefault {
			known = true
			err = cmp.Or(err, svc.Objects(ctx, s.collectionID(), time.Time{}, func(o threat.Object, _ time.Time) bool {
				if !o.Bool("revoked") {
					all.Add(o, &losses)
				}
				return len(all.Objects) <= exportMax
			}))
		}
	}
	out.Indicators = len(all.Objects)
	switch {
	case err != nil:
		return out, err
	case !known:
		return out, fmt.Errorf("%w: there is no source %q", docstore.ErrUnknown, export.Source)
	case out.Indicators > exportMax:
		return out, fmt.Errorf("%w: a file has at most %d indicators; name a source, or read by TAXII",
			docstore.ErrFull, exportMax)
	}
	out.Content, out.Losses, err = feed.Write(export.Format, all, nil)
	out.Losses = append(out.Losses, losses.List()...)
	return out, err
}

// EachPortable calls visit for each entry that raises alerts, and whose marking lets it be carried to a machine on a
// stick, until visit returns false. Small sources come first, because people keep those by hand. An entry of several
// sources comes several times.
func (svc *Service) EachPortable(ctx context.Context, visit func(*Entry) bool) error {
	v := svc.view.Load()
	now := svc.cfg.Docs.Clock.Now()
	countClaims := func(s *source) (n int) {
		for _, table := range s.tables {
			n += table.Len()
		}
		return n
	}
	bySize := slices.SortedStableFunc(slices.Values(v.sources), func(a, b *source) int { return countClaims(a) - countClaims(b) })
	wantsMore := true
	for _, s := range bySize {
		if s.private || s.Name == SourceUnconfirmed || !wantsMore {
			continue
		}
		err := svc.newValueReader(v).eachClaimSince(slices.Index(v.sources, s), time.Time{}, func(d datedClaim) bool {
			e := v.entryByKey(d.Key(), now)
			if e != nil && e.State == claim.Active && !d.Benign && !d.Revoked && !isRestricted(threat.Stricter(d.EffectiveTLP(), e.TLP)) {
				wantsMore = visit(e)
			}
			return wantsMore && ctx.Err() == nil
		})
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// isRestricted reports whether a marking forbids sharing outside the tree of sites. Strict is TLP:AMBER+STRICT.
func isRestricted(tlp string) bool { return tlp == claim.Red || tlp == claim.Strict }
