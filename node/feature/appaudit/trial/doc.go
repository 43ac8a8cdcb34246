// Package trial analyses the logs and captures of a business system (an application that is audited) without a running
// node. It proposes a description of that system, which is the policy by which the system is audited. It also shows
// which alerts a given description would have raised.
package trial
