// Package topology says who stands below whom.
//
// Mostly the codes do: 440106 lies below 440100. A [Document] lists the exceptions, as the topmost site has ordered them: sites that were moved, and those that
// have a backup parent. Three questions are put to it, each wider than the one before:
//
//	Contains(a, b)   a commands b: its policies apply there, its people ask and act there
//	Carries(a, b)    what is b's may pass through a: also a backup parent, and both parents while a move lasts
//	Carried(a, b)    that is so, or once was: what a did then still counts
//
// A [Lineage] is the chart that a node goes by now. Of either, nil answers by the codes alone.
//
// The package does no I/O and keeps no time. Charts are signed, stored and passed on by cascade/register, and drawn by node/site/reparent.
package topology
