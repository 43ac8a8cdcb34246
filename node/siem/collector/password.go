package collector

import (
	"os"
	"strings"

	"fengsui/capture/logs"
	"fengsui/node/infra/redact"
)

// hidePassword removes an input's password from its error, because servers and drivers may repeat it.
func hidePassword(in logs.Input, err error) error {
	for _, setting := range in.Settings() {
		if path, ok := setting.To.(*string); ok && setting.Name == "password_file" {
			password, _ := os.ReadFile(*path) // the input cannot have sent a password that is unreadable
			return redact.Error(err, strings.TrimSpace(string(password)))
		}
	}
	return redact.Error(err)
}
