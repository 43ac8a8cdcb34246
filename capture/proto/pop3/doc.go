// Package pop3 parses POP3 (RFC 1939, 2449 CAPA, 2595 STLS, 5034 AUTH): commands and their responses. Package mime
// parses the mails that RETR and TOP return, and their attachments become files in the direction of the client.
//
// A transaction is a command with its response, including the challenges that follow AUTH. The greeting is a
// transaction without a command. After STLS is accepted, the flow continues as TLS.
//
// The user name comes from USER, APOP, or AUTH with PLAIN, LOGIN or CRAM-MD5. Passwords and responses to challenges
// stay in the transaction and are masked in the event.
//
// Limits: lines outside mails have at most 4 KiB (longer ones are truncated and raise an anomaly), and commands 16
// arguments. Of a response that is not a mail, 256 lines and 16 KiB are kept. 128 commands can await a response. After
// a gap, parsing resumes at the next line; a gap within a mail is passed on to the mail.
package pop3
