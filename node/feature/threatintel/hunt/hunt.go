package hunt

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/threat"
	"fengsui/capture/event"
	"fengsui/node/storage/victorialogs"
)

// AlertRule is the rule of the alerts about past occurrences.
const AlertRule = "intel-retro-hunt"

// MaxFilterValues is the largest number of indicator values that Search lists in a query. With more values, Search
// omits the filter and returns every value that the events have.
const MaxFilterValues = 2000

const (
	week           = 7 * claim.Day
	filterBytesMax = 12 << 10 // the engine refuses long queries
)

// Store is an event store.
type Store interface {
	// Flush makes the most recently stored events visible to queries.
	Flush(context.Context, event.Class) error
	Query(context.Context, event.Class, victorialogs.Query, func(victorialogs.Row) error) error
	Retention(event.Class) time.Duration
}

// Group is a set of events that have the same value in one indicator field.
type Group struct {
	// Place names the event field and the kind of indicator that it holds.
	Place       intel.Place
	Event       event.Event // holds the fields that the events share
	Count       uint32
	First, Last time.Time
}

// IsSearchable reports whether indicators of a kind can be found in stored events. Mail addresses cannot, because they
// are stored encrypted. SHA-512 digests cannot, because no searched field holds them. STIX patterns cannot either,
// because they must be evaluated on complete events in their order, whereas Search returns only groups.
func IsSearchable(kind string) bool {
	return kind != claim.KindPattern && kind != "email" && kind != "sha512"
}

// Search looks for indicators in the events that a node stored before the given time. Each claim is an intelligence
// source's statement that one value is an indicator. Search calls yield for each group of events that may match a
// claim, so the caller must check the group. The Group is reused between calls.
func Search(
	ctx context.Context,
	store Store,
	node string,
	claims []claim.Claim,
	before time.Time,
	yield func(*Group),
) error {
	return search{store: store, node: node, claims: claims, before: before, yield: yield}.run(ctx)
}

// SearchByClient is like Search, but also groups the events by their ends and their host; see [FindClient]. It leaves out
// the connections that came from an indicator.
func SearchByClient(ctx context.Context, store Store, node string, claims []claim.Claim, before time.Time, yield func(*Group)) error {
	return search{store: store, node: node, claims: claims, before: before, yield: yield, isByClient: true}.run(ctx)
}

type search struct {
	store      Store
	node       string
	claims     []claim.Claim
	before     time.Time
	yield      func(*Group)
	isByClient bool
}

// digestList stands for [intel.DigestListField], which has no name in the dictionary of fields.
var digestList intel.Place

func listPlaces() []intel.Place { return append(intel.Places(), digestList) }

func nameField(place intel.Place) string {
	if place == digestList {
		return intel.DigestListField
	}
	return place.Field.String()
}

