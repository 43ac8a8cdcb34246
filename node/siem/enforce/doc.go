// Package enforce applies block lists to the kernel's firewall with nftables.
//
// It owns the table `inet fengsui` and, where the kernel can filter bridges, its copy `bridge fengsui`. It touches
// nothing else in the firewall. The table has two interval sets (v4 and v6).
// The input and forward chains drop packets from and to their members, and the output chain drops packets to them.
// The node's own mesh socket is accepted first, so that a list from a higher site cannot cut this site off from the
// site that would have to withdraw it.
//
// Applying a list replaces the sets' members in one kernel transaction, so a packet sees either the old list or the new
// one. Recreating the whole table would also be one transaction, but the kernel lets packets through while chains are
// unhooked and hooked again. The table is therefore recreated only if it is missing or has been altered. Afterwards the
// table is read back and compared, and a list counts as in force only if they match. For the members of a long list,
// the kernel's acknowledgement is enough.
//
// A temporary block is a set member with a timeout, so the kernel ends it even while no node runs. [Enforcer.Run]
// reads the kernel's notifications every second. If one names our table, or some were lost, Run compares the table,
// rewrites it if it differs, and records the [Gap]. Run also recomputes the timeouts when the clock has been set.
//
// Apply returns a [Refusal] if the process lacks CAP_NET_ADMIN, the mode is off, the kernel has no nf_tables, or the
// list would harm the node itself. Its text is shown to the list's issuer.
//
// With namespace "private", the table is in a new network namespace that this process creates (which needs
// CAP_SYS_ADMIN) and that disappears with it. Dry runs and the demo thus leave the machine's firewall alone. With
// namespace "host", the table deliberately outlives the process, so that a restart leaves no gap in protection. Remove
// deletes it. Two nodes on one machine would share that table, so only one of them may enforce there.
//
// [Enforcer.TurnOn] and [Enforcer.TurnOff] change the mode at run time. [Enforcer.SelfTest] tries the kernel with a
// short-lived table of its own.
//
// [Isolator] is for hosts with an agent, and uses a second table. Both tables are written and checked by
// chains_linux.go.
//
// The package does not decide what is blocked, and stores nothing on disk. Lists come from node/site/policy after every
// start. All methods are safe for concurrent use, and calls are serialized.
package enforce
