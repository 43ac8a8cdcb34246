// Package pattern parses, prints and evaluates the pattern language of STIX 2.1 (chapter 9): observations, comparisons,
// qualifiers and every kind of literal.
//
// Length and nesting are limited and patterns are never expanded, so the cost of parsing is proportional to the text. A
// Matcher remembers at most 64 observations and gives up after a fixed number of steps. The caller defines the meaning
// of each object path, such as file:name.
package pattern
