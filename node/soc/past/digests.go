package past

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"fengsui/capture/event"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/storage/eventstore/logsql"
)

// digestFields has the field of each kind of digest that a sensor may compute. It is read-only.
var digestFields = map[string]string{
	"md5": "file.hash.md5", "sha1": "file.hash.sha1", "sha256": "file.hash.sha256", "sm3": "fengsui.file.hash.sm3",
}

// ListDigestKinds returns the kinds of digest that a sensor may compute.
func ListDigestKinds() []string { return slices.Sorted(maps.Keys(digestFields)) }

// FilterWithoutDigest returns a filter for the files in traffic that have some digest, but not this kind. It asks the
// events and not the settings, which may have changed since. It returns "" for any other kind of value.
func FilterWithoutDigest(kind string) string {
	if digestFields[kind] == "" {
		return ""
	}
	hasDigest := strings.Join(slices.Sorted(maps.Values(digestFields)), ":* or ") + ":*"
	return fmt.Sprintf("event.dataset:=%s (%s) -%s:*", event.KindFile, hasDigest, digestFields[kind])
}

// guessDigestKind takes 64 digits for SHA-256, because a fact does not name its kind.
func guessDigestKind(key fact.Key) string {
	for _, kind := range []string{"md5", "sha1", "sha256"} {
		if key.Kind == fact.Digest && len(key.Value) == digestLengths[kind] {
			return kind
		}
	}
	return ""
}

// listDigestChecks returns the kinds of the digests that are searched. A node that hunts for alerts checks them once for
// a whole feed.
func (s *search) listDigestChecks() []string {
	return slices.DeleteFunc(ListDigestKinds(), func(kind string) bool {
		isOfKind := func(key fact.Key) bool { return slices.Contains(s.digestKinds[key], kind) }
		return s.Purpose == ForAlerts || !slices.ContainsFunc(s.keys[fact.Digest], isOfKind)
	})
}

// checkDigest finds the traffic in which the sites cannot search for a kind of digest.
func (s *search) checkDigest(ctx context.Context, kind string, w window) {
	a := &answer{window: w, digest: kind, lacking: map[identity.Site]Tally{}}
	expr := FilterWithoutDigest(kind) + GroupByHost(logsql.Events)
	for _, row := range s.ask(ctx, a, api.QueryRequest{Expr: expr, Store: logsql.Events, Scope: s.Scope}).Events {
		a.lacking[findSite(row)] = a.lacking[findSite(row)].Add(readTally(row))
	}
}

// listLackingDigests returns one period for each kind of digest that a site has not always computed.
func listLackingDigests(site identity.Site, answers []*answer) (omissions []Omission) {
	periods := map[string]Tally{}
	for _, a := range answers {
		if a.digest != "" && a.sites[site.String()].Rows > 0 {
			// If the answer was cut, the period is the whole window.
			lacking, isNamed := a.lacking[site]
			if !isNamed {
				lacking = Tally{First: a.since, Last: a.since.Add(windowLength)}
			}
			periods[a.digest] = periods[a.digest].Add(lacking)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(periods)) {
		gap := api.StoreGap{Store: logsql.Events, From: periods[kind].First, Until: periods[kind].Last}
		omissions = append(omissions, Omission{StoreGap: gap, Digest: kind})
	}
	return omissions
}
