package casesmod

import (
	"context"
	"errors"
	"fmt"

	"fengsui/cascade/acts"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/cases"
)

// These are the routes of cases and of registers. A case is an incident, a ticket, a warning or a key period (a time of
// heightened protection). A register is a logbook that the site must keep. "The plan" is the site's emergency
// response plan, which defines the classes, roles, forms and deadlines ("clocks") of cases.
const (
	RouteCases           = api.Prefix + "/cases"
	RouteCasesDue        = api.Prefix + "/cases/due"
	RouteCasePunctuality = api.Prefix + "/cases/conduct"
	RouteCaseVocabulary  = api.Prefix + "/cases/vocabulary"
	RouteCaseAdvice      = api.Prefix + "/cases/advice"
	RouteCaseProposal    = api.Prefix + "/cases/proposal"
	RouteCaseSuggestions = api.Prefix + "/cases/{number}/suggestions"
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

// ChangeInput is the input of a call that changes one case.
type ChangeInput[T any] struct {
	Number string `path:"number" maxLength:"100"`
	Body   T
}

// HandleCase adds a route that requires the right to handle cases, and passes the caller's identity to f. declared
// describes the route. It is an api.Operation, or one of the endpoints in endpoints.go, such as Cases.
func HandleCase[I, O any, D api.Declaration[I, O]](
	router *api.Router,
	engine CasesPort,
	declared D,
	f func(context.Context, cases.Caller, *I) (O, error),
) {
	o := api.Operation(declared)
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
	// Package acts records the actions that people take on cases. These errors mean that someone else has acted in the
	// meantime, or that a limit is reached.
	case errors.Is(err, acts.ErrChanged), errors.Is(err, acts.ErrFull), errors.Is(err, acts.ErrQuotaExceeded):
		return api.Problemf(api.CodeConflict, "", "%v", err)
	}
	return err
}

// addNoticeObligations completes the view of a notice that this site has received. It never fails, because the call may
// already have changed the case.
func (m *Module) addNoticeObligations(ctx context.Context, caller cases.Caller, v cases.View) cases.View {
	if v.Kind != cases.KindWarning || v.Source != cases.SourceNotice || v.Site != m.Site {
		return v
	}
	var err error
	if v.Obligations, err = m.ListNoticeObligations(ctx, caller, v.Number); err != nil {
		v.Notice = fmt.Sprintf("the open points of the notice could not be read: %v", err)
	}
	return v
}

