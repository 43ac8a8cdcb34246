// Package rollout is the issuer's side of distributing a policy. It checks a draft at the target sites, and signs it
// with its terms and waves. It opens each wave once the previous one has passed a health gate. It can pause, roll back
// and withdraw a policy, and reports the policy's state at each site.
//
// The package has no state of its own. The plan is signed with the version, and the progress is a second, small policy
// that is distributed like any other. So a new leader continues where the last one stopped, and a site that was offline
// works out its wave from the policies that it receives. No work is done while no roll-out is in progress.
//
// Package reconciler applies policies on a node, and package edit compares and changes their texts.
package rollout
