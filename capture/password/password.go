// Package password tags the event of a login whose password was sent in cleartext and is easy to guess. The password
// itself never enters an event, so the parser that saw it must do the check.
package password

import (
	"slices"
	"strings"

	"fengsui/capture/event"
)

// Tag is the event tag of a login with a weak password.
const Tag = "weak-password"

const lengthMin = 8

// commonStems are words to which people and device vendors commonly append digits.
var commonStems = []string{
	"admin", "administrator", "changeme", "cisco", "default", "guest", "huawei",
	"iloveyou", "letmein", "oracle", "p@ssw0rd", "p@ssword", "passw0rd", "passwd",
	"password", "root", "system", "test", "user", "welcome", "woaini",
}

// keyboardWalks holds runs of adjacent characters in the alphabet or on the keyboard.
const keyboardWalks = "abcdefghijklmnopqrstuvwxyz qwertyuiop asdfghjkl zxcvbnm qaz2wsx3edc4rfv qaz@wsx#edc q2w3e4r5t6y qazwsxedc qweasdzxc"

// Mark adds Tag to e if the password is weak. The public logins "anonymous" and "ftp" are exempt.
func Mark(e *event.Event, user, password []byte) {
	if name := strings.ToLower(string(user)); name != "anonymous" && name != "ftp" && Weak(name, string(password)) {
		e.Strs(event.Tags, []string{Tag})
	}
}

// Weak reports whether a password is easy to guess. That is so if it is short or equals the user name, or if its stem
// (the password without digits and punctuation at either end) is the user name, a common word, a keyboard walk, or one
// repeated character.
func Weak(user, password string) bool {
	user = strings.ToLower(user)
	password = strings.ToLower(password)
	stem := strings.Trim(password, "0123456789!@#$%*._-")
	user, _, _ = strings.Cut(user, "@")
	if len(password) < lengthMin || password == user || stem == user || stem == "" {
		return true
	}
	if slices.Contains(commonStems, stem) || strings.Contains(keyboardWalks, stem) {
		return true
	}
	repeatsOneCharacter := strings.Trim(stem, stem[:1]) == ""
	return repeatsOneCharacter
}
