// Package flat reads and writes the formats that have one value a line: tables with or without a header, bare lists,
// notices, and the list that sensors take. They carry indicators only.
package flat
