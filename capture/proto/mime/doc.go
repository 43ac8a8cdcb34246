// Package mime is a streaming parser for mails: header fields (RFC 5322), MIME structure (RFC 2045, 2046), parameters
// (RFC 2183, 2231), encoded words (RFC 2047), and base64, quoted-printable and uuencoded content. It extracts
// attachments as files. The SMTP, POP3 and IMAP parsers write the lines of a mail to a Reader, which retains only the
// data in Mail.
//
// # Header values
//
// Rules see header values in Suricata's form: a folded line is joined without its line ending and its first byte of
// white space, and nothing is decoded. Events use Field.Text, which joins lines with a space and decodes encoded words.
//
// # Parts
//
// A delimiter line only needs to begin with the boundary (RFC 2046 5.1.1). If several nested boundaries match, the
// longest wins. A part is a file if it has a name, is declared as an attachment, or is base64-encoded and not text. The
// last line ending before a delimiter belongs to the delimiter; in a single-part mail it belongs to the mail. A
// message/rfc822 part is parsed as a nested mail, whatever its encoding, and is also a file if it has a name. Uuencoded
// files are found in any text that has no other encoding.
//
// Malformed input is parsed leniently. Invalid base64 bytes are skipped, an "=" that starts no escape is kept, header
// lines without a colon are ignored, and an unterminated header still counts as a header.
//
// # Limits
//
// 64 KiB and 500 fields per header, 8 KiB per field, 16 levels of nested parts and mails, 1000 parts or files, 200
// URLs of 2 KiB, 128 KiB of distinct Links, 96 KiB of text for package mailsign, and names of 255 bytes. Lines may
// have any length, because they are read in pieces. Data beyond a limit is dropped and noted.
//
// Concurrency: a Reader belongs to its parser.
package mime
