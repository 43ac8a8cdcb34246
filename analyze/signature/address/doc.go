// Package address parses the address and port expressions of rule headers: groups, negation, variables, CIDR networks
// and ranges.
//
// An expression becomes a sorted list of disjoint ranges, so a lookup is one search and allocates nothing. In a group,
// the negated members are subtracted from the others, regardless of their order. As in Suricata, a group with only
// negated members starts from the set of everything.
//
// All values are immutable after parsing and safe for concurrent use.
package address
