package cli

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"fengsui/internal/spellingtest"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/api/typedfield"
	"fengsui/node/auth/user"
)

var (
	//go:embed testdata/plain-flags.txt
	plainFlags string
	//go:embed testdata/plain-fields.txt
	plainFields string
)

func TestEveryFlagReadsEverySpelling(t *testing.T) {
	spellingtest.InEachZone(t, func(t *testing.T) {
		walk := spellingtest.NewWalk(t, plainFlags)
		for _, c := range Describe(t.Context()) {
			if c.Flags == nil {
				walk.Check(c.Name, "*", "", nil)
			}
			for _, f := range c.Flags {
				walk.CheckFlag(c.Name, f)
			}
		}
		walk.Finish()
	})
}

// routeWalk sends requests through the node's real routes and middleware, and stops each before its handler.
type routeWalk struct {
	*spellingtest.Walk
	t       *testing.T
	handler http.Handler
	schemas huma.Registry
	arrived huma.Context
}

func TestEveryRouteReadsEverySpelling(t *testing.T) {
	spellingtest.InEachZone(t, func(t *testing.T) {
		w := &routeWalk{Walk: spellingtest.NewWalk(t, plainFields), t: t}
		var document *huma.OpenAPI
		w.handler = api.Handler(api.Core{}, slog.New(slog.DiscardHandler), node.Routes, func(r *api.Router) {
			document = r.Huma.OpenAPI()
			w.schemas = document.Components.Schemas
			for _, o := range listOperations(document) {
				w.addProbe(r, o)
			}
		})
		for _, o := range listOperations(document) {
			for _, p := range o.Parameters {
				w.checkParam(o, p)
			}
			if o.RequestBody != nil && o.RequestBody.Content["application/json"] != nil {
				w.checkBody(o, o.RequestBody.Content["application/json"].Schema, nil, nil)
			}
		}
		w.Finish()
	})
}

// listOperations leaves out the protocol for third-party platforms, at which nobody types.
func listOperations(document *huma.OpenAPI) (list []*huma.Operation) {
	for _, item := range document.Paths {
		list = append(list, item.Get, item.Post, item.Put, item.Patch, item.Delete)
	}
	return slices.DeleteFunc(list, func(o *huma.Operation) bool {
		return o == nil || o.Metadata[api.MetaOperation].(*api.Operation).Platform
	})
}

// addProbe serves a copy of a route under /probe, with the same parameters and body, but without rights and approvals.
func (w *routeWalk) addProbe(r *api.Router, o *huma.Operation) {
	probe := *o
	probe.Path = "/probe" + o.Path
	probe.Metadata = map[string]any{api.MetaOperation: &api.Operation{ID: o.OperationID, Need: user.RightViewSite}}
	r.Huma.Adapter().Handle(&probe, r.Huma.Middlewares().Handler(func(ctx huma.Context) { w.arrived = ctx }))
}

var pathPlaceholder = regexp.MustCompile(`\{[\w.]+\}`)

func (w *routeWalk) send(method, target, body string) error {
	w.arrived = nil
	target = "/probe" + pathPlaceholder.ReplaceAllString(target, "10.0.0.1")
	ctx := api.WithCaller(w.t.Context(), &api.Caller{})
	response := httptest.NewRecorder()
	w.handler.ServeHTTP(response, httptest.NewRequestWithContext(ctx, method, target, strings.NewReader(body)))
	if w.arrived == nil {
		return errors.New(response.Body.String())
	}
	return nil
}

// isFreeValue reports whether a schema is a text or a number, or a list of these, and no choice.
func isFreeValue(s *huma.Schema) bool {
	if s.Items != nil {
		return isFreeValue(s.Items)
	}
	return s.Enum == nil && slices.Contains([]string{huma.TypeString, huma.TypeInteger, huma.TypeNumber}, s.Type)
}

func (w *routeWalk) checkParam(o *huma.Operation, p *huma.Param) {
	if p.In == "header" || !isFreeValue(p.Schema) {
		return
	}
	w.Check(o.OperationID, p.Name, string(typedfield.KindOf(p.Name, p.Schema)), func(text string) (string, error) {
		target := o.Path + "?" + url.Values{p.Name: {text}}.Encode()
		if p.In == "path" {
			target = strings.Replace(o.Path, "{"+p.Name+"}", url.PathEscape(text), 1)
		}
		if err := w.send(o.Method, target, ""); err != nil {
			return "", err
		}
		return w.arrived.Query(p.Name) + w.arrived.Param(p.Name), nil
	})
}

// checkBody checks the fields below a schema. keys lead to it from the top of the body, with "" for an item of a list.
// owners are the names of the schemas on that way.
func (w *routeWalk) checkBody(o *huma.Operation, s *huma.Schema, keys, owners []string) {
	if s.Ref != "" {
		if slices.Contains(owners, path.Base(s.Ref)) {
			return
		}
		owners = append(slices.Clip(owners), path.Base(s.Ref))
		s = w.schemas.SchemaFromRef(s.Ref)
	}
	if s.Items != nil {
		w.checkBody(o, s.Items, append(slices.Clip(keys), ""), owners)
	}
	for name, property := range s.Properties {
		fieldKeys := append(slices.Clip(keys), name)
		if !isFreeValue(property) {
			w.checkBody(o, property, fieldKeys, owners)
			continue
		}
		if property.Items != nil {
			fieldKeys = append(fieldKeys, "")
		}
		w.Check(owners[len(owners)-1], name, string(typedfield.KindOf(name, property)), func(text string) (string, error) {
			return w.sendField(o, fieldKeys, text)
		})
	}
}

// sendField sends a body with one field, and returns the values that arrive, separated by commas.
func (w *routeWalk) sendField(o *huma.Operation, keys []string, text string) (string, error) {
	var body any = text
	for _, key := range slices.Backward(keys) {
		if key == "" {
			body = []any{body}
		} else {
			body = map[string]any{key: body}
		}
	}
	encoded, err := json.Marshal(body)
	if err != nil {
		return "", err
	}
	if err := w.send(o.Method, o.Path, string(encoded)); err != nil {
		return "", err
	}
	decoder := json.NewDecoder(w.arrived.BodyReader())
	decoder.UseNumber()
	var arrived any
	err = decoder.Decode(&arrived)
	return joinLeaves(arrived), err
}

func joinLeaves(value any) string {
	var leaves []string
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			leaves = append(leaves, joinLeaves(item))
		}
	case map[string]any:
		for _, member := range value {
			leaves = append(leaves, joinLeaves(member))
		}
	default:
		return fmt.Sprint(value)
	}
	return strings.Join(leaves, ",")
}
