// Package signatures is the built-in signature pack: rules in Suricata's syntax for package signature, written from
// public facts about attack techniques, tools and vulnerabilities.
//
// # Source
//
// The folder rules has a file for each category, named after it. Blocks are separated by empty lines; # begins a
// comment line. Texts are "Chinese | English". The first block sets the file's defaults. Each further block begins with
// a sid, and defines a detection or a helper rule.
//
//	defaults high T1059 control class:command-and-control target:src_ip
//	advice 隔离主机。 | Isolate the host.
//	proves reverse_shell victim:conclusive
//
//	9100001 critical T1059.003 likely_succeeded
//	title 反弹 Shell | Reverse shell
//	means 主机发出了命令行。 | The host sent out a command line.
//	rule tcp: flow:to_server; content:"…";
//
//	9100002 helper
//	rule tcp any any -> any 445: content:"…"; flowbits:set,fengsui.name;
//
// The words after a sid override the file's defaults. They are a severity level, an ATT&CK technique, an attack stage
// (correlate.Stage, such as control), class:CLASSTYPE, the attacked address (target:src_ip or target:dest_ip), an
// outcome (likely_succeeded or failed), CVE names, and rev:N once a released rule has changed.
//
// The line "means" explains an alert to the user, and "advice" says how to respond. "proves" names the kind of threat
// that an alert shows, and how strongly it implicates the victim or the attacker (see evidence.ParseProof). A detection
// may override the default advice and proves lines.
//
// A rule that names only a protocol applies to all addresses and ports. wide:"text" is short for a
// content in UTF-16LE. A helper never alerts; it sets or unsets one flowbit, and is left out when no enabled rule
// tests that bit.
//
// Sids range from 9100000 to 9199999, a thousand for each category. A sid is never changed or reused, because sites
// disable detections by sid.
//
// Every detection has matching traffic and a near miss in testdata, in the file of its category; traffic_test.go
// describes the format.
//
// Concurrency: the files are read once, on first use; all functions may be called from any goroutine.
package signatures
