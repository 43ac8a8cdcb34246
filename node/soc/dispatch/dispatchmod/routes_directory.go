package dispatchmod

import (
	"context"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/analyze/document/table"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/dispatch"
)

// These are the routes of the directory, the site's register of its units (member organisations), persons and assets.
// RouteDirectory has /units, /persons and /assets below it, each with /{id}, /import, /import/undo, /export and
// /template.
const (
	RouteDirectory = api.Prefix + "/directory"
	RouteAssets    = api.Prefix + "/assets"
)

// TableBytesMax is the size limit of an imported file.
const TableBytesMax = 12 << 20

// TableImport is a file with entries of the directory. Columns maps the file's headings to fields, and an empty field
// name ignores that column. Overwrite allows a row to update a stored entry even if the changes suggest that the row
// describes a different unit, person or asset.
type TableImport struct {
	Content    []byte        `json:"content" doc:"CSV, TSV or XLSX, headings in either language"`
	Columns    table.Mapping `json:"columns,omitempty" maxProperties:"256" doc:"the field for a heading of the file; empty leaves the column out"`
	Overwrite  bool          `json:"overwrite,omitempty" doc:"rows may turn an entry into a different thing"`
	ClearEmpty bool          `json:"clear_empty,omitempty" doc:"an empty cell clears the stored value"`
	// Typed marks a single entry that a user has typed. It implies Overwrite and ClearEmpty, and cannot be undone.
	Typed bool `json:"typed,omitempty" doc:"one entry that somebody has typed: it overwrites and clears, and cannot be undone"`
	// DryRun validates the file and shows the result without applying it.
	DryRun bool `json:"trial,omitempty" doc:"only say what would become of it"`
}

// ImportUndo identifies the import to undo.
type ImportUndo struct {
	// ID is the Undo field of the import's result. It defaults to the latest import of this kind.
	ID string `json:"id,omitempty" maxLength:"64" doc:"the undo of its answer; none: the latest of this kind"`
}

// TableExport is a request to export entries as a file.
type TableExport struct {
	Format   string `json:"format" enum:"csv,xlsx"`
	Language string `json:"language,omitempty" enum:"zh,en"`
	// Site selects the directory of a site below. It defaults to this site.
	Site string `json:"site,omitempty" maxLength:"12" doc:"one below, instead of this one"`
}

// HandleWithService is like api.Handle, but passes the dispatch service to f and converts store errors to API problems.
func HandleWithService[I, O any, D api.Declaration[I, O]](
	r *api.Router,
	disp *dispatch.Service,
	tag string,
	declared D,
	f func(context.Context, *dispatch.Service, *I) (O, error),
) {
	api.Handle(r, tag, declared, func(ctx context.Context, in *I) (O, error) {
		out, err := f(ctx, disp, in)
		return out, api.StoreProblem(err)
	})
}

// HandleNoContent is like HandleWithService, for a route without a response body.
func HandleNoContent[I any, D api.Declaration[I, struct{}]](
	r *api.Router,
	disp *dispatch.Service,
	tag string,
	declared D,
	f func(context.Context, *dispatch.Service, *I) error,
) {
	HandleWithService(r, disp, tag, declared,
		func(ctx context.Context, svc *dispatch.Service, in *I) (struct{}, error) {
			return struct{}{}, f(ctx, svc, in)
		})
}

func directoryRoutes(r *api.Router, disp *dispatch.Service) {
	const tag = "directory"
	HandleWithService(r, disp, tag, Directory,
		func(_ context.Context, svc *dispatch.Service, in *DirectoryInput) (dispatch.Contacts, error) {
			return svc.Contacts(identity.Site(in.Site))
		})
	HandleWithService(r, disp, tag, Assets,
		func(_ context.Context, svc *dispatch.Service, in *directory.Filter) (directory.Inventory, error) {
			return svc.Directory.Search(*in, time.Now())
		})
	HandleWithService(r, disp, tag, api.Operation{
		Method:     "GET",
		Path:       RouteAssets + "/mine",
		ID:         "own-assets",
		Need:       user.RightOwnAlerts,
		OwnAccount: true,
		Summary:    "The assets of one's own unit",
	},
		func(ctx context.Context, svc *dispatch.Service, _ *api.NoInput) (directory.Inventory, error) {
			return svc.OwnAssets(&api.CallerOf(ctx).Session.Account)
		})
	entryRoutes(r, disp, tag, "unit", func(svc *dispatch.Service) *directory.Units {
		return svc.Directory.Units
	})
	entryRoutes(r, disp, tag, "person", func(svc *dispatch.Service) *directory.Persons {
		return svc.Directory.Persons
	})
	entryRoutes(r, disp, tag, "asset", func(svc *dispatch.Service) *directory.Assets {
		return svc.Directory.Assets
	})
}

