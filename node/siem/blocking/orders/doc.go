// Package orders stores the standing orders: blocks, isolations and suppressions.
//
// An order has a target, a scope of sites and an end. An alert is at most its reason. Giving, extending and lifting it are
// acts in the lasting log, so nothing evicts an order, it reaches every site in its scope and above, and it comes back
// from the neighbours after a restore. The result does not depend on the sequence in which the acts arrive.
//
// The order is the only decision, and nothing that is derived from it is read back. A [Publisher] mirrors the orders as
// policies. Suppressions are enforced from those, and so are blocks on other vendors' platforms.
//
// An order on an alert group has the ID of its triage act, and one for a device has that of the device's entry. Earlier
// releases could leave such an act without its order, so each new leader first stores those that are missing.
//
// Package blocking checks whether an order can be carried out, and knows where it is in force.
//
// Health warns at 90 % of a limit on orders. An order that fits at none of its sites is refused. At most 20,000 ended
// orders are listed.
package orders
