// Package scenario detects behaviour over time in logs and traffic events. docs/en/scenarios.md describes its YAML.
//
// A scenario is a sequence of steps, each for the same key (an address, an account) and soon after the previous one. A
// step selects events as a Sigma rule does. The steps of all scenarios form one sigma.Set, so each event is examined
// once. Selected events go into a gauge, one for each key: a leaky bucket, a periodicity detector, a baseline (package
// baseline) or a DNS analyser (package dnswatch). When the gauge of the last step triggers, an alert is raised with the
// reasons.
//
// Time is event time, so yesterday's log gives the same result as it would have given live. Gauges are held in a
// [Memory], which is bounded and survives a change of scenarios.
//
// Concurrency: a Detector and a Memory may be shared, and have a lock for each step. An evaluator belongs to one
// goroutine. The package does no I/O.
package scenario
