// Package scan parses the reports of vulnerability scanners, and plain tables of vulnerabilities, into findings. It
// detects the format from the content, and reports the data that it did not read.
//
// Most of a format is described by a layout, which gives the path of each field of a finding. Reports nest (run, host,
// port, result), and each level fills in a copy of the finding from the level above. Package vuln merges and ranks the
// findings.
package scan
