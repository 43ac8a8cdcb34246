package casesmod

import (
	"context"
	"errors"
	"net/url"
	"strconv"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/cases"
)

// Routes of cases (incidents, tickets, warnings and periods) and of registers. "The plan" is the site's emergency
// response plan, which defines the classes, roles, forms and deadlines ("clocks") of cases.
const (
	RouteCases           = api.Prefix + "/cases"
	RouteCasesDue        = api.Prefix + "/cases/due"
	RouteCasePunctuality = api.Prefix + "/cases/conduct"
	RouteCaseVocabulary  = api.Prefix + "/cases/vocabulary"
	RouteCaseAdvice      = api.Prefix + "/cases/advice"
	RouteCase            = api.Prefix + "/cases/{number}"
	RouteCaseEvents      = api.Prefix + "/cases/{number}/events"
	RouteCaseForm        = api.Prefix + "/cases/{number}/forms/{form}"
	RouteCaseFiles       = api.Prefix + "/cases/{number}/files"
	RouteCaseFile        = api.Prefix + "/cases/{number}/files/{sm3}"
	RouteRegisters       = api.Prefix + "/registers"
	RouteRegister        = api.Prefix + "/registers/{id}"
)

// CasesPort gives routes the case engine, and a function that identifies the caller.
type CasesPort struct {
	*cases.Engine
	Caller func(context.Context) (cases.Caller, error)
}

// AdviceRequest asks which level a plan's tables assign to the given facts. It uses the plan attached to Case, or the
// plan in force if Case is empty.
type AdviceRequest struct {
	Case  string            `json:"case,omitempty" maxLength:"100" doc:"whose plan; default: the one in force"`
	Facts map[string]string `json:"facts" maxProperties:"32"`
}

// caseInput is the input of a call that changes one case.
type caseInput[T any] struct {
	Number string `path:"number" maxLength:"100"`
	Body   T
}

// HandleCase adds a route that requires the right to handle cases, and passes the caller's identity to f.
func HandleCase[I, O any](
	router *api.Router,
	engine CasesPort,
	o api.Operation,
	f func(context.Context, cases.Caller, *I) (O, error),
) {
	o.Need = user.RightCases
	api.Handle(router, "cases", o, func(ctx context.Context, in *I) (out O, err error) {
		caller, err := engine.Caller(ctx)
		if err == nil {
			out, err = f(ctx, caller, in)
		}
		return out, CaseProblem(err)
	})
}

// CaseProblem converts errors of package cases into API problems.
func CaseProblem(err error) error {
	if r, ok := errors.AsType[*cases.Refusal](err); ok {
		return api.Problemf(api.CodeRefused, r.Chinese(), "%v", r)
	}
	switch {
	case errors.Is(err, cases.ErrInvalid):
		return api.Problemf(api.CodeBadRequest, "", "%v", err)
	case errors.Is(err, cases.ErrUnknown):
		return api.Problemf(api.CodeNotFound, "", "%v", err)
	case errors.Is(err, acts.ErrChanged), errors.Is(err, acts.ErrFull), errors.Is(err, acts.ErrQuotaExceeded):
		return api.Problemf(api.CodeConflict, "", "%v", err)
	}
	return err
}

