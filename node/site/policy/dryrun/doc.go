// Package dryrun tests the draft of one rule for its author. It reports the draft's errors, and its matches in a
// capture.
//
// It runs inside a node that is monitoring live traffic. A trial is therefore limited in bytes, memory and time, only
// one runs at a time, and it shares no state with the rules in force: it raises no alert and sets no flowbit. The rule
// runs alone; if it depends on another rule's flowbit, that is reported as the reason for the miss.
package dryrun
