// Package benchmark measures the event store in one run: insert rate, disk usage, query latency, and the overhead of
// our client over the bare engine.
//
// The events are synthetic but resemble a county's traffic: half flows, a quarter DNS and a quarter HTTP, with few busy
// clients and very many servers.
package benchmark