// entryRoutes adds the routes that save, remove, import and export one kind of directory entry. noun is the singular
// name of that kind, and listOf returns the service's list of such entries.
func entryRoutes[E any, P directory.Pointer[E]](
	r *api.Router,
	disp *dispatch.Service,
	tag, noun string,
	listOf func(*dispatch.Service) *directory.List[E, P],
) {
	plural := noun + "s"
	editRight := rightToEdit(plural)
	path := RouteDirectory + "/" + plural
	HandleWithService(r, disp, tag, api.Operation{
		Method:   "POST",
		Path:     path,
		ID:       "save-" + noun,
		Need:     editRight,
		Approval: approvalToEdit(plural),
		// Creates an entry, or updates one if the body has its ID and version.
		Summary: "Enter one of the " + plural + ", or with its id and version change it",
	},
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[E]) (P, error) {
			return listOf(svc).Save(ctx, in.Body)
		})
	HandleNoContent(r, disp, tag, RemoveEntry(plural),
		func(ctx context.Context, svc *dispatch.Service, in *api.PathID) error {
			return listOf(svc).Remove(ctx, in.ID)
		})
	HandleWithService(r, disp, tag, ImportEntries(plural),
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[TableImport]) (directory.Imported, error) {
			t := in.Body
			return listOf(svc).Import(ctx, directory.Upload{
				Content:    t.Content,
				Columns:    t.Columns,
				Overwrite:  t.Overwrite,
				ClearEmpty: t.ClearEmpty,
				Manual:     t.Typed,
			}, t.DryRun)
		})
	HandleWithService(r, disp, tag, UndoImport(plural),
		func(ctx context.Context, svc *dispatch.Service, in *api.Body[ImportUndo]) (directory.Undone, error) {
			return listOf(svc).Undo(ctx, in.Body.ID)
		})
	type templateParams struct {
		Format   string `query:"format" enum:"csv,xlsx" default:"xlsx"`
		Language string `query:"language" enum:"zh,en" default:"zh"`
	}
	template := api.Operation{
		Method: "GET",
		Path:   path + "/template",
		ID:     "template-" + plural,
		Need:   user.RightViewSite,
		// Returns a spreadsheet template for an import.
		Summary: "A table of " + plural + " to fill in",
	}
	huma.Register(r.Huma, template.Describe(tag),
		func(_ context.Context, in *templateParams) (*huma.StreamResponse, error) {
			inChinese := in.Language != "en"
			return tableResponse(plural, in.Format, listOf(disp).Template(inChinese)), nil
		})
	export := api.Operation{
		Method:   "POST",
		Path:     path + "/export",
		ID:       "export-" + plural,
		Need:     editRight,
		Audited:  true,
		ReadOnly: true,
		Summary:  "All " + plural + " as a table",
	}
	huma.Register(r.Huma, export.Describe(tag),
		func(ctx context.Context, in *api.Body[TableExport]) (*huma.StreamResponse, error) {
			inChinese := in.Body.Language != "en"
			rows, err := listOf(disp).Export(identity.Site(in.Body.Site), inChinese)
			if err != nil {
				return nil, r.Problem(ctx, export.ID, err)
			}
			return tableResponse(plural, in.Body.Format, rows), nil
		})
}

// tableResponse sends rows, headings first, as a file.
func tableResponse(name, format string, rows [][]string) *huma.StreamResponse {
	return &huma.StreamResponse{Body: func(ctx huma.Context) {
		_, w := humago.Unwrap(ctx)
		w.Header().Set("Content-Disposition", `attachment; filename="`+name+"."+format+`"`)
		api.Stream(w, spreadsheet.MediaType(format), func() error {
			return spreadsheet.Write(w, format, spreadsheet.Table{Name: name, Columns: rows[0], Rows: rows[1:]})
		})
	}}
}
