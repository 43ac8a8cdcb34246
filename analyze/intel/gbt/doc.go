// Package gbt reads and writes threat information in a JSON format modelled on GB/T 36643-2018, with its eight
// components.
//
// The text of the standard was not available. The common fields and those of indicators and observations follow a
// published draft of its annex; the envelope, relations and extensions are this project's own. Reading is therefore
// lenient: components may appear in lists, alone or nested, under English or Chinese names, and unknown fields are
// kept. Writing is strict, and schema.json defines the output.
package gbt
