package prevalence

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel/hunt"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/storage/eventstore/logsql"
)

// BuildDigestCheck returns a query for the period in which each node has not computed a kind of digest. It returns ""
// for any other kind of value.
func BuildDigestCheck(kind string) string {
	filter := hunt.FilterWithoutDigest(kind)
	if filter == "" {
		return ""
	}
	return filter + groupByHost(logsql.Events, nil)
}

// ReadDigestCheck returns the period of a site in the rows of that query. Its times are zero if there is none.
func ReadDigestCheck(site, kind string, rows []api.Event) Omission {
	omission := Omission{StoreGap: api.StoreGap{Store: logsql.Events}, Digest: kind}
	for _, row := range rows {
		first, firstErr := time.Parse(time.RFC3339Nano, row["earliest"])
		last, lastErr := time.Parse(time.RFC3339Nano, row["latest"])
		if firstErr == nil && lastErr == nil && strings.HasPrefix(row[nodeField], site+"/") {
			omission.From = timeutil.Earlier(omission.From, first.UTC())
			omission.Until = timeutil.Later(omission.Until, last.UTC())
		}
	}
	return omission
}

// guessDigestKind takes 64 digits for SHA-256, because a fact does not name its kind.
func guessDigestKind(key fact.Key) string {
	for _, kind := range []string{"md5", "sha1", "sha256"} {
		if len(key.Value) == digestLengths[kind] {
			return kind
		}
	}
	return ""
}

// checkDigests finds the traffic in which the sites cannot search for the digests among the keys.
func (s *search) checkDigests(ctx context.Context, findKind func(fact.Key) string) {
	keysByKind := map[string][]fact.Key{}
	for _, key := range s.Keys {
		if kind := findKind(key); key.Kind == fact.Digest && BuildDigestCheck(kind) != "" {
			keysByKind[kind] = append(keysByKind[kind], key)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(keysByKind)) {
		answer, err := s.query(ctx, api.QueryRequest{
			Expr: BuildDigestCheck(kind), Store: logsql.Events, Scope: s.Scope, Since: s.Since, Deadline: s.Deadline,
			Limit: wire.QueryRowsMax,
		})
		s.addDigestCheck(kind, keysByKind[kind], answer, err)
	}
}

func (s *search) addDigestCheck(kind string, keys []fact.Key, answer api.QueryResult, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, site := range answer.Sites {
		if site.Rows == 0 || !site.HasSearchedAllItHolds() {
			continue
		}
		answer.Sites[i].Status, answer.Sites[i].Gaps = "partial", nil
		if omission := ReadDigestCheck(site.Site, kind, answer.Events); !omission.From.IsZero() {
			code := identity.Site(site.Site)
			s.digestGaps[code] = append(s.digestGaps[code], omission)
			answer.Sites[i].Gaps = []api.StoreGap{omission.StoreGap}
		}
	}
	for _, key := range keys {
		s.results[key].addGaps(answer, err)
	}
}
