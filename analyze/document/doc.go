// Package document parses untrusted files in JSON, XML, CSV or XLSX into a uniform tree, within size limits, and tracks
// which values have been read. Unread values make up the loss report, so an importer cannot silently drop a field, not
// even one that a later version of its format adds.
//
// Names are compared by their letters and digits alone, so templateID, template-id and "Template ID" are the same name.
// Text may be UTF-8, UTF-16 or GB 18030, and compressed with gzip. XML entities are never expanded and nothing is
// fetched. Interpreting the values is left to the callers.
//
// All importers share this package's date parsing, and the decoding and normalization of package usertext. Importers
// that know their columns use package table directly.
package document
