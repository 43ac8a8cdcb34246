// Package taxii implements TAXII 2.1. [Poll] reads a collection from another server, and [Handler] serves our own
// collections.
//
// The server has one API root and read-only collections, with one version of each object. It does not authenticate
// callers.
package taxii
