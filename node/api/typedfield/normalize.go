package typedfield

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/valyala/fastjson"

	"fengsui/analyze/document/uservalue"
)

// TimeRanges are the names under which routes take the start and the end of a time range.
var TimeRanges = [][2]string{{"since", "until"}, {"from", "until"}, {"from", "to"}}

// NormalizeParams rewrites the parameters in the path and the query of r.
func NormalizeParams(r *http.Request, params []*huma.Param, now time.Time) error {
	typed := r.URL.Query()
	query := r.URL.Query()
	for _, p := range params {
		kind := KindOf(p.Name, p.Schema)
		text := typed.Get(p.Name)
		if p.In == "path" {
			text = r.PathValue(p.Name)
		}
		normalized, err := kind.Normalize(text, now)
		if err == nil {
			err = checkRangeEnd(p.Name, kind, typed.Get, now)
		}
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", p.Name, err)
		case normalized == text:
		case p.In == "path":
			r.SetPathValue(p.Name, normalized)
		default:
			query.Set(p.Name, normalized)
			r.URL.RawQuery = query.Encode()
		}
	}
	return nil
}

// checkRangeEnd applies [uservalue.CheckRangeEnd] if the named field ends a filter.
func checkRangeEnd(name string, kind uservalue.Kind, textOf func(name string) string, now time.Time) error {
	for _, names := range TimeRanges {
		if kind != uservalue.PastTime || name != names[1] {
			continue
		}
		if err := uservalue.CheckRangeEnd(textOf(names[0]), textOf(name), now); err != nil {
			return err
		}
	}
	return nil
}

// NormalizeBody rewrites the fields of a well-formed JSON body. If all have their standard spellings it returns the same
// bytes, because approvals are matched by their digest. Values of the wrong JSON type are left to the schema.
func NormalizeBody(body []byte, schema *huma.Schema, schemas huma.Registry, now time.Time) ([]byte, error) {
	value, err := fastjson.ParseBytes(body)
	if err != nil {
		return nil, fmt.Errorf("read the body as JSON: %w", err)
	}
	n := bodyNormalizer{schemas: schemas, now: now}
	if err := n.walk(schema, value); err != nil || !n.isChanged {
		return body, err
	}
	return value.MarshalTo(nil), nil
}

type bodyNormalizer struct {
	schemas   huma.Registry
	now       time.Time
	isChanged bool
}

func (n *bodyNormalizer) walk(schema *huma.Schema, value *fastjson.Value) error {
	if schema != nil && schema.Ref != "" {
		schema = n.schemas.SchemaFromRef(schema.Ref)
	}
	switch {
	case schema == nil:
	case schema.Items != nil:
		for _, item := range value.GetArray() {
			if err := n.walk(schema.Items, item); err != nil {
				return err
			}
		}
	case len(schema.Properties) > 0:
		return n.normalizeObject(schema, value)
	}
	return nil
}

func (n *bodyNormalizer) normalizeObject(schema *huma.Schema, object *fastjson.Value) error {
	var names []string
	object.GetObject().Visit(func(name []byte, _ *fastjson.Value) {
		if schema.Properties[string(name)] != nil { // each look-up below reads all members
			names = append(names, string(name))
		}
	})
	textOf := func(name string) string { return string(object.GetStringBytes(name)) }
	for _, name := range names {
		property := schema.Properties[name]
		kind := KindOf(name, property)
		if kind == "" {
			if err := n.walk(property, object.Get(name)); err != nil {
				return err
			}
			continue
		}
		err := checkRangeEnd(name, kind, textOf, n.now)
		if err == nil {
			err = n.normalizeMember(object, name, kind, property.Type)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// normalizeMember decodes and encodes texts with package json, because fastjson writes the control characters of a
// decoded text as Go does.
func (n *bodyNormalizer) normalizeMember(object *fastjson.Value, name string, kind uservalue.Kind, jsonType string) error {
	member := object.Get(name).MarshalTo(nil)
	var text string
	var items []string
	switch {
	case jsonType == huma.TypeArray && json.Unmarshal(member, &items) == nil:
		normalized, err := kind.NormalizeList(items, n.now)
		if err != nil || slices.Equal(normalized, items) {
			return err
		}
		return n.replaceMember(object, name, normalized)
	case json.Unmarshal(member, &text) == nil && text != "":
		normalized, err := normalizeScalar(text, kind, jsonType, n.now)
		if err != nil || normalized == text {
			return err
		}
		return n.replaceMember(object, name, normalized)
	}
	return nil
}

func normalizeScalar(text string, kind uservalue.Kind, jsonType string, now time.Time) (any, error) {
	normalized, err := kind.Normalize(text, now)
	switch {
	case err != nil || jsonType != huma.TypeInteger:
		return normalized, err
	case kind == uservalue.Duration:
		return time.ParseDuration(normalized)
	}
	return strconv.ParseInt(normalized, 10, 64)
}

func (n *bodyNormalizer) replaceMember(object *fastjson.Value, name string, value any) error {
	encoded, err := json.Marshal(value)
	if err != nil {
		return err
	}
	member, err := fastjson.ParseBytes(encoded)
	if err != nil {
		return err
	}
	object.Set(name, member)
	n.isChanged = true
	return nil
}
