// Package sitehealth merges the health of a site's nodes into one report, rate-limits its changes for the heartbeat,
// and formats the reports of other sites for display.
//
// A site that reports nothing, or cannot be reached, is unknown and never healthy. The package does no I/O.
package sitehealth
