package policymod

import (
	"context"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/analyze/document/table"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/site/policy/listfile"
)

// RoutePolicyTemplate is the route that returns a template spreadsheet for a kind of policy.
const RoutePolicyTemplate = api.Prefix + "/policy-templates/{kind}"

func templateRoutes(r *api.Router, formats map[string]listfile.Format) {
	type templateParams struct {
		Kind     string `path:"kind" enum:"blocklist,calendar,websites"`
		Format   string `query:"format" enum:"csv,xlsx" default:"xlsx"`
		Language string `query:"language" enum:"zh,en" default:"zh"`
	}
	o := api.Operation{
		Method:  http.MethodGet,
		Path:    RoutePolicyTemplate,
		ID:      "policy-template",
		Need:    user.RightPolicies,
		Summary: "A table with the headings of a kind of policy, and one example row",
	}
	huma.Register(r.Huma, o.Describe("policies"),
		func(_ context.Context, in *templateParams) (*huma.StreamResponse, error) {
			format := formats[in.Kind]
			// format.Template names the fields that the template has as columns.
			fields := slices.DeleteFunc(slices.Clone(format.Fields), func(f table.Field) bool {
				return !slices.Contains(format.Template, f.Name)
			})
			inChinese := in.Language != "en"
			rows := table.Template(fields, inChinese)
			return &huma.StreamResponse{Body: func(ctx huma.Context) {
				_, w := humago.Unwrap(ctx)
				w.Header().Set("Content-Disposition", `attachment; filename="`+in.Kind+"."+in.Format+`"`)
				api.Stream(w, spreadsheet.MediaType(in.Format), func() error {
					return spreadsheet.Write(w, in.Format, spreadsheet.Table{
						Name:    in.Kind,
						Columns: rows[0],
						Rows:    rows[1:],
					})
				})
			}}, nil
		})
}
