package user

import (
	"fmt"
	"strings"
)

// NumberOf returns the number of the account that an audit object names, or 0 for other objects.
func NumberOf(object string) (n uint32) {
	if _, err := fmt.Sscanf(object, "user %d", &n); err != nil {
		return 0
	}
	return n
}

// ParseChange parses the roles, groups and stop reason from the audit text of a KindAccount command. The text does not
// include the other fields.
func ParseChange(text string) (c Change) {
	text, reason, stopped := strings.Cut(text, "stopped: ")
	if stopped {
		c.Stopped = new(strings.TrimSuffix(reason, ", another end"))
	}
	list := ""
	for word := range strings.SplitSeq(text, ", ") {
		switch first, rest, _ := strings.Cut(word, " "); {
		case word == "goes on":
			c.Stopped = new("")
			list = ""
		case word == "" || word == "another end" || first == "from" && rest != "":
			list = ""
		case first == "roles" && list == "":
			c.Roles = []Role{}
			list = first
			word = rest
		case first == "groups" && list != first:
			c.Groups = []string{}
			list = first
			word = rest
		}
		switch {
		case word == "none":
		case list == "roles":
			c.Roles = append(c.Roles, Role(word))
		case list == "groups":
			c.Groups = append(c.Groups, word)
		}
	}
	return c
}
