// Package searchrule converts a search, or some fields of one event, into a Sigma rule.
//
// A search is read and expanded exactly as for the event store. The parts of its tree that only add speed are removed
// (terms.go), each remaining term becomes a Sigma comparison (translate.go), and the result is written as YAML
// (yaml.go). A term without an equivalent is refused by name.
//
// The rule matches the events that the search finds, with these deliberate differences:
//
//   - The time range is left out.
//   - A list is matched item by item, whereas a search sees its JSON text.
//   - A word without a field does not match the node's name, or the event's sequence number.
//   - Only plain numbers in a text field are compared, not values with a unit, addresses or times.
//   - Personal data is matched in clear, whereas the store holds it encrypted.
package searchrule
