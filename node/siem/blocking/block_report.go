package blocking

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/storage/lwwstore"
)

// A site may block thousands of addresses over a slow link, so an unchanged report is rarely repeated. Whether the site
// and its nodes are alive is known from the tree.
const (
	blockReportInterval = 30 * time.Minute
	maxBlockReportAge   = 3 * blockReportInterval
)

// blockReport is one page of an observation of the ordered blocks at one node, or on a site's devices. The first page has
// the key of its reporter, which is a node's name or [siteReport].
type blockReport struct {
	Checked time.Time    `json:"checked"`
	Groups  []placeGroup `json:"groups,omitempty"`
	reportHeader

	// Only the page [exceptionsPage] has these. The first that contains an address counts.
	Exceptions []exception `json:"exceptions,omitempty"`
}

// reportHeader is the part of a report that only its first page has.
type reportHeader struct {
	// HasPages makes the other pages count.
	HasPages     bool `json:"has_pages,omitempty"`
	StopsBridged bool `json:"stops_bridged,omitempty"`
	UsesDevice   bool `json:"uses_device,omitempty"` // the node leaves all blocks to the site's device

	// LastLift is the time of the latest lift that the node has carried out, among the orders that would still last.
	LastLift time.Time `json:"last_lift,omitzero"`
	// Listed names the block lists that keep the lifted addresses of those orders blocked.
	Listed []listedEntries `json:"listed,omitempty"`

	// Only the report of the site has these. See [wanted] for Hosts.
	Hosts    map[string][]string `json:"hosts,omitempty"`
	Capacity capacity            `json:"capacity,omitzero"`
	Device   string              `json:"device,omitempty"` // the one that carries out the block lists
}

// placeGroup holds the addresses that have the same state at one place.
type placeGroup struct {
	// Place has no Target. It has By and Until only if the device got its order directly.
	Place   blockstate.Place `json:"place"`
	Targets []string         `json:"targets"` // sorted by their ends
	// EndSteps gives the end that the place holds for each target, in Unix seconds, as the difference from the one before.
	// Zeros at the end are left out. Release 0.7.0 sends none, and takes Place.Until for the sign of a direct order.
	EndSteps []int64 `json:"end_steps,omitempty"`
}

// reportedPlace is the state of one target in a [placeGroup].
type reportedPlace struct {
	blockstate.Place
	end int64 // 0 if it holds nothing, or has its end in Until
}

type listKey struct {
	Issuer identity.Site `json:"issuer"`
	Name   string        `json:"name"`
}

// listedEntries holds at most [orders.MaxTargets] addresses and networks that a block list blocks.
type listedEntries struct {
	listKey
	Entries []netip.Prefix `json:"entries"`
}

// exception gives the state of some addresses within the lists and networks that a place blocks only in part.
type exception struct {
	Networks []netip.Prefix   `json:"networks"`
	State    blockstate.State `json:"state"`
	Detail   string           `json:"detail,omitempty"`
}

// capacity says how many addresses a site can block. It is zero if that is not known.
type capacity struct {
	Limit int `json:"limit"`
	Taken int `json:"taken"` // by block lists, and by other orders that fill the devices' table
}

// storedPage is a page in memory. Its groups have given their Targets to entries.
type storedPage struct {
	blockReport
	reporter string
	entries  []pageEntry // sorted by target
}

type pageEntry struct {
	target string
	place  *blockstate.Place
	end    int64 // see reportedPlace
}

// maxReportedEnd is the last second that can be encoded.
const maxReportedEnd = 253_402_214_400

// readPlace returns the entry's place, with the end that it holds if it has reported one.
func (e pageEntry) readPlace() blockstate.Place {
	p := *e.place
	if e.end > 0 && e.end < maxReportedEnd {
		p.Until = time.Unix(e.end, 0).UTC()
	}
	return p
}

