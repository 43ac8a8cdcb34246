// Package smtp parses mail submission and relay (RFC 5321, 1869, 1870, 2920 pipelining, 3030 BDAT, 3207 STARTTLS, 4954
// AUTH, 2033 LMTP): commands with their replies and, through package mime, the mails that they carry.
//
// A transaction is one mail. It begins with the first command after the previous transaction, and ends when the mail
// has been sent and answered, at RSET, at STARTTLS or with the flow. The client's HELO name applies to all
// transactions, as in Suricata. QUIT and RSET after a mail belong to that mail.
//
// After DATA, the client's bytes are a mail unless the server refuses first; this also holds when the server's side is
// not seen. After the server has accepted STARTTLS, protocol detection restarts with the client's next bytes, and
// raises an anomaly if they are not TLS.
//
// Credentials: the user name of AUTH PLAIN, LOGIN, CRAM-MD5 and XOAUTH2 goes into the event. Secrets are not kept.
//
// Limits: command and reply lines of 4 KiB (longer ones are truncated and raise an anomaly; the standard allows 510
// bytes), 100 recipients of 1 KiB, and 512 commands that await a reply. Mail limits are those of package mime. After a
// gap, parsing resumes at the next line; a gap within a mail becomes a gap in that mail.
package smtp
