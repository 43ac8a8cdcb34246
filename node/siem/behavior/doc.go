// Package behavior runs behaviour scenarios on a node. A [Service] builds the detector from the policies of the kinds
// "scenario" and "model", and stores the learnt baselines in an encrypted file. [Play] reads captures and logs, for
// trying scenarios without a node.
//
// A scenario detects a pattern of events over time, and is defined in analyze/scenario. Each node counts only its own
// events; the counts and baselines are not shared within a site.
package behavior
