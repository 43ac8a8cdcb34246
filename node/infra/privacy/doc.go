// Package privacy finds personal data and secrets in events. It encrypts them before they are stored, and masks them
// before they leave the site.
//
// Each sensitive value has a Kind. Some kinds are whole fields, marked in the event dictionary: passwords, names, and
// excerpts of transferred content. Others are found in any text by pattern: phone numbers, identity card numbers, bank
// card numbers, mail addresses, and passwords in URLs, connection strings, command lines and configurations. The value
// of a sensitive field is also replaced in every other text of the event, because the raw log line would otherwise
// reveal it.
//
// Rules specify the action for each kind at each destination outside the site. The destinations are answers (to queries
// from sites above), sharing (with other systems) and exports. A rule is one line with a kind or field, an action and,
// optionally, destinations:
//
//	phone       mask
//	user.name   mask   answers
//	account     keep   sharing exports
//
// To seal a value means to encrypt it deterministically, so that equal values have equal ciphertexts. Sealed values can
// be searched without decryption, and a user who may not see them can still follow one through the logs.
//
// The package does not decide who may see which data, and writes no audit records; its callers do.
//
// Rules, Transforms and Seals are safe for concurrent use. A Masker is not.
package privacy
