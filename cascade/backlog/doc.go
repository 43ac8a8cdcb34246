// Package backlog slows writers down while closed runs enter a site's state faster than they leave it for segments.
//
// It only delays proposals, and never refuses one. A class is delayed by its own runs alone, and only while they keep leaving the state: a site whose voters
// cannot take segments goes on at full speed, and its state grows.
package backlog
