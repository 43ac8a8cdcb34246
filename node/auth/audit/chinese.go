package audit

import (
	"slices"
	"strings"

	"fengsui/cascade/acts"
	"fengsui/cascade/register"
	"fengsui/internal/lazyregexp"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
	"fengsui/node/infra/i18n"
	"fengsui/node/storage/docstore"
)

// translatePhrase translates part of an audit entry into Chinese. Entries are stored in English and translated when
// they are read.
//
// context selects a gettext context in the catalogue (zh/audit.po). Each kind of entry has its own context. Otherwise
// text that a user typed in one kind of entry, such as a query or a reason, could be mistaken for the fixed wording of
// another kind.
func translatePhrase(context, text string) string {
	return i18n.Printer{Language: i18n.Chinese, Context: "audit " + context}.Phrase(text)
}

func catalogContextOf(kind uint16) string {
	switch {
	case kind == KindSearch:
		return "search"
	case kind == KindDisclosure:
		return "disclosure"
	case kind == docstore.KindChange:
		return "document"
	case kind == acts.KindAppend, kind == acts.KindAppendLasting:
		return "case"
	case kind == approval.KindStep:
		return "request"
	case slices.Contains(user.Kinds(), kind), kind == KindEvent:
		return "account"
	}
	return "action"
}

// repeatSuffix splits a text such as "searched x (3 times more): reason" into the action, the repeat count and the
// reason.
var repeatSuffix = lazyregexp.New(`(?s)^(.*) (\(\d+ times more\))(: .*)?$`)

// ChineseAction translates an entry's action into a short verb and the remaining detail. Text that is not in the
// catalogue stays unchanged.
func ChineseAction(kind uint16, text string) (action, detail string) {
	var repeatText string
	if m := repeatSuffix.FindStringSubmatch(text); m != nil && (kind == KindSearch || kind == KindEvent) {
		// Take the repeat count out of the text, and translate it separately.
		before, repeats, reason := m[1], m[2], m[3]
		text = before + reason
		repeatText = translatePhrase("action", repeats)
	}
	// Entries for API calls read "call: OPERATION", and entries for approval steps read "VERB: OPERATION".
	head, call, _ := strings.Cut(text, ": ")
	switch {
	case kind == KindEvent && head == "call":
		action = translatePhrase("call", call)
	case kind == approval.KindStep:
		action = translatePhrase(catalogContextOf(kind), head)
		detail = translatePhrase("call", call)
	case kind == register.KindTopology:
		// A change of the topology is shown under the name of the API operation that makes it, whose ID is "steer".
		action = translatePhrase("call", "steer")
		detail = i18n.Printer{Language: i18n.Chinese}.Message(text)
	default:
		action = translatePhrase(catalogContextOf(kind), text)
		// If the catalogue has a translation, a full-width colon in it separates the verb from the detail.
		if action != text {
			action, detail, _ = strings.Cut(action, "：")
		}
	}
	return action, detail + repeatText
}

// ChineseObject translates the kind of an entry's object, and keeps its name.
func ChineseObject(object string) string { return translatePhrase("object", object) }

// ChineseName translates the fixed words in an actor's display name, such as "NAME at NODE" for an operator and "NAME
// by token TOKEN" for a user. The first word of actor is the actor's kind, which selects the catalogue context.
func ChineseName(actor, name string) string {
	kind, _, _ := strings.Cut(actor, " ")
	return translatePhrase(kind, name)
}

// ChineseRefusal translates the reason for a refusal, which is a code or a message.
func ChineseRefusal(text string) string {
	return i18n.Printer{Language: i18n.Chinese, Context: "audit refusal"}.Message(text)
}
