// Package sigma evaluates Sigma rules against events: all rules in one pass, field by field.
//
// Compile reads rules (package rule), applies filters to them and returns an immutable Set. names.go maps a rule's
// field names, such as CommandLine, to event fields, and source.go selects the rules that apply to an event. There is
// one matcher for each log source, built when its first event arrives.
//
//	compile   every comparison of all rules → one table of atoms, without duplicates
//	          each rule → the cheapest set of atoms of which one must hold       AND: its best part · OR: all parts · NOT: none
//	index     by field: equals → map · prefix, suffix → maps by up to 8 bytes · contains, wildcards, regular expressions → their rarest 4 bytes in a bit table
//	evaluate  each indexed value is looked up once → atoms that hold trigger their rules → those are evaluated, with atom results cached
//
// The invariant is that an indexed atom that was not found does not hold. The tests compare the matcher with a naive
// evaluator on random rules and events.
//
// Absent and empty fields are the same, since a store cannot distinguish them. A comparison with an absent field does
// not hold, so its negation does. If a field is a list, one matching item is enough. Case is folded for letters of
// every script whose lower-case form has the same length in bytes.
//
// Hits that count for correlations go to a Counter, which all Evaluators of a node share (counter.go, package
// correlate). Detector combines these for live events. Rule.Filter gives the query for stored events, so that the same
// Evaluator can check the results.
//
// Concurrency: a Set, a Counter and a Detector may be shared; an Evaluator belongs to one goroutine. A Counter reports
// findings while it is locked, so the callback must not call it. The package does no I/O.
package sigma
