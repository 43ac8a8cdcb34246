// Package trial analyses logs and captures without a node. It proposes a description of a business system, and shows
// which alerts a description would have raised.
package trial
