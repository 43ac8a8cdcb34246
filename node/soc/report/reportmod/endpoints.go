package reportmod

import (
	"fengsui/node/api"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/report"
	"fengsui/node/soc/stats"
)

// PeriodInput is the input of [Statistics] and of similar endpoints. Period selects the reporting period, such as the
// month. Scope is a site code, and selects that site and its descendants. With a trailing "!" it selects only that
// site.
type PeriodInput struct {
	Period string `query:"period" format:"period" default:"month" maxLength:"30"`
	Scope  string `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
}

// OverviewInput is the input of the route that compares two periods.
type OverviewInput struct {
	PeriodInput
	NoWait bool `query:"no_wait" doc:"answer at once, and load the alert groups in the background"`
}

// Statistics returns the statistics of a period.
var Statistics = api.Endpoint[PeriodInput, *stats.Summary]{
	Method:  "GET",
	Path:    RouteStatistics,
	ID:      "statistics",
	Summary: "Alerts and cases of a period, by region and unit",
}

// ReportsInput is the input of [Reports].
type ReportsInput struct {
	Below bool `query:"below" doc:"those of the sites below, in the place of the site's own and those from above"`
}

// Reports lists the site's own reports and those received from its ancestors in the tree of sites. If
// ReportsInput.Below is set, it lists the reports of the site's descendants instead.
var Reports = api.Endpoint[ReportsInput, []report.Entry]{
	Method:  "GET",
	Path:    RouteReports,
	ID:      "reports",
	Summary: "The newest 300 periodic reports",
}

// BeginReport drafts the report of a period, or returns the existing one.
var BeginReport = api.Endpoint[api.Body[NewReport], report.View]{
	Method:  "POST",
	Path:    RouteReports,
	ID:      "begin-report",
	Summary: "Draft the report of a period, unless there is one",
}

// IDInput is the input of [Report] and of similar endpoints.
type IDInput struct {
	ID string `path:"id" maxLength:"64"`
}

// Report returns one report.
var Report = api.Endpoint[IDInput, report.View]{
	Method:  "GET",
	Path:    RouteReport,
	ID:      "report",
	Summary: "A periodic report, and what can be done",
}

// WriteReportInput is the input of [WriteReport].
type WriteReportInput struct {
	ID      string `path:"id" maxLength:"64"`
	Section string `path:"section" maxLength:"32"`
	Body    report.Edit
}

// WriteReport writes the text of a section.
var WriteReport = api.Endpoint[WriteReportInput, report.View]{
	Method:  "PUT",
	Path:    RouteReportSection,
	ID:      "write-report",
	Summary: "Write the text of a section",
}

// ActOnReportInput is the input of [ActOnReport].
type ActOnReportInput struct {
	ID   string `path:"id" maxLength:"64"`
	Body report.Request
}

// ActOnReport takes a workflow action on a report.
var ActOnReport = api.Endpoint[ActOnReportInput, report.View]{
	Method:  "POST",
	Path:    RouteReportActions,
	ID:      "act-on-report",
	Summary: "Submit, sign, return, correct or receipt a report",
}

// CheckReport reruns the queries behind a report's numbers.
var CheckReport = api.Endpoint[IDInput, stats.Check]{
	Method:  "GET",
	Path:    RouteReportCheck,
	ID:      "check-report",
	Summary: "Ask the questions behind a report's numbers again",
}

// TrendInput is the input of [Trend].
type TrendInput struct {
	Period string `query:"period" format:"period" default:"month" maxLength:"30" doc:"the last month is the one in which it ends"`
	Scope  string `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
}

// Trend returns twelve months, up to the month in which the period ends.
var Trend = api.Endpoint[TrendInput, []stats.TrendMonth]{
	Method:  "GET",
	Path:    RouteTrend,
	ID:      "statistics-trend",
	Summary: "Incidents, and the times to detect and respond, over twelve months",
}

// IndicatorsInput is the input of [Indicators].
type IndicatorsInput struct {
	Period string `query:"period" format:"period" default:"year" maxLength:"30"`
}

// Indicators returns the performance indicators of a period.
var Indicators = api.Endpoint[IndicatorsInput, report.Indicators]{
	Method:  "GET",
	Path:    RouteIndicators,
	ID:      "indicators-sheet",
	Summary: "The indicators of a performance assessment, with their targets and results",
}

// RecordIndicators records the assessment of a period.
var RecordIndicators = api.Endpoint[api.Body[NewReport], cases.RecordList]{
	Method:  "POST",
	Path:    RouteIndicators,
	ID:      "record-indicators",
	Summary: "Enter the indicators of a period into the register kpi",
}

// ChangeIndicator changes one indicator, and returns all of them for the change's period.
var ChangeIndicator = api.Endpoint[api.Body[report.IndicatorChange], report.Indicators]{
	Method:  "POST",
	Path:    RouteTargets,
	ID:      "change-indicator",
	Summary: "Set an indicator's target, or add, fill in or remove one of the site's own",
}
