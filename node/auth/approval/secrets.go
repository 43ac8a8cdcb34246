package approval

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"

	"fengsui/node/infra/privacy"
)

const hiddenSecret = "***"

// WithoutSecrets returns the call as anybody but its requester may see it: without the credentials of a device or a
// service, and without the tokens and keys that were uploaded with a log input.
func (c Call) WithoutSecrets() (Call, error) {
	var body any
	decoder := json.NewDecoder(bytes.NewReader(c.Body))
	decoder.UseNumber()
	isJSON := decoder.Decode(&body) == nil
	if !isJSON || !hideSecrets(body, c.Operation) {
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
func hideSecrets(value any, operation string) (found bool) {
	list, _ := value.([]any)
	for _, item := range list {
		found = hideSecrets(item, operation) || found
	}
	object, _ := value.(map[string]any)
	for name, member := range object {
		text, _ := member.(string)
		files, _ := member.(map[string]any)
		switch {
		case text != "":
			shown := hideInMember(operation, strings.ToLower(name), text)
			object[name] = shown
			found = found || shown != text
		case name == "files" && len(files) > 0:
			for key := range files {
				files[key] = hiddenSecret
			}
			found = true
		case hideSecrets(member, operation):
			found = true
		}
	}
	return found
}

// hideInMember returns the text of a member of an operation's body without its secrets.
func hideInMember(operation, name, text string) string {
	isChannel := operation == "save-channel"
	switch {
	// The request template of an SMS gateway may contain a key.
	case name == "secret", name == "password", name == "proxy_secret", isChannel && name == "body":
		return hiddenSecret
	case isChannel && (name == "address" || name == "proxy"):
		return hideAllButHost(text)
	case operation == "issue-policy" && (name == "body" || name == "content"):
		if policy, err := base64.StdEncoding.DecodeString(text); err == nil {
			return base64.StdEncoding.EncodeToString([]byte(privacy.HideChannelSecrets(string(policy))))
		}
	}
	return text
}

// hideAllButHost leaves only the destination of a URL, because services put keys into any other part.
func hideAllButHost(address string) string {
	if filepath.IsAbs(address) {
		return address
	}
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return hiddenSecret
	}
	if origin := u.Scheme + "://" + u.Host; origin != address {
		return origin + "/" + hiddenSecret
	}
	return address
}
