package reportmod

import (
	"cmp"
	"context"
	"slices"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/report"
)

// RouteSchedules lists the schedules of reports.
const RouteSchedules = api.Prefix + "/report-schedules"

// Schedules lists the site's schedules.
var Schedules = api.Endpoint[api.NoInput, []report.Schedule]{
	Method:  "GET",
	Path:    RouteSchedules,
	ID:      "report-schedules",
	Summary: "When the site drafts its periodic reports",
}

// SetSchedule adds or changes a schedule.
var SetSchedule = api.Endpoint[api.Body[report.ScheduleRequest], report.Schedule]{
	Method:  "POST",
	Path:    RouteSchedules,
	ID:      "set-report-schedule",
	Summary: "Have the report of each day, week, month, half-year or year drafted at a set time",
}

// RemoveSchedule deletes a schedule.
var RemoveSchedule = api.Endpoint[api.PathID, struct{}]{
	Method:  "DELETE",
	Path:    RouteSchedules + "/{id}",
	ID:      "remove-report-schedule",
	Summary: "Stop drafting a periodic report",
}

func (m *Module) scheduleRoutes(r *api.Router) {
	casesmod.HandleCase(r, m.cases.Port(), Schedules,
		forStaff(func(context.Context, *api.NoInput) ([]report.Schedule, error) { return m.scheduler.List() }))
	casesmod.HandleCase(r, m.cases.Port(), SetSchedule,
		forStaff(func(ctx context.Context, in *api.Body[report.ScheduleRequest]) (report.Schedule, error) {
			schedule, err := m.scheduler.Set(ctx, in.Body)
			return schedule, api.StoreProblem(err)
		}))
	casesmod.HandleCase(r, m.cases.Port(), RemoveSchedule,
		forStaff(func(ctx context.Context, in *api.PathID) (struct{}, error) {
			return struct{}{}, api.StoreProblem(m.scheduler.Remove(ctx, in.ID))
		}))
}

func reportScheduleCommand() command.Command {
	const usage = "[day|week|month|half|year] [--day N] [--at HH:MM] [--unit UNIT] [--remove] [--json]"
	const help = `Without a period, lists the schedules. With one, the site drafts the report of each such period
once it has ended, and notifies the duty officer and those who can issue it. A person still signs it.
--day is the day of the next period: 1 (Monday) to 7 for a week, else 1 to 28. The default is day 1 at 08:00, Beijing time.

    fengsui report schedule week
    fengsui report schedule month --day 3 --at 09:30`
	return command.ForNode("report schedule", usage, 0, 1, "have periodic reports drafted at set times", help,
		func(f *command.Flags) command.Action {
			var request report.ScheduleRequest
			f.IntVar(&request.Day, "day", 0, "of the next period")
			f.StringVar(&request.Time, "at", "", "Beijing time")
			f.SetKind(uservalue.Clock, "at")
			f.StringVar(&request.Unit, "unit", "", "ID or name")
			remove := f.Bool("remove", false, "stop drafting it")
			return func(ctx context.Context, c *api.Client) error {
				if len(f.Args) > 0 {
					request.Every = f.Args[0]
				}
				if err := changeSchedule(ctx, c, request, *remove); err != nil {
					return err
				}
				return printSchedules(ctx, c, f)
			}
		})
}

func changeSchedule(ctx context.Context, c *api.Client, request report.ScheduleRequest, remove bool) error {
	switch {
	case request == report.ScheduleRequest{} && !remove:
		return nil
	case !slices.Contains(report.ScheduleKinds(), request.Every):
		return command.Usagef("a report is scheduled for each day, week, month, half or year")
	case !remove:
		return SetSchedule.Do(ctx, c, api.BodyOf(request))
	}
	list, err := Schedules.Call(ctx, c, api.NoInput{})
	if err != nil {
		return err
	}
	for _, s := range list {
		if s.Every == request.Every && (s.Unit.ID == request.Unit || s.Unit.Name == request.Unit) {
			return RemoveSchedule.Do(ctx, c, api.PathID{ID: s.ID})
		}
	}
	return api.Problemf(api.CodeNotFound, "", "there is no such schedule")
}

func printSchedules(ctx context.Context, c *api.Client, f *command.Flags) error {
	list, err := Schedules.Call(ctx, c, api.NoInput{})
	if err != nil {
		return err
	}
	header := []string{"report", "unit", "drafted", "next draft", "last report…"}
	return command.PrintAll(f, list, header, func(s report.Schedule) []any {
		names := scheduleNames[s.Every]
		when := f.Sprintf("on day %d at %s", s.Day, s.Time)
		failure := api.Wording{ZH: s.Failure.ZH, EN: s.Failure.EN}.In(f.Env.Lang())
		return []any{
			names.In(f.Env.Lang()), cmp.Or(s.Unit.Name, "-"), when, command.FormatTime(s.Next),
			cmp.Or(failure, s.LastReport, "-"),
		}
	})
}

var scheduleNames = map[string]api.Wording{
	"day":   {ZH: "日报", EN: "day"},
	"week":  {ZH: "周报", EN: "week"},
	"month": {ZH: "月报", EN: "month"},
	"half":  {ZH: "半年报", EN: "half"},
	"year":  {ZH: "年报", EN: "year"},
}
