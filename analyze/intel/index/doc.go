// Package index looks up indicator claims among millions, with little memory and without locks. A claim is
// one source's statement about one threat indicator, such as an address or a domain name, which is the claim's value.
//
// A part is up to PartClaims serialized claims, and is the unit of storage and transfer. A source is a sequence of
// parts in which later parts override earlier ones, so a daily delta is one more part. A Table is a part in memory
// without its values: 20 bytes per claim, however long the value. An Index is one open-addressed hash table over all
// tables, behind a Bloom filter for each kind, together 7 bytes per claim. A lookup of an absent value reads one word
// of its filter. When a part arrives, the existing tables are reused and the index is rebuilt.
//
// Values are identified by a 64-bit hash with a secret seed. With ten million values, one lookup in 10^12 is a false
// match.
//
// Tables and indexes are immutable.
package index
