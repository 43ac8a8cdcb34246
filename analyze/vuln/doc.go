// Package vuln is the scanner-independent model of vulnerabilities. A Finding is the report of one scanner, and a
// Vulnerability combines all findings about one issue in one place. The package merges findings into vulnerabilities
// and ranks them.
//
// Package scan reads reports, and package catalog knows which vulnerabilities are exploited and which products have
// them. This package neither stores nor scans.
package vuln
