package gbt

import (
	"cmp"
	"net"
	"net/mail"
	"slices"
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
)

// An observation's field "object" lists groups. A group has a relationship, "or" or "and", and a list of checks. A
// check has a constraint, such as "equal", and the fields of one record, such as a file or a process.

const (
	reasonInvalidValue = "not a valid value of a known type"
	maxPortsPerCheck   = 16 // each remote address is combined with each remote port
)

// writeGroups returns the content of the field "object" that matches any of the values.
func writeGroups(values ...threat.Observable) []threat.Object {
	checks := make([]threat.Object, len(values))
	for i, x := range values {
		checks[i] = writeCheck(x)
		checks[i]["constraint"] = "equal"
	}
	return []threat.Object{{"relationship": "or", "value": checks}}
}

func writeCheck(x threat.Observable) threat.Object {
	switch x.Kind {
	case "md5", "sha1", "sha256":
		return threat.Object{"object_type": "file", strings.ToUpper(x.Kind): x.Value}
	case threat.IP:
		return threat.Object{"object_type": "process", "remote_ip": []string{x.Value}}
	case threat.IPPort:
		host, port, _ := net.SplitHostPort(x.Value) // the value is in its normal form
		return threat.Object{"object_type": "process", "remote_ip": []string{host}, "remote_port": []string{port}}
	case threat.Domain, threat.DomainPort:
		return threat.Object{"object_type": "web_access", "historic_host": []string{x.Value}}
	case threat.URL:
		return threat.Object{"object_type": "web_access", "historic_domain": []string{x.Value}}
	case "email":
		return threat.Object{"object_type": "email", "from_ref": x.Value}
	}
	// The standard has no record for the other kinds, but allows own types.
	return threat.Object{"object_type": x.Kind, "value": x.Value}
}

// readObservation returns the values of which any one matches the observation n. It reports the others in losses.
func readObservation(n *node, c *threat.Collection, losses *document.Losses) (all []threat.Observable) {
	groups := n.All("object")
	// The relationship of a group with one check can only join it to the other groups.
	groupsAreJoined := len(groups) > 1 && slices.ContainsFunc(groups, func(group *node) bool {
		return len(group.All("value")) == 1 && group.Peek("relationship") != "" && !isDisjunction(group)
	})
	for _, group := range groups {
		checks := group.All("value")
		// A digest identifies a file, whatever else is said about that file.
		isOneFile := !slices.ContainsFunc(checks, func(check *node) bool {
			return !document.NameMatches(check.Peek("object_type"), "file|文件")
		})
		if groupsAreJoined || len(checks) > 1 && !isDisjunction(group) && !isOneFile {
			losses.Add("observation", "its checks must all hold, so none is a hit by itself", n.Peek(idPaths))
			continue
		}
		for _, check := range checks {
			all = append(all, readCheck(check, c, losses)...)
		}
	}
	return all
}

func isDisjunction(group *node) bool {
	return document.NameMatches(group.Peek("relationship"), "or|或|或者")
}

// readCheck returns the values in a check that can be indicators.
func readCheck(check *node, c *threat.Collection, losses *document.Losses) (all []threat.Observable) {
	constraint := cmp.Or(check.Peek("constraint"), "equal")
	if !document.NameMatches(constraint, "equal|equals|eq|等于|相等") && strings.Trim(constraint, "=") != "" {
		losses.Add("observation", "only checks for equality are read", constraint)
		return nil
	}
	objectType := check.Peek("object_type")
	ports := check.Texts("remote_port")
	// A system record describes the machine on which something was seen, which is the victim's.
	isSystem := check.Has("os|product") || document.NameMatches(objectType, "system|系统|系统信息") ||
		slices.ContainsFunc(check.Children(), func(field *node) bool { return field.Name == "host_name" })
	hasRemoteAddress := check.Peek("remote_ip") != ""
	for _, field := range check.Children() {
		isUsedElsewhere := document.NameMatches(field.Name, "constraint|object_type") ||
			hasRemoteAddress && document.NameMatches(field.Name, "remote_port")
		if isUsedElsewhere {
			continue
		}
		// Some producers nest the record under the name of its type.
		if !isSystem && document.NameMatches(field.Name, objectType) && field.First("*") != nil {
			for _, record := range field.All(".") {
				all = append(all, readCheck(record, c, losses)...)
			}
			continue
		}
		if field.First("*") != nil {
			losses.Add("field of an observation", document.NotRead, field.Name)
		}
		for _, text := range field.Texts(".") {
			values, isIndicatorField := parseField(field.Name, text, objectType, ports)
			switch {
			case isSystem || !isIndicatorField:
				losses.Add("field of an observation", "is no hit by itself", field.Name+" "+text)
			case values == nil:
				c.Skip(losses, "value of an indicator", reasonInvalidValue, field.Name+" "+text)
			default:
				all = append(all, values...)
			}
		}
	}
	return all
}

// parseField parses one text of a check's field. It returns no values if the text is invalid. isIndicatorField is false
// for the fields that say nothing about an attacker, such as local_ip, to_refs and parent_process_MD5.
func parseField(name, text, objectType string, ports []string) (values []threat.Observable, isIndicatorField bool) {
	kind := cmp.Or(name, "unnamed") // an empty kind would be inferred from the text
	switch {
	case document.NameMatches(name, "value"):
		kind = objectType
	case document.NameMatches(name, "record"):
		kind = threat.IP
	case document.NameMatches(name, "from_ref"):
		kind = "email"
		if sender, err := mail.ParseAddress(text); err == nil {
			text = sender.Address
		}
	case document.NameMatches(name, "historic_host|historic_domain"):
		// Producers put names, addresses and URLs into both.
		if x, ok := threat.ParseObservable("", text); ok && x.Host() != "" {
			values = append(values, x)
		}
		return values, true
	case document.NameMatches(name, "remote_ip"):
		return parseEndpoints(text, ports), true
	}
	if x, ok := threat.ParseObservable(kind, text); ok {
		return []threat.Observable{x}, true
	}
	return nil, threat.IsKind(kind)
}

// parseEndpoints combines a remote address with each of the ports. It returns nil if any of them is invalid.
func parseEndpoints(text string, ports []string) (all []threat.Observable) {
	address, ok := threat.ParseObservable("", text)
	if !ok || address.Host() == "" || len(ports) > maxPortsPerCheck {
		return nil
	}
	if address.Kind != threat.IP || ports == nil {
		return []threat.Observable{address}
	}
	for _, port := range ports {
		endpoint, ok := threat.ParseObservable(threat.IPPort, address.Value+"|"+port)
		if !ok {
			return nil
		}
		all = append(all, endpoint)
	}
	return all
}
