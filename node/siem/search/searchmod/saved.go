package searchmod

import (
	"context"
	"encoding/json"
	"errors"

	"fengsui/node/api"
	"fengsui/node/siem/savedsearch"
	"fengsui/node/storage/schema"
)

// savedSearches returns the service that stores saved searches in the ledger, the site's replicated state. Sealer
// encrypts them.
func (m *Module) savedSearches() *savedsearch.Service {
	return &savedsearch.Service{
		Ledger:      m.Table(schema.TableSearches),
		Sealer:      m.Cred.Sealer,
		WaitApplied: m.WaitApplied,
	}
}

// Saved lists the caller's saved searches, and the shared ones.
func (m *Module) Saved(ctx context.Context) ([]SavedSearch, error) {
	me := accountOf(ctx)
	list, err := m.savedSearches().List(me)
	out := []SavedSearch{}
	for _, s := range list {
		var one SavedSearch
		if err := json.Unmarshal(s.Body, &one); err != nil {
			return nil, err
		}
		one.ID = s.ID
		one.Name = s.Name
		one.Shared = s.Shared
		one.Mine = s.Owner == me
		one.Changed = s.Changed
		out = append(out, one)
	}
	return out, err
}

// Save stores a search that the caller owns.
func (m *Module) Save(ctx context.Context, s SavedSearch) (SavedSearch, error) {
	// The body omits ID, Name and Shared, which are stored separately, and Mine, which depends on who lists the search.
	stored := s
	stored.ID = ""
	stored.Name = ""
	stored.Shared = false
	stored.Mine = false
	body, err := json.Marshal(stored)
	if err != nil {
		return s, err
	}
	s.ID, err = m.savedSearches().Save(ctx, savedsearch.Search{ID: s.ID, Name: s.Name, Shared: s.Shared, Body: body})
	s.Mine = true
	return s, toAPIProblem(err)
}

// Forget removes one of the caller's saved searches.
func (m *Module) Forget(ctx context.Context, id string) error {
	return toAPIProblem(m.savedSearches().Remove(ctx, id))
}

func toAPIProblem(err error) error {
	switch {
	case errors.Is(err, savedsearch.ErrUnknown):
		return api.Problemf(api.CodeNotFound, "", "%v", err)
	case errors.Is(err, savedsearch.ErrFull):
		return api.Problemf(api.CodeRefused, "", "%v", err)
	case err != nil:
		return api.LedgerProblem(err)
	}
	return nil
}
