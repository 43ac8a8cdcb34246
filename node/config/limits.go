package config

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/infra/limits"
)

// limitValue is a configurable resource limit: its definition in package limits, and a pointer to its value in a
// Config.
type limitValue struct {
	limit limits.Limit
	value *int64
}

// limitKeys returns one setting for each configurable limit. The value 0 selects the default, which depends on the
// machine's size unless the limit is marked FixedDefault.
func limitKeys() (list []key[Config]) {
	for id, l := range limits.Settable() {
		doc := l.Description.EN + "; 0 = by the machine"
		if l.FixedDefault {
			doc = l.Description.EN + "; 0 = " + limitValue{limit: l}.format(l.Value)
		}
		list = append(list, key[Config]{
			path:  l.Key,
			doc:   doc,
			field: func(c *Config) any { return limitValue{l, &c.Limits.Settable[id]} },
		})
	}
	return list
}

// keys returns all settings of a Config, except for the lists that have their own readers, such as zones and inputs.
func keys() []key[Config] { return slices.Concat(namedKeys(), limitKeys()) }

func (v limitValue) format(n int64) string {
	if v.limit.Bytes {
		return uservalue.FormatSize(n)
	}
	return strconv.FormatInt(n, 10)
}

func (v limitValue) String() string { return v.format(*v.value) }

// set parses and stores the limit. It returns a description of the problem, or "" if text is valid.
func (v limitValue) set(text string) (problem string) {
	n, err := uservalue.ParseSize(text)
	switch {
	case v.limit.Bytes && err != nil:
		return "is not a size; write such as 256MiB or 1GiB"
	case !v.limit.Bytes && (err != nil || strings.ContainsFunc(text, unicode.IsLetter)):
		return "is not a whole number"
	case n != 0 && (n < v.limit.Min || n > v.limit.Max):
		return fmt.Sprintf("is outside %s to %s", v.format(v.limit.Min), v.format(v.limit.Max))
	}
	*v.value = n
	return ""
}
