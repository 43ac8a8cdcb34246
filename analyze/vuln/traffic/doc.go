// Package traffic passively finds vulnerabilities in the traffic of a site's servers: cleartext passwords, weak
// passwords, default accounts and outdated protocols.
//
// Only logins and settings that a server has accepted count, since an attacker's attempt with admin/admin proves
// nothing. No password or account name is stored.
//
// Concurrency: a Watch is safe for concurrent use. An event without a finding takes no lock.
package traffic
