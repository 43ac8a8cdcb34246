package searchmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/storage/eventstore/logsql"
)

// CompleteQuery says which part of a search is being typed. It is a POST, because a search may hold personal data.
var CompleteQuery = api.Endpoint[api.Body[QueryCaret], QueryCompletion]{
	Method:   "POST",
	Path:     api.RouteQuery + "/completion",
	ID:       "complete-query",
	ReadOnly: true,
	Need:     user.RightAlerts,
	Summary:  "The field or the value that is being typed in a search",
}

// QueryCaret is a search that is being typed.
type QueryCaret struct {
	Before string `json:"before" maxLength:"16384" doc:"the text before the caret"`
	After  string `json:"after" maxLength:"16384" doc:"the text after the caret"`
}

// QueryCompletion is the answer of [CompleteQuery].
type QueryCompletion struct {
	Slot *QuerySlot `json:"slot,omitempty" doc:"absent if nothing can be suggested"`
}

// QuerySlot is the API's form of [logsql.Slot].
type QuerySlot struct {
	Head         string `json:"head" doc:"the text before a suggestion"`
	Tail         string `json:"tail" doc:"the text after a suggestion"`
	Prefix       string `json:"prefix" doc:"what has been typed, without an opening quote"`
	Field        string `json:"field,omitempty" doc:"whose value is being typed; absent for the name of a field"`
	Operator     string `json:"operator" doc:"must be written before a value, or after a name"`
	PreviousWord string `json:"previous_word,omitempty" doc:"the word with which a Chinese name may begin"`
}

func completeQuery(_ context.Context, in *api.Body[QueryCaret]) (QueryCompletion, error) {
	slot, ok := logsql.FindSlot(in.Body.Before, in.Body.After)
	if !ok {
		return QueryCompletion{}, nil
	}
	return QueryCompletion{Slot: (*QuerySlot)(&slot)}, nil
}
