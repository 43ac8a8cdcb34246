package api

import (
	"bytes"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
	"github.com/valyala/fastjson"

	"fengsui/analyze/document/usertext"
	"fengsui/node/api/typedfield"
)

// singleLineFields are the body fields that hold a name of one line.
var singleLineFields = []string{"title", "name", "label", "unit", "reference"}

// typedRequest is a request as it was sent. It identifies a repeated call, whose relative times are normalized anew.
type typedRequest struct {
	target string
	body   []byte
}

type typedRequestKey struct{}

func typedRequestOf(ctx huma.Context) typedRequest {
	typed, _ := ctx.Context().Value(typedRequestKey{}).(typedRequest)
	return typed
}

// normalizeFields is middleware that rewrites times, durations and networks to their standard spellings. Third-party
// platforms keep to the formats of their protocol.
func (ro *Router) normalizeFields(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	body, _ := r.Body.(bufferedBody)
	typed := typedRequest{target: r.URL.RequestURI(), body: body.content}
	if !OperationOf(ctx).Platform {
		if problem := ro.normalizeRequest(r, ctx.Operation()); problem != nil {
			Refuse(w, problem)
			return
		}
	}
	next(huma.WithValue(ctx, typedRequestKey{}, typed))
}

func (ro *Router) normalizeRequest(r *http.Request, o *huma.Operation) *Problem {
	now := time.Now()
	if err := typedfield.NormalizeParams(r, o.Parameters, now); err != nil {
		return Problemf(CodeBadRequest, "", "%v", err)
	}
	body, buffered := r.Body.(bufferedBody)
	if buffered && o.RequestBody != nil && o.RequestBody.Content[jsonType] != nil {
		schemas := ro.Huma.OpenAPI().Components.Schemas
		content, err := typedfield.NormalizeBody(body.content, o.RequestBody.Content[jsonType].Schema, schemas, now)
		if err != nil {
			return Problemf(CodeBadRequest, "", "%v", err)
		}
		r.Body = bufferedBody{io.NopCloser(bytes.NewReader(content)), content}
	}
	return checkParamsAndHeaders(r, o) // the limits of times apply to the new spellings too
}

// checkFields is middleware for the rules that hold on every route and that a schema cannot express: a time range does
// not end before it begins, and a name has no control characters. It runs after requireWellFormed, which has read the
// body and limited its depth.
func (ro *Router) checkFields(ctx huma.Context, next func(huma.Context)) {
	r, w := humago.Unwrap(ctx)
	problem := checkQueryRanges(ctx.Operation(), r.URL.Query())
	if problem == nil {
		problem = ro.checkBodyFields(ctx, r)
	}
	if problem != nil {
		Refuse(w, problem)
		return
	}
	next(ctx)
}

func checkQueryRanges(o *huma.Operation, query url.Values) *Problem {
	return checkTimeRanges(func(name string) string {
		for _, p := range o.Parameters {
			if p.In == "query" && p.Name == name && isTimeSchema(p.Schema) {
				return query.Get(name)
			}
		}
		return ""
	})
}

func isTimeSchema(s *huma.Schema) bool { return s != nil && s.Format == "date-time" }

// checkTimeRanges refuses a reversed range. A time that is missing or zero leaves the range open; a malformed one is
// refused by the schema.
func checkTimeRanges(timeText func(name string) string) *Problem {
	for _, names := range typedfield.TimeRanges {
		startText := timeText(names[0])
		endText := timeText(names[1])
		start, startErr := time.Parse(time.RFC3339, startText)
		end, endErr := time.Parse(time.RFC3339, endText)
		if startErr != nil || endErr != nil || end.IsZero() {
			continue
		}
		if start.After(end) {
			return Problemf(CodeBadRequest, "give the earlier time as the start",
				"the time range is reversed: it starts at %s and ends at %s", startText, endText)
		}
	}
	return nil
}

func (ro *Router) checkBodyFields(ctx huma.Context, r *http.Request) *Problem {
	body, buffered := r.Body.(bufferedBody)
	declared := ctx.Operation().RequestBody
	if !buffered || declared == nil || declared.Content[jsonType] == nil {
		return nil
	}
	value, err := fastjson.ParseBytes(body.content)
	if err != nil {
		return Problemf(CodeBadRequest, "", "read the body as JSON: %v", err)
	}
	o := OperationOf(ctx)
	// Names are not checked on public routes, because a failed login must reach the audit trail with any user name.
	// They are not checked on the routes for third-party platforms either, because a report must not be lost on account
	// of its title. Other routes opt out with AnyNames, for example to accept the name of a malware sample.
	anyNames := o.Public || o.Platform || o.AnyNames
	checker := bodyChecker{schemas: ro.Huma.OpenAPI().Components.Schemas, checkNames: !anyNames}
	if problem := checker.checkValue(declared.Content[jsonType].Schema, value); problem != nil || o.Validator == nil {
		return problem
	}
	if err := o.Validator.Validate(body.content); err != nil {
		return ro.Problem(ctx.Context(), o.ID, err)
	}
	return nil
}

// bodyChecker checks the time ranges and names in a JSON body. It follows the body's schema, so that it skips free-form
// maps, whose keys are data.
type bodyChecker struct {
	schemas    huma.Registry
	checkNames bool
}

func (c bodyChecker) checkValue(schema *huma.Schema, value *fastjson.Value) *Problem {
	if schema != nil && schema.Ref != "" {
		schema = c.schemas.SchemaFromRef(schema.Ref)
	}
	if schema == nil || value == nil {
		return nil
	}
	if value.Type() == fastjson.TypeObject {
		return c.checkObject(schema, value)
	}
	for _, item := range value.GetArray() {
		if problem := c.checkValue(schema.Items, item); problem != nil {
			return problem
		}
	}
	return nil
}

func (c bodyChecker) checkObject(schema *huma.Schema, object *fastjson.Value) *Problem {
	problem := checkTimeRanges(func(name string) string {
		if !isTimeSchema(schema.Properties[name]) {
			return ""
		}
		return string(object.GetStringBytes(name))
	})
	object.GetObject().Visit(func(key []byte, member *fastjson.Value) {
		name := string(key)
		if problem != nil || schema.Properties[name] == nil {
			return
		}
		if c.checkNames && slices.Contains(singleLineFields, name) {
			problem = checkSingleLine(name, string(member.GetStringBytes()))
		}
		if problem == nil {
			problem = c.checkValue(schema.Properties[name], member)
		}
	})
	return problem
}

// checkSingleLine refuses text that contains control characters. It tolerates white space around the text, which is
// common in pasted values.
func checkSingleLine(field, text string) *Problem {
	if !strings.ContainsFunc(strings.TrimSpace(text), usertext.IsControl) {
		return nil
	}
	return Problemf(CodeBadRequest, "remove line breaks, tabs and other control characters",
		"the field %s must be one line of text, and %.80q is not", field, text)
}
