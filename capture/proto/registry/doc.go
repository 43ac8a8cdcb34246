// Package registry lists the application protocols, in the order in which protocol detection tries them. It is the only
// package that imports all parsers.
package registry
