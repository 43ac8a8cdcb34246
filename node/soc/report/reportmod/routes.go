package reportmod

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/report"
	"fengsui/node/soc/stats"
)

// Routes of statistics and periodic reports.
const (
	RouteStatistics     = api.Prefix + "/statistics"
	RouteStatisticCases = RouteStatistics + "/cases"
	RouteOverview       = RouteStatistics + "/overview"
	RouteTrend          = RouteStatistics + "/trend"
	RouteIndicators     = RouteStatistics + "/indicators"
	RouteTargets        = RouteIndicators + "/targets"
	RouteFiledPlan      = casesmod.RouteRegister + "/records/{record}/plan"
	RouteReports        = api.Prefix + "/reports"
	RouteReport         = RouteReports + "/{id}"
	RouteReportSection  = RouteReport + "/sections/{section}"
	RouteReportActions  = RouteReport + "/actions"
	RouteReportCheck    = RouteReport + "/check"
	RouteReportPrint    = RouteReport + "/print"
)

// NewReport asks for the report of a reporting period, such as a week, a month or a year.
type NewReport struct {
	Period string `json:"period" format:"period" maxLength:"30"`
	Unit   string `json:"unit,omitempty" maxLength:"100" doc:"ID or name of the one unit that a report is for; default: all"`
}

// TransformSchema implements huma.SchemaTransformer. It describes Period, which takes too many words for a doc tag.
//
// A period is a month, a week, a half-year, a year, a day or a range of days. The suffix _first requests a service
// provider's first analysis of threats instead of a periodic report. The suffix _accept requests the acceptance report
// at the end of a contract. The words day, week, month, half and year stand for the current period of that length, and
// last-week and the like for the last complete one.
func (NewReport) TransformSchema(_ huma.Registry, schema *huma.Schema) *huma.Schema {
	schema.Properties["period"].Description = "2026-12, 2026-W51, 2026-H2, 2026, 2026-12-26, 2026-10-01_2026-10-07, the" +
		" same with _first or _accept; day, week, month, half or year for the present " +
		"one, and last-week and the like for the last complete one"
	return schema
}

// handleReport registers a route whose handler needs to know whether the caller has the leader role. That role belongs
// to decision makers, who may issue reports.
func handleReport[I, O any, D api.Declaration[I, O]](
	r *api.Router,
	engine casesmod.CasesPort,
	declared D,
	f func(context.Context, report.Caller, *I) (O, error),
) {
	casesmod.HandleCase(r, engine, declared, func(ctx context.Context, who cases.Caller, in *I) (O, error) {
		session := api.CallerOf(ctx).Session
		out, err := f(ctx, report.Caller{
			Caller: who,
			Leader: session != nil && slices.Contains(session.Account.Roles, user.RoleLeader),
		}, in)
		return out, reportProblem(err)
	})
}

func reportProblem(err error) error {
	switch {
	case errors.Is(err, report.ErrUnknown), errors.Is(err, stats.ErrScope), errors.Is(err, stats.ErrUnit):
		return api.Problemf(api.CodeNotFound, "", "%v", err)
	case errors.Is(err, stats.ErrPeriod):
		return api.Problemf(api.CodeBadRequest, "", "%v", err)
	case errors.Is(err, stats.ErrUncounted): // this site could not run the queries that count its alerts
		return api.Problemf(api.CodeUnavailable, "try again in a moment", "%v", err)
	}
	return err
}

// forStaff restricts a handler to the site's staff. The other users each belong to one unit (a monitored organization),
// and must not see data about all units.
func forStaff[I, O any](f func(context.Context, *I) (O, error)) func(context.Context, cases.Caller, *I) (O, error) {
	return func(ctx context.Context, who cases.Caller, in *I) (out O, err error) {
		if !who.Staff {
			return out, api.Problemf(api.CodeNotAllowed, "", "this is for the staff of the site")
		}
		out, err = f(ctx, in)
		return out, reportProblem(err)
	}
}

