package main

import (
	"encoding/json"
	"fmt"
	"path"
	"strings"
)

// schema is the part of JSON Schema that clients depend on.
type schema struct {
	Ref                  string `json:"$ref"`
	Type                 any    // a name, or a list of names
	Items                *schema
	Properties           map[string]*schema
	AdditionalProperties json.RawMessage
	Required             []string
	Enum                 []any
}

type contentByMediaType map[string]struct{ Schema *schema }

// document is the part of an OpenAPI document that apiFacts reads. Paths is keyed by route, and then by HTTP method.
type document struct {
	Paths map[string]map[string]struct {
		OperationID string
		Parameters  []struct {
			Name, In string
			Required bool
			Schema   *schema
		}
		RequestBody struct{ Content contentByMediaType }
		Responses   map[string]struct{ Content contentByMediaType }
	}
	Components struct{ Schemas map[string]*schema }
}

// apiFacts lists the routes, parameters, schemas and fields of an OpenAPI document. Each fact is one line that
// describes a part of the API on which clients may rely.
//
// The fact "takes X" marks X, an operation or a schema, as having input that clients supply. The fact "requires X F"
// says that the parameter or field F of X is mandatory. A later release must not add a "requires" fact for such an X,
// because existing clients would not send F.
func apiFacts(text []byte) (facts, error) {
	var d document
	if err := json.Unmarshal(text, &d); err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}
	f := facts{}
	for name, s := range d.Components.Schemas {
		f.addSchema("field", name, s)
	}
	for route, methods := range d.Paths {
		for method, o := range methods {
			f.add("route", strings.ToUpper(method), route, o.OperationID)
			f.add("takes", o.OperationID)
			for _, p := range o.Parameters {
				f.addSchema("parameter", o.OperationID+" "+p.In+" "+p.Name, p.Schema)
				if p.Required {
					f.add("requires", o.OperationID, p.Name)
				}
			}
			for media, c := range o.RequestBody.Content {
				f.addSchema("request", o.OperationID+" "+media, c.Schema)
				d.addRequestFacts(f, c.Schema)
			}
			for status, r := range o.Responses {
				if !strings.HasPrefix(status, "2") { // all error responses share one schema, which is listed already
					continue
				}
				f.add("response", o.OperationID, status)
				for media, c := range r.Content {
					f.addSchema("response", o.OperationID+" "+status+" "+media, c.Schema)
				}
			}
		}
	}
	return f, nil
}

// mapValueSchema returns the schema of a map's values, or nil if s does not describe a map.
func (s *schema) mapValueSchema() *schema {
	var v *schema
	// Unmarshal fails if additionalProperties is absent, or is a boolean instead of a schema.
	if json.Unmarshal(s.AdditionalProperties, &v) != nil {
		return nil
	}
	return v
}

// addSchema adds the facts about the type, enum values and properties of s. kind is the first word of each fact, such
// as "field" or "parameter". location is the path to s, in which "[]" stands for the elements of an array and ".*" for
// the values of a map.
func (f facts) addSchema(kind, location string, s *schema) {
	switch {
	case s == nil:
		return
	case s.Ref != "":
		f.add(kind, location, path.Base(s.Ref))
	case s.Items != nil:
		f.addSchema(kind, location+"[]", s.Items)
	case s.mapValueSchema() != nil:
		f.addSchema(kind, location+".*", s.mapValueSchema())
	case s.Type == nil:
		f.add(kind, location, "any")
	default:
		f.add(kind, location, fmt.Sprint(s.Type))
	}
	for _, v := range s.Enum {
		f.add(kind, location, fmt.Sprintf("= %q", fmt.Sprint(v)))
	}
	for name, p := range s.Properties {
		f.addSchema(kind, location+"."+name, p)
	}
}

// addRequestFacts records the required fields of each schema that a request can contain.
func (d *document) addRequestFacts(f facts, s *schema) {
	if s == nil {
		return
	}
	if name := path.Base(s.Ref); s.Ref != "" {
		s = d.Components.Schemas[name]
		// Visit each schema only once, because schemas can be recursive.
		if s == nil || f["takes "+name] {
			return
		}
		f.add("takes", name)
		for _, field := range s.Required {
			f.add("requires", name, field)
		}
	}
	d.addRequestFacts(f, s.Items)
	d.addRequestFacts(f, s.mapValueSchema())
	for _, p := range s.Properties {
		d.addRequestFacts(f, p)
	}
}
