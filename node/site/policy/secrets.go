package policy

import "fengsui/node/infra/privacy"

// HideSecrets returns the text of a policy, or one of its lines, as people and third-party platforms may see it.
func HideSecrets(kind, text string) string {
	if kind != KindSettings {
		return text
	}
	return privacy.HideChannelSecrets(text)
}
