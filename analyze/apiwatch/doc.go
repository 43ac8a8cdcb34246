// Package apiwatch passively discovers the endpoints of an API from HTTP traffic, with the data that they return and
// their vulnerabilities. It sends no traffic.
//
// A Tap is a detector in the engine that copies the calls to the watched servers into a bounded queue, so that no
// packet waits for a body to be searched. An Evaluator takes the calls from the queue and returns a Verdict for each.
// node/feature/datasec stores the verdicts and raises alerts. A verdict never contains a password or a personal
// identifier.
//
// Concurrency: one Tap is shared by all workers. An Evaluator is not safe for concurrent use.
package apiwatch