func (s search) run(ctx context.Context) error {
	if len(s.claims) == 0 {
		return nil
	}
	// Search each class of events, and in it each place: an event field that can hold one kind of indicator.
	for _, class := range []event.Class{event.ClassTraffic, event.ClassLog} {
		if err := s.store.Flush(ctx, class); err != nil {
			return err
		}
		for _, place := range listPlaces() {
			if s.isByClient && place.Field == event.SourceIP {
				continue
			}
			q := victorialogs.Query{
				Query:        filter(place, s.claims),
				End:          s.before,
				ExtraFilters: []string{fmt.Sprintf("{%s=%q}", event.Node, s.node)},
			}
			// Normally one query covers the whole retention period, with a margin of a week.
			span := s.store.Retention(class) + week
			oldest := s.before.Add(-span)
			// The values are too many to list in a filter, so read all events that have the field, a week at a time.
			if !s.isByClient && (len(s.claims) > MaxFilterValues || len(q.Query) > filterBytesMax) {
				q.Query = nameField(place) + ":*"
				span = week
			}
			// Go back in time by one span for each query. The loop does not run at all if the filter is empty, which
			// means that no claim can occur in this field.
			for ; q.Query != "" && q.End.After(oldest); q.End = q.Start {
				q.Start = q.End.Add(-span)
				if err := s.queryGroups(ctx, class, q, place); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// queryGroups groups the events that match q by the field of place, and calls yield for each group. If the field is
// matched together with the destination port, or holds only the host of a URL, the port or the rest of the URL is part
// of the grouping too.
func (s search) queryGroups(ctx context.Context, class event.Class, q victorialogs.Query, place intel.Place) error {
	groupBy := []string{nameField(place)}
	if place.Port {
		groupBy = append(groupBy, event.DestinationPort.String())
	}
	if place.Kind == intel.URL {
		groupBy = append(groupBy, event.URLOriginal.String())
	}
	functions := "count() events, min(_time) earliest, max(_time) latest"
	if s.isByClient {
		groupBy = slices.Concat(groupBy, ListHostFields(), []string{"source.ip", "destination.ip", "destination.port"})
		groupBy = slices.Compact(slices.Sorted(slices.Values(groupBy)))
		functions += ", max(source.port) client_port"
		q.Query += HostNamePipe
	}
	q.Query += " | stats by (" + strings.Join(groupBy, ", ") + ") " + functions
	g := Group{Place: place}
	return s.store.Query(ctx, class, q, func(r victorialogs.Row) error {
		count, err := strconv.ParseUint(r.Get("events"), 10, 64)
		first, firstErr := time.Parse(time.RFC3339Nano, r.Get("earliest"))
		last, lastErr := time.Parse(time.RFC3339Nano, r.Get("latest"))
		if err = errors.Join(err, firstErr, lastErr); err != nil {
			return fmt.Errorf("read what the store has counted: %w", err)
		}
		g.Count = uint32(min(count, math.MaxUint32))
		g.First = first
		g.Last = last
		g.Event.Reset(r.Get("event.dataset"), last)
		g.Event.Class = class
		g.Event.Str(event.SourcePort, r.Get("client_port"))
		for _, name := range groupBy {
			// Add the field, with the group's value, to the event.
			g.Event.Str(g.Event.Name(name), r.Get(name))
		}
		if place != digestList {
			s.yield(&g)
		}
		intel.EachListedDigest(r.Get(intel.DigestListField), func(listed intel.Place, digest string) {
			g.Place = listed
			g.Event.Str(listed.Field, digest)
			s.yield(&g)
		})
		return nil
	})
}

// filter returns a LogsQL filter that matches at least the events that have one of the claims in the field of place. It
// returns "" if none of the claims can occur there.
func filter(place intel.Place, claims []claim.Claim) string {
	var terms []string
	for _, c := range claims {
		host := c.Observable().Host()
		// network is invalid unless the claim is about a network.
		network, _ := netip.ParsePrefix(c.Value)
		portComparable := c.Kind == threat.IPPort && place.Port // an ip:port claim, and a field that goes with a port
		switch {
		case place == digestList:
			if c.Kind == "md5" || c.Kind == "sha1" || c.Kind == "sha256" {
				terms = append(terms, fmt.Sprintf("contains_any(%q,%q)", c.Value, strings.ToUpper(c.Value)))
			}
		case place.Kind == intel.IP && (c.Kind == threat.IP || portComparable):
			terms = append(terms, fmt.Sprintf("=%q", host))
		case place.Kind == intel.IP && network.Addr().Is4():
			terms = append(terms, fmt.Sprintf("ipv4_range(%q)", c.Value))
		case place.Kind == intel.IP && network.IsValid():
			terms = append(terms, fmt.Sprintf("ipv6_range(%q)", c.Value))
		// URLs and domains are searched by their host, and i(...) matches regardless of case. HasPrefix accepts the
		// kinds "domain" and "domain:port".
		case place.Kind == intel.URL && c.Kind == threat.URL,
			(place.Kind == intel.URL || place.Kind == intel.Domain) && strings.HasPrefix(c.Kind, threat.Domain):
			terms = append(terms, fmt.Sprintf("i(%q)", host))
		case place.Kind.String() == c.Kind:
			terms = append(terms, fmt.Sprintf("i(%q)", c.Value))
		}
	}
	if terms == nil {
		return ""
	}
	return nameField(place) + ":(" + strings.Join(terms, " or ") + ")"
}

// Query returns a search with which a user can find the events that match a claim, or "" if there is none for its kind.
func Query(c claim.Claim) string {
	var terms []string
	for _, place := range listPlaces() {
		if term := filter(place, []claim.Claim{c}); term != "" {
			// With a single claim, "field:(term)" can be shortened to "field:term".
			terms = append(terms, strings.TrimSuffix(strings.Replace(term, ":(", ":", 1), ")"))
		}
	}
	return strings.Join(terms, " or ")
}
