package searchmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// Unmask returns events of this site with their encrypted values in clear. The site's rules may require an approver's
// consent. Only the requester may see the response, so the requester repeats the call after the approval
// (RequesterRepeats). The call changes nothing although it is a POST (ReadOnly).
var Unmask = api.Endpoint[api.Body[UnmaskRequest], Unmasked]{
	Method:           "POST",
	Path:             api.RouteUnmask,
	ID:               "unmask-events",
	Approval:         user.ApproveRaw,
	RequesterRepeats: true,
	ReadOnly:         true,
	Need:             user.RightRaw,
	Summary:          "Events as they came in, for who says why",
	Description:      unmaskText,
}

// Defer starts a deferred query, which stays open so that offline sites can answer when they reconnect.
var Defer = api.Endpoint[api.Body[DeferRequest], DeferredQuery]{
	Method:  "POST",
	Path:    RouteDeferredQueries,
	ID:      "defer-question",
	Need:    user.RightAlerts,
	Summary: "Ask, and let sites that are away answer later",
}

// ListDeferred lists the caller's deferred queries.
var ListDeferred = api.Endpoint[api.NoInput, []DeferredQuery]{
	Method:  "GET",
	Path:    RouteDeferredQueries,
	ID:      "questions",
	Need:    user.RightAlerts,
	Summary: "One's deferred questions",
}

// IDInput is the input of [GetDeferred] and of similar endpoints.
type IDInput struct {
	ID string `path:"id" minLength:"8" doc:"or the first 8 digits of it"`
}

// GetDeferred returns a deferred query with its results so far.
var GetDeferred = api.Endpoint[IDInput, DeferredQuery]{
	Method:  "GET",
	Path:    RouteDeferredQuery,
	ID:      "question",
	Need:    user.RightAlerts,
	Summary: "A deferred question with its answer so far",
}

// CancelDeferred cancels a deferred query and deletes its results.
var CancelDeferred = api.Endpoint[IDInput, struct{}]{
	Method:  "DELETE",
	Path:    RouteDeferredQuery,
	ID:      "cancel-question",
	Need:    user.RightAlerts,
	Summary: "End a deferred question and forget its answer",
}

// SavedSearches lists the caller's saved searches, and those shared with the site.
var SavedSearches = api.Endpoint[api.NoInput, []SavedSearch]{
	Method:  "GET",
	Path:    api.RouteSavedSearches,
	ID:      "saved-searches",
	Need:    user.RightAlerts,
	Summary: "Searches one has saved, and those shared with the site",
}

// SaveSearch saves a new search or, if the request body has an ID, updates the search with that ID.
var SaveSearch = api.Endpoint[api.Body[SavedSearch], SavedSearch]{
	Method:  "POST",
	Path:    api.RouteSavedSearches,
	ID:      "save-search",
	Need:    user.RightAlerts,
	Summary: "Save a search; with the id of one, change it",
}

// ForgetSearchInput is the input of [ForgetSearch].
type ForgetSearchInput struct {
	ID string `path:"id"`
}

// ForgetSearch deletes a saved search.
var ForgetSearch = api.Endpoint[ForgetSearchInput, struct{}]{
	Method:  "DELETE",
	Path:    api.RouteSavedSearch,
	ID:      "forget-search",
	Need:    user.RightAlerts,
	Summary: "Forget a saved search",
}
