// Package cascadetest simulates a link between sites in one process, for tests of the four cascade interfaces. A [Link]
// hands out net.Conn pairs and can be cut, cut after a number of bytes, or frozen. It replaces the real uplink, which
// the cascade packages may not import.
//
// It is for tests only. All methods are safe for concurrent use, also inside a synctest bubble.
package cascadetest
