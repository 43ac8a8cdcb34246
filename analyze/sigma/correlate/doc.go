// Package correlate implements Sigma's correlation rules. A hit is an event that matches one of the rules to be
// correlated. Hits are counted within a time window, separately for each group, which is a combination of values of the
// rule's group-by fields.
//
// All times are event times. The hits of a group may arrive in any order, up to a minute late. A hit that arrives even
// later is still counted at its own time if its window is open.
//
// A rule that requires a minimum count fires as soon as the count is reached. Its window slides, and only the hits of
// the same group advance it. Maximum counts, sums and averages are evaluated at the end of their window, which begins
// with the first hit. After a group has fired, it is suppressed until its window ends.
//
// Each rule keeps at most 65,536 groups and 2^20 hits. Beyond either limit, the least recently seen groups are evicted,
// and the evictions are counted.
//
// A value_count rule keeps each distinct value once, and never more values than the rule needs, so it is exact for any
// number of events. In a temporal_ordered rule, one event cannot satisfy two steps of the sequence.
//
// Concurrency: a Window is not safe for concurrent use.
package correlate
