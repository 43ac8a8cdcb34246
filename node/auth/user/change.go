package user

import (
	"fmt"
	"strings"
)

// NumberOf returns the account number in the object of an audit entry, such as "user 7", or 0 for other objects.
func NumberOf(object string) (n uint32) {
	if _, err := fmt.Sscanf(object, "user %d", &n); err != nil {
		return 0
	}
	return n
}

// ParseChange parses the audit text of a change to an account (a KindAccount command). It recovers the roles, the
// groups and the reason for disabling the account, which follows "stopped: ". The text lacks Change's other fields.
//
// The text is a comma-separated list such as "roles duty, analyst, groups none, stopped: left". "roles" and "groups"
// each begin a list that continues over the following items. "goes on" means that the account was enabled again,
// "another end" that its expiry changed, and "from" names its external source.
func ParseChange(text string) (c Change) {
	text, reason, stopped := strings.Cut(text, "stopped: ")
	if stopped {
		c.DisabledReason = new(strings.TrimSuffix(reason, ", another end"))
	}
	currentList := ""
	for item := range strings.SplitSeq(text, ", ") {
		// First decide whether the item begins or ends a list, and then add it to the list that is open, if any.
		first, rest, _ := strings.Cut(item, " ")
		namesSource := first == "from" && rest != ""
		switch {
		case item == "goes on":
			c.DisabledReason = new("")
			currentList = ""
		case item == "" || item == "another end" || namesSource:
			currentList = ""
		case first == "roles" && currentList == "":
			c.Roles = []Role{}
			currentList = first
			item = rest
		case first == "groups" && currentList != first:
			c.Groups = []string{}
			currentList = first
			item = rest
		}
		switch {
		case item == "none": // an empty list
		case currentList == "roles":
			c.Roles = append(c.Roles, Role(item))
		case currentList == "groups":
			c.Groups = append(c.Groups, item)
		}
	}
	return c
}
