package threatintelmod

import (
	"bytes"
	"context"

	"github.com/danielgtaylor/huma/v2"

	"fengsui/analyze/document/table"
	"fengsui/analyze/intel/flat"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/spreadsheet"
)

// RouteIntelTemplate serves a spreadsheet template that users fill in to import indicators.
const RouteIntelTemplate = RouteIntel + "/template"

func templateRoute(r *api.Router) {
	type (
		request struct {
			Format   string `query:"format" enum:"xlsx,csv" default:"xlsx"`
			Language string `query:"language" enum:"zh,en" default:"zh"`
		}
		file struct {
			Type        string `header:"Content-Type"`
			Disposition string `header:"Content-Disposition"`
			Body        []byte
		}
	)
	o := api.Operation{
		Method:  "GET",
		Path:    RouteIntelTemplate,
		ID:      "intel-template",
		Need:    user.RightAlerts,
		Summary: "A table to fill in with indicators",
	}
	huma.Register(r.Huma, o.Describe("intel"), func(ctx context.Context, in *request) (*file, error) {
		inChinese := in.Language != "en"
		rows := table.Template(flat.Fields(), inChinese) // the headings, followed by a row of examples
		var content bytes.Buffer
		if err := spreadsheet.Write(&content, in.Format, spreadsheet.Table{
			Name:    "indicators",
			Columns: rows[0],
			Rows:    rows[1:],
		}); err != nil {
			return nil, r.Problem(ctx, o.ID, err)
		}
		return &file{
			spreadsheet.MediaType(in.Format),
			`attachment; filename="indicators.` + in.Format + `"`,
			content.Bytes(),
		}, nil
	})
}
