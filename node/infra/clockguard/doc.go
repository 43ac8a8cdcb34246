// Package clockguard keeps a wrong system clock from deleting data.
//
// A [Guard] follows the time with a monotonic clock, and stores it across restarts. When the system clock deviates from
// that expected time, the guard reports a jump. Until the clock is corrected or an operator confirms it, data goes on
// ageing by the expected time, so nothing expires because of the jump.
//
// Code that deletes by age calls [Guard.Age], and code that ends something at a deadline calls [Guard.Now] or
// [Guard.HasPassed]. Timestamps still come from time.Now: after a long shutdown the system clock is right and the
// expected time is not, and the guard cannot tell that from a wrong clock.
//
// These three methods also work on a nil Guard, which trusts the system clock.
package clockguard
