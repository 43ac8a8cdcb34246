package casesmod

import (
	"bytes"
	"cmp"
	"context"
	"mime"
	"net/http"
	"path"

	"github.com/danielgtaylor/huma/v2"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/printdoc"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/render"
	"fengsui/node/soc/plan/outline"
)

// Routes that print or export cases and registers, and that show the emergency response plan. A register is a list of
// records that the plan requires a site to keep.
const (
	RouteCasePrint     = RouteCaseForm + "/print"
	RouteCaseExport    = RouteCase + "/export"
	RouteRegisterPrint = RouteRegister + "/print"
	RoutePlanStudy     = api.Prefix + "/plan/study"
)

type fileResponse struct {
	Type        string `header:"Content-Type"`
	Disposition string `header:"Content-Disposition"`
	Body        []byte
}

// HandleFile adds a GET route that returns the file that makeFile produces. The extension of the file's name determines
// the media type. Each download is audited. The route requires the right o.Need, which defaults to user.RightCases.
func HandleFile[I any](
	router *api.Router,
	engine CasesPort,
	o api.Operation,
	makeFile func(context.Context, cases.Caller, *I) (name string, content []byte, err error),
) {
	const anyFile = "application/octet-stream"
	o.Method = http.MethodGet
	o.Need = cmp.Or(o.Need, user.RightCases)
	o.Audited = true
	described := o.Describe("cases")
	described.Responses = map[string]*huma.Response{"200": {Content: map[string]*huma.MediaType{anyFile: {}}}}
	huma.Register(router.Huma, described, func(ctx context.Context, in *I) (*fileResponse, error) {
		caller, err := engine.Caller(ctx)
		if err != nil {
			return nil, router.Problem(ctx, o.ID, err)
		}
		name, content, err := makeFile(ctx, caller, in)
		if err != nil {
			return nil, router.Problem(ctx, o.ID, CaseProblem(err))
		}
		mediaType := anyFile
		disposition := "attachment"
		switch format := path.Ext(name)[1:]; format {
		case printdoc.PDF:
			mediaType = printdoc.MediaType(format)
			disposition = "inline"
		case printdoc.DOCX:
			mediaType = printdoc.MediaType(format)
		case spreadsheet.CSV, spreadsheet.XLSX:
			mediaType = spreadsheet.MediaType(format)
		}
		return &fileResponse{
			mediaType, mime.FormatMediaType(disposition, map[string]string{"filename": name}), content,
		}, nil
	})
}

func documentRoutes(router *api.Router, engine CasesPort, m *Module) {
	type (
		// In formInput, Number is the case number. Form is either the name of a form, to print its draft, or the ID of
		// an existing report or approval.
		formInput struct {
			Number string `path:"number" maxLength:"100"`
			Form   string `path:"form" maxLength:"100" doc:"the name of a form for its draft, or the ID of a report or an approval"`
			Format string `query:"format" enum:"pdf,docx" default:"pdf"`
		}
		numberInput struct {
			Number string `path:"number" maxLength:"100"`
		}
		registerInput struct {
			ID     string        `path:"id" maxLength:"64"`
			Site   identity.Site `query:"site" maxLength:"12" doc:"default: this one"`
			Format string        `query:"format" enum:"xlsx,csv,zip" default:"xlsx" doc:"zip: the table and the files"`
		}
	)
	HandleFile(router, engine, api.Operation{
		Path:    RouteCasePrint,
		ID:      "print-case-paper",
		Summary: "A form, warning, notice or approval as an official document",
	},
		func(ctx context.Context, caller cases.Caller, in *formInput) (string, []byte, error) {
			doc, err := engine.Document(ctx, caller, in.Number, in.Form)
			if err != nil {
				return "", nil, err
			}
			// engine.Document returned the content, and m.Document lays it out for printing.
			file, err := m.Document(&doc).Print(in.Format)
			// The file is named after the case number and the form's Chinese name.
			return in.Number + " " + doc.Form.ZH + "." + in.Format, file, err
		})
	HandleFile(router, engine, api.Operation{
		// The signed export is the input of `fengsui plan evaluate`. The summary calls that command by an alias.
		Path:    RouteCaseExport,
		ID:      "export-case",
		Summary: "A case with its plan and calendar, signed by the site, for: fengsui plan evaluate",
	},
		func(ctx context.Context, caller cases.Caller, in *numberInput) (string, []byte, error) {
			export, err := engine.Export(ctx, caller, in.Number)
			if err != nil {
				return "", nil, err
			}
			file, err := m.SignExport(export)
			return in.Number + ".json", file, err
		})
	HandleFile(router, engine, api.Operation{
		Path:    RouteRegisterPrint,
		ID:      "print-register",
		Summary: "A register as a table",
	},
		func(ctx context.Context, caller cases.Caller, in *registerInput) (string, []byte, error) {
			var file bytes.Buffer
			r, err := engine.Register(ctx, caller, in.Site, in.ID)
			switch {
			case err != nil:
				return "", nil, err
			case in.Format == "zip":
				err = writeRegisterArchive(ctx, &file, engine, caller, &r)
			default:
				err = spreadsheet.Write(&file, in.Format, render.Register(&r))
			}
			// The file is named after the register's Chinese name.
			return r.What.ZH + "." + in.Format, file.Bytes(), err
		})
	api.Handle(router, "cases", api.Operation{
		Method: "POST",
		// This route returns a plan as tables, with the results of a trial run and of a comparison with another plan.
		Path:     RoutePlanStudy,
		ID:       "study-plan",
		ReadOnly: true,
		Need:     user.RightAlerts,
		Summary:  "A plan as tables, tried and compared",
	},
		func(_ context.Context, in *api.Body[outline.Query]) (outline.Study, error) {
			return m.Study(in.Body)
		})
}
