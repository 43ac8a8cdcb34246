// Package sigma evaluates Sigma rules against events: all rules in one pass, field by field.
//
// Compile reads rules (package rule), applies filters to them and returns an immutable Set. names.go maps a rule's
// field names, such as CommandLine, to event fields, and source.go selects the rules that apply to an event. There is
// one matcher for each log source, built when its first event arrives. Matching has three steps: compilation,
// indexing and evaluation.
//
// Compilation collects the atoms of all rules in one table, without duplicates. An atom is a single comparison of a
// field with a value. Each rule gets a set of trigger atoms, at least one of which must hold if the rule is to match.
// The cheapest such set is chosen: AND takes the triggers of its best operand, OR takes those of all its operands, and
// NOT has none.
//
// Indexing groups the atoms by field. Equality tests go into a map. Prefixes and suffixes go into maps whose keys are
// up to 8 bytes long. Substrings, wildcard patterns and regular expressions are entered in a bit table by their rarest
// 4 bytes.
//
// Evaluation looks up the value of each indexed field once. The atoms that hold trigger their rules. Those rules are
// then evaluated in full, and the result of each atom is cached.
//
// The invariant is that an indexed atom that was not found does not hold. The tests compare the matcher with a naive
// evaluator on random rules and events.
//
// Absent and empty fields are the same, since a store cannot distinguish them. A comparison with an absent field does
// not hold, so its negation does. If a field is a list, one matching item is enough. Case is folded for letters of
// every script whose lower-case form has the same length in bytes.
//
// An activity is a behaviour that package activity derives from an event, such as a write to the registry. A rule about
// activities, such as one of the category registry_write, is evaluated once for each activity of an event. It sees both
// the event's fields and those derived for the activity (activities.go).
//
// Matches that count towards correlation rules go to a Counter, which all Evaluators of a node share (counter.go,
// package correlate). For live events, a Detector combines Evaluators with the Counter. For stored events, Rule.Filter
// gives the query, and the same Evaluator can check its results.
//
// Concurrency: a Set, a Counter and a Detector may be shared; an Evaluator belongs to one goroutine. A Counter reports
// findings while it is locked, so the callback must not call it. The package does no I/O.
package sigma
