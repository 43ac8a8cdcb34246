// Package guard identifies indicators that must not reach a sensor because they would match harmless traffic: overly
// broad values, the site's own names and networks, and entries of a MISP-style warning list. It only classifies; the
// caller drops and reports the indicators.
package guard
