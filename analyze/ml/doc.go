// Package ml evaluates gradient-boosted trees that were trained elsewhere, and attributes the score to features.
//
// It does not know what the features mean; package dnswatch computes those of domain names. It does no training
// either. Package baseline holds the models that learn while a node runs.
//
// Concurrency: a Forest is immutable and may be shared.
package ml
