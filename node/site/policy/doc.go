// Package policy applies a site's policies on this node: rule sets, Sigma rules and indicator lists in the detection
// engine, and block lists in the firewall. In this package a policy is called a document.
//
// # Guarantees
//
// A document is applied completely or not at all. One rule or indicator that cannot be applied causes the
// document to be refused, and the reason names the first such entry. The node then keeps the newest older version that
// it can apply. The active set depends only on the documents, so a node that restarts, or comes back after a year
// offline, arrives at the same set. Kinds are independent: a new indicator list does not recompile the rules.
//
// Block lists are the exception: a node blocks what it can, spares the site's own networks and links, and names each
// entry that it skips. See [Place].
//
// # Non-goals
//
// The package does not fetch, verify or store documents; cascade/issue does. It does not report results either: the
// caller reports the verdicts.
//
// # Concurrency
//
// Apply must be called by one goroutine at a time. Summary is safe for concurrent use.
//
// # Bodies
//
// All bodies are UTF-8 text of at most 64 MiB, plain or compressed with gzip. Their formats are:
//
//   - ruleset: Suricata rules.
//   - sigma: Sigma rules, files joined by analyze/sigma.Bundle.
//   - packs: mapping packs of capture/normalize, as YAML documents.
//   - indicators: see analyze/intel.
//   - blocklist: one address or prefix per line, followed by "at SITE" if it is for that site alone.
//     "#" starts a comment. In a list generated from analysts' decisions about alerts, the comment may end with the
//     block's expiry time; see [Until].
//   - masking: rules of node/infra/privacy, one per line.
//   - suppress: one [Suppression] per line, as name=value pairs.
//   - scenario: YAML of analyze/scenario, joined as Sigma rules are.
//   - model: JSON of analyze/dnswatch.
//   - catalog: one file that analyze/vuln/catalog reads.
//   - websites: YAML of node/feature/website.
//   - builtin: switches of analyze/builtin, one per line.
//   - overrides: local changes to rules; see analyze/override.
//   - settings: one setting per line; see node/feature/remotemgmt.
package policy
