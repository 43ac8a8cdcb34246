// Package rollouttext formats the checks, states and roll-outs of policies for a terminal. It contacts no node and
// reads no flags.
package rollouttext
