// Package website monitors websites from several sites of the tree.
//
// Policies of kind "websites" list the websites and their probe sites, and are distributed like any other policy. The
// console edits the one named DefaultPolicyName. At each probe site, the leader runs the periodic checks (package checks),
// compares the results with baselines, and raises alerts. Each probe site's Sighting and Evidence are replicated upward
// through the observation store, so that the sites above can compare the probe sites. A site that is cut off continues
// to monitor and alert.
//
// # Concurrency
//
// Run schedules jobs. A website has at most one job at a time, which owns the website's state while it runs. Everything
// else is safe for concurrent use.
package website
