// Package rules implements the commands `fengsui rules …`, which check rule files, explain why a rule did or did not
// match a capture, and find the most expensive rules. It works only on files, and needs no node.
//
// Check lists refused rules with their positions and reasons. Explain runs the whole rule set over captures and traces
// one rule step by step (signature.Explainer). Profile runs a rule set and prints the cost of each rule.
//
// The exit code is 0 on success, 1 if a rule is refused or a file cannot be read, and 2 for wrong usage. The commands
// use only the calling goroutine.
package rules
