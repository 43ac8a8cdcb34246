package threatintel

import (
	"cmp"
	"context"
	"regexp"
	"strings"
	"sync"

	"fengsui/cascade/issue"
	"fengsui/node/infra/paging"
	"fengsui/node/site/policy"
)

// IssuedFilter selects among the indicators that were issued in policies, the signed documents that a site distributes
// to itself and the sites below.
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

// issuedListCache caches the texts of the indicator policies until they change.
type issuedListCache struct {
	mu         sync.Mutex
	versionKey string
	lists      []issuedList
}

type issuedList struct {
	issuer, name, text string
	indicatorCount     int
}

var indicatorNamePattern = regexp.MustCompile(`\sname=(?:"([^"]*)"|(\S+))`)

func isIndicatorLine(line string) bool {
	line = strings.TrimSpace(line)
	return line != "" && line[0] != '#'
}

// includeVersionsForBelow handles a policy that targets only sites below this one. state.Versions lists the versions
// that may be enforced at this site, so it is empty for such a policy. Unless the policy is withdrawn or expired, the
// result has its stored versions instead, so that its indicators are listed too.
func (svc *Service) includeVersionsForBelow(state issue.Standing) (issue.Standing, error) {
	terms := issue.TermsOf(state.Newest)
	appliesHere := issue.AppliesTo(svc.cfg.Tree, state.Newest, svc.cfg.Site)
	// NotAfter is the policy's expiry, and Next is the next time at which its state changes, or zero if none is left.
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
			// Without a search text every entry matches, so there is no need to count beyond the page.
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
