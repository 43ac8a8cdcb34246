package sigma_test

import (
	"strings"
	"testing"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// TestMeaning holds the meaning of each modifier and value. "sel" is the selection in flow style, the event is JSON.
func TestMeaning(t *testing.T) {
	var r event.Reader
	f := func(sel, json string, want bool) {
		t.Helper()
		text := "title: t\nlogsource: {product: p}\ndetection:\n  sel: " + sel + "\n  condition: sel\n"
		set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(text)}},
			rule.Options{Values: map[string][]string{
				"Admins": {"root", "adm*"}, "Net": {"10.0.0.0/8"}, "Dot": {"a.c"},
			}})
		if len(refused) > 0 {
			t.Error(refused[0])
			return
		}
		e := event.Event{Head: event.Head{Class: event.ClassLog}}
		if err := r.Object(&e, []byte(json)); err != nil {
			t.Fatal(err)
		}
		e.Str(event.LogsourceProduct, "P")
		got := false
		set.NewEvaluator().Evaluate(&e, func(*sigma.Rule) { got = true })
		if got != want {
			t.Errorf("%s on %s: %t", sel, json, got)
		}
	}
	// text
	f(`{a: Foo}`, `{"a":"fOO"}`, true)
	f(`{a: Foo}`, `{"a":"foo "}`, false)
	f(`{a: 'É'}`, `{"a":"é"}`, true)
	f(`{a: 'f?o'}`, `{"a":"f中o"}`, true)
	f(`{a: 'f?o'}`, `{"a":"fo"}`, false)
	f(`{a: 'f*o*r'}`, `{"a":"fooobar"}`, true)
	f(`{a: 'f\*o'}`, `{"a":"f*o"}`, true)
	f(`{a: 'f\*o'}`, `{"a":"fxo"}`, false)
	f(`{a: 'C:\Temp\\*'}`, `{"a":"c:\\temp\\x"}`, true)
	f(`{a: 'C:\\Temp'}`, `{"a":"c:\\temp"}`, true)
	f(`{a: '\\\\srv'}`, `{"a":"\\\\srv"}`, true)
	f(`{a: '*'}`, `{"a":"x"}`, true)
	f(`{a: '*'}`, `{"b":"x"}`, false)
	f(`{a: [x, y]}`, `{"a":"Y"}`, true)
	f(`{a: x, b: y}`, `{"a":"x"}`, false)
	f(`[{a: x}, {b: y}]`, `{"b":"y"}`, true)
	f(`{a: x}`, `{"a":["y","x"]}`, true)
	f(`{a.b: x}`, `{"a":{"b":"x"}}`, true)
	// numbers and truths
	f(`{a: 4624}`, `{"a":"4624"}`, true)
	f(`{a: '4624'}`, `{"a":4624}`, true)
	f(`{a: 0x10}`, `{"a":16}`, true)
	f(`{a: 0x10}`, `{"a":"0x10"}`, true)
	f(`{a: true}`, `{"a":true}`, true)
	f(`{a: 'true'}`, `{"a":"True"}`, true)
	f(`{a: 1.5}`, `{"a":1.5}`, true)
	// absent and empty
	f(`{a: null}`, `{"b":1}`, true)
	f(`{a: null}`, `{"a":0}`, false)
	f(`{a: ''}`, `{"a":""}`, true)
	f(`{a: ''}`, `{"a":"x"}`, false)
	f(`{a|exists: true}`, `{"a":0}`, true)
	f(`{a|exists: false}`, `{"a":0}`, false)
	f(`{a|exists: false}`, `{"b":0}`, true)
	// places in the text
	f(`{a|contains: oo}`, `{"a":"FOOD"}`, true)
	f(`{a|contains|all: [a, c]}`, `{"a":"abc"}`, true)
	f(`{a|all|contains: [a, d]}`, `{"a":"abc"}`, false)
	f(`{a|startswith: ab}`, `{"a":"ABC"}`, true)
	f(`{a|endswith: ab}`, `{"a":"ABC"}`, false)
	f(`{a|endswith: '\cmd.exe'}`, `{"a":"C:\\CMD.EXE"}`, true)
	f(`{a|endswith: 'c?d'}`, `{"a":"xc中d"}`, true)
	f(`{a|contains: 'a*c'}`, `{"a":"xxabbcxx"}`, true)
	f(`{a|cased: Foo}`, `{"a":"foo"}`, false)
	f(`{a|contains|cased: Foo}`, `{"a":"xFoox"}`, true)
	f(`{a|neq: x}`, `{"a":"y"}`, true)
	f(`{a|neq: [x, y]}`, `{"a":"y"}`, false)
	f(`{a|neq: x}`, `{"b":"y"}`, true)
	f(`{a|contains|neq: x}`, `{"a":"axb"}`, false)
	// regular expressions
	f(`{a|re: 'f.o'}`, `{"a":"a foo"}`, true)
	f(`{a|re: 'f.o'}`, `{"a":"a FOO"}`, false)
	f(`{a|re|i: 'f.o$'}`, `{"a":"a FOO"}`, true)
	f(`{a|re: 'a.b'}`, `{"a":"a\nb"}`, false)
	f(`{a|re|s: 'a.b'}`, `{"a":"a\nb"}`, true)
	f(`{a|re: '^b'}`, `{"a":"a\nb"}`, false)
	f(`{a|re|m: '^b'}`, `{"a":"a\nb"}`, true)
	f(`{a|re|i|m|s: '^B.c'}`, `{"a":"a\nb\nc"}`, true)
	f(`{a|re: 'foo(?!bar)'}`, `{"a":"foobar"}`, false)
	f(`{a|re: 'foo(?!bar)'}`, `{"a":"foobaz"}`, true)
	f(`{a|re|i: '(x)y\1'}`, `{"a":"aXYX"}`, true)
	f(`{a|re: ['x', 'y']}`, `{"a":"y"}`, true)
	// networks
	f(`{a|cidr: 10.0.0.0/8}`, `{"a":"10.1.2.3"}`, true)
	f(`{a|cidr: [192.168.0.0/16, 'fe80::/10']}`, `{"a":"fe80::1"}`, true)
	f(`{a|cidr: 10.0.0.0/8}`, `{"a":"::ffff:10.1.2.3"}`, true)
	f(`{a|cidr: 10.0.0.0/8}`, `{"a":"11.1.2.3"}`, false)
	f(`{a|cidr: 10.0.0.0/8}`, `{"a":"x"}`, false)
	// codes
	f(`{a|base64: 'foo'}`, `{"a":"Zm9v"}`, true)
	f(`{a|base64: 'foo'}`, `{"a":"zm9v"}`, false)
	f(`{a|base64offset|contains: '/bin/bash'}`, `{"a":"x=eHgvYmluL2Jhc2ggLWk="}`, true)  // xx/bin/bash -i
	f(`{a|base64offset|contains: '/bin/bash'}`, `{"a":"x=eC9iaW4vYmFzaCAtaQ=="}`, true)  // x/bin/bash -i
	f(`{a|base64offset|contains: '/bin/bash'}`, `{"a":"L2Jpbi9iYXNoIC1p"}`, true)        // /bin/bash -i
	f(`{a|wide|base64offset|contains: 'IEX'}`, `{"a":"-enc SQBFAFgAIAAoAE4A"}`, true)    // IEX (N
	f(`{a|utf16le|base64offset|contains: 'IEX'}`, `{"a":"-enc SQBFAFgAIAAoAE4A"}`, true) //
	f(`{a|utf16be|base64offset|contains: 'ab'}`, `{"a":"AGEAYg=="}`, true)
	f(`{a|utf16|base64|startswith: 'ab'}`, `{"a":"//5hAGIA"}`, true)
	f(`{a|wide|contains: 'ab'}`, `{"a":"xa\u0000b\u0000"}`, true)
	f(`{a|windash|contains: ' -enc'}`, `{"a":"x /ENC y"}`, true)
	f(`{a|windash|contains: ' -enc'}`, `{"a":"x –enc y"}`, true)
	f(`{a|windash|contains|all: ['-a', '/b']}`, `{"a":"/a —b"}`, true)
	f(`{a|contains|windash: '-a-b'}`, `{"a":"/a/b"}`, false)
	// numbers compared
	f(`{a|gt: 5}`, `{"a":6}`, true)
	f(`{a|gt: 5}`, `{"a":5}`, false)
	f(`{a|gte: 5}`, `{"a":"5"}`, true)
	f(`{a|lt: 5}`, `{"a":-1}`, true)
	f(`{a|lte: 5.5}`, `{"a":5.6}`, false)
	f(`{a|lt: 5}`, `{"a":"x"}`, false)
	f(`{a|lt: 5}`, `{"b":1}`, false)
	f(`{a|gt: 9007199254740992}`, `{"a":9007199254740993}`, true) // a float64 holds them for the same
	f(`{a|gte: 18446744073709551615}`, `{"a":18446744073709551614}`, false)
	f(`{a|lt: -9007199254740992}`, `{"a":"-9007199254740993"}`, true)
	// parts of a time
	f(`{a|hour: 23}`, `{"a":"2024-02-29T23:59:01Z"}`, true)
	f(`{a|hour|gte: 22}`, `{"a":"2024-02-29 23:59:01.123"}`, true)
	f(`{a|minute: 59}`, `{"a":"2024-02-29T23:59:01+08:00"}`, true)
	f(`{a|day: 29, b: null}`, `{"a":1709251141}`, true)
	f(`{a|week: 9}`, `{"a":"2024-02-29"}`, true)
	f(`{a|month: 2}`, `{"a":1709251141000}`, true)
	f(`{a|year|neq: 2024}`, `{"a":"2024-02-29"}`, false)
	f(`{'@timestamp|year': 2024}`, `{"@timestamp":"2024-02-29T01:02:03Z"}`, true)
	// other fields
	f(`{a|fieldref: b}`, `{"a":"X","b":"x"}`, true)
	f(`{a|fieldref: b}`, `{"a":"x"}`, false)
	f(`{a|fieldref|endswith: b}`, `{"a":"yx","b":"x"}`, true)
	f(`{a|fieldref|startswith: b}`, `{"a":"yx","b":"x"}`, false)
	f(`{a|fieldref|contains|cased: b}`, `{"a":"yxy","b":"X"}`, false)
	f(`{a|fieldref|neq: b}`, `{"a":1,"b":2}`, true)
	f(`{a|fieldref: b}`, `{"a":5,"b":5.0}`, true)
	f(`{a|fieldref: b}`, `{"a":"5","b":"5.0"}`, false)
	f(`{a|fieldref|gt: b}`, `{"a":10,"b":9}`, true)
	// placeholders
	f(`{a|expand: '%Admins%'}`, `{"a":"administrator"}`, true)
	f(`{a: '%Admins%'}`, `{"a":"root"}`, false)
	f(`{a|expand|cidr: '%Net%'}`, `{"a":"10.9.9.9"}`, true)
	f(`{a|expand: '\%x%Admins%'}`, `{"a":"%xroot"}`, true)
	f(`{a|re|expand: '^%Dot%$'}`, `{"a":"abc"}`, false)
	// keywords
	f(`[foo, 'b*r']`, `{"x":"a baaar c"}`, true)
	f(`{'|all': [foo, bar]}`, `{"x":"foo","y":"bar"}`, true)
	f(`{'|all': [foo, bar]}`, `{"x":"foo"}`, false)
	f(`foo`, `{"x":"aFOOb"}`, true)
	f(`['foo bar']`, `{"x":"foo","y":"bar"}`, false)
	f(`[4711]`, `{"x":4711}`, true)
	f(`{'|re': 'f[o]+'}`, `{"x":"foo"}`, true)
	f(`{'|contains|cased': 'Foo'}`, `{"x":"foo"}`, false)
	f(`[p]`, `{"x":"y"}`, false)
}

