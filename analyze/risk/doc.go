// Package risk computes risk ratings. Its functions are pure, so the same facts give the same numbers at every site.
//
//	matrix.go    rates one risk from an asset's value, a threat and a vulnerability
//	posture.go   scores security posture in five parts, from proportions of assets
//	path.go      finds attack paths from outside to important assets
//
// node/feature/vulnmgmt/posture gathers the facts.
package risk
