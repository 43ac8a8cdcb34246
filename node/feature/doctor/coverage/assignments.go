package coverage

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"fengsui/gmcrypto"
	"fengsui/node/storage/docstore"
)

const probesMax = 1000

// ProbeAreas lists the network areas that a probe watches. A probe is a captured interface, or a child site that only
// monitors. Each belongs to a region, such as a city or a county, which is divided into areas. "wan" is where the links
// from lower regions connect, "man" is where the region's own organisations connect, and "cloud" is its government
// cloud.
type ProbeAreas struct {
	// Probe is the probe's ID.
	Probe string `json:"probe" minLength:"1" maxLength:"200" doc:"its id"`
	// An empty list removes the probe's assignment.
	Areas []string `json:"areas" maxItems:"3" enum:"wan,man,cloud" doc:"none: forget it"`
}

type assignmentDoc struct {
	docstore.Head
	ProbeAreas
}

// Assignments stores the areas of each probe in the site's ledger.
type Assignments struct {
	store  *docstore.Store
	probes *docstore.Collection[*assignmentDoc]
}

// OpenAssignments returns the assignments in store. It reads nothing yet.
func OpenAssignments(store *docstore.Store) *Assignments {
	return &Assignments{store, docstore.Open[*assignmentDoc](store, "probe-areas", probesMax)}
}

// All returns the areas by probe.
func (a *Assignments) All() (map[string][]string, error) {
	docs, err := a.probes.All()
	all := make(map[string][]string, len(docs))
	for _, d := range docs {
		all[d.Probe] = d.Areas
	}
	return all, err
}

// Set replaces the areas of a probe, which must be listed in current.
func (a *Assignments) Set(ctx context.Context, current ProbeCoverage, in ProbeAreas) error {
	i := slices.IndexFunc(current.Probes, func(p ProbeState) bool { return p.ID == in.Probe })
	if i < 0 {
		return fmt.Errorf("%w: this site has no probe %q", docstore.ErrUnknown, in.Probe)
	}
	for _, area := range in.Areas {
		if region := current.Probes[i].Region; !slices.Contains(areasOf(region), area) {
			return docstore.Invalidf("%s has no area %q", region, area)
		}
	}
	in.Areas = slices.Compact(slices.Sorted(slices.Values(in.Areas)))
	// The ID of the document is a hash of the probe's ID.
	sum := gmcrypto.SM3([]byte(in.Probe))
	id := hex.EncodeToString(sum[:16])
	return docstore.Retry(func() error {
		next := &assignmentDoc{docstore.Head{ID: id}, in}
		before, err := a.probes.Get(id)
		switch {
		case err == nil:
			next.Head = before.Head // a write must carry the stored version; Retry repeats it after a conflict
		case !errors.Is(err, docstore.ErrUnknown):
			return err
		// The probe has no assignment, so there is nothing to remove.
		case len(in.Areas) == 0:
			return nil
		}
		change := a.probes.Put(next)
		if len(in.Areas) == 0 {
			change = a.probes.Remove(next)
		}
		return a.store.Commit(ctx, "probe "+in.Probe, fmt.Sprintf("areas set to %s", in.Areas), change)
	})
}
