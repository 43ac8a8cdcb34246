// Package dataclass assigns a data class and a sensitivity grade to a column or a text.
//
// All rules are in a Scheme, which is written in YAML. classes.yaml is the built-in scheme, and policy documents from
// the sites above add classes or replace them by ID. A column is classified by its values if they have a recognizable
// format, because names can mislead, and otherwise by its name and comment.
//
// The package stores no values, reads no database, and does not know about manual corrections; see node/feature/datasec
// for those.
//
// Concurrency: a Scheme is immutable. A Text must be used by one goroutine only.
package dataclass
