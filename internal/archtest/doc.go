// Package archtest has only tests. They check the whole source tree: which package may import which, where each
// third-party library may appear, the size of files and functions, and banned calls. Each rule states its reason.
// They also check that the lists of requirements name tests that exist.
package archtest
