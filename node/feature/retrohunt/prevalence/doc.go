// Package prevalence has package past search a tree of sites for the facts of compromised hosts and for the indicators
// of notices. It assesses how usual each is, and sends a lead for each host of a rare one.
//
// The topmost site that is connected searches once for all. It sends the numbers down to the sites concerned, each with only
// its own hosts. A site that gets no result from above searches its own subtree.
//
// The last 30 days are searched first, and all older ones as the budget allows. Each result names the sites that are
// missing, and those are asked again when they can answer.
//
// The site that has searched then issues the rare facts as a list, for which every site keeps watch; see package watch.
// A site looks back over the time between the search and the list's arrival, and sends the leads about its hosts itself.
package prevalence
