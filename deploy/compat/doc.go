// Package compat has only tests: they run the programs of earlier releases beside this one, as processes on loopback.
// `make compat` builds those programs and names them in COMPAT_FIRST, COMPAT_SECOND, COMPAT_THIRD, COMPAT_FOURTH,
// COMPAT_FIFTH, COMPAT_SIXTH and COMPAT_CURRENT; without them the tests are skipped.
package compat
