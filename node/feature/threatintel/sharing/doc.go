// Package sharing sends threat indicators and the lessons learned from incidents up the tree of sites, and lets the
// sites above adopt them.
//
// A site keeps the items that it shares in an outbox. The site's leader signs each change with the site's key, and
// appends it to the ledger as a record of the class intel or knowledge. Sites on the way up forward these records
// without reading them, whichever release they run. Every site above verifies the signature itself, and keeps the
// newest version of each item per origin. Duplicate, late or reordered records are therefore harmless, and a withdrawal
// is just a newer version.
//
// An item that a site below has reported is a candidate, which a user or a rule may adopt. Adopted indicators join the
// site's intelligence store. They go down the tree in the site's catalogue, the policy that lists its indicators.
// Adopted lessons go down in a separate policy. An adoption ends when the reports of the item are withdrawn or expire,
// or their site is revoked at any tier.
// The adopting site never sends an adopted item upward as its own report.
//
// A child can issue certificates for any site code below its own, so it could invent sites that agree with it. A child
// and all sites below it therefore count as one source, called a branch. An indicator that only one branch has reported
// raises alerts, but triggers no automatic response.
//
// All state is in the document store. A Service is safe for concurrent use.
package sharing
