package relays

import (
	"errors"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/analyze/relay"
	"fengsui/node/storage/lwwstore"
)

const (
	// shareInterval is how often a node stores its suggestions, so that the site's other nodes list them too.
	shareInterval  = time.Minute
	maxSuggestions = 512
	suggestionTTL  = 7 * 24 * time.Hour
)

// openSuggestions opens the collection in which the site's nodes share their suggestions. A suggestion is an address
// that behaves like a relay, such as a proxy or a CDN, but that the operator has not declared as one.
func openSuggestions(store *lwwstore.Store) *lwwstore.Collection[relay.Suggestion] {
	suggestions := lwwstore.NewCollection[relay.Suggestion](store, lwwstore.Options{
		Name:             "relay-suggestions",
		MaxKeysPerOrigin: 2 * maxSuggestions,
		Rolling:          true,
		TTL:              suggestionTTL,
	})
	// Any outside host can get itself suggested as a CDN. When the collection is full, CDN suggestions are therefore
	// evicted first (Transient), so that they cannot push out those about the site's own relays.
	suggestions.Evict(maxSuggestions, func(item lwwstore.Item[relay.Suggestion]) lwwstore.Priority {
		if item.Value.Kind == relay.CDN {
			return lwwstore.Transient
		}
		return lwwstore.Established
	})
	return suggestions
}

// localSuggestions returns this node's newest suggestions since the given time, by address and reason.
func (s *Service) localSuggestions(since time.Time) map[string]relay.Suggestion {
	list := s.cfg.Suggester.Suggestions(since)
	slices.SortFunc(list, func(a, b relay.Suggestion) int { return b.Seen.Compare(a.Seen) })
	byKey := map[string]relay.Suggestion{}
	for _, suggestion := range list[:min(len(list), maxSuggestions)] {
		byKey[suggestion.Address+" "+string(suggestion.Reason)] = suggestion
	}
	return byKey
}

func (s *Service) shareSuggestions(since time.Time) error {
	fresh := s.localSuggestions(since)
	if len(fresh) == 0 {
		return nil
	}
	// The store's health check reports that it is full, and this node still lists its own suggestions.
	if err := s.suggestions.PutAll(fresh); !errors.Is(err, lwwstore.ErrFull) {
		return err
	}
	return nil
}

// listSuggestions returns the suggestions of all nodes, without the addresses that have been declared since.
func (s *Service) listSuggestions() ([]relay.Suggestion, error) {
	byKey := map[string]relay.Suggestion{}
	err := s.suggestions.Each(s.cfg.Site, "", func(item lwwstore.Item[relay.Suggestion]) bool {
		byKey[item.Key] = item.Value
		return true
	})
	if err != nil {
		return nil, err
	}
	maps.Copy(byKey, s.localSuggestions(time.Now().Add(-suggestionTTL)))
	list := []relay.Suggestion{}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		addr, err := netip.ParseAddr(byKey[key].Address)
		if err == nil && s.cfg.Table.KindOf(addr) == "" { // the address is not a declared relay
			list = append(list, byKey[key])
		}
	}
	slices.SortStableFunc(list, func(a, b relay.Suggestion) int { return compareAddresses(a.Address, b.Address) })
	return list, nil
}
