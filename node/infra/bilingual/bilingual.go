// Package bilingual holds the type of a text that exists in both of the product's languages.
//
// The OpenAPI document has several names for this schema, and generated clients depend on them. A package that owns
// such a name defines its type as Text.
package bilingual

// Text is one text in Chinese and English.
type Text struct {
	ZH string `json:"zh" yaml:"zh"`
	EN string `json:"en" yaml:"en"`
}