func caseRoutes(router *api.Router, engine CasesPort, m *Module) {
	addNotice := func(v cases.View, err error) (cases.View, error) {
		if err == nil && v.Site != m.Site {
			v.Notice = m.triage.Service.DescribeDelivery(v.Site)
		}
		return v, err
	}
	type (
		// vocabularyInput selects the plan attached to Case, or the plan in force if Case is empty.
		vocabularyInput struct {
			Case string `query:"case" maxLength:"100" doc:"whose plan; default: the one in force"`
		}
		fileInput struct {
			Number string `path:"number" maxLength:"100"`
			SM3    string `path:"sm3" maxLength:"64"`
		}
	)
	HandleCase(router, engine, Cases,
		func(ctx context.Context, caller cases.Caller, f *cases.Filter) (cases.Listing, error) {
			return engine.List(ctx, caller, *f)
		})
	HandleCase(router, engine, api.Operation{
		Method: "GET",
		Path:   RouteCasesDue,
		// This route lists the deadlines of all cases that are still running, the soonest first.
		ID:      "cases-due",
		Summary: "Open clocks of all cases, the soonest first",
	},
		func(ctx context.Context, caller cases.Caller, f *cases.Filter) ([]cases.Due, error) {
			return engine.Due(ctx, caller, *f)
		})
	HandleCase(router, engine, CasePunctuality,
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
		Method: "POST",
		Path:   RouteCaseAdvice,
		// This route returns the severity level that the plan assigns to the given facts, and the reason.
		ID:       "case-advice",
		ReadOnly: true,
		Summary:  "The level that some facts call for, and why",
	},
		func(ctx context.Context, caller cases.Caller, in *api.Body[AdviceRequest]) (cases.Advice, error) {
			return engine.Advise(ctx, caller, in.Body.Case, in.Body.Facts)
		})
	HandleCase(router, engine, ProposeIncident,
		func(ctx context.Context, caller cases.Caller, in *api.Body[cases.ProposalRequest]) (cases.Proposal, error) {
			return engine.Propose(ctx, caller, in.Body)
		})
	HandleCase(router, engine, CaseSuggestions,
		func(ctx context.Context, caller cases.Caller, in *CaseInput) (cases.Suggestions, error) {
			return engine.Suggest(ctx, caller, in.Number)
		})
	HandleCase(router, engine, OpenCase,
		func(ctx context.Context, caller cases.Caller, in *api.Body[cases.OpenRequest]) (cases.View, error) {
			return addNotice(engine.Open(ctx, caller, in.Body))
		})
	HandleCase(router, engine, Case,
		func(ctx context.Context, caller cases.Caller, in *CaseInput) (cases.View, error) {
			v, err := addNotice(engine.View(ctx, caller, in.Number))
			if err != nil {
				return v, err
			}
			return m.addNoticeObligations(ctx, caller, v), nil
		})
	// EnterCase records a new entry in a case.
	HandleCase(router, engine, EnterCase,
		func(ctx context.Context, caller cases.Caller, in *ChangeInput[cases.Entry]) (cases.View, error) {
			v, err := engine.Enter(ctx, caller, in.Number, in.Body)
			if _, isRefused := errors.AsType[*cases.Refusal](err); isRefused {
				// A refused entry writes no command, so nothing else would audit it.
				m.Recorder.RecordCall(ctx, EnterCase.ID, in.Number+" "+in.Body.What, string(api.CodeRefused))
			}
			if err != nil {
				return v, err
			}
			return m.addNoticeObligations(ctx, caller, v), nil
		})
	HandleCase(router, engine, EditCaseForm,
		func(ctx context.Context, caller cases.Caller, in *EditCaseFormInput) (cases.View, error) {
			return engine.Edit(ctx, caller, in.Number, in.Form, in.Body)
		})
	HandleCase(router, engine, AddCaseFile,
		func(ctx context.Context, caller cases.Caller, in *ChangeInput[cases.Upload]) (cases.View, error) {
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

// recordRegisterRoutes adds the routes of registers, the logbooks that the emergency plan requires.
func recordRegisterRoutes(router *api.Router, engine CasesPort) {
	HandleCase(router, engine, Registers,
		func(ctx context.Context, caller cases.Caller, in *RecordListsInput) ([]cases.RecordList, error) {
			return engine.Registers(ctx, caller, in.Site)
		})
	HandleCase(router, engine, Register,
		func(ctx context.Context, caller cases.Caller, in *RecordListInput) (cases.RecordList, error) {
			return engine.Register(ctx, caller, in.Site, in.ID)
		})
	HandleCase(router, engine, AddRecord,
		func(ctx context.Context, caller cases.Caller, in *AddRecordInput) (cases.RecordList, error) {
			return engine.Record(ctx, caller, in.ID, in.Body)
		})
}

// HandleAsMember adds a route whose handler receives the caller's identity, including their roles in the emergency
// plan. Unlike HandleCase, it keeps the right that the declaration requires, and converts the errors of the document
// store into API problems. tag is the group under which the OpenAPI document lists the route.
func HandleAsMember[I, O any, D api.Declaration[I, O]](
	router *api.Router,
	engine CasesPort,
	tag string,
	declared D,
	f func(context.Context, cases.Caller, *I) (O, error),
) {
	api.HandleStored(router, tag, declared, func(ctx context.Context, in *I) (out O, err error) {
		caller, err := engine.Caller(ctx)
		if err == nil {
			out, err = f(ctx, caller, in)
		}
		return out, err
	})
}
