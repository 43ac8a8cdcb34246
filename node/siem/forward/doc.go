// Package forward sends alerts and events to external systems, over syslog, as HTTP requests or to Kafka.
//
// A Target reads from one or more sources. Each source has a position on disk that advances only after delivery, so
// nothing is skipped while a target is down. Delivery is at least once: messages in flight when a connection breaks are
// sent again. Each event is filtered, its personal data is hidden or masked (also inside the raw line), and it is
// encoded in the configured format.
//
// Forwarding never blocks the event store. A target that is down for longer than the journal retains events misses the
// oldest, and they are counted.
//
// Run uses one goroutine and one connection per source. Stats may be called at any time.
package forward
