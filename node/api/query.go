package api

import (
	"slices"
	"time"
)

// QueryRequest is a query to this site and the sites below it.
type QueryRequest struct {
	Expr  string    `json:"expr" maxLength:"65536"`                         // the parser says where it exceeds 16 KiB
	Store string    `json:"store,omitempty" enum:",alerts,events,logs,all"` // the store to search; "" = alerts
	Since time.Time `json:"since,omitzero"`                                 // by event time, inclusive
	Until time.Time `json:"until,omitzero"`                                 // exclusive
	After string    `json:"after,omitempty"`                                // Next of the previous page
	// Scope selects the sites to search. "site", the default, selects this site's own records. "subtree" adds those of
	// all sites below. A site code selects that site and all below it, or only that site if the code is followed by
	// "!".
	Scope    string        `json:"scope,omitempty"`
	Deadline time.Duration `json:"deadline_ns,omitempty"`                       // 0 = 5 s; at most 60 s
	Limit    int           `json:"limit,omitempty" minimum:"0" maximum:"10000"` // rows, or values; 0 = 100
	Count    bool          `json:"count,omitempty"`                             // return only the number of matches
	// Top names a field. If it is set, the result lists the most frequent values of that field instead of rows.
	Top  string `json:"top,omitempty" maxLength:"128"`
	Rare bool   `json:"rare,omitempty" doc:"with top: the least frequent values, the rarest first"`
	// Step is the width of a time bucket. If it is set, the result holds the number of matches in each bucket instead
	// of rows.
	Step time.Duration `json:"step_ns,omitempty" minimum:"0"`
	// Offset shifts the boundaries of the buckets from midnight UTC. For example, an offset of -8 hours makes daily
	// buckets begin at midnight in UTC+8.
	Offset time.Duration `json:"offset_ns,omitempty"`
	// Reason is recorded in the audit trail with the user and the query.
	Reason string `json:"why,omitempty" maxLength:"500" doc:"why it is asked; stands in the audit, beside who asked for what"`

	Strict bool `json:"strict,omitempty" doc:"fail with the code incomplete unless every site answers in full"`
}

// QueryResult holds the newest matching rows and lists the sites that answered.
type QueryResult struct {
	ID        string        `json:"id"`
	Rows      []Alert       `json:"rows"`             // alerts
	Events    []Event       `json:"events,omitempty"` // other rows: events, logs, groups, and everything from "all"
	Next      string        `json:"next,omitempty"`   // cursor for the next page
	Top       []ValueCount  `json:"top,omitempty"`
	Steps     []StepCount   `json:"steps,omitempty"`
	Matched   uint64        `json:"matched"`   // over all sites that answered, also beyond Limit
	Truncated bool          `json:"truncated"` // more matched than rows are shown
	Complete  bool          `json:"complete"`  // every site in scope answered in full
	Sites     []SiteAnswer  `json:"sites"`
	Elapsed   time.Duration `json:"elapsed_ns"`

	Reading  string         `json:"reading,omitempty" doc:"how the search was read, with all operators and brackets"`
	Warnings []QueryWarning `json:"warnings,omitempty"`

	Approximate bool        `json:"approximate" doc:"values or groups may be missing or estimated; notes says why"`
	Notes       []QueryNote `json:"notes,omitempty"`
}

// QueryNote explains why statistics or a list of values are approximate.
type QueryNote struct {
	Code string `json:"code" doc:"too_many_groups, too_many_values, estimated_count, estimated_quantile, masked_values or uncertain_list"`
	Site string `json:"site,omitempty" doc:"the site that it is about, if any"`
	Text string `json:"text"`
}

// QueryWarning explains why a result may differ from the one intended.
type QueryWarning struct {
	Code       string `json:"code" doc:"unknown_field, read_as_text, other_field or other_spelling"`
	Term       string `json:"term" doc:"the field or the word of the query"`
	Suggestion string `json:"suggestion,omitempty" doc:"what to write in its place"`
	Text       string `json:"text"`
}

// Event is an observed event: text values by the field names of docs/fields.md. Lists are encoded as JSON.
type Event map[string]string

// ValueCount is the number of rows that have a value. Each site reports only its own most frequent values, so Count is
// a lower bound. The true count lies between Count and Count+More. More is nonzero if a site that omitted the value
// could not be queried again for it.
type ValueCount struct {
	Value string `json:"value"`
	Count uint64 `json:"count"`
	More  uint64 `json:"more,omitempty"`
}

// StepCount is the number of rows that begin in one time step.
type StepCount struct {
	At    time.Time `json:"at"`
	Count uint64    `json:"count"`
}

// SiteAnswer reports how completely one site answered a query. The status "partial" means that the site did not search
// all its records, and "late" that it did not answer before the deadline.
type SiteAnswer struct {
	Site    string        `json:"site"`
	Status  string        `json:"status"` // answered, partial, late, offline, refused
	Rows    uint64        `json:"rows"`
	Elapsed time.Duration `json:"elapsed_ns"`
	Reason  string        `json:"reason,omitempty"`

	TimedOut bool `json:"timed_out,omitempty" doc:"the deadline ended its search"`

	Gaps []StoreGap `json:"gaps,omitempty" doc:"it is partial only because it has lost events of these periods; up to 8"`

	// FromCopy is set if this site's alerts were searched in the answering site's copy of them. CopyRows is the part of
	// Rows that came from the copy.
	FromCopy bool   `json:"from_copy,omitempty" doc:"the answering site's copy of its alerts stood in: it is offline or late, or lost them in a restore"`
	CopyRows uint64 `json:"copy_rows,omitempty" doc:"those of rows that came from the copy"`
}

// HasSearchedAllItHolds reports whether asking the site again would find no more.
func (s SiteAnswer) HasSearchedAllItHolds() bool { return s.Status == "answered" || len(s.Gaps) > 0 }

// HasSearchedAllHeld reports whether the result lacks nothing but what the sites have lost.
func (r *QueryResult) HasSearchedAllHeld() bool {
	return r.Complete || len(r.Sites) > 0 &&
		!slices.ContainsFunc(r.Sites, func(s SiteAnswer) bool { return !s.HasSearchedAllItHolds() })
}

// StoreGap is a period of which a site has dropped or lost events.
type StoreGap struct {
	Store  string    `json:"store" doc:"events or logs"`
	From   time.Time `json:"from"`
	Until  time.Time `json:"until"`
	Events uint64    `json:"events,omitempty" doc:"of the whole period; absent if the number is not known"`
}

// Normalize fills in the defaults of a query and rejects invalid values.
func (r *QueryRequest) Normalize() error {
	if r.Deadline == 0 {
		r.Deadline = DefaultQueryTimeout
	}
	if r.Deadline < 0 || r.Deadline > queryTimeoutMax {
		return Problemf(CodeBadRequest, "", "the deadline is %v, want up to %v", r.Deadline, queryTimeoutMax)
	}
	if r.Rare && (r.Top == "" || r.Step > 0) {
		return Problemf(CodeBadRequest, "", "rare needs a field in top, and does not go with step_ns")
	}
	if r.Limit == 0 {
		r.Limit = DefaultPageSize
	}
	return nil
}
