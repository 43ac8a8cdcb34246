// Package i18n translates what the program says into Chinese.
//
// Source code is written in English, and a message is identified by its English format string, as with gettext. A command translates a format before it
// prints it. An error or an audit entry is already text when it is shown, and may come from another site or an earlier release: [Match] recovers its
// format and parameters from that text. What has no translation stays English.
package i18n
