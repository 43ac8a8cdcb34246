package dispatchmod

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/module/command"
	"fengsui/node/soc/dispatch"
	"fengsui/node/soc/dispatch/dispatchtext"
	"fengsui/node/soc/duty"
)

// Routes of roster tables.
const (
	RouteRosterImport   = RouteRoster + "/import"
	RouteRosterTemplate = RouteRoster + "/template"
)

// RosterImport is a request to import a duty roster from a file. For a table, Columns maps a column heading to the
// roster field that the column fills. A heading that maps to "" is ignored.
type RosterImport struct {
	Content []byte        `json:"content" doc:"CSV or XLSX; or JSON, as for PUT /api/v1/duty/roster"`
	Columns table.Mapping `json:"columns,omitempty" maxProperties:"128" doc:"the field for a heading; an empty one leaves the column out"`
	// DryRun validates the file and shows the result without applying it.
	DryRun bool `json:"trial,omitempty" doc:"only say what would become of it"`
}

// rosterJSON decodes a roster file in JSON. If the file gives no start date, the roster applies from today. For any
// other file, such as a table, rosterJSON returns a nil roster and no error.
func rosterJSON(content []byte) (*duty.Roster, error) {
	// The file is JSON if its text begins with a brace or a bracket. Fold converts full-width characters to ASCII, so
	// that a full-width brace counts too.
	start := usertext.Fold(fmt.Sprintf("%.64s", usertext.PlainText(content)))
	if !strings.HasPrefix(start, "{") && !strings.HasPrefix(start, "[") {
		return nil, nil
	}
	r := &duty.Roster{From: beijing.Format(time.Now(), time.DateOnly)}
	return r, command.DecodeJSON(content, r)
}

func rosterRoutes(router *api.Router, disp *dispatch.Service) {
	const tag = "duty"
	HandleWithService(router, disp, tag, ImportRoster,
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[RosterImport]) (duty.Imported, error) {
			jsonRoster, err := rosterJSON(in.Body.Content)
			switch {
			case err != nil:
				return duty.Imported{}, api.Problemf(api.CodeBadRequest, "", "%v", err)
			case jsonRoster != nil:
				return svc.Duty.ImportRoster(ctx, *jsonRoster, in.Body.DryRun)
			}
			return svc.Duty.Import(ctx, in.Body.Content, in.Body.Columns, in.Body.DryRun)
		})

	type (
		templateParams struct {
			Format   string `query:"format" enum:"xlsx,csv" default:"xlsx"`
			Language string `query:"language" enum:"zh,en" default:"zh"`
		}
		file struct {
			Type        string `header:"Content-Type"`
			Disposition string `header:"Content-Disposition"`
			Body        []byte
		}
	)
	templateOp := api.Operation{
		Method:  "GET",
		Path:    RouteRosterTemplate,
		ID:      "roster-template",
		Need:    user.RightViewSite,
		Summary: "A roster table to fill in",
	}
	// The response is a file download instead of JSON, so the route is described and registered with huma directly.
	described := templateOp.Describe(tag)
	described.Responses = map[string]*huma.Response{
		"200": {Content: map[string]*huma.MediaType{"application/octet-stream": {}}},
	}
	huma.Register(router.Huma, described, func(ctx context.Context, in *templateParams) (*file, error) {
		var out bytes.Buffer
		inChinese := in.Language != "en"
		rows := duty.Template(inChinese) // the headings, followed by an example row
		if err := spreadsheet.Write(&out, in.Format, spreadsheet.Table{
			Name:    "roster",
			Columns: rows[0],
			Rows:    rows[1:],
		}); err != nil {
			return nil, router.Problem(ctx, templateOp.ID, err)
		}
		return &file{
			spreadsheet.MediaType(in.Format),
			`attachment; filename="roster.` + in.Format + `"`,
			out.Bytes(),
		}, nil
	})
}

// dutyRosterCommand returns the command that imports a roster. It takes exactly one argument, the file.
func dutyRosterCommand() command.Command {
	return command.ForNode("duty roster", "FILE [--dry-run] [--column HEADING=FIELD]… [--yes] [--json]", 1, 1,
		"apply a duty roster",
		`FILE is a table (CSV or XLSX) with headings such as 日期, 星期, 班次, 时间, 带班领导 and 值班员. One with dates sets those days; one with only
weekdays repeats every week. If a row is bad, nothing is applied. --column says what a heading means: date, until, weekday, shift, hours, start, end,
post, leader, officer, analyst, backup, day_shift or night_shift.

FILE may also be JSON. A shift lasts until the next begins; the persons of a post take a day each, from today or the day "from" on:
{"shifts": [{"name": "全天", "start": "08:00", "turns": [{"post": "officer", "persons": ["陈志远", "江晨"]}]}]}

    fengsui duty roster 值班表.xlsx --dry-run`, func(f *command.Flags) command.Action {
			var request RosterImport
			f.BoolVar(&request.DryRun, "dry-run", false, "only say what would become of it")
			f.Var(&request.Columns, "column", "HEADING=FIELD; without a field the column is left out")
			return func(ctx context.Context, c *api.Client) (err error) {
				request.Content, err = command.ReadInput(f.Env, f.Args[0], duty.TableBytesMax)
				if err != nil {
					return err
				}
				if _, err := rosterJSON(request.Content); err != nil {
					return command.Usagef("read %s: %v", f.Args[0], err)
				}
				// Ask before replacing an existing roster. That is impossible if the file is "-", because standard
				// input has then been consumed.
				if f.WillPrompt() && !request.DryRun && f.Args[0] != "-" {
					// Fetch the current week's overview to find out whether a roster exists.
					overview, err := Duty.Call(ctx, c, DutyInput{Within: time.Now()})
					if err == nil && overview.Roster != nil {
						err = f.Confirm("%s will replace the present duty roster for the days that it covers.",
							f.Args[0])
					}
					if err != nil {
						return err
					}
				}
				result, err := ImportRoster.Call(ctx, c, api.BodyOf(request))
				err = command.Present(f, result, err, dispatchtext.For(f.Env.Stdout).RosterImported)
				if err == nil && len(result.Faults) > 0 {
					return command.Exit(command.ExitFailed)
				}
				return err
			}
		})
}
