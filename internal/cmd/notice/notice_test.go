package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestLicencesAreToldApart(t *testing.T) {
	const bsd = "2. Redistributions in binary form\n * must reproduce the above"
	for text, want := range map[string]string{
		bsd: "BSD-2-Clause",
		bsd + " may be used to endorse or\npromote products":         "BSD-3-Clause",
		"Apache License\n   Version 2.0, January 2004\n\n" + bsd:     "Apache-2.0 AND BSD-2-Clause",
		"GNU GENERAL PUBLIC LICENSE\n Version 3, 29 June 2007 . . .": "",
	} {
		if got := detectLicences([]string{text}); got != want {
			t.Errorf("%q is %q, want %q", text, got, want)
		}
	}
}

func TestTheConsolesDependenciesAreFollowedAndItsToolsAreNot(t *testing.T) {
	const lock = `{"packages": {
		"": {"dependencies": {"@s/a": "1", "b": "1"}, "devDependencies": {"tool": "1"}},
		"node_modules/@s/a": {"version": "1", "license": "MIT", "dependencies": {"b": "2", "c": "1"}},
		"node_modules/@s/a/node_modules/b": {"version": "2", "license": "ISC"},
		"node_modules/b": {"version": "1", "license": "MIT"},
		"node_modules/c": {"version": "1", "license": "MIT"},
		"node_modules/tool": {"version": "1", "license": "MIT"}}}`
	parts, err := npmPackages([]byte(lock))
	got := ""
	for _, p := range parts {
		got += fmt.Sprint(p.name, " ", p.version, " ", p.licence, ";")
	}
	if want := "@s/a 1 MIT;b 1 MIT;b 2 ISC;c 1 MIT;"; err != nil || got != want {
		t.Errorf("%s %v, want %s", got, err, want)
	}
	var bill strings.Builder
	if err := writeSBOM(&bill,
		"1.0", parts); err != nil || !strings.Contains(bill.String(), `"purl": "pkg:npm/%40s/a@1"`) {
		t.Errorf("%v: %s", err, &bill)
	}
	if _, err := npmPackages([]byte(strings.Replace(lock, `"ISC"`, `""`, 1))); err == nil {
		t.Error("a package without a licence passes")
	}
}
