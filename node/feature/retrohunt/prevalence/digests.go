package prevalence

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/intel/notice"
	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/storage/eventstore/logsql"
)

// digestFields has the field of each kind of digest that a sensor may compute. It is read-only.
var digestFields = map[string]string{
	"md5": "file.hash.md5", "sha1": "file.hash.sha1", "sha256": "file.hash.sha256", "sm3": "fengsui.file.hash.sm3",
}

func listDigestKinds(values map[int]notice.Candidate) (kinds []string) {
	for _, value := range values {
		if digestFields[value.Kind] != "" && !slices.Contains(kinds, value.Kind) {
			kinds = append(kinds, value.Kind)
		}
	}
	slices.Sort(kinds)
	return kinds
}

// digestCheck says in which traffic the sites cannot search for some kinds of digest.
type digestCheck struct {
	omissions map[identity.Site][]Omission
	// isOpen has the sites that have not answered in full.
	isOpen    map[identity.Site]bool
	hasFailed bool
}

// checkDigests finds the files that have some digest, but not one of the kinds. It asks the events and not the settings,
// which may have changed since.
func checkDigests(ctx context.Context, query QueryFunc, request Request, kinds []string) digestCheck {
	check := digestCheck{omissions: map[identity.Site][]Omission{}, isOpen: map[identity.Site]bool{}}
	hasDigest := strings.Join(slices.Sorted(maps.Values(digestFields)), ":* or ") + ":*"
	for _, kind := range kinds {
		answer, err := query(ctx, api.QueryRequest{
			Expr: fmt.Sprintf("event.dataset:=%s (%s) -%s:* | stats by (%s) min(_time) earliest, max(_time) latest",
				event.KindFile, hasDigest, digestFields[kind], nodeField),
			Store: logsql.Events, Scope: request.Scope, Since: request.Since, Deadline: request.Deadline, Limit: wire.QueryRowsMax,
		})
		check.hasFailed = check.hasFailed || err != nil
		for _, site := range answer.Sites {
			check.addSite(site, kind, answer.Events)
		}
	}
	return check
}

func (c *digestCheck) addSite(site api.SiteAnswer, kind string, rows []api.Event) {
	code := identity.Site(site.Site)
	omission := Omission{StoreGap: api.StoreGap{Store: logsql.Events}, Digest: kind}
	for _, row := range rows {
		first, firstErr := time.Parse(time.RFC3339Nano, row["earliest"])
		last, lastErr := time.Parse(time.RFC3339Nano, row["latest"])
		if firstErr == nil && lastErr == nil && strings.HasPrefix(row[nodeField], site.Site+"/") {
			omission.From = timeutil.Earlier(omission.From, first.UTC())
			omission.Until = timeutil.Later(omission.Until, last.UTC())
		}
	}
	switch {
	case !site.HasSearchedAllItHolds() || site.Rows > 0 && omission.From.IsZero():
		c.isOpen[code] = true
	case site.Rows > 0:
		c.omissions[code] = append(c.omissions[code], omission)
	}
}
