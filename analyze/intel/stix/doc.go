// Package stix reads STIX 2.1 and 2.0 (a bundle, a TAXII envelope, a list of objects or a single one) and writes
// bundles of 2.1. Every type and property is kept, known or not. Package threat validates and completes the objects.
package stix
