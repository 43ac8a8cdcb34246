// Package directory knows who and what belongs to a site: units and their offices, persons with their deputies and the roles of the plan they hold, and assets.
//
// A Book changes entries, one at a time or from the rows of a table. A View is the directory at one moment, and answers all questions about it. Every change is
// filed with the sites above as a record of the cascade; they keep a copy that they cannot change.
//
// Accounts belong to package user: a person may name one, a unit a group of them. An import can be undone.
//
// Concurrency: a Service and its Views may be used by any number of goroutines.
package directory
