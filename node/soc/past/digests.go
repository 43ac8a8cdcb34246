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

// FilterWithoutDigest returns a filter for the files in a store that have some digest, but not this kind. It asks the
// events and not the settings, which may have changed since. It returns "" for any other kind of value.
func FilterWithoutDigest(store, kind string) string {
	if digestFields[kind] == "" {
		return ""
	}
	if store == logsql.Logs {
		return filterLogsWithoutDigest(kind)
	}
	hasDigest := strings.Join(slices.Sorted(maps.Values(digestFields)), ":* or ") + ":*"
	return fmt.Sprintf("event.dataset:=%s (%s) -%s:*", event.KindFile, hasDigest, digestFields[kind])
}

// filterLogsWithoutDigest finds the logs of a sender that computes other digests, as Sysmon does by its settings.
func filterLogsWithoutDigest(kind string) string {
	var hasAny, lacksKind []string
	for _, field := range slices.Concat(shortHashFields, longHashFields) {
		hasAny = append(hasAny, field+":*")
		if strings.HasSuffix(field, "."+kind) {
			lacksKind = append(lacksKind, "-"+field+":*")
		}
	}
	for _, field := range sysmonFields {
		hasAny = append(hasAny, field+":contains_any(MD5,SHA1,SHA256)")
		lacksKind = append(lacksKind, "-"+field+":"+strings.ToUpper(kind))
	}
	return "(" + strings.Join(hasAny, " or ") + ") " + strings.Join(lacksKind, " ")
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

// checkDigest finds the events of a store in which the sites cannot search for a kind of digest.
func (s *search) checkDigest(ctx context.Context, store, kind string, w window) {
	a := &answer{window: w, digest: kind, lacking: map[identity.Site]Tally{}}
	// One group for each node is enough, also in logs.
	expr := FilterWithoutDigest(store, kind) + GroupByHost(logsql.Events)
	for _, row := range s.ask(ctx, a, api.QueryRequest{Expr: expr, Store: store, Scope: s.Scope}).Events {
		a.lacking[findSite(row)] = a.lacking[findSite(row)].Add(readTally(row))
	}
}

// listLackingDigests returns one period for each kind of digest that the files in a site's store do not all have.
func listLackingDigests(site identity.Site, store string, answers []*answer) (omissions []Omission) {
	periods := map[string]Tally{}
	for _, a := range answers {
		if a.digest != "" && a.store == store && a.sites[site.String()].Rows > 0 {
			// If the answer was cut, the period is the whole window.
			lacking, isNamed := a.lacking[site]
			if !isNamed {
				lacking = Tally{First: a.since, Last: a.since.Add(windowLength)}
			}
			periods[a.digest] = periods[a.digest].Add(lacking)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(periods)) {
		gap := api.StoreGap{Store: store, From: periods[kind].First, Until: periods[kind].Last}
		omissions = append(omissions, Omission{StoreGap: gap, Digest: kind})
	}
	return omissions
}
