package config

import (
	"fmt"
	"math"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"

	"fengsui/analyze/document/uservalue"
)

// kindOf describes a YAML node's type for an error message.
func kindOf(n ast.Node) string {
	if n == nil {
		return "nothing"
	}
	switch n.Type() {
	case ast.NullType:
		return "nothing"
	case ast.BoolType:
		return "true or false"
	case ast.IntegerType, ast.FloatType, ast.InfinityType, ast.NanType:
		return "a number"
	case ast.StringType, ast.LiteralType:
		return "text"
	case ast.MappingType, ast.MappingValueType:
		return "keys with values"
	case ast.SequenceType:
		return "a list"
	case ast.AliasType, ast.AnchorType, ast.TagType, ast.MergeKeyType:
		return "a YAML reference or tag, which this file does not use"
	}
	return "something else"
}

// scalar returns the text of a string or number node. Numbers keep their digits as written, because a site code is
// text.
func scalar(n ast.Node) (string, bool) {
	switch v := n.(type) {
	case *ast.StringNode:
		return v.Value, true
	case *ast.LiteralNode:
		return v.Value.Value, true
	case *ast.IntegerNode:
		return v.Token.Value, true
	case *ast.FloatNode:
		return v.Token.Value, true
	}
	return "", false
}

// setField stores a YAML node's value in a setting, or adds a problem to r. k describes the setting, and k.field(into)
// returns a pointer to its field in into. The type of that pointer determines the format of the value. path names the
// setting in error messages.
func setField[T any](r *reader, k key[T], path string, into *T, n ast.Node) {
	addTypeError := func(want string) { r.addProblem(n, path, "is "+kindOf(n)+", want "+want, "") }
	if n == nil || n.Type() == ast.NullType {
		r.addProblem(n, path, "has no value", "give one or remove the key")
		return
	}
	switch p := k.field(into).(type) {
	case *bool:
		b, ok := n.(*ast.BoolNode)
		if !ok {
			addTypeError("true or false")
			return
		}
		*p = b.Value
	case *[]string:
		r.readList(n, path, k.kind, k.check, p)
	case *map[string]string:
		r.readVariables(n, path, k.check, p)
	default:
		text, ok := scalar(n)
		// A list of the rule language is a string, but may also be given as a YAML list.
		acceptsList := k.kind == uservalue.RuleNetworks
		if list, isList := n.(*ast.SequenceNode); isList && acceptsList {
			text, ok = ruleList(list) // YAML parses [a,b] as a list, but the rule language treats it as one value
		}
		// An autoBool is parsed from text, but YAML has already parsed true and false as booleans.
		if _, auto := p.(autoBool); auto && n.Type() == ast.BoolType {
			text = n.GetToken().Value
			ok = true
		}
		if !ok {
			addTypeError(describeType(p))
			return
		}
		if problem := setText(k, into, r.dir, text); problem != "" {
			r.addProblem(n, path, quote(text)+" "+problem, "")
		}
	}
	// Record that the setting was given explicitly, rather than left at its default.
	r.config.explicitKeys = append(r.config.explicitKeys, path)
}

// describeType describes the value that is expected for the field that p points to. An *int64 is a size in bytes. A
// limitValue is a resource limit, which is either a size or a count.
func describeType(p any) string {
	switch p := p.(type) {
	case limitValue:
		if p.limit.Bytes {
			return describeType(p.value)
		}
		return "a number"
	case autoBool:
		return "true, false or auto"
	case *int, *float64:
		return "a number"
	case *int64:
		return "a size such as 256MiB"
	case *time.Duration:
		return "a time such as 30s"
	}
	return "text (put it in quotes)"
}

