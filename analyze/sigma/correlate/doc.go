// Package correlate implements Sigma's correlation rules: it counts the hits of rules within a time window, for each
// group of equal values.
//
// Time is event time. Hits of a group may arrive up to a minute late, in any order. A later hit is counted at its own
// time if its window is still open. A count with a lower bound fires at once, in a sliding window that uses only the
// time of its own group. Counts with an upper bound, sums and averages are evaluated at the end of their window, which
// begins with the first hit. After a group has fired, it is suppressed until that window ends.
//
//	65 536 groups per rule      the least recently seen are evicted, and counted
//	1 Mi hits per rule          likewise
//
// value_count keeps each value once, and never more values than the rule needs, so it is exact for any number of
// events. In temporal_ordered, one event cannot be two steps.
//
// Concurrency: a Window is not safe for concurrent use.
package correlate
