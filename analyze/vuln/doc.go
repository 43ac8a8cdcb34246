// Package vuln is what is known of weaknesses, whoever found them: a Finding is what one scanner said, a Vulnerability what all of them said about one
// flaw in one place. It merges the first into the second and ranks them.
//
// Reports are read by scan; catalog knows which flaws are exploited and which products have them. Nothing here stores or scans.
package vuln
