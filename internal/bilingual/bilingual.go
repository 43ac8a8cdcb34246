// Package bilingual holds the type of a text that exists in both of the product's languages.
//
// This type appears in the OpenAPI document under several schema names, on which generated clients depend. To keep such
// a name, a package declares a type of its own from Text, as in "type Word bilingual.Text".
package bilingual

// Text is one text in Chinese and English.
type Text struct {
	ZH string `json:"zh" yaml:"zh"`
	EN string `json:"en" yaml:"en"`
}
