// Package scanpermit stores scan authorisations: who has allowed this site to probe which networks and hosts, for which
// purposes, when and at what rate.
//
// Code that sends probes must call [Service.Allows] first, and again while it runs, because an authorisation may end or
// be withdrawn at any time. Targets are denied by default, and an exclusion overrides every authorisation. The package
// resolves no names and sends nothing.
//
// # Concurrency
//
// A Service is safe for concurrent use.
package scanpermit
