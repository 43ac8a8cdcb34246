// Package compat has only tests, which run other releases beside this one, as processes on loopback.
//
// `make compat` builds the last release, and names the two programs in COMPAT_LAST and COMPAT_CURRENT.
// `make compat-refused` adds a release that is too old, in COMPAT_REFUSED. Without them the tests are skipped.
package compat
