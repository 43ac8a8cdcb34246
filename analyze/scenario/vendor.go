package scenario

import "fengsui/analyze/scenario/internal/beacon"

// IsVendorService reports whether a name in lower case leads only to the vendor of a program that most offices have.
func IsVendorService(name string) bool { return beacon.IsVendorService(name) }
