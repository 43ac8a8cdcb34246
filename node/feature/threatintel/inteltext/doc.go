// Package inteltext formats the results of package threatintel for a terminal. The content comes from third parties, so
// it is sanitized.
package inteltext
