// Package enum restricts a string field of the API to a list of values that is too long for an enum tag.
package enum

import "github.com/danielgtaylor/huma/v2"

// List provides the allowed values. Values is called on the type's zero value.
type List interface {
	Values() []string
}

// String is a string that the API validates against, and documents with, the values of L.
type String[L List] string

// TransformSchema implements huma.SchemaTransformer.
func (String[L]) TransformSchema(_ huma.Registry, schema *huma.Schema) *huma.Schema {
	var list L
	for _, value := range list.Values() {
		schema.Enum = append(schema.Enum, value)
	}
	return schema
}
