// Package ml evaluates gradient-boosted trees that were trained elsewhere, and attributes the score to features.
//
// It does not know what the features mean; package dnswatch computes those of domain names. Learning while a node runs
// is in package baseline.
//
// Concurrency: a Forest is immutable and may be shared.
package ml
