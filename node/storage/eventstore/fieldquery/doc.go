// Package fieldquery implements the field=value language for selecting alerts. It is accepted alongside LogsQL, and
// [Choose] distinguishes the two.
//
// The package defines the grammar, the fields and the matching. It uses no store or network: a caller iterates over its
// own records, converts each to a Row, and calls Match.
//
//	expr       = and { "or" and }
//	and        = not { [ "and" ] not }                     two terms side by side mean and
//	not        = "not" not | "(" expr ")" | comparison | word
//	comparison = field op value | field "in" "(" value { "," value } ")"
//	op         = "=" | "!=" | ">" | ">=" | "<" | "<=" | "~"
//
// An empty expression, or "*", matches everything. A lone word or "quoted text" is searched case-insensitively in the
// message, category, indicator, site and sensor. With = and !=, "*" in a text value matches any sequence of characters;
// "~" matches a substring. Address fields take an address or a prefix (src_ip=10.0.0.0/8); ip and port match either
// side. Times are RFC 3339, or now, now-15m, now-2h, now-7d.
//
// # Concurrency
//
// An Expr is immutable and safe for concurrent use.
package fieldquery
