// Package assertion implements visitor passes. A pass is a site's signed statement to a site below that the bearer is
// one of its users and has just authenticated with two factors.
//
// A pass is verified with the tree's certificates alone, so the two sites need no link. A pass grants no rights: the
// lower site decides in advance which users it admits, with which roles and for how long (user.Admission).
package assertion
