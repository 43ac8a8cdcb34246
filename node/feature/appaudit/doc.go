// Package appaudit audits, on a node, how accounts use an organisation's business applications. Policies of the kind
// "business" describe these applications. A [Service] builds a detector from the policies, and saves the learnt
// baselines in an encrypted file. It records daily usage in two collections of the replicated observation store: by
// account for this site, and by role for the sites above.
//
// The descriptions of business systems are defined in analyze/business. Each node evaluates only the events that it
// sees. The daily statistics of all nodes are summed when they are read.
package appaudit
