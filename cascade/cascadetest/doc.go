// Package cascadetest simulates a link between sites in one process, for tests of the protocols between a site and its
// parent. A [Link] hands out net.Conn pairs and can be cut, cut after a number of bytes, or frozen. It replaces the
// real connection to the parent, whose package the packages under cascade may not import.
//
// It is for tests only. All methods are safe for concurrent use, also inside a synctest bubble.
package cascadetest