// assessmentRoutes registers the routes for performance assessments: the trend of incidents, the key performance
// indicators, and the emergency plans that sites have filed.
//
// A register is a list of records that a site must keep. The indicators are recorded in the register "kpi". A filed
// plan is identified by the ID of a register and by a record in it.
func assessmentRoutes(r *api.Router, engine casesmod.CasesPort, reports *report.Service) {
	type (
		filedPlanInput struct {
			ID     string        `path:"id" maxLength:"64"`
			Record string        `path:"record" maxLength:"100"`
			Site   identity.Site `query:"site" maxLength:"12" doc:"default: this one"`
		}
	)
	casesmod.HandleCase(r, engine, Trend,
		forStaff(func(ctx context.Context, in *TrendInput) ([]stats.TrendMonth, error) {
			p, err := stats.ParsePeriod(in.Period, time.Now())
			if err != nil {
				return nil, err
			}
			return reports.Trend(ctx, in.Scope, p, time.Now())
		}))
	casesmod.HandleCase(r, engine, Indicators,
		forStaff(func(ctx context.Context, in *IndicatorsInput) (report.Indicators, error) {
			return reports.Indicators(ctx, in.Period)
		}))
	casesmod.HandleCase(r, engine, RecordIndicators,
		func(ctx context.Context, who cases.Caller, in *api.Body[NewReport]) (cases.RecordList, error) {
			// forStaff is applied inside the handler, because Assess needs the caller, which forStaff does not pass on.
			return forStaff(func(ctx context.Context, in *NewReport) (cases.RecordList, error) {
				if in.Unit != "" {
					return cases.RecordList{}, api.Problemf(api.CodeBadRequest, "",
						"indicators are for the whole site: leave out the unit")
				}
				return reports.Assess(ctx, who, in.Period)
			})(ctx, who, &in.Body)
		})
	casesmod.HandleCase(r, engine, ChangeIndicator,
		forStaff(func(ctx context.Context, in *api.Body[report.IndicatorChange]) (report.Indicators, error) {
			if err := reports.ChangeIndicator(ctx, in.Body); err != nil {
				return report.Indicators{}, api.StoreProblem(err)
			}
			return reports.Indicators(ctx, cmp.Or(in.Body.Period, stats.Year))
		}))
	casesmod.HandleFile(r, engine, api.Operation{
		Path:    RouteFiledPlan,
		ID:      "filed-plan",
		Summary: "The text of a plan that a site has filed",
	},
		func(ctx context.Context, who cases.Caller, in *filedPlanInput) (string, []byte, error) {
			text, err := engine.FiledPlan(ctx, who, in.Site, in.ID, in.Record)
			return "plan.yaml", text, err
		})
}

// reportRoutes registers the routes of statistics and reports.
func reportRoutes(r *api.Router, engine casesmod.CasesPort, svc *report.Service) {
	type (
		printInput struct {
			ID     string `path:"id" maxLength:"64"`
			Format string `query:"format" enum:"pdf,docx,xlsx" default:"pdf"`
		}
	)
	casesmod.HandleCase(r, engine, Statistics,
		forStaff(func(ctx context.Context, in *PeriodInput) (*stats.Summary, error) {
			p, err := stats.ParsePeriod(in.Period, time.Now())
			if err != nil {
				return nil, err
			}
			return svc.Statistics(ctx, in.Scope, p, time.Now())
		}))
	casesmod.HandleCase(r, engine, api.Operation{
		Method: "GET",
		Path:   RouteOverview,
		// This route compares a period with the previous one, and gives each region's incident response and security
		// posture.
		ID:      "statistics-overview",
		Summary: "A period beside the one before, with the response and posture of each region",
	},
		forStaff(func(ctx context.Context, in *OverviewInput) (*stats.Overview, error) {
			p, err := stats.ParsePeriod(in.Period, time.Now())
			if err != nil {
				return nil, err
			}
			return svc.Overview(ctx, in.Scope, p, time.Now(), in.NoWait)
		}))
	casesmod.HandleCase(r, engine, api.Operation{
		Method: "GET",
		Path:   RouteStatisticCases,
		// This route lists the cases that make up one count in the statistics.
		ID:      "statistic-cases",
		Summary: "The cases behind a number",
	},
		forStaff(func(ctx context.Context, in *stats.Selector) (stats.CaseList, error) {
			return svc.CasesFor(ctx, *in)
		}))
	// CheckReport reruns the queries behind a report and compares the results with the report.
	casesmod.HandleCase(r, engine, CheckReport,
		forStaff(func(ctx context.Context, in *IDInput) (stats.Check, error) { return svc.Check(ctx, in.ID) }))
	handleReport(r, engine, Reports,
		func(_ context.Context, who report.Caller, in *ReportsInput) ([]report.Entry, error) {
			return svc.List(who, in.Below)
		})
	handleReport(r, engine, BeginReport,
		func(ctx context.Context, who report.Caller, in *api.Body[NewReport]) (report.View, error) {
			return svc.BeginForUnit(ctx, who, in.Body.Period, in.Body.Unit)
		})
	handleReport(r, engine, Report,
		func(_ context.Context, who report.Caller, in *IDInput) (report.View, error) {
			return svc.View(who, in.ID)
		})
	handleReport(r, engine, WriteReport,
		func(ctx context.Context, who report.Caller, in *WriteReportInput) (report.View, error) {
			return svc.Write(ctx, who, in.ID, in.Section, in.Body)
		})
	handleReport(r, engine, ActOnReport,
		func(ctx context.Context, who report.Caller, in *ActOnReportInput) (report.View, error) {
			return svc.Act(ctx, who, in.ID, in.Body)
		})
	casesmod.HandleFile(r, engine, api.Operation{
		Path:    RouteReportPrint,
		ID:      "print-report",
		Summary: "A report as an official document, or its tables",
	},
		func(_ context.Context, who cases.Caller, in *printInput) (string, []byte, error) {
			file, err := svc.Print(report.Caller{Caller: who}, in.ID, in.Format)
			return in.ID + "." + in.Format, file, reportProblem(err)
		})
}
