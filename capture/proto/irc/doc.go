// Package irc parses IRC (RFC 1459, 2812, IRCv3 message tags). Each message from either side is a one-directional
// transaction. PING, PONG and most numeric replies, such as lists and the message of the day, create no transaction.
// Welcome, topic, nickname in use and errors do.
//
// CTCP requests and DCC offers (file, address, port, size) are extracted from PRIVMSG and NOTICE. The flow that DCC
// then opens is not followed. After STARTTLS is accepted, the flow continues as TLS.
//
// Secrets (PASS, OPER, AUTHENTICATE and messages to NickServ) remain in the transaction and are masked in the event.
//
// Limits: 8 KiB per line (longer lines are truncated), 15 parameters, and 256 bytes per nickname or channel. After a
// gap, parsing resumes at the next line.
package irc
