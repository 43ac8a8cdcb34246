// Package response blocks attackers and isolates hosts through third-party devices: firewalls, switches and clouds.
//
// An [Order] is a device's entry: one action on one device for one address, for a limited time. The decision behind it is
// a standing order of package blocking/orders, or a line of a block list. A person, or the site's emergency plan for an
// alert or a step of an incident, may also name devices. Such a request waits as an entry for the approvers that the plan
// defines, and gives a standing order with the entry's ID before it reaches the device.
//
// Orders are stored in the ledger, the site's replicated state, and the site's leader reconciles the devices with them.
// A restart or a change of leader therefore loses nothing that must be undone.
//
// # Invariants
//
//   - The data needed to undo an action is in the ledger before the device is changed.
//   - An action counts as done only after a check over a new connection, not when the device replies "ok".
//   - An action that fails halfway, or cuts off our own connection, is rolled back. Undoing is retried until it
//     succeeds, and a failure raises an alert.
//   - A rule that was on the device before, or that another order needs, is not removed.
//
// Package driver talks to the devices. The node's own firewall is in node/siem/enforce.
//
// # Rules of the plan, and clouds
//
// The alert not-isolated is raised once an hour for each host, and for at most as many hosts as the rule's key "most"
// says. Rules see 10,000 groups of alerts; beyond that, an alert calls the duty staff.
//
// In a cloud, a host is isolated with a warning and an alert if the rules of the quarantine group cannot be read, if a
// basic group is closed for IPv4 only, or if a Huawei device has no vpc and its project has several.
//
// # Concurrency
//
// A Service is safe for concurrent use. Each device has its own goroutine while it has work.
package response
