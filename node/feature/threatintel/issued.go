package threatintel

import (
	"cmp"
	"context"
	"strings"
	"sync"

	"fengsui/cascade/issue"
	"fengsui/internal/lazyregexp"
	"fengsui/node/infra/paging"
	"fengsui/node/site/policy"
)

// IssuedFilter selects among the indicators that were issued in policies. A policy is a signed document that a site
// distributes to itself and the sites below. Text must occur in the indicator's line, ignoring case.
type IssuedFilter struct {
	Text string `query:"q" maxLength:"4096" doc:"a piece of the line"`
	Skip int    `query:"skip" minimum:"0" maximum:"100000"`
	// Limit defaults to 100.
	Limit int `query:"limit" minimum:"0" maximum:"1000" doc:"none: 100"`
}

// IssuedIndicator is a line of a policy of kind "indicators". It raises alerts, but is not part of the intelligence
// store.
type IssuedIndicator struct {
	Issuer string `json:"issuer"`
	Policy string `json:"policy"`
	Line   int    `json:"line"`
	Kind   string `json:"kind"`
	Value  string `json:"value"`
	Name   string `json:"name,omitempty"`
}

// IssuedPage is a page of IssuedIndicator rows.
type IssuedPage struct {
	Total   int               `json:"total" doc:"in all policies that are in force here or at a site below"`
	Matched int               `json:"matched"`
	Rows    []IssuedIndicator `json:"rows"`
}

// issuedListCache caches the texts of the indicator policies. versionKey changes whenever a policy does, and the lists
// are then loaded again.
type issuedListCache struct {
	mu         sync.Mutex
	versionKey string
	lists      []issuedList
}

// issuedList is one indicator policy. Its text has one indicator per line.
type issuedList struct {
	issuer, name, text string
	indicatorCount     int
}

var indicatorNamePattern = lazyregexp.New(`\sname=(?:"([^"]*)"|(\S+))`)

func isIndicatorLine(line string) bool {
	line = strings.TrimSpace(line)
	return line != "" && line[0] != '#'
}

// includeVersionsForBelow makes sure that the indicators of a policy are listed even if it targets only sites below
// this one.
//
// state describes the policy at this site, and state.Versions holds the versions that may be enforced here. For a
// policy that targets only lower sites, that list is empty. includeVersionsForBelow then fills it with the policy's
// stored versions, unless the policy is withdrawn or has expired.
func (svc *Service) includeVersionsForBelow(state issue.Standing) (issue.Standing, error) {
	// The terms are the issuer's conditions on where and when a version is in force.
	terms := issue.TermsOf(state.Newest)
	appliesHere := issue.AppliesTo(svc.cfg.Tree, state.Newest, svc.cfg.Site)
	// NotAfter is the policy's expiry time, or zero if it has none. state.Next is the next time at which the state will
	// change, or zero for never. So a policy that has an expiry time but no future change has already expired.
	expired := terms.NotAfter != 0 && state.Next.IsZero()
	if !appliesHere && !terms.Withdrawn && !expired {
		stored, err := svc.cfg.Documents.DocumentInfo(state.Key)
		if err != nil {
			return state, err
		}
		state.Versions = stored.Versions
	}
	return state, nil
}

// loadIssuedLists returns the indicator policies that are in force here or at a site below. It uses the cache if no
// policy has changed.
func (svc *Service) loadIssuedLists() ([]issuedList, error) {
	svc.issuedListCache.mu.Lock()
	defer svc.issuedListCache.mu.Unlock()
	all, err := svc.policyStates(policy.KindIndicators)
	if err != nil || versionKeyOf(all) == svc.issuedListCache.versionKey {
		return svc.issuedListCache.lists, err
	}
	var lists []issuedList
	for _, s := range all {
		s, err = svc.includeVersionsForBelow(s)
		if err != nil {
			return nil, err
		}
		if len(s.Versions) == 0 {
			continue
		}
		list := issuedList{issuer: s.Issuer.String(), name: s.Name}
		list.text, _ = svc.policyText(s.Versions[0]) // an unreadable policy counts as empty
		for line := range strings.Lines(list.text) {
			if isIndicatorLine(line) {
				list.indicatorCount++
			}
		}
		lists = append(lists, list)
	}
	svc.issuedListCache.versionKey = versionKeyOf(all)
	svc.issuedListCache.lists = lists
	return lists, nil
}

// Issued lists the indicators that policies have put into force.
func (svc *Service) Issued(ctx context.Context, f IssuedFilter) (IssuedPage, error) {
	lists, err := svc.loadIssuedLists()
	if err != nil {
		return IssuedPage{}, err
	}
	p := IssuedPage{Rows: []IssuedIndicator{}}
	searchText := strings.ToLower(strings.TrimSpace(f.Text))
	limit := cmp.Or(f.Limit, paging.DefaultLimit)
	for _, list := range lists {
		p.Total += list.indicatorCount
		lineNumber := 0
		for line := range strings.Lines(list.text) {
			// Without a search text, stop as soon as the page is full. Every indicator matches then, so Matched is set
			// to Total below.
			if searchText == "" && len(p.Rows) == limit {
				break
			}
			lineNumber++
			if !isIndicatorLine(line) || !strings.Contains(strings.ToLower(line), searchText) {
				continue
			}
			p.Matched++
			if paging.Contains(p.Matched-1, f.Skip, limit) {
				// A line begins with a kind and a value. The padding makes a missing value read as empty.
				words := append(strings.Fields(line), "")
				row := IssuedIndicator{
					Issuer: list.issuer,
					Policy: list.name,
					Line:   lineNumber,
					Kind:   strings.ToLower(words[0]),
					Value:  words[1],
				}
				if m := indicatorNamePattern.FindStringSubmatch(line); m != nil {
					// The name is either quoted or bare, so one of the two groups is empty.
					row.Name = m[1] + m[2]
				}
				p.Rows = append(p.Rows, row)
			}
		}
	}
	if searchText == "" {
		p.Matched = p.Total
	}
	return p, ctx.Err()
}
