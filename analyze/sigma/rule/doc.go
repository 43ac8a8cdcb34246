// Package rule parses Sigma detection rules, correlation rules and filters, as SigmaHQ writes them (specification 2.x),
// into trees of comparisons.
//
// A rule is either parsed completely or rejected, in which case Read reports the line, the column and the reason.
// Modifiers are resolved during parsing, so
//
//	CommandLine|windash|contains: ' -enc'
//
// becomes five comparisons of one field, joined by "or". This package does not map fields to logs and does not match
// events.
//
// Values follow the specification: "*" and "?" are wildcards, and "\" escapes these and itself but is literal
// elsewhere. Case is preserved; the matcher folds it unless the comparison is Cased. YAML anchors are followed, up to a
// limit.
package rule
