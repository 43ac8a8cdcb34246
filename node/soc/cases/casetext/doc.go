// Package casetext formats incidents, tickets and warnings for a terminal. It shows the state of a case, and the
// commands that advance it.
//
// It evaluates nothing: deadlines and possible actions come from the views of node/soc/cases. It keeps no state.
package casetext
