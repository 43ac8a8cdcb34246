// Package rollout distributes a policy, such as a rule set or a block list, from the site that issues it. It checks a
// draft at the target sites, and then signs it together with its terms (such as its targets and validity period) and
// its waves. A wave is a group of sites that get a new version together. Each wave starts once the previous one has
// passed a health check. The package can also pause, roll back and withdraw a policy, and reports the policy's state at
// each site.
//
// The package has no state of its own. The plan of waves is signed with the version, and the progress through the waves
// is a second, small policy that is distributed like any other. So a newly elected leader node continues where the last
// one stopped, and a site that was offline works out its wave from the policies that it receives. No work is done while
// no roll-out is in progress.
//
// Package reconciler applies policies on a node, and package edit compares and changes their texts.
package rollout