// setText parses and validates text and stores it in the key's field. It returns "" or a description of the problem. If
// the setting names a file (k.isFilePath), a relative name is resolved against dir.
func setText[T any](k key[T], into *T, dir, text string) string {
	text = normalizeText(k.kind, text)
	allowed, bounded := rangeOf(k.path)
	isOutOfRange := func(v float64) bool { return bounded && !(v >= allowed.min && v <= allowed.max) }
	switch p := k.field(into).(type) {
	case *string:
		if k.check != nil {
			if problem := k.check(text); problem != "" {
				return problem
			}
		}
		if k.isFilePath && !filepath.IsAbs(text) {
			text = filepath.Join(dir, text)
		}
		*p = text
	case autoBool:
		return p.set(text)
	case limitValue:
		return p.set(text)
	case *bool:
		b, err := strconv.ParseBool(text)
		if err != nil {
			return "is not true or false"
		}
		*p = b
	case *int:
		n, err := strconv.Atoi(strings.ReplaceAll(text, "_", ""))
		if err != nil {
			return "is not a whole number"
		}
		if isOutOfRange(float64(n)) {
			return fmt.Sprintf("is outside %.0f to %.0f", allowed.min, allowed.max)
		}
		*p = n
	case *int64:
		n, err := uservalue.ParseSize(text)
		if err != nil {
			return "is not a size; write such as 256MiB or 1GiB"
		}
		if isOutOfRange(float64(n)) {
			return fmt.Sprintf("is outside %s to %s", uservalue.FormatSize(int64(allowed.min)), uservalue.FormatSize(int64(allowed.max)))
		}
		*p = n
	case *float64:
		f, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
			return "is not a number"
		}
		if isOutOfRange(f) {
			return fmt.Sprintf("is outside %.0f to %.0f", allowed.min, allowed.max)
		}
		*p = f
	case *time.Duration:
		d, err := uservalue.ParseDuration(text)
		if err != nil {
			return "is not a time; write such as 500ms, 30s or 2m"
		}
		if isOutOfRange(float64(d)) {
			return fmt.Sprintf("is outside %s to %s", time.Duration(allowed.min), time.Duration(allowed.max))
		}
		*p = d
	case *[]string:
		var list []string
		for _, item := range strings.Split(text, ",") {
			item = strings.TrimSpace(item)
			if problem := k.check(item); problem != "" {
				return problem
			}
			list = append(list, item)
		}
		*p = list
	default:
		return "can only be set in the file"
	}
	return ""
}

func (r *reader) readList(n ast.Node, path string, kind uservalue.Kind, check func(string) string, p *[]string) {
	seq, ok := n.(*ast.SequenceNode)
	if !ok {
		r.addProblem(n, path, "is "+kindOf(n)+", want a list", "write [a, b] or one dash a line")
		return
	}
	out := make([]string, 0, len(seq.Values))
	for i, item := range seq.Values {
		itemPath := fmt.Sprintf("%s[%d]", path, i)
		text, ok := scalar(item)
		if !ok {
			r.addProblem(item, itemPath, "is "+kindOf(item)+", want text", "")
			continue
		}
		items, problem := readItem(kind, check, text)
		if problem != "" {
			r.addProblem(item, itemPath, quote(text)+" "+problem, "")
			continue
		}
		out = append(out, items...)
	}
	*p = out
}

// readVariables reads rule variables, which have upper-case names and values in the rule language.
func (r *reader) readVariables(n ast.Node, path string, check func(string) string, p *map[string]string) {
	values, ok := r.mapping(n, path)
	if !ok {
		return
	}
	out := make(map[string]string, len(values))
	for _, v := range values {
		name, ok := r.keyName(v, path+".")
		if !ok {
			continue
		}
		if !isVariableName(name) {
			r.addProblem(v.Key, path+"."+quote(name), "is not a variable name",
				"use capitals, digits and underscores, such as HTTP_SERVERS")
			continue
		}
		text, ok := scalar(v.Value)
		if list, isList := v.Value.(*ast.SequenceNode); !ok && isList {
			text, ok = ruleList(list)
		}
		if !ok {
			r.addProblem(v.Value, path+"."+name, "is "+kindOf(v.Value)+", want text or a list", "")
			continue
		}
		if problem := check(text); problem != "" {
			r.addProblem(v.Value, path+"."+name, quote(text)+" "+problem, "")
			continue
		}
		out[name] = text
	}
	*p = out
}

func isVariableName(s string) bool {
	for i, r := range s {
		capital := r >= 'A' && r <= 'Z'
		innerDigit := i > 0 && r >= '0' && r <= '9'
		if !capital && !innerDigit && r != '_' {
			return false
		}
	}
	return s != "" && len(s) <= 64
}

// ruleList converts a YAML list of strings, including nested lists, to the rule language's list syntax.
func ruleList(seq *ast.SequenceNode) (string, bool) {
	items := make([]string, 0, len(seq.Values))
	for _, v := range seq.Values {
		text, ok := scalar(v)
		if inner, isList := v.(*ast.SequenceNode); !ok && isList {
			text, ok = ruleList(inner)
		}
		if !ok {
			return "", false
		}
		items = append(items, text)
	}
	return "[" + strings.Join(items, ",") + "]", len(items) > 0
}

// quote quotes and truncates an untrusted value for an error message. It hides secrets.
func quote(s string) string {
	const longest = 60
	s = HideSecrets(hideLogin(s))
	if len(s) > longest {
		s = strings.ToValidUTF8(s[:longest], "") + "…"
	}
	return strconv.Quote(s)
}
