// Package blocking blocks attackers and isolates hosts, and knows where each order is in force.
//
// A [Service] holds the site's choice of how it blocks, and sends the block lists there: to the firewall of each node's
// own machine, to a response device, or nowhere. It also passes isolations to agents and devices, collects the state at
// each of these places, and reports it to the sites above.
//
// People give, extend and lift orders here, and package orders stores them. Each node blocks the active orders together
// with the lists. An [Account] compares what is wanted with what the sites report.
//
// The choice is a document in the site's ledger, so it holds for every node, is audited, and is part of the backup. A
// choice is tested before it is stored. Every node follows it without a restart, and applies its block lists again.
//
// A node whose configuration file sets enforce.mode uses its own firewall, or leaves it alone, as that file says.
//
// [Protection] says what a block must spare. On each node, site/policy selects from orders and lists what may be
// blocked and fits. For an isolation, feature/response also orders each device that covers the host, the agent first.
//
// A Service is safe for concurrent use.
//
// # Confirmation
//
// A place reports each target with the end that it holds, and a node the last lift that it has carried out. The account
// never takes either from the order.
//
// # Protected addresses and isolations
//
// A list that hits a site's range gets a line "# fengsui:spare NETWORK", so that the other sites spare it too.
//
// A report of an isolation that is two minutes old confirms nothing, nor does an agent that a switch has cut off for
// 15 minutes.
//
// On a device, a list that does not fit whole leaves room for 100 orders.
package blocking
