package telnet

import (
	"bytes"

	"fengsui/capture/login"
)

// loginResult derives the result of a login from the server's output after the password. It returns "" if the result
// is unknown. The last line has priority, because the greeting of a session may mention earlier logins that failed.
func (t *Transaction) loginResult() login.Result {
	output := bytes.TrimSpace(t.Output)
	if t.Kind != Password || len(output) == 0 {
		return ""
	}
	// The output ends like a shell prompt.
	if bytes.ContainsAny(output[len(output)-1:], "#$>%]") {
		return login.Success
	}
	lastLine := output[bytes.LastIndexAny(output, "\r\n")+1:]
	asksAgain := kindOf(lastLine) != Command // the line prompts for a user name or a password
	if asksAgain || hasFailureWord(lastLine) || hasFailureWord(output) && len(output) <= maxRefusalBytes {
		return login.ClassifyRefusal(output)
	}
	return ""
}

// maxRefusalBytes is the longest output in which a failure word before the last line counts as a refusal.
const maxRefusalBytes = 100

// loginFailureWords are words that servers print when a login fails. The array is read-only.
var loginFailureWords = [...]string{
	"incorrect", "failed", "failure", "denied", "invalid", "bad password", "bad secrets",
}

func hasFailureWord(text []byte) bool {
	text = bytes.ToLower(text)
	for _, word := range loginFailureWords {
		if bytes.Contains(text, []byte(word)) {
			return true
		}
	}
	return false
}