// TestConditions evaluates conditions with a, b and _c each true or false.
func TestConditions(t *testing.T) {
	f := func(condition, holds string) { // holds lists the fields that are there
		t.Helper()
		text := "title: t\nlogsource: {category: c}\ndetection:\n  a: {a: 1}\n  ab: {b: 1}\n  _c: {c: 1}\n  condition: " +
			condition + "\n"
		set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(text)}}, rule.Options{})
		if len(refused) > 0 {
			t.Error(refused[0])
			return
		}
		j := set.NewEvaluator()
		for _, fields := range []string{"", "a", "b", "c", "ab", "ac", "bc", "abc"} {
			e := event.Event{Head: event.Head{Class: event.ClassLog}}
			e.Str(event.LogsourceCategory, "c")
			for _, c := range fields {
				e.Int(e.Name(string(c)), 1)
			}
			got := false
			j.Evaluate(&e, func(*sigma.Rule) { got = true })
			if want := strings.Contains(" "+holds+" ", " "+fields+" "); fields != "" && got != want {
				t.Errorf("%s with %s: %t", condition, fields, got)
			}
		}
	}
	f("a", "a ab ac abc")
	f("a and not ab", "a ac")
	f("not a and ab", "b bc")
	f("a or ab and _c", "a ab ac abc bc")
	f("(a or ab) and _c", "ac bc abc")
	f("1 of them", "a b ab ac bc abc")
	f("all of them", "ab abc")
	f("any of a*", "a b ab ac bc abc")
	f("all of *b", "b ab bc abc")
	f("1 of _*", "c ac bc abc")
	f("not 1 of a*", "c")
	f("[a, ab]", "a b ab ac bc abc")
}

// TestTraffic judges what the sensor itself saw, and leaves out rules that ask for what it never says.
func TestTraffic(t *testing.T) {
	text := `title: name
id: name
logsource: {category: dns}
detection: {s: {query|endswith: .example}, condition: s}
---
title: zeek
id: zeek
logsource: {product: zeek, service: dns}
detection: {s: {id.resp_p: 53}, t: {qtype_name: A}, condition: s and t}
---
title: flag
id: flag
logsource: {product: zeek, service: dns}
detection: {s: {Z: 0}, condition: not s}
---
title: web
id: web
logsource: {category: proxy}
detection: {s: {c-uri: '*'}, condition: not s}
`
	set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(text)}}, rule.Options{})
	if len(refused) > 0 {
		t.Fatal(refused[0])
	}
	e := event.Event{Head: event.Head{Kind: event.KindDNS}}
	e.Str(event.DNSQuestionName, "www.EXAMPLE")
	e.Str(event.DNSQuestionType, "A")
	e.Uint(event.DestinationPort, 53)
	var got []string
	set.NewEvaluator().Evaluate(&e, func(r *sigma.Rule) { got = append(got, r.ID) })
	if strings.Join(got, " ") != "name zeek" {
		t.Errorf("%v", got)
	}
}
