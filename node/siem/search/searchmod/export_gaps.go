package searchmod

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"fengsui/node/api"
)

// namedGapsMax limits the sites that an export names for each kind of gap. They travel in an HTTP trailer, of which
// clients read about 4 KiB.
const namedGapsMax = 60

// exportGaps holds, by site, the answers that were not complete on some page of an export.
type exportGaps map[string]api.SiteAnswer

func (g exportGaps) add(answers ...api.SiteAnswer) {
	for _, s := range answers {
		if _, isKnown := g[s.Site]; !isKnown && s.Status != "answered" {
			g[s.Site] = s
		}
	}
}

// err returns an [api.PartialError] that names the sites, apart from the accepted ones, or nil if there are none.
func (g exportGaps) err(accepted []string) error {
	var copied, partial, absent []string
	for _, site := range slices.Sorted(maps.Keys(g)) {
		switch s := g[site]; {
		case slices.Contains(accepted, site):
		case s.Status == "partial":
			partial = append(partial, site)
		case s.FromCopy:
			copied = append(copied, site)
		default:
			absent = append(absent, site)
		}
	}
	var parts []string
	addPart := func(format string, sites []string) {
		if more := len(sites) - namedGapsMax; more > 0 {
			sites = append(sites[:namedGapsMax], fmt.Sprint("+", more))
		}
		if len(sites) > 0 {
			parts = append(parts, fmt.Sprintf(format, strings.Join(sites, " ")))
		}
	}
	addPart("the export has only what %s had delivered to the copy here", copied)
	addPart("the export has only part of the rows of %s", partial)
	addPart("the export lacks rows of %s, which did not answer", absent)
	if len(parts) == 0 {
		return nil
	}
	return api.PartialError(strings.Join(parts, "; "))
}
