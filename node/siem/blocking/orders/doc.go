// Package orders stores people's standing orders: blocks, isolations and suppressions.
//
// An order has a target, a scope of sites and an end. An alert is at most its reason. Giving, extending and lifting it are
// acts in the lasting log, so nothing evicts an order, it reaches every site in its scope and above, and it comes back
// from the neighbours after a restore. The result does not depend on the sequence in which the acts arrive.
//
// An order that is given on an alert group is first a triage act, which is the form that earlier releases understand.
// A [Store] reads those too, and the site that gave the order copies it into the lasting log.
//
// A [Publisher] mirrors the orders as policies. Suppressions are enforced from those, and so are blocks on nodes of
// earlier releases and on other vendors' platforms.
//
// Package blocking checks whether an order can be carried out, and knows where it is in force.
package orders
