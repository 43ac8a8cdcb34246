package hunt

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/threat"
	"fengsui/capture/event"
	"fengsui/node/storage/victorialogs"
)

// MaxFilterValues is how many values the store is told of.
const MaxFilterValues = 2000

const (
	week           = 7 * claim.Day
	filterBytesMax = 12 << 10 // the engine refuses long queries
)

// Store keeps events; *engine.Store is one.
type Store interface {
	Flush(context.Context, event.Class) error
	Query(context.Context, event.Class, victorialogs.Query, func(victorialogs.Row) error) error
	Kept(event.Class) time.Duration
}

// Group is events that agree at one place.
type Group struct {
	Place       intel.Place
	Event       event.Event // what they agree in
	Count       uint32
	First, Last time.Time
}

// IsSearchable tells whether values of a kind are found in stored events. Mail addresses lie sealed, and a pattern needs whole events in their order.
func IsSearchable(kind string) bool {
	return kind != claim.KindPattern && kind != "email" && kind != "sha512"
}

// Search shows the groups of a node's events before a moment in which the claims may stand. The group is used again.
func Search(ctx context.Context, store Store, node string, claims []claim.Claim, before time.Time, yield func(*Group)) error {
	if len(claims) == 0 {
		return nil
	}
	for _, class := range []event.Class{event.ClassTraffic, event.ClassLog} {
		if err := store.Flush(ctx, class); err != nil {
			return err
		}
		for _, p := range intel.Places() {
			q, span := victorialogs.Query{Query: filter(p, claims), End: before, Only: []string{fmt.Sprintf("{%s=%q}", event.Node, node)}}, store.Kept(class)+week
			oldest := before.Add(-span)
			if len(claims) > MaxFilterValues || len(q.Query) > filterBytesMax {
				q.Query, span = p.Field.String()+":*", week
			}
			for ; q.Query != "" && q.End.After(oldest); q.End = q.Start {
				q.Start = q.End.Add(-span)
				if err := queryGroups(ctx, store, class, q, p, yield); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func queryGroups(ctx context.Context, store Store, class event.Class, q victorialogs.Query, p intel.Place, yield func(*Group)) error {
	by := []string{p.Field.String()}
	if p.Port {
		by = append(by, event.DestinationPort.String())
	}
	if p.Kind == intel.URL {
		by = append(by, event.URLOriginal.String())
	}
	q.Query += " | stats by (" + strings.Join(by, ", ") + ") count() events, min(_time) earliest, max(_time) latest"
	g := Group{Place: p}
	return store.Query(ctx, class, q, func(r victorialogs.Row) error {
		count, err := strconv.ParseUint(r.Get("events"), 10, 64)
		first, firstErr := time.Parse(time.RFC3339Nano, r.Get("earliest"))
		last, lastErr := time.Parse(time.RFC3339Nano, r.Get("latest"))
		if err = errors.Join(err, firstErr, lastErr); err != nil {
			return fmt.Errorf("read what the store has counted: %w", err)
		}
		g.Count, g.First, g.Last = uint32(min(count, math.MaxUint32)), first, last
		g.Event.Reset("", last)
		for _, name := range by {
			g.Event.Str(g.Event.Name(name), r.Get(name))
		}
		yield(&g)
		return nil
	})
}

// filter lets pass the events that have one of the claims at a place, and maybe more. It is empty where none of them can stand.
func filter(p intel.Place, claims []claim.Claim) string {
	var terms []string
	for _, c := range claims {
		host := c.Observable().Host()
		network, _ := netip.ParsePrefix(c.Value)
		switch {
		case p.Kind == intel.IP && (c.Kind == threat.IP || c.Kind == threat.IPPort && p.Port):
			terms = append(terms, fmt.Sprintf("=%q", host))
		case p.Kind == intel.IP && network.Addr().Is4():
			terms = append(terms, fmt.Sprintf("ipv4_range(%q)", c.Value))
		case p.Kind == intel.IP && network.IsValid():
			terms = append(terms, fmt.Sprintf("ipv6_range(%q)", c.Value))
		case p.Kind == intel.URL && c.Kind == threat.URL, (p.Kind == intel.URL || p.Kind == intel.Domain) && strings.HasPrefix(c.Kind, threat.Domain):
			terms = append(terms, fmt.Sprintf("i(%q)", host))
		case p.Kind.String() == c.Kind:
			terms = append(terms, fmt.Sprintf("i(%q)", c.Value))
		}
	}
	if terms == nil {
		return ""
	}
	return p.Field.String() + ":(" + strings.Join(terms, " or ") + ")"
}

// Query is the search by which a person finds the events around a claim; empty for a kind that has none.
func Query(c claim.Claim) string {
	var terms []string
	for _, p := range intel.Places() {
		if term := filter(p, []claim.Claim{c}); term != "" {
			terms = append(terms, strings.TrimSuffix(strings.Replace(term, ":(", ":", 1), ")"))
		}
	}
	return strings.Join(terms, " or ")
}
