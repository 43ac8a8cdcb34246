// Package apiwatch learns from HTTP traffic which endpoints an API has, what they give out, and what is wrong with them. It sends nothing.
//
// A Tap stands in the engine and copies the calls to the watched servers into a bounded queue, so that no packet waits for a body to be searched. A Judge takes
// them from there and gives a Verdict on each. Remembering verdicts and raising alerts is left to node/feature/datasec. No verdict holds a password or somebody's number.
//
// Concurrency: a Tap serves all workers; a Evaluator belongs to one goroutine.
package apiwatch
