// Package scan reads the reports of vulnerability scanners and plain tables of vulnerabilities into findings. It knows a format by its content, and
// says what it did not read.
//
// Most of a format is a table, a layout, that says where each part of a finding stands. Reports nest (run, host, port, result), and each level fills
// in a copy of the finding that the level above began. Merging and ranking are left to vuln.
package scan
