package privacy

import "fengsui/internal/lazyregexp"

// ChannelSecretWord begins the line of a policy of settings that holds the credentials of a notification channel.
const ChannelSecretWord = "channel-secret"

var channelSecretPattern = lazyregexp.New(ChannelSecretWord + `[\s\p{Zs}]*\{.*`)

// HideChannelSecrets returns the text of a policy without the credentials of its channels, also those in comments.
func HideChannelSecrets(text string) string {
	return channelSecretPattern.ReplaceAllLiteralString(text, ChannelSecretWord+" ***")
}
