package searchmod

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"fengsui/node/api"
	"fengsui/node/siem/savedsearch"
	"fengsui/node/storage/eventstore/logsql"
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

// storedSearch is the body of a saved search in the ledger.
type storedSearch struct {
	SavedSearch
	Syntax int `json:"syntax,omitempty"` // logsql.Revision
}

// decodeSavedSearch reads the body of a saved search, which an earlier release may have written.
func decodeSavedSearch(body []byte) (SavedSearch, error) {
	var stored storedSearch
	err := json.Unmarshal(body, &stored)
	stored.Expr = logsql.PreserveMeaning(stored.Store, stored.Expr, stored.Syntax)
	return stored.SavedSearch, err
}

// Saved lists the caller's saved searches, and the shared ones.
func (m *Module) Saved(ctx context.Context) ([]SavedSearch, error) {
	me := accountOf(ctx)
	list, err := m.savedSearches().List(me)
	out := []SavedSearch{}
	for _, s := range list {
		one, err := decodeSavedSearch(s.Body)
		if err != nil {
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
	if _, err := logsql.Read(s.Store, s.Expr); err != nil {
		return s, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	existing, err := m.Saved(ctx)
	if err != nil {
		return s, err
	}
	hasSameName := func(other SavedSearch) bool { return other.Mine && other.Name == strings.TrimSpace(s.Name) }
	// A request that is sent again meets its own search, and must reach the ledger to learn that it is done.
	isRepeated := func(old SavedSearch) bool { return hasSameName(old) && old.Store == s.Store && old.Expr == s.Expr }
	if i := slices.IndexFunc(existing, isRepeated); i >= 0 && s.ID == "" {
		s.ID = existing[i].ID
	}
	// An earlier release may have stored a name twice, and each of those searches can still be changed.
	keepsName := slices.ContainsFunc(existing, func(old SavedSearch) bool { return old.ID == s.ID && hasSameName(old) })
	if !keepsName && slices.ContainsFunc(existing, hasSameName) {
		return s, api.Problemf(api.CodeConflict, "choose another name, or remove that search",
			"you have a saved search named %q already", s.Name)
	}
	// The body omits ID, Name and Shared, which are stored separately, and Mine, which depends on who lists the search.
	stored := storedSearch{SavedSearch: s, Syntax: logsql.Revision}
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
