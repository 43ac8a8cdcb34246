// Package password marks the event of a login whose password crossed the wire in clear and is easy to guess. The password itself never enters an event, so only
// the parser that saw it can tell.
package password

import (
	"slices"
	"strings"

	"fengsui/capture/event"
)

// Tag stands among the tags of such an event.
const Tag = "weak-password"

const lengthMin = 8

// commonStems are what people, and makers of devices, put digits behind.
var commonStems = []string{
	"admin", "administrator", "changeme", "cisco", "default", "guest", "huawei", "iloveyou", "letmein", "oracle", "p@ssw0rd", "p@ssword", "passw0rd", "passwd",
	"password", "root", "system", "test", "user", "welcome", "woaini",
}

// keyboardWalks go along the alphabet or the keyboard.
const keyboardWalks = "abcdefghijklmnopqrstuvwxyz qwertyuiop asdfghjkl zxcvbnm qaz2wsx3edc4rfv qaz@wsx#edc q2w3e4r5t6y qazwsxedc qweasdzxc"

// Mark adds the tag if the password is weak. A guest's is none.
func Mark(e *event.Event, user, password []byte) {
	if name := strings.ToLower(string(user)); name != "anonymous" && name != "ftp" && Weak(name, string(password)) {
		e.Strs(event.Tags, []string{Tag})
	}
}

// Weak tells whether a password is easy to guess.
func Weak(user, password string) bool {
	user, password = strings.ToLower(user), strings.ToLower(password)
	stem := strings.Trim(password, "0123456789!@#$%*._-")
	user, _, _ = strings.Cut(user, "@")
	return len(password) < lengthMin || password == user || stem == user || slices.Contains(commonStems, stem) || strings.Contains(keyboardWalks, stem) ||
		strings.Trim(stem, stem[:1]) == ""
}
