// Package business detects abuse by people and programs in business systems and their databases.
// docs/en/business-systems.md describes its YAML and its checks.
//
// A [System] describes one application: its logs and servers, the roles of its accounts, and the meaning of its pages
// and tables. It turns an event into an [Act], such as a view, a change or an export. The [Detector] compares each act
// with the description, with other actors of the same role, and with the actor's own history (package baseline). It
// also counts the use of resources by account for each [Day].
//
// All times are event times, in Beijing time, so replaying an old log gives the same result as live processing.
// Counters are kept in a [Memory], which is bounded and survives a change of descriptions.
//
// Concurrency: a System is immutable once read. A Detector and a Memory may be shared; there is a lock for each system.
// The package does no I/O.
package business
