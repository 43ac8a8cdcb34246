// Package disguise generates test captures of IDS evasion techniques. Each case is the same exchange, an HTTP request
// for /evil-marker and its response uid=0, sent with one technique that is known to mislead network sensors. [Cases]
// returns all cases, each named after its technique. The expected results are kept with the tests that replay them.
package disguise
