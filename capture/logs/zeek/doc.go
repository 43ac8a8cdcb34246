// Package zeek reads the logs of an external Zeek sensor, tab-separated or JSON. Notices are stored as third-party
// alerts, and connections and transactions as ordinary traffic events.
package zeek
