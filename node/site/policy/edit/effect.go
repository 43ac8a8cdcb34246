package edit

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/coverage"
)

// listEntry is the part of a list's line by which it is compared with the lines of other lists.
type listEntry struct {
	prefix netip.Prefix // for a block list
	text   string       // for other kinds
	site   string       // the site that the line is restricted to
}

// isList reports whether a kind of policy is a list. A site enforces the union of all lists of one kind, so several
// lists may have the same entry.
func isList(kind string) bool {
	return kind == policy.KindBlocklist || kind == policy.KindIndicators || kind == policy.KindSuppress
}

// parseListEntry parses one line of a list. ok is false if the line has no entry. Comments are ignored. An indicator is
// a type and a value, and is compared in lower case, except for the value of a URL.
func parseListEntry(kind, line string) (e listEntry, ok bool) {
	if kind == policy.KindBlocklist {
		e.prefix, e.site = policy.BlocklistEntry(line)
		return e, e.prefix.IsValid()
	}
	words := strings.Fields(line)
	if i := slices.IndexFunc(words, func(w string) bool { return w[0] == '#' }); i >= 0 {
		words = words[:i]
	}
	if kind == policy.KindIndicators && len(words) >= 2 { // the remaining words are a description
		words = []string{strings.ToLower(words[0]), words[1]}
		if words[0] != "url" {
			words[1] = strings.ToLower(words[1])
		}
	}
	return listEntry{text: strings.Join(words, " ")}, len(words) > 0
}

// ownAddressesBlocked reports which of the site's own addresses a block list would cut off. It returns nil for other
// kinds of policy.
func (e *Editor) ownAddressesBlocked(kind, text string) (*api.Coverage, error) {
	if kind != policy.KindBlocklist {
		return nil, nil
	}
	ownAddresses, err := e.Coverage()
	if err != nil {
		return nil, err
	}
	var entries []coverage.Entry
	for l := range lines(kind, text) {
		if p, _ := policy.BlocklistEntry(l.text); p.IsValid() {
			entries = append(entries, coverage.Entry{Prefix: p, Line: l.number})
		}
	}
	return ownAddresses.Check(entries), nil
}

// changeIndex maps a list entry to the indexes of the changes that it covers. An entry covers a change to the same
// entry. A network also covers a change to a network inside it.
type changeIndex map[listEntry][]int

func newChangeIndex(kind string, changes []api.PolicyChange) changeIndex {
	index := changeIndex{}
	for i, c := range changes {
		// A change to a list is an addition (New) or a removal (Old), so the concatenation is whichever of the two is
		// set.
		entry, ok := parseListEntry(kind, c.Old+c.New)
		entry.site = ""
		if ok {
			index[entry] = append(index[entry], i)
		}
		// Index a network under every wider prefix too, because a line with that prefix covers it. For an entry that is
		// not a network, Bits is -1 and the loop does not run.
		for bits := entry.prefix.Bits() - 1; bits > 0; bits-- {
			wider := listEntry{prefix: netip.PrefixFrom(entry.prefix.Addr(), bits).Masked()}
			index[wider] = append(index[wider], i)
		}
	}
	return index
}

// findIn returns the changes that a list covers, grouped by the site that the covering line is restricted to; "" means
// all sites.
func (index changeIndex) findIn(kind, text string) map[string][]int {
	found := map[string][]int{}
	seen := map[listEntry]bool{}
	for l := range lines(kind, text) {
		entry, ok := parseListEntry(kind, l.text)
		changes := index[listEntry{prefix: entry.prefix, text: entry.text}] // the index ignores the site
		if ok && changes != nil && !seen[entry] {
			found[entry.site] = append(found[entry.site], changes...)
			seen[entry] = true
		}
	}
	return found
}

// markCoveredElsewhere marks the changes that have no effect at some sites, because another list there covers the same
// entry. r describes the list that is being edited, and text is its draft. The lists of this site and of the sites
// above are considered.
//
// In each such change, HeldBy is set to the covering lists. HeldAt is set to the sites at which the change has no
// effect, or to nil if that is true at all target sites.
func (e *Editor) markCoveredElsewhere(
	ctx context.Context, r api.PolicyRequest, text string, changes []api.PolicyChange,
) error {
	if !isList(r.Kind) || len(changes) == 0 {
		return nil
	}
	// Sites returns the request's target sites. Its error is ignored here, because it is reported when the policy is
	// checked or issued.
	sites, _ := e.Rollouts.Sites(ctx, r)
	editedKey := issue.Key{Issuer: e.Rollouts.Site, Kind: r.Kind, Name: r.Name}
	now := time.Now()
	index := newChangeIndex(r.Kind, changes)
	// recordCovered finds the changes that coveringList covers at the site, and records the list and the site in each
	// of them. found is the result of findIn for that list.
	recordCovered := func(site string, coveringList issue.Key, found map[string][]int) {
		for _, i := range slices.Concat(found[""], found[site]) {
			c := &changes[i]
			// The draft always covers its own additions, so it matters only for removals.
			if coveringList == editedKey && c.Old == "" {
				continue
			}
			if name := coveringList.Issuer.String() + "/" + coveringList.Name; !slices.Contains(c.HeldBy, name) {
				c.HeldBy = append(c.HeldBy, name)
			}
			if n := len(c.HeldAt); n == 0 || c.HeldAt[n-1] != site {
				c.HeldAt = append(c.HeldAt, site)
			}
		}
	}
	type version struct {
		issue.Key
		number uint64
	}
	foundInDraft := index.findIn(r.Kind, text)
	foundByVersion := map[version]map[string][]int{}
	for _, site := range sites {
		recordCovered(site, editedKey, foundInDraft)
		// Find the lists of this kind that may be enforced at the site now. Each result holds one list's key and its
		// eligible versions, newest first.
		otherLists, err := e.Rollouts.Store.EvaluateTerms(issue.Place{
			Site: identity.Site(site),
			Tree: e.Rollouts.Tree,
			Now:  now,
		},
			func(kind string) bool { return kind == r.Kind })
		if err != nil {
			return err
		}
		for _, list := range otherLists {
			if list.Key == editedKey || len(list.Versions) == 0 || e.replacesDefault(editedKey, list) {
				continue
			}
			v := version{list.Key, list.Versions[0].GetHeader().GetVersion()}
			if foundByVersion[v] == nil {
				listText, err := e.unexpired(list.Versions[0], now)
				if err != nil {
					return err
				}
				foundByVersion[v] = index.findIn(r.Kind, listText)
			}
			recordCovered(site, list.Key, foundByVersion[v])
		}
	}
	for i := range changes {
		if len(changes[i].HeldAt) == len(sites) {
			changes[i].HeldAt = nil
		}
	}
	return nil
}

// replacesDefault reports whether this site's list, own, replaces the other list. That is the case if the other list
// has the same name, and a site above issued it as a default, which lower sites may override. other holds that list's
// key and the versions that may be enforced, newest first.
func (e *Editor) replacesDefault(own issue.Key, other issue.Standing) bool {
	return other.Name == own.Name && e.Rollouts.Tree.Above(other.Issuer, own.Issuer) &&
		issue.TermsOf(other.Versions[0].GetHeader()).Default
}

// unexpired returns the text of a version without its expired lines.
func (e *Editor) unexpired(d *wire.StoredDocument, now time.Time) (string, error) {
	text, err := e.versionText(d)
	key := policy.Key{Kind: d.GetHeader().GetKind(), Name: d.GetHeader().GetName()}
	return string(policy.Unexpired(key, []byte(text), now)), err
}
