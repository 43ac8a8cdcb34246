// Package line splits the byte stream of a text protocol (SMTP, FTP, POP3, IMAP, IRC, SIP) into lines of bounded
// length.
//
// A line ends with LF or CRLF. A line that exceeds the limit is returned once, truncated, and its remainder is skipped
// without being buffered. Each byte is scanned only once, however the input is fragmented.
//
// The package is independent of any protocol. Concurrency: a Cutter belongs to its parser.
package line
