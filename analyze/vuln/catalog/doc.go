// Package catalog holds public vulnerability data, read from files: known exploitation (CISA's KEV), exploit
// probability (FIRST's EPSS), Chinese IDs and descriptions (CNNVD), and affected product versions. The versions come
// from NVD's JSON 2.0, and from warning packages (预警包), which announce vulnerabilities in this program's own format.
//
// The package matches observed products against that data, and gives the reason for each match. It downloads nothing.
//
// Concurrency: once the last file is read, a Catalog is safe for concurrent use.
package catalog