func (s *Service) noteBlockReport(item lwwstore.Item[blockReport]) {
	page := &storedPage{blockReport: item.Value, reporter: item.Key}
	if i := strings.LastIndex(item.Key, "/"); i > 0 {
		page.reporter = item.Key[:i]
	}
	for i := range page.Groups {
		group := &page.Groups[i]
		var end int64
		for j, target := range group.Targets {
			if j < len(group.EndSteps) {
				end += group.EndSteps[j]
			}
			page.entries = append(page.entries, pageEntry{target, &group.Place, end})
		}
		group.Targets, group.EndSteps = nil, nil
	}
	slices.SortFunc(page.entries, func(a, b pageEntry) int { return strings.Compare(a.target, b.target) })
	// A site below could send a time that can be decoded but not encoded, and so break every answer.
	_, err := json.Marshal(page.Groups)

	s.reportsMu.Lock()
	defer s.reportsMu.Unlock()
	// Readers keep the map of a site, so it is replaced.
	pages := map[string]*storedPage{}
	maps.Copy(pages, s.blockReports[item.Origin])
	delete(pages, item.Key)
	if err == nil && !page.Checked.IsZero() {
		pages[item.Key] = page
	}
	s.blockReports[item.Origin] = pages
}

// findEntries returns the places of one target.
func (p *storedPage) findEntries(target string) []pageEntry {
	first, _ := slices.BinarySearchFunc(p.entries, target, func(e pageEntry, t string) int { return strings.Compare(e.target, t) })
	end := first
	for end < len(p.entries) && p.entries[end].target == target {
		end++
	}
	return p.entries[first:end]
}

// listBlockReports returns the pages of a site's reports by key.
func (s *Service) listBlockReports(site identity.Site) map[string]*storedPage {
	s.reportsMu.Lock()
	defer s.reportsMu.Unlock()
	return s.blockReports[site]
}

func (s *Service) findBlockReport(site identity.Site, key string) blockReport {
	if page := s.listBlockReports(site)[key]; page != nil {
		return page.blockReport
	}
	return blockReport{}
}

const (
	exceptionsPage = "/exceptions"
	// maxExceptions limits the networks on that page. Without it, a list that is blocked in part is not confirmed.
	maxExceptions = 4000
)

// pageLayout gives the pages of targets, the newest first. A page that is over its limit is emptied into the next, so a
// new order rewrites a few dozen targets on average, however many stand.
var pageLayout = [...]struct {
	suffix string
	limit  int
}{{"", 32}, {"/1", 256}, {"/2", 2048}, {"/3", 0}}

// reportWriter holds the report of one reporter, and knows which pages have changed since they were stored.
type reportWriter struct {
	pages [len(pageLayout)]map[string][]reportedPlace // by target; the places have no Target
	// storedAt is the Checked of each page as it was stored, or zero after a change. A former leader may overwrite a page.
	storedAt [len(pageLayout)]time.Time
}

// set replaces the places of a target. Without places it removes the target.
func (w *reportWriter) set(target string, places []reportedPlace) {
	i := max(0, slices.IndexFunc(w.pages[:], func(page map[string][]reportedPlace) bool { return page[target] != nil }))
	if slices.Equal(w.pages[i][target], places) {
		return
	}
	w.storedAt[i] = time.Time{}
	if len(places) == 0 {
		delete(w.pages[i], target)
		return
	}
	if w.pages[i] == nil {
		w.pages[i] = map[string][]reportedPlace{}
	}
	w.pages[i][target] = places
}

// setAll replaces the places of all targets.
func (w *reportWriter) setAll(places map[string][]reportedPlace) {
	for _, page := range w.pages {
		for target := range page {
			if places[target] == nil {
				w.set(target, nil)
			}
		}
	}
	for target, list := range places {
		w.set(target, list)
	}
}

func (w *reportWriter) spill() {
	for i := range len(w.pages) - 1 {
		if len(w.pages[i]) <= pageLayout[i].limit {
			continue
		}
		if w.pages[i+1] == nil {
			w.pages[i+1] = map[string][]reportedPlace{}
		}
		maps.Copy(w.pages[i+1], w.pages[i])
		w.pages[i], w.storedAt[i], w.storedAt[i+1] = nil, time.Time{}, time.Time{}
	}
}

