// Package demo runs an end-to-end scenario on one machine: a province of three nodes, a city of three, and two counties
// of one. The nodes are real processes of this binary, on loopback, in a temporary directory. The scenario covers real
// registration, real rules on real traffic, a cut link, a killed leader, and an indicator shared with a second city. It
// measures each result that it shows, and fails if a check does not hold.
//
// [Lab] is the reusable part: processes that can be started, stopped, killed, frozen and restarted, each with a client
// of its local socket, and relays whose links can be cut. [Run] runs the scenario, and then simulates an ordinary day
// (package day) for the console to show. The end-to-end tests use both.
//
// Nothing outside the temporary directory is changed. Block lists are enforced in a network namespace that the county's
// process creates for itself. The processes and the directory are removed on every exit, except that kill -9 of the
// demo itself leaves the directory; the processes die even then.
//
// A Lab's methods are safe for concurrent use, except while nodes are being added. Close waits for everything that the
// Lab started.
package demo
