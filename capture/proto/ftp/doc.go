// Package ftp parses the FTP control connection (RFC 959, 2228 AUTH, 2389, 2428 EPRT and EPSV, 4217) and the data
// connections that it announces.
//
// A command with its replies is a transaction; the greeting is a transaction without a command. Both sides are complete
// when the final reply has arrived (a code of 200 or more on a line that is not continued). PORT, EPRT and the replies
// to PASV and EPSV announce a data flow, which the pipeline passes to NewData. Its single transaction carries the file
// of RETR, STOR, STOU and APPE, or the beginning of a listing. In active mode the FTP server opens the data flow, so a
// download goes to the flow's server.
//
// After AUTH TLS is accepted, the flow continues as TLS, and its data connections cannot be followed.
//
// The password of PASS and the data of ACCT and ADAT are in the transaction, for rules, and masked in the event.
//
// Limits: lines of 4 KiB (longer ones are truncated and raise an anomaly), 64 reply lines and 64 KiB of them for each
// command, 512 commands waiting for their reply, 4 KiB of a listing. After a gap, parsing resumes at the next line.
package ftp
