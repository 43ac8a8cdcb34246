// Package misp reads and writes the JSON of MISP: events, API responses, and the manifest of a feed. It maps MISP
// (left) to STIX types (right):
//
//	event                                 report
//	attribute meant for detection         indicator
//	attribute of the type vulnerability   vulnerability
//	any other attribute                   x-misp-attribute
//	object, reference                     x-misp-object, relationship
//	galaxy cluster                        threat-actor, malware, attack-pattern …
//	organisation, sighting, event report  identity, sighting, note
//
// A STIX object without a MISP equivalent is written as an object named stix-TYPE with an attribute for each property,
// and is read back from that form.
package misp
