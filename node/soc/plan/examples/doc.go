// Package examples tests an emergency response plan against worked examples. An example gives the facts of a case, such
// as an incident, its events in order, and the obligations that the plan must then produce.
//
// An example is a text file that an official can check. Its expected results come from the text of the plan, not from
// the program. A plan is issued together with its examples, so a change that breaks an example must update it.
package examples
