// Package override applies a site's local changes to rules that others maintain, so that the changes survive updates of those rules.
//
// A list of overrides has one a line; of two that disagree the later wins:
//
//	disable   SELECTOR
//	enable    SELECTOR
//	level     SELECTOR critical|high|medium|low
//	threshold SELECTOR type limit, track by_src, count 1, seconds 60
//	modify    SELECTOR "PATTERN" "REPLACEMENT"
//	config classification: NAME,DESCRIPTION,PRIORITY
//
// Words are quoted as in a shell, and " #" begins a note. Selectors are those of suricata-update, and a few more: see [Change].
//
// A disabled signature that sets a flowbit which an enabled one tests keeps running without alerts; so does a Sigma rule that a correlation counts.
// An override never makes a rule set fail: a rule that the engine would refuse because of it is left as it was, and counted.
//
// Everything here is a pure function of its arguments.
package override
