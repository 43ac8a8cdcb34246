// Package baseline evaluates a host's configuration against declarative checks: the shipped ones for GB/T 22239-2019
// §8.1.4 (等保 level 3), and a site's own.
//
// A check reads files and the inventory, and executes nothing. A site's own checks see only world-readable files under
// /etc and /proc/sys, so a compromised site cannot use checks to extract a host's secrets.
package baseline