// storeReport stores the pages of a report that have changed or grown old. isBusy is false if the report is empty.
func (s *Service) storeReport(reporter string, w *reportWriter, header reportHeader, exceptions []exception) (isBusy bool, err error) {
	w.spill()
	header.HasPages = len(exceptions) > 0
	for _, page := range w.pages[1:] {
		header.HasPages = header.HasPages || len(page) > 0
	}
	now := time.Now().UTC()
	due := map[string]blockReport{}
	// offer takes a page without its groups, which are built only if it is due. It returns the page's Checked.
	offer := func(key string, r blockReport, targets map[string][]reportedPlace, storedAt time.Time) time.Time {
		last := s.findBlockReport(s.cfg.Site, key)
		isEmpty := len(targets) == 0 && reflect.DeepEqual(r, blockReport{})
		isBusy = isBusy || !isEmpty
		hasSameTargets := len(targets)+len(last.Groups) == 0 || !storedAt.IsZero() && storedAt.Equal(last.Checked)
		hasSameRest := reflect.DeepEqual(r.reportHeader, last.reportHeader) && reflect.DeepEqual(r.Exceptions, last.Exceptions)
		if hasSameTargets && hasSameRest && (isEmpty || now.Sub(last.Checked).Abs() < blockReportInterval) {
			return last.Checked
		}
		r.Checked, r.Groups = now, groupPlaces(targets)
		due[key] = r
		return now
	}
	w.storedAt[0] = offer(reporter, blockReport{reportHeader: header}, w.pages[0], w.storedAt[0])
	for i := 1; i < len(w.pages); i++ {
		w.storedAt[i] = offer(reporter+pageLayout[i].suffix, blockReport{}, w.pages[i], w.storedAt[i])
	}
	offer(reporter+exceptionsPage, blockReport{Exceptions: exceptions}, nil, time.Time{})
	if len(due) == 0 {
		return isBusy, nil
	}
	return isBusy, s.storedBlockReports.PutAll(due)
}

func groupPlaces(byTarget map[string][]reportedPlace) (groups []placeGroup) {
	type heldTarget struct {
		end    int64
		target string
	}
	members := map[blockstate.Place][]heldTarget{}
	for _, target := range slices.Sorted(maps.Keys(byTarget)) {
		for _, p := range byTarget[target] {
			if members[p.Place] == nil {
				groups = append(groups, placeGroup{Place: p.Place})
			}
			members[p.Place] = append(members[p.Place], heldTarget{p.end, target})
		}
	}
	for i := range groups {
		group, list := &groups[i], members[groups[i].Place]
		slices.SortStableFunc(list, func(a, b heldTarget) int { return cmp.Compare(a.end, b.end) })
		var previous int64
		for _, member := range list {
			group.Targets = append(group.Targets, member.target)
			group.EndSteps = append(group.EndSteps, member.end-previous)
			previous = member.end
		}
		for n := len(group.EndSteps); n > 0 && group.EndSteps[n-1] == 0; n-- {
			group.EndSteps = group.EndSteps[:n-1]
		}
	}
	return groups
}

// indexPlaces sorts places by target. Those for which isOrdered is true carry out an order that the sites above know.
func indexPlaces(places []blockstate.Place, isOrdered func(target string) bool) map[string][]reportedPlace {
	byTarget := make(map[string][]reportedPlace, len(places))
	for _, place := range places {
		p := reportedPlace{Place: place}
		p.Target, p.Detail, p.Until = "", shortenDetail(p.Detail), p.Until.UTC()
		if isOrdered(place.Target) {
			p.By, p.Until = blockstate.Person{}, time.Time{}
			if mayHold(place) {
				p.end = place.Until.Unix()
			}
		}
		byTarget[place.Target] = append(byTarget[place.Target], p)
	}
	return byTarget
}
