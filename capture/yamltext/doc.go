// Package yamltext parses untrusted YAML within resource limits.
//
// The YAML library stores the full path with every value, and copies a mapping once for each of its keys. Deep nesting,
// long keys and wide mappings therefore have quadratic cost. They are rejected from the token stream, before a tree is
// built.
//
// Concurrency: the package has no state.
package yamltext
