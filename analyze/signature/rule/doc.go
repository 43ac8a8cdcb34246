// Package rule parses Suricata rule text into a syntax tree.
//
// It handles lines, continuations, the header's seven words and the option list, with the exact position of every word.
// It knows no keyword and validates no value, so a rule that it accepts may still be rejected by the compiler in
// analyze/signature. It does no I/O.
//
// A rule is one logical line, in which a physical line that ends in a backslash continues on the next:
//
//	action proto source ports direction destination ports ( name:value; name; ... )
//
// Lines that start with # are disabled rules or comments, and are skipped. Inside the option list, a semicolon ends an
// option unless it follows a backslash. As in Suricata, quotes do not protect a semicolon.
//
// Concurrency: all functions are pure.
package rule
