package approval

import (
	"bytes"
	"encoding/json"
	"fmt"
)

const hiddenSecret = "***"

// WithoutSecrets returns the call as anybody but its requester may see it: without the credentials of a device or a
// service, and without the tokens and keys that were uploaded with a log input.
func (c Call) WithoutSecrets() (Call, error) {
	var body any
	decoder := json.NewDecoder(bytes.NewReader(c.Body))
	decoder.UseNumber()
	isJSON := decoder.Decode(&body) == nil
	if !isJSON || !hideSecrets(body) {
		return c, nil
	}
	shown, err := json.Marshal(body)
	if err != nil {
		return Call{}, fmt.Errorf("encode a call: %w", err)
	}
	// Bytes exceeds the body's length only if the body was truncated.
	c.Bytes += len(shown) - len(c.Body)
	c.Body = shown
	return c, nil
}

// hideSecrets replaces the secrets in a decoded JSON value, and reports whether there were any.
func hideSecrets(value any) (found bool) {
	object, _ := value.(map[string]any)
	for name, member := range object {
		text, _ := member.(string)
		files, _ := member.(map[string]any)
		switch {
		case text != "" && (name == "secret" || name == "password"):
			object[name] = hiddenSecret
			found = true
		case name == "files" && len(files) > 0:
			for key := range files {
				files[key] = hiddenSecret
			}
			found = true
		case hideSecrets(member):
			found = true
		}
	}
	return found
}
