// Package pcre runs the Perl-compatible regular expressions of Suricata rules over bytes.
//
// It has its own parser (node.go, parse.go, group.go, class.go), in which every character class becomes an explicit set
// of bytes. So \xff, [^a] and {n} count bytes, as they do in PCRE without the UTF flag, and case folding is ASCII only.
// The syntax tree is compiled in two ways:
//
//   - A lazily built DFA (program.go, automaton.go) decides in one step per byte whether a match is possible, which
//     settles nearly every subject (input text). It over-approximates the features that a DFA cannot express
//     (look-around, back references, atomic groups, long counted repeats). So a rejection is always right, and an
//     acceptance is final if the expression has none of these features and the caller needs no position. The DFAs of a
//     Scratch (the working memory of searches) hold at most 16 MiB of tables. A DFA that keeps needing new states is
//     abandoned.
//   - Code for a backtracking search tries the alternatives in PCRE's order, and so finds PCRE's match (compile.go,
//     link.go, search.go). Failed positions are memoized (memo.go), which keeps the usual catastrophic patterns linear.
//
// Searches have a budget of steps, never of time. Scratch.Reset sets one budget for all searches on a subject. When it
// is used up there is no match, and Scratch.GivenUp is incremented.
//
// testdata/pcre2.txt holds the results of PCRE2 itself. These features are rejected with a reason: recursion, callouts,
// backtracking verbs, branch reset, \C, \X, \p, \K in a look-around, and look-behinds of more than 255 bytes.
//
// A Regex is immutable and safe for concurrent use; a Scratch belongs to one goroutine.
package pcre
