package unitalerts

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/cascade/journal"
	"fengsui/node/api"
	"fengsui/node/soc/directory"
)

// entriesPerDeadlineCheck is how many entries a query reads between checks of its context.
const entriesPerDeadlineCheck = 4096

// Query asks for one page of alerts, the newest first.
type Query struct {
	Owners []directory.Owner
	Search string // words, addresses and networks, which must all match
	After  string // the Next of the page before
	Limit  int    // at least 1
}

// Page returns the alerts of the last Days days whose source or target belongs to one of the owners. An owner is an
// organization or a group of accounts, to which the asset directory assigns networks. The index stores each alert as an
// entry. Entries are ordered by their position, which is their time and ID.
func (in *Index) Page(ctx context.Context, q Query) (api.OwnAlerts, error) {
	cursor, err := parsePosition(q.After)
	if err != nil {
		return api.OwnAlerts{}, err
	}
	upToDate := in.awaitUpdate(ctx) // false if the index has not caught up with the committed alerts in time
	ownership, err := in.cfg.Ownership()
	if err != nil {
		return api.OwnAlerts{}, err
	}
	since := time.Now().Add(-listedPeriod).UTC()
	page := api.OwnAlerts{
		Networks: listNetworks(ownership, q.Owners),
		Alerts:   []api.OwnAlert{},
		Days:     Days,
		Since:    since,
	}
	if len(page.Networks) == 0 {
		return page, nil
	}

	in.mu.RLock()
	defer in.mu.RUnlock()
	// The store keeps one list of alerts for each owner. If the directory has changed since the lists were built, a
	// list may hold alerts that now belong to another owner.
	outdated := !ownership.Equal(in.store.ownership)
	// in.incomplete means that the last update of the index could not read everything.
	page.Partial = !upToDate || outdated || in.incomplete

	search := parseSearch(q.Search)
	newest := newestEntries{limit: q.Limit + 1} // one more shows whether a page follows
	for i, owner := range q.Owners {
		list := in.store.lists[owner]
		if list == nil {
			continue
		}
		// If an evicted entry lies in the requested time range, the results are complete only from just after the
		// newest such entry, so move page.Since there.
		if list.newestEvicted != nil && list.newestEvicted.nanos >= page.Since.UnixNano() {
			page.Truncated = true
			page.Since = time.Unix(0, list.newestEvicted.nanos+1).UTC()
		}
		for n := range list.entries {
			if n%entriesPerDeadlineCheck == 0 && ctx.Err() != nil {
				return api.OwnAlerts{}, ctx.Err()
			}
			e := &list.entries[n]
			if e.nanos < since.UnixNano() {
				continue // too old
			}
			if outdated && !e.belongsToAny(ownership, q.Owners[i:i+1]) {
				continue // it no longer belongs to this owner
			}
			if i > 0 && e.belongsToAny(ownership, q.Owners[:i]) {
				continue // it was counted in an earlier owner's list
			}
			// The total covers all pages, but only entries older than the previous page can be on this one.
			if search.matches(e) {
				page.Total++
				if cursor == nil || e.compare(*cursor) < 0 {
					newest.offer(e)
				}
			}
		}
	}
	page.Alerts, page.Next = formatPage(newest.sorted(), q.Limit)
	return page, nil
}

func (e *entry) belongsToAny(ownership *directory.Ownership, owners []directory.Owner) bool {
	at := time.Unix(0, e.nanos)
	return ownership.BelongedToAny(e.source, at, owners) || ownership.BelongedToAny(e.target, at, owners)
}

// listNetworks returns the networks that belong to the owners, without duplicates.
func listNetworks(ownership *directory.Ownership, owners []directory.Owner) []string {
	texts := []string{}
	seen := map[netip.Prefix]bool{}
	for _, owner := range owners {
		for _, network := range ownership.Claims(owner) {
			if !seen[network] {
				seen[network] = true
				texts = append(texts, network.String())
			}
		}
	}
	return texts
}

// formatPage returns the first entries as alerts, and the position after them if more follow.
func formatPage(entries []*entry, limit int) (alerts []api.OwnAlert, next string) {
	if len(entries) > limit {
		entries = entries[:limit]
		next = formatPosition(entries[limit-1].position)
	}
	alerts = make([]api.OwnAlert, len(entries))
	for i, e := range entries {
		alerts[i] = api.OwnAlert{
			ID:     e.id.String(),
			Time:   time.Unix(0, e.nanos).UTC(),
			Msg:    e.title.msg,
			MsgZH:  e.title.msgZH,
			Source: formatAddress(e.source),
			Target: formatAddress(e.target),
		}
	}
	return alerts, next
}

func formatAddress(addr netip.Addr) string {
	if !addr.IsValid() {
		return ""
	}
	return addr.String()
}

func formatPosition(p position) string { return fmt.Sprintf("%d.%s", p.nanos, p.id) }

// parsePosition is the inverse of formatPosition. It returns nil for an empty text.
func parsePosition(text string) (*position, error) {
	if text == "" {
		return nil, nil
	}
	nanosText, idText, _ := strings.Cut(text, ".")
	nanos, errNanos := strconv.ParseInt(nanosText, 10, 64)
	id, errID := journal.ParseID(idText)
	if errNanos != nil || errID != nil {
		return nil, api.Problemf(api.CodeBadRequest, "", "after is not the next value of an earlier page: %.80q", text)
	}
	return &position{nanos, id}, nil
}

// newestEntries keeps the newest of the entries that it is offered, without sorting them all. Whenever it holds twice
// its limit, it discards the older half.
type newestEntries struct {
	limit   int
	entries []*entry
	cutoff  *entry // an entry older than this one cannot be among the newest
}

func (n *newestEntries) offer(e *entry) {
	if n.cutoff != nil && e.compare(n.cutoff.position) < 0 {
		return
	}
	n.entries = append(n.entries, e)
	if len(n.entries) == 2*n.limit {
		n.entries = n.sorted()
		n.cutoff = n.entries[n.limit-1]
	}
}

// sorted returns the newest entries, the newest first.
func (n *newestEntries) sorted() []*entry {
	slices.SortFunc(n.entries, func(a, b *entry) int { return b.compare(a.position) })
	return n.entries[:min(len(n.entries), n.limit)]
}
