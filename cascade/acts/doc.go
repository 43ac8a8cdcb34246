// Package acts replicates acts, the actions that people take on a case, such as an incident or a group of alerts. Sites
// form a tree, and an act goes to every site that has the case: the case's home site and all sites above it.
//
// Each site appends its own acts. A case is the union of its acts, in an order that every site computes identically.
// Sites can therefore work on a case while the link between them is down, and converge when it is restored, regardless
// of the order of arrival.
//
// Each case has a topic, which is its type. The package that owns a topic defines the meaning of its acts. It reads a
// case, validates the action and appends it. [Log.Append] fails if the case has changed in between (optimistic
// locking).
//
// # Between sites
//
// A site keeps one log of all acts, in the order in which it committed them. Child and parent each report their
// position in the other's log, and receive the acts after it. A position (a "place" in the API) is a sequence number
// with the digest of the log up to that number, so a log that was restored from a backup is read again from its start.
// An act's ID is its digest: a duplicate changes nothing, and two different acts cannot share an ID.
//
// A child is trusted only for acts that were made in its subtree on cases of its subtree. The exception is a site's own
// acts, which it recognizes by their mark (a keyed digest) when they are sent back after a restore. A parent may send
// every act that concerns the child. In both directions an act carries its origin's signature, which cascade/attest
// verifies; an act that fails verification is skipped.
//
// # Limits
//
// An act is deleted when it expires. A site adds at most 200 acts to a case. This site, its parent and each child have
// a quota of 64 MiB each. When a quota is exceeded, acts of the origin that uses most of it are evicted, so a flood
// from one origin does not evict the acts of another.
//
// # Lasting logs
//
// Acts that must never be lost are stored in a separate, lasting log ([LastingTable]), which neither expires nor evicts
// them. When it is full it refuses new acts, which stay with their sender. Each side of a session acknowledges how far
// it has committed, by sending its opening frame (hello) again with the new position. A site can therefore check that
// its neighbours have an act ([Log.Passed]) before it removes the act ([Log.Release]). A topic may keep its acts at
// their origin ([Local]), or send them to all sites below their home ([Down]).
package acts
