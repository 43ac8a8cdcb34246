package driver

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"fengsui/internal/lazyregexp"
)

// Values holds the substitutions for the placeholders ${name} in a profile. A profile describes how to control one kind
// of device, such as a firewall. It lists the steps (commands or requests) that each action sends.
type Values map[string][]string

var (
	// placeholder matches ${name}, ${name|format} and ${name|format argument}.
	placeholder   = lazyregexp.New(`\$\{(\w+)(?:\|(\w+) ?([\w.]*))?\}`)
	ipv6Candidate = lazyregexp.New(`\b[[:xdigit:]]+:[[:xdigit:]:]+[[:xdigit:]]\b`)
	safeWord      = lazyregexp.New(`^[\w.:/+=@-]+$`)
)

// withJob returns a copy of v that also has the values of a job, which is one action applied to one address.
//
// The value "seconds" is the time until the job ends, rounded up. If lease is positive, it is an upper bound for that
// value; the action is then repeated before the lease ends.
func (v Values) withJob(j Job, lease time.Duration) Values {
	remaining := max(time.Until(j.Until), 0) + time.Second
	family, ipKeyword := "6", "ipv6"
	if lease > 0 {
		remaining = min(remaining, lease)
	}
	if j.Target.Is4() {
		family, ipKeyword = "4", "ip"
	}
	all := maps.Clone(v)
	maps.Copy(all, j.SavedValues) // the values that Session.Find read from the device before the action
	maps.Copy(all, Values{
		"address":    {j.Target.WithZone("").String()},
		"family":     {family},
		"ip_keyword": {ipKeyword},
		"bits":       {strconv.Itoa(j.Target.BitLen())},
		"seconds":    {strconv.Itoa(int(remaining.Seconds()))},
	})
	return all
}

// scalar returns a value that is not a list: a setting, or a value that a step has extracted from a response.
func (v Values) scalar(name string) string { return strings.Join(v[name], "") }

// fill replaces each placeholder in text with its formatted value, passed through escape.
func (v Values) fill(text string, escape func(string) string) (_ string, err error) {
	text = placeholder.ReplaceAllStringFunc(text, func(found string) string {
		m := placeholder.FindStringSubmatch(found)
		value, formatErr := format(v[m[1]], m[2], m[3])
		if formatErr != nil {
			err = fmt.Errorf("%s: %w", found, formatErr)
		}
		return escape(value)
	})
	return text, err
}

// format renders a placeholder's values. "list" gives a JSON array, and "numbered" the query parameters argument.1,
// argument.2 and so on. The other formats need a single value: "json" quotes it, "query" escapes it for a URL, and ""
// leaves it as it is.
func format(list []string, formatName, argument string) (string, error) {
	switch {
	case len(list) == 0:
		return "", errors.New("this name is not defined")
	case formatName == "list":
		text, err := json.Marshal(list)
		return string(text), err
	case formatName == "numbered":
		query := url.Values{}
		for i, value := range list {
			query.Set(argument+"."+strconv.Itoa(i+1), value)
		}
		return query.Encode(), nil
	case len(list) > 1:
		return "", fmt.Errorf("the device returned %d items, want one", len(list))
	case formatName == "json":
		text, err := json.Marshal(list[0])
		return string(text), err
	case formatName == "query":
		return url.QueryEscape(list[0]), nil
	case formatName == "":
		return list[0], nil
	}
	return "", errors.New("the formats are json, query, list and numbered NAME")
}

// fillStep returns a step with the placeholders in its command, body and headers replaced. The step's service, which
// names a Tencent Cloud service, is copied unchanged.
func (v Values) fillStep(s Step) (_ Step, err error) {
	fill := func(text string) string {
		text, formatErr := v.fill(text, func(value string) string { return value })
		err = errors.Join(err, formatErr)
		return strings.TrimSpace(text)
	}
	filled := Step{Send: fill(s.Send), Body: fill(s.Body), Headers: map[string]string{}, service: s.service}
	for name, value := range s.Headers {
		filled.Headers[name] = fill(value)
	}
	return filled, err
}

// pattern compiles a regular expression in which values match literally and as whole words, so 10.0.0.1 is not found in
// 10.0.0.12.
func (v Values) pattern(text string) (*regexp.Regexp, error) {
	text, err := v.fill(text, func(value string) string {
		// An IPv6 address such as 2001:db8:: ends in a colon. There, \b would require a word character to follow,
		// whereas \B forbids one.
		if strings.HasSuffix(value, ":") {
			return `\b` + regexp.QuoteMeta(value) + `\B`
		}
		return `\b` + regexp.QuoteMeta(value) + `\b`
	})
	if err != nil {
		return nil, err
	}
	return regexp.Compile("(?m)" + text)
}

// maskLongerIPv6 hides the IPv6 addresses in a response that contain the job's address as a substring. It replaces each
// with a filler word. A pattern for the job's address would otherwise match inside them, because each colon is a word
// boundary.
func (v Values) maskLongerIPv6(response string) string {
	address := v.scalar("address")
	if !strings.Contains(address, ":") {
		return response
	}
	return ipv6Candidate.ReplaceAllStringFunc(response, func(word string) string {
		if _, err := netip.ParseAddr(word); err == nil && word != address && strings.Contains(word, address) {
			return "another"
		}
		return word
	})
}

// extract returns the values that selector picks from a response. A selector that begins with "$." is a dotted path
// into a JSON response. Any other selector is a pattern with one group, and yields the text of that group for every
// match.
func (v Values) extract(selector, response string) (found []string, err error) {
	if path, ok := strings.CutPrefix(selector, "$."); ok {
		var root any
		decoder := json.NewDecoder(strings.NewReader(response))
		decoder.UseNumber()
		if err := decoder.Decode(&root); err != nil {
			return nil, fmt.Errorf("the response is not JSON: %w", err)
		}
		return descend(root, strings.Split(path, ".")), nil
	}
	pattern, err := v.pattern(selector)
	if err != nil {
		return nil, err
	}
	if pattern.NumSubexp() != 1 {
		return nil, fmt.Errorf("%q is neither a path that begins with $. nor a pattern with one group", selector)
	}
	for _, m := range pattern.FindAllStringSubmatch(v.maskLongerIPv6(response), -1) {
		found = append(found, m[1])
	}
	return found, nil
}

// descend returns the values at path, visiting every element of the arrays along it.
func descend(node any, path []string) (found []string) {
	switch node := node.(type) {
	case nil:
		// A missing key or a JSON null yields no value.
	case []any:
		for _, element := range node {
			found = append(found, descend(element, path)...)
		}
	case map[string]any:
		if len(path) > 0 {
			found = descend(node[path[0]], path[1:])
		}
	default:
		if len(path) == 0 {
			found = []string{fmt.Sprint(node)}
		}
	}
	return found
}
