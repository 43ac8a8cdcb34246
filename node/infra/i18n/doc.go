// Package i18n translates the program's messages into Chinese.
//
// Source code is written in English, and a message is identified by its English format string, as with gettext. A
// command translates a format before it prints it. An error or an audit entry is already formatted when it is shown,
// and may come from another site or an earlier release, so [Match] recovers its format and parameters from the text.
// Messages without a translation stay in English.
package i18n
