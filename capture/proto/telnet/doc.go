// Package telnet parses Telnet sessions (RFC 854, 855; options 1091 terminal type, 1073 window, 1572 environment). It
// strips the option negotiation and assembles the user's keystrokes into lines.
//
// Each line that the user enters is a transaction, with the prompt before it and the server's output up to the next
// line. The server's output before the first line is a transaction without a line. A line after a login prompt is the
// user name. A line after a password prompt is kept for rules and masked in the event. Backspace, ^U and ^C are
// applied, and escape sequences are dropped. Server output while a line is being typed is treated as echo and not kept.
//
// Parsing stops when encryption (RFC 2946) starts.
//
// Limits: lines of 1 KiB, with 4 KiB of output each, prompts of 256 bytes, subnegotiations of 1 KiB, and 16 environment
// variables. After a gap, parsing resumes as if in ordinary text.
package telnet
