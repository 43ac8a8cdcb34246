// Package baseline learns the usual behaviour of one person or host while a node runs: which values occur ([Habit]) and
// how much per hour ([Volume]).
//
// An attacker who knows about the baseline can try to poison it. So after the learning period, nothing is learnt
// silently: a new value is reported on several days before it counts as usual, and an amount that creeps upward is
// reported as drift and never becomes the baseline.
//
// All times are event times. Only days with activity count, and days begin at midnight in Beijing. The zero values are
// ready to use, and can be stored as JSON.
//
// Concurrency: the types are not safe for concurrent use.
package baseline