func caseRoutes(router *api.Router, engine CasesPort) {
	type (
		numberInput struct {
			Number string `path:"number" maxLength:"100"`
		}
		// vocabularyInput selects the plan attached to Case, or the plan in force if Case is empty.
		vocabularyInput struct {
			Case string `query:"case" maxLength:"100" doc:"whose plan; default: the one in force"`
		}
		editInput struct {
			Number string `path:"number" maxLength:"100"`
			Form   string `path:"form" maxLength:"100"`
			Body   cases.Edit
		}
		fileInput struct {
			Number string `path:"number" maxLength:"100"`
			SM3    string `path:"sm3" maxLength:"64"`
		}
	)
	HandleCase(router, engine, api.Operation{
		Method:  "GET",
		Path:    RouteCases,
		ID:      "cases",
		Summary: "Incidents, tickets, warnings and periods; a unit's user gets its own",
	},
		func(ctx context.Context, caller cases.Caller, f *cases.Filter) (cases.Listing, error) {
			return engine.List(ctx, caller, *f)
		})
	HandleCase(router, engine, api.Operation{
		Method:  "GET",
		Path:    RouteCasesDue,
		ID:      "cases-due",
		Summary: "Open clocks of all cases, the soonest first",
	},
		func(ctx context.Context, caller cases.Caller, f *cases.Filter) ([]cases.Due, error) {
			return engine.Due(ctx, caller, *f)
		})
	HandleCase(router, engine, api.Operation{
		Method:  "GET",
		Path:    RouteCasePunctuality,
		ID:      "case-conduct",
		Summary: "Late, missing, false and withheld reports, by office and unit",
	},
		func(ctx context.Context, caller cases.Caller, f *cases.Filter) ([]cases.ReportingStats, error) {
			return engine.ReportingStats(ctx, caller, *f)
		})
	HandleCase(router, engine, api.Operation{
		Method:  "GET",
		Path:    RouteCaseVocabulary,
		ID:      "case-vocabulary",
		Summary: "Classes, facts, levels, roles and forms of a plan",
	},
		func(ctx context.Context, caller cases.Caller, in *vocabularyInput) (cases.Vocabulary, error) {
			return engine.Vocabulary(ctx, caller, in.Case)
		})
	HandleCase(router, engine, api.Operation{
		Method:   "POST",
		Path:     RouteCaseAdvice,
		ID:       "case-advice",
		ReadOnly: true,
		Summary:  "The level that some facts call for, and why",
	},
		func(ctx context.Context, caller cases.Caller, in *api.Body[AdviceRequest]) (cases.Advice, error) {
			return engine.Advise(ctx, caller, in.Body.Case, in.Body.Facts)
		})
	HandleCase(router, engine, api.Operation{Method: "POST", Path: RouteCases, ID: "open-case", Summary: "Open a case"},
		func(ctx context.Context, caller cases.Caller, in *api.Body[cases.Opening]) (cases.View, error) {
			return engine.Open(ctx, caller, in.Body)
		})
	HandleCase(router, engine, api.Operation{
		Method:  "GET",
		Path:    RouteCase,
		ID:      "case",
		Summary: "How a case stands, and what can be done",
	},
		func(ctx context.Context, caller cases.Caller, in *numberInput) (cases.View, error) {
			return engine.View(ctx, caller, in.Number)
		})
	HandleCase(router, engine, api.Operation{
		Method:      "POST",
		Path:        RouteCaseEvents,
		ID:          "enter-case-event",
		Summary:     "Write down what has happened",
		Description: "What the plan refuses has its Chinese words in the hint.",
	},
		func(ctx context.Context, caller cases.Caller, in *caseInput[cases.Entry]) (cases.View, error) {
			return engine.Enter(ctx, caller, in.Number, in.Body)
		})
	HandleCase(router, engine, api.Operation{
		Method:  "PATCH",
		Path:    RouteCaseForm,
		ID:      "edit-case-form",
		Summary: "Write into a draft",
	},
		func(ctx context.Context, caller cases.Caller, in *editInput) (cases.View, error) {
			return engine.Edit(ctx, caller, in.Number, in.Form, in.Body)
		})
	HandleCase(router, engine, api.Operation{
		Method: "POST",
		Path:   RouteCaseFiles,
		ID:     "add-case-file",
		// The limit leaves room for base64 encoding.
		BodyMax: cases.FileBytesMax * 3 / 2,
		Summary: "Add evidence or proof",
	},
		func(ctx context.Context, caller cases.Caller, in *caseInput[cases.Upload]) (cases.View, error) {
			return engine.Attach(ctx, caller, in.Number, in.Body)
		})
	HandleCase(router, engine, api.Operation{
		Method:  "GET",
		Path:    RouteCaseFile,
		ID:      "case-file",
		Audited: true,
		Summary: "A file, checked against its digest",
	},
		func(ctx context.Context, caller cases.Caller, in *fileInput) (cases.Upload, error) {
			return engine.File(ctx, caller, in.Number, in.SM3)
		})
}

// registerRoutes adds the routes of registers, the record books that the emergency plan requires.
func registerRoutes(router *api.Router, engine CasesPort) {
	type (
		listInput struct {
			Site identity.Site `query:"site" maxLength:"12" doc:"default: this one"`
		}
		registerInput struct {
			ID   string        `path:"id" maxLength:"64"`
			Site identity.Site `query:"site" maxLength:"12" doc:"default: this one"`
		}
		recordInput struct {
			ID   string `path:"id" maxLength:"64"`
			Body cases.Entry
		}
	)
	HandleCase(router, engine, api.Operation{
		Method:  "GET",
		Path:    RouteRegisters,
		ID:      "registers",
		Summary: "The plan's registers, and when each is due",
	},
		func(ctx context.Context, caller cases.Caller, in *listInput) ([]cases.RecordList, error) {
			return engine.Registers(ctx, caller, in.Site)
		})
	HandleCase(router, engine, api.Operation{
		Method:  "GET",
		Path:    RouteRegister,
		ID:      "register",
		Summary: "A register with its records",
	},
		func(ctx context.Context, caller cases.Caller, in *registerInput) (cases.RecordList, error) {
			return engine.Register(ctx, caller, in.Site, in.ID)
		})
	HandleCase(router, engine, api.Operation{
		Method:  "POST",
		Path:    RouteRegister,
		ID:      "add-register-record",
		Summary: "Add a record, or replace one",
	},
		func(ctx context.Context, caller cases.Caller, in *recordInput) (cases.RecordList, error) {
			return engine.Record(ctx, caller, in.ID, in.Body)
		})
}

func caseQuery(f cases.Filter) url.Values {
	v := api.Values("kind", string(f.Kind), "state", f.State, "scope", f.Scope, "unit", f.Unit, "class", f.Class,
		"group", f.Group, "q", f.Text,
		"drill", strconv.FormatBool(f.Drill), "after", f.After, "limit", strconv.Itoa(f.Limit), "source", f.Source,
		"target", f.Target, "asset", f.Asset)
	if f.Level != 0 {
		v.Set("level", strconv.Itoa(f.Level))
	}
	for name, t := range map[string]time.Time{"from": f.From, "to": f.To} {
		if !t.IsZero() {
			v.Set(name, t.Format(time.RFC3339Nano))
		}
	}
	return v
}

// HandleAsMember adds a route whose handler receives the caller's roles in the emergency plan.
func HandleAsMember[I, O any](
	router *api.Router,
	engine CasesPort,
	tag string,
	o api.Operation,
	f func(context.Context, cases.Caller, *I) (O, error),
) {
	api.HandleStored(router, tag, o, func(ctx context.Context, in *I) (out O, err error) {
		caller, err := engine.Caller(ctx)
		if err == nil {
			out, err = f(ctx, caller, in)
		}
		return out, err
	})
}
