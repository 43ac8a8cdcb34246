// Package remotemgmt lets the sites above look after a site: read its status, diagnosis and settings, and change the
// settings that a node can change at run time. There is no remote shell.
//
// The site decides how much of that it allows; see [Access]. A report travels as the answer to a query that every live
// node answers. Settings travel as a policy, so that they are signed, previewed and rolled out like any other.
package remotemgmt
