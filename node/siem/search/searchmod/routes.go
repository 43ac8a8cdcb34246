package searchmod

import (
	"context"
	"io"
	"net/url"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// UnmaskRequest requests events of this site with their sensitive values decrypted. Searches show such values, for
// example passwords and names, only in encrypted form.
type UnmaskRequest struct {
	Store string `json:"store" enum:"events,logs" doc:"which store they were found in"`
	// Events holds the IDs of the events. An ID is the event's field fengsui.node, a slash, and its field
	// event.sequence.
	Events []string `json:"events" minItems:"1" maxItems:"100" doc:"which: of each its fengsui.node, a slash and its event.sequence, such as 440106/n1/1734422400000001"`
	// Reason is the caller's justification. It is recorded in the audit trail before anything is shown.
	Reason string `json:"why" minLength:"1" maxLength:"500" doc:"the reason in the words of whoever asks; it is in the audit before anything is shown"` //nolint:lll // a tag cannot be wrapped
}

// Unmasked holds events with their sensitive values decrypted, newest first. Events that are no longer stored are
// omitted.
type Unmasked struct {
	Events []api.Event `json:"events" doc:"in clear, the newest first; those that are no longer kept are missing"`
}

// ExportEventsRequest asks for events as a file.
type ExportEventsRequest struct {
	api.QueryRequest
	Format string `json:"format" enum:"csv,jsonl,parquet"`
	// All exports every matching event. Otherwise only the newest events are exported, up to the query's limit.
	All bool `json:"all,omitempty" doc:"everything that matches; else the newest rows up to limit"`
	// Unmasked exports the values unmasked. It requires the permission "raw" and a reason.
	Unmasked bool `json:"clear,omitempty" doc:"without masks: takes the right raw, and a reason"`
	Excel    bool `json:"excel,omitempty" doc:"csv only: with a byte order mark and Beijing time, for a spreadsheet"`

	AcceptMissing []string `json:"accept_missing,omitempty" maxItems:"4096" doc:"sites that need not answer in full"`

	Warn func(text string) `json:"-"` // gets each warning about the query before the file begins; optional
}

// headerWarning carries a warning of an export, percent-encoded.
const headerWarning = "Fengsui-Warning"

// unmaskText is the OpenAPI description of the unmask operation.
const unmaskText = `Searches show passwords, names of people, telephone numbers, identity and bank cards, mail addresses and excerpts of transfers sealed: as ` +
	"`<sealed_…>`" + `,
equal values as equal texts, in fields and inside the message alike. They can be compared and searched for so.

This call gives the events back as they came in, to the byte. Ask the person for a reason first: the audit names who asked, for which events, and why, before
anything is shown; without a ledger that takes the line nothing is. Events of sites below cannot be opened here (their values read ` +
	"`138****5678`" + `): ask there.`

// exportText is the OpenAPI description of the export operation.
const exportText = `The answer is the file. Personal data in it is masked as the site's rules for exports say (policy document of kind masking). The audit names who took
what, and why. The trailer Fengsui-End is empty behind a complete file, and otherwise says what is missing.
If a site does not answer in full, all other rows are still written, and the trailer Fengsui-Partial is set.
Each warning about the query is a percent-encoded header Fengsui-Warning.`

// QueryService runs queries on this site and the sites below it.
type QueryService interface {
	Query(ctx context.Context, r api.QueryRequest) (api.QueryResult, error)
	// Unmask returns events of this site in clear. The caller and the reason are audited before it returns.
	Unmask(ctx context.Context, r UnmaskRequest) (Unmasked, error)
	// ExportEvents checks an export request, and returns a function that writes the file.
	ExportEvents(ctx context.Context, r ExportEventsRequest) (func(io.Writer) error, error)
}

// QueryRoutes declares the routes of queries, exports, saved searches and deferred queries. A deferred query stays
// open, so that sites that are offline can answer later. The argument deferred serves those queries.
func QueryRoutes(router *api.Router, deferred *Module, queries QueryService, saved SavedService) {
	const tag = "search"
	api.Handle(router, tag, api.Operation{
		Method:   "POST",
		Path:     api.RouteQuery,
		ID:       "query",
		ReadOnly: true,
		Need:     user.RightAlerts,
		Summary:  "Ask this site and those below it",
	}, func(ctx context.Context, in *api.Body[api.QueryRequest]) (api.QueryResult, error) {
		if err := in.Body.Normalize(); err != nil {
			return api.QueryResult{}, err
		}
		return queries.Query(ctx, in.Body)
	})
	api.Handle(router, tag, CompleteQuery, completeQuery)
	api.Handle(router, tag, Unmask, func(ctx context.Context, in *api.Body[UnmaskRequest]) (Unmasked, error) {
		return queries.Unmask(ctx, in.Body)
	})
	exportOp := api.Operation{
		Method: "POST",
		Path:   api.RouteEventExport,
		ID:     "export-events",
		// An export may need a second person's approval. RequesterRepeats means that the requester then repeats the
		// call to get the file.
		Approval:         user.ApproveRaw,
		RequesterRepeats: true,
		Need:             user.RightAlerts,
		LongRunning:      true,
		Summary:          "Events, logs or alerts as a file: CSV, JSON lines or Parquet",
		Description:      exportText,
	}
	// The response is a streamed file rather than JSON, so this route is registered with the Huma framework directly.
	huma.Register(router.Huma, exportOp.Describe(tag),
		func(_ context.Context, in *api.Body[ExportEventsRequest]) (*huma.StreamResponse, error) {
			return &huma.StreamResponse{Body: func(ctx huma.Context) {
				_, w := humago.Unwrap(ctx)
				in.Body.Warn = func(text string) { w.Header().Add(headerWarning, url.PathEscape(text)) }
				err := in.Body.Normalize()
				var writeFile func(io.Writer) error
				if err == nil {
					writeFile, err = queries.ExportEvents(ctx.Context(), in.Body)
				}
				if err != nil {
					api.Refuse(w, router.Problem(ctx.Context(), exportOp.ID, err))
					return
				}
				w.Header().Set("Content-Disposition", `attachment; filename="events.`+in.Body.Format+`"`)
				contentTypes := map[string]string{
					"csv":     "text/csv; charset=utf-8",
					"jsonl":   "application/x-ndjson",
					"parquet": "application/vnd.apache.parquet",
				}
				api.Stream(w, contentTypes[in.Body.Format], func() error { return writeFile(w) })
			}}, nil
		})
	SavedRoutes(router, saved, tag)
	deferredRoutes(router, deferred, tag)
}

// Routes of deferred queries.
const (
	RouteDeferredQueries = api.Prefix + "/questions"
	RouteDeferredQuery   = RouteDeferredQueries + "/{id}"
)

// DeferRequest starts a query that stays open for the sites that are offline.
type DeferRequest struct {
	api.QueryRequest
	// Wait is how long the offline sites may still answer.
	Wait time.Duration `json:"wait_ns" doc:"how long they are waited for; at most 7 days"`
}

// DeferredQuery is a deferred query with its results so far.
type DeferredQuery struct {
	Request api.QueryRequest `json:"request"`
	// Asked is when the query was started. Until is the deadline for answers.
	Asked time.Time `json:"asked"`
	Until time.Time `json:"until"`
	State string    `json:"state" enum:"open,answered,expired"`
	// Missing lists the sites that have not answered yet.
	Missing []string `json:"missing,omitempty" doc:"sites"`
	// Result.ID is the ID of the deferred query. In a list of queries, Result has no rows.
	Result api.QueryResult `json:"result" doc:"its id is that of the question; in lists it has no rows"`
}

func deferredRoutes(router *api.Router, deferred *Module, tag string) {
	api.Handle(router, tag, Defer,
		func(ctx context.Context, in *api.Body[DeferRequest]) (DeferredQuery, error) {
			if err := in.Body.Normalize(); err != nil {
				return DeferredQuery{}, err
			}
			return deferred.Defer(ctx, in.Body)
		})
	api.Handle(router, tag, ListDeferred,
		func(ctx context.Context, _ *api.NoInput) ([]DeferredQuery, error) {
			return deferred.ListDeferred(ctx)
		})
	api.Handle(router, tag, GetDeferred,
		func(ctx context.Context, in *IDInput) (DeferredQuery, error) {
			return deferred.GetDeferred(ctx, in.ID)
		})
	api.Handle(router, tag, CancelDeferred,
		func(ctx context.Context, in *IDInput) (struct{}, error) {
			return struct{}{}, deferred.Cancel(ctx, in.ID)
		})
}

// SavedSearch is a stored search. It is private to its owner, or shared with the site.
type SavedSearch struct {
	// ID consists of 32 hex digits, and is generated by the site.
	ID    string `json:"id,omitempty" doc:"32 hex digits; the site draws it"`
	Name  string `json:"name" minLength:"1" maxLength:"100"`
	Expr  string `json:"expr" maxLength:"16384" doc:"LogsQL"`
	Store string `json:"store,omitempty" enum:",alerts,events,logs,all"`
	Scope string `json:"scope,omitempty" maxLength:"64" doc:"site, subtree, or the code of a site"`
	// Span is how far back the search looks, counted from the time when it is run. Zero means no limit.
	Span time.Duration `json:"span_ns,omitempty" minimum:"0" doc:"how far back from the moment it is run; 0: all there is"`
	// Since and Until are a fixed period, which takes the place of Span.
	Since time.Time `json:"since,omitzero" doc:"the start of a fixed period"`
	Until time.Time `json:"until,omitzero" doc:"its end"`
	// TopField, if set, makes the search show the most frequent values of that field.
	TopField string `json:"top,omitempty" maxLength:"128" doc:"show the most frequent values of this field"`
	// Step, if set, makes the search show the number of matches in each interval of that length.
	Step time.Duration `json:"step_ns,omitempty" minimum:"0" doc:"show how many there are in each step of time"`
	// Shared makes the search visible to all users of the site who may search. Only its owner can change it.
	Shared bool `json:"shared,omitempty" doc:"everybody of the site who may search sees it; only its owner changes it"`
	// Mine is set if the caller owns the search.
	Mine    bool      `json:"mine,omitempty" readOnly:"true"`
	Changed time.Time `json:"changed,omitzero" readOnly:"true"`
}

// SavedService stores searches on behalf of the caller.
type SavedService interface {
	Saved(ctx context.Context) ([]SavedSearch, error)
	// Save saves a new search or, if s has an ID, updates one. It returns the saved search.
	Save(ctx context.Context, s SavedSearch) (SavedSearch, error)
	// Forget deletes a saved search.
	Forget(ctx context.Context, id string) error
}

// SavedRoutes declares the routes of saved searches.
func SavedRoutes(router *api.Router, saved SavedService, tag string) {
	api.Handle(router, tag, SavedSearches, func(ctx context.Context, _ *api.NoInput) ([]SavedSearch, error) {
		return saved.Saved(ctx)
	})
	api.Handle(router, tag, SaveSearch, func(ctx context.Context, in *api.Body[SavedSearch]) (SavedSearch, error) {
		return saved.Save(ctx, in.Body)
	})
	api.Handle(router, tag, ForgetSearch, func(ctx context.Context, in *ForgetSearchInput) (struct{}, error) {
		return struct{}{}, saved.Forget(ctx, in.ID)
	})
}
