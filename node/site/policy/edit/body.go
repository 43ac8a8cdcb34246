package edit

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"

	"fengsui/analyze/document/table"
	"fengsui/analyze/document/usertext"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/listfile"
	"fengsui/node/site/policy/rulefile"
)

// Unpacked describes what Unpack did to the body of a request: which rules it left out, and how it imported a table or
// a list.
type Unpacked struct {
	Skipped      *api.SkippedRules
	ImportReport *api.PolicyImportReport
	Table        *table.Summary
	// Refusal says why a table or list could not be converted. The request then has no body.
	Refusal string
}

// Unpack converts the body of a request to its canonical form, in place. It opens archives, decodes text, and converts
// tables and loosely formatted lists. If r.SkipRefused is set, it also removes the rules that this node would refuse to
// load, so that the rest can be issued. Every policy that is previewed, checked or issued passes through Unpack.
func (e *Editor) Unpack(ctx context.Context, r *api.PolicyRequest) (out Unpacked, err error) {
	// Only the kinds of policy that are lists, such as block lists, have an entry in Formats.
	format, isList := e.Formats[r.Kind]
	switch {
	case len(r.Files) > 0 && len(r.Body) > 0:
		return out, api.Problemf(api.CodeBadRequest, "", "a policy has a body or files, not both")
	case len(r.Columns) > 0 && !isList:
		return out, api.Problemf(api.CodeBadRequest,
			"", "a policy of kind %s is not read from a table, so it has no columns", r.Kind)
	case rulefile.IsArchive(r.Body):
		r.Files = []api.PolicyFile{{Name: "archive", Content: r.Body}}
		r.Body = nil
	}
	switch {
	case isList:
		out, err = convert(format, r)
	case len(r.Files) > 0:
		r.Body, err = rulefile.Join(r.Kind, inputsOf(r.Files))
	default:
		r.Body, err = decodeBody(r.Kind, r.Body)
	}
	if err != nil {
		return out, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	r.Body = e.normalizeBody(r.Kind, r.Body)
	if r.SkipRefused {
		r.Body, out.Skipped, err = e.SkipRefused(ctx, r.Kind, r.Name, r.Body)
	}
	// These inputs have now been applied to r.Body.
	r.Files = nil
	r.Columns = nil
	r.SkipRefused = false
	return out, err
}

// normalizeBody applies the normalizer of a kind of policy, if there is one. The checks refuse an unreadable body.
func (e *Editor) normalizeBody(kind string, body []byte) []byte {
	normalize := e.Normalizers[kind]
	if normalize == nil {
		return body
	}
	text, err := policy.Text(body)
	if err != nil {
		return body
	}
	if normalized := normalize(text); normalized != text {
		return []byte(normalized)
	}
	return body
}

// bodyFile decompresses a request body and returns it as one file. It fails if the body does not hold exactly one file.
func bodyFile(body []byte) (rulefile.File, error) {
	files, _, err := rulefile.Unpack(rulefile.File{Name: "the file", Content: body})
	if err != nil || len(files) != 1 {
		return rulefile.File{}, cmp.Or(err, errors.New("the body is an archive"))
	}
	return files[0], nil
}

// decodeBody returns a body as UTF-8 text. A body that needs no change is returned as it is, including its gzip
// compression.
func decodeBody(kind string, body []byte) ([]byte, error) {
	file, err := bodyFile(body)
	if err != nil {
		return nil, err
	}
	var text []byte
	switch {
	case kind == policy.KindRuleset:
		text, err = rulefile.Rules(file)
	case kind == policy.KindIndicators:
		text, err = rulefile.Indicators(file)
	default:
		text, _, err = usertext.Decode(file.Content)
	}
	if err != nil || bytes.Equal(text, file.Content) {
		return body, err
	}
	return text, nil
}

// convert replaces the request's body with the canonical list that its tables or loosely formatted lists describe. If
// they cannot be converted, the reason is in out.Refusal.
func convert(format listfile.Format, r *api.PolicyRequest) (out Unpacked, err error) {
	files := make([]rulefile.File, 1)
	if len(r.Files) > 0 {
		files, err = rulefile.Files(r.Kind, inputsOf(r.Files))
	} else {
		files[0], err = bodyFile(r.Body)
	}
	if err != nil {
		return out, err
	}
	converted, err := format.Read(files, r.Columns)
	out.ImportReport = converted.Report
	out.Table = converted.Table
	isOfficeDocument := func(f rulefile.File) bool { return table.IsDocument(f.Content) }
	switch {
	case err != nil && r.Force && !slices.ContainsFunc(files, isOfficeDocument):
		// Conversion failed, but the request is forced, and all files are text rather than office documents. Pass the
		// text on unconverted, and let the receiving sites accept or refuse it.
		inputs := make([]rulefile.Input, len(files))
		for i, f := range files {
			inputs[i].File = f
		}
		r.Body, err = rulefile.Join(r.Kind, inputs)
		return Unpacked{}, err
	case err != nil:
		// A failed conversion is reported in out.Refusal, and not as an error.
		r.Body, out.Refusal = nil, err.Error()
	// Use the converted list, unless the request had a body that is already canonical. Such a body is kept as it was
	// sent, including any compression.
	case len(r.Files) > 0 || !bytes.Equal(converted.Body, files[0].Content):
		r.Body = converted.Body
	}
	return out, nil
}
