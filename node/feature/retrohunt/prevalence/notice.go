package prevalence

import (
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/flat"
	"fengsui/analyze/intel/notice"
	"fengsui/federation/task"
	"fengsui/internal/netrange"
	"fengsui/node/api"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
	"fengsui/node/storage/lwwstore"
)

const (
	maxFactsOfNotices = 2000
	maxNoticeFacts    = 200
	noticeRetention   = 8 * day

	maxExpandedAddresses = 64

	noticeWait         = 40 * time.Second
	noticePollInterval = 100 * time.Millisecond
)

// Notice holds the indicators of a text that an analyst has entered. The text itself is not kept.
type Notice struct {
	Keys []fact.Key `json:"keys"`
	At   time.Time  `json:"at"`
}

// NoticeResult is the result of the search for a notice's indicators.
type NoticeResult struct {
	Indicators []fact.SearchedFact `json:"indicators"`
	Skipped    []string            `json:"skipped,omitempty" doc:"indicators that are not searched this way, such as large networks"`
	Faults     []flat.Fault        `json:"faults,omitempty" doc:"parts of the text that were not taken as indicators"`
	IsComplete bool                `json:"complete" doc:"every site has been searched for every indicator"`
}

// toPublicKey replaces the kind that only this package knows.
func toPublicKey(key fact.Key) fact.Key {
	if key.Kind == past.DomainWithSubdomains {
		key.Kind = fact.Domain
	}
	return key
}

// CheckSharing refuses a notice that must not leave the site.
func CheckSharing(reading notice.Reading) error {
	if reading.TLP == claim.Red {
		return api.Problemf(api.CodeBadRequest, "", "the notice is marked TLP:RED, and a search would show it to other sites")
	}
	return nil
}

// listCandidateKeys returns the facts to search for a value of a notice. It replaces networks by their addresses, because
// a lead names one, and returns nil if they are too many.
func listCandidateKeys(c notice.Candidate) (expanded []fact.Key) {
	var keys []fact.Key
	for _, value := range c.Observables() {
		keys = append(keys, past.ListKeys(value)...)
	}
	for _, key := range keys {
		if isSearchable(key) {
			expanded = append(expanded, key)
		}
		if key.Kind != past.Network {
			continue
		}
		prefix := netrange.ParseUnmapped(key.Value).Masked()
		for address := prefix.Addr(); prefix.Contains(address); address = address.Next() {
			if len(expanded) == maxExpandedAddresses {
				return nil
			}
			expanded = append(expanded, fact.Key{Kind: fact.Address, Value: address.String()})
		}
	}
	return expanded
}

func parseNotice(text string, options notice.Options) (keys []fact.Key, result NoticeResult, err error) {
	reading, err := notice.Read(text, options)
	if err != nil {
		return nil, result, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	if err := CheckSharing(reading); err != nil {
		return nil, result, err
	}
	for _, c := range reading.Candidates {
		if !c.IsTicked {
			fault := flat.Fault{Place: fmt.Sprintf("line %d", c.Line), Value: c.Value, Text: c.Reason.English()}
			result.Faults = append(result.Faults, fault)
			continue
		}
		searchable := listCandidateKeys(c)
		if len(searchable) == 0 {
			result.Skipped = append(result.Skipped, c.Value)
		}
		keys = append(keys, searchable...)
	}
	slices.SortFunc(keys, compareKeys)
	keys = dropCoveredDomains(slices.Compact(keys))
	switch {
	case len(keys) == 0 && len(result.Faults) > 0:
		return nil, result, api.Problemf(api.CodeBadRequest, "fengsui warning handle shows each value, and lets you tick it",
			"the notice presents none of its values as hostile")
	case len(keys) == 0:
		return nil, result, api.Problemf(api.CodeBadRequest, "", "the notice names no address, domain, URL or file digest")
	case len(keys) > maxNoticeFacts:
		return nil, result, api.Problemf(api.CodeBadRequest, importAdvice,
			"the notice has %d indicators, and up to %d are searched at once", len(keys), maxNoticeFacts)
	}
	return keys, result, nil
}

// dropCoveredDomains omits the names that are searched with their subdomains anyway. keys must be sorted.
func dropCoveredDomains(keys []fact.Key) []fact.Key {
	return slices.DeleteFunc(slices.Clone(keys), func(key fact.Key) bool {
		_, isCovered := slices.BinarySearchFunc(keys, fact.Key{Kind: past.DomainWithSubdomains, Value: key.Value}, compareKeys)
		return key.Kind == fact.Domain && isCovered
	})
}

const importAdvice = "import it as intelligence instead, which each site then searches for"

// listNotices returns the stored notices, the oldest first.
func (svc *Service) listNotices() (notices []lwwstore.Item[Notice], err error) {
	if svc.cfg.Notices.Len() == 0 {
		return nil, nil
	}
	err = svc.cfg.Notices.Each(svc.cfg.Site, "", func(it lwwstore.Item[Notice]) bool {
		notices = append(notices, it)
		return true
	})
	slices.SortFunc(notices, func(a, b lwwstore.Item[Notice]) int { return a.Value.At.Compare(b.Value.At) })
	return notices, err
}

func (svc *Service) storeNotice(entered Notice) error {
	svc.updateMu.Lock()
	defer svc.updateMu.Unlock()
	id := svc.cfg.HashKey(fmt.Sprintf("%q", entered.Keys))
	stored, err := svc.listNotices()
	if err != nil {
		return err
	}
	count := len(entered.Keys)
	for _, other := range stored {
		if other.Key != id {
			count += len(other.Value.Keys)
		}
	}
	if count > maxFactsOfNotices {
		return api.Problemf(api.CodeRefused, importAdvice, "up to %d indicators of notices are searched in 8 days", maxFactsOfNotices)
	}
	return svc.cfg.Notices.Put(id, entered)
}

// SearchNotice has the leader search for the indicators in a text, and returns what is known after at most noticeWait.
// The search goes on after that, as it does for the facts of a host.
func (svc *Service) SearchNotice(ctx context.Context, text string, options notice.Options) (NoticeResult, error) {
	keys, result, err := parseNotice(text, options)
	if err != nil {
		return NoticeResult{}, err
	}
	entered := Notice{Keys: keys, At: time.Now()}
	if err := svc.storeNotice(entered); err != nil {
		return NoticeResult{}, err
	}
	isWaiting := func(key fact.Key) bool {
		e := svc.findEntry(key)
		return e == nil || e.Prevalence.Exclusion == "" && (e.SearchedAt.Before(entered.At) || e.lacksOlder() || e.isAwaitingCensus())
	}
	for slices.ContainsFunc(keys, isWaiting) && time.Since(entered.At) < noticeWait {
		if !task.Sleep(ctx, noticePollInterval) {
			return NoticeResult{}, ctx.Err()
		}
	}
	result.IsComplete = len(result.Skipped) == 0
	for _, key := range keys {
		indicator := fact.SearchedFact{Key: toPublicKey(key)}
		if e := svc.findEntry(key); e != nil && e.hasResult() {
			indicator.Prevalence = &e.Prevalence
		}
		result.IsComplete = result.IsComplete && !isWaiting(key) && indicator.Prevalence != nil && indicator.Prevalence.MissingSites == 0
		result.Indicators = append(result.Indicators, indicator)
	}
	return result, nil
}

// isAwaitingCensus reports whether the fact may turn out to be rare once the hosts of its sites are counted.
func (e *Entry) isAwaitingCensus() bool { return e.Prevalence.IsCommon && e.Prevalence.TotalHosts == 0 }
