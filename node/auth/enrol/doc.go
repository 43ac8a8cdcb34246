// Package enrol sets up a node's identity: its keys, its certificates and its data directory. It takes a node from an
// empty directory to membership of a site.
//
// There are three ways to do so. Each is one command that can be run again after any interruption, and resumes where it
// stopped:
//
//	Create  the top site: creates the root, the site's data key and the first node
//	Join    with a token of purpose site: a child site and its first node; waits for the parent's decision
//	Join    with a token of purpose node: an additional node of a site; receives the site's secrets
//
// Join on a directory that already holds a site enrols that site below the token's parent, and keeps its data
// (late.go).
//
// A running node holds the result as Credentials. Renew reissues the node's own certificate after two thirds of its
// validity period. It signs with the site's key, so a site that is cut off for a year can still renew.
//
// The package starts no cluster (member.json records whether the node must bootstrap or join one), decides on no
// enrolment request, and never prints a key or a token.
//
// All files have mode 0600 in a directory of mode 0700, and are written atomically:
//
//	node.key         the node's key as PKCS#8, encrypted if a passphrase is given
//	data.key         the site's data keys, oldest first, encrypted (SM2) to the node's key
//	site.key.sealed  the site's CA key and, after a change, the previous one, encrypted (SM4-GCM) under a data key
//	trust.pem        the root certificates, newest first; a replaced root is trusted for one more year
//	member.json      the site and node names, whether the node is the first, and where to find its peers and the parent; no secrets
//	recovery.pub     public half of the key that decrypts the site's backups; the private half is shown once and kept elsewhere
//	starts           the node's start count, which exposes an old copy of the disk
//	node.crt         the node's certificate chain without the root; written last, so it marks the directory as complete
//
// Credentials are safe for concurrent use. Create and Join hold the directory's lock.
package enrol
