// Package vulnscan finds the vulnerabilities of a website that are visible without attacking it: exposed files and
// consoles, error messages, reflected input, old TLS versions, missing protections, and disclosed software versions.
//
// It sends about thirty GET requests, one at a time and rate-limited, to the website only. No request guesses a
// password or carries an exploit. The caller must check beforehand that the scan is authorised. The content of exposed
// files is not stored.
package vulnscan
