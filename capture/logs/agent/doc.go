// Package agent receives logs from hosts on which this program runs as an agent. Agents connect through the node's
// single secure port. The package sees one stream for each agent, which begins with the agent's token.
//
// The stream carries these messages, in which length(n) is a length prefix of n bytes:
//
//	agent → node   length(2) token                    at the beginning
//	agent → node   length(4) events                   one JSON object per line, compressed with s2
//	node → agent   the byte 1                         after each batch of events, once it is on disk
package agent
