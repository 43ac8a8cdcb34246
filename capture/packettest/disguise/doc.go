// Package disguise generates test captures of IDS evasion techniques. Each case is the same exchange, an HTTP request
// for /evil-marker and its response uid=0, sent with one technique that is known to mislead network sensors. Cases
// names them by the kind of technique. The expected results are not here, but with the tests that replay the cases.
package disguise
