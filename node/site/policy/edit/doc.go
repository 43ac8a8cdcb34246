// Package edit implements the issuer's side of policies (documents). It previews the effect of a new version, compares
// versions, rolls back to earlier content, and finds and changes single rules.
//
// No document is changed in place. Every change is a new version, signed and sent down like any other (cascade/issue).
// Package policy applies it.
package edit
