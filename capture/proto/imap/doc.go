// Package imap parses IMAP4 (RFC 9051, 3501): commands and their responses, literals (RFC 7888), login names and
// STARTTLS. Mails that APPEND sends or FETCH returns are parsed by package mime, which extracts their attachments as
// files.
//
// A transaction is a tagged command with all responses up to its tagged response. An unsolicited response is a
// transaction without a command, and is complete immediately. Untagged responses are assigned to the oldest pending
// command. A literal is parsed as a mail if it belongs to APPEND, or follows BODY[], BODY[HEADER…], RFC822 or
// RFC822.HEADER in a FETCH response. Single parts (BODY[2]) are skipped, because their encoding is declared elsewhere.
//
// Secrets: the LOGIN password and the AUTHENTICATE exchange remain in the transaction, for rules, and are masked in the
// event.
//
// Limits: 8 KiB per line without literals (longer lines are truncated), 128 pending commands, and 16 KiB of a mail's
// body. Each command keeps 64 request lines and 256 response lines of 1 KiB, 32 mails and 100 files. After a gap,
// parsing resumes at the next line. A gap inside a literal becomes a gap in that literal.
package imap
