// Package past searches the stored events of a tree of sites for values. Notices, leads and hunts for indicators all use it.
//
// A search names all its values in each query, and walks what the sites keep from the newest month back. Its result has
// the hosts that have met each value, and says for each site what could not be searched.
//
// The queries are ordinary statistics, which a site of release 0.7.0 answers too. They cannot be deferred, so the caller
// asks the missing sites again.
package past
