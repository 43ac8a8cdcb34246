// Package correlate joins alerts of all detectors into attacks, by who is in them and how far he has got.
//
// Joining all that shares an address would make one attack of a day: everybody attacks the portal. So findings are taken in the order of time, each goes to one
// attack, and attacks are never merged:
//
//  1. What comes from an outside address, or goes back to it, belongs to the attack of that address.
//  2. What happens on a machine, or goes out from it, belongs to the attack that has got furthest there; among equals, the latest. A scan gets nowhere.
//  3. Anything else begins an attack. One that has been silent for [Gap] is over, and one with a single stage is not reported.
//
// Attacks of different addresses are related without being merged: a [Sketch] compares their payloads, and [ToolOf] and [FamilyOf] name what they used.
//
// [RolesOf] is the one place that tells the attacker of an alert from its victim.
//
// [Join] is a pure function: sites that hold the same alerts see the same attacks.
package correlate
