// Package document reads a file that others wrote, in JSON, XML, CSV or XLSX, into one kind of tree, within bounds, and remembers which of its values
// were asked for. What nobody asked for is the loss report: a reader cannot forget to mention a field, not even one that a later version of its
// format adds.
//
// Names are compared by their letters and digits alone, so templateID, template-id and "Template ID" are one name. Text may be UTF-8, UTF-16 or
// GB 18030, and packed with gzip. XML entities are never expanded and nothing is fetched. What the values mean is left to the callers.
//
// All importers share its decoding of text, its folding of values and its reading of dates, and writers of CSV its escaping of formulas.
// Importers that know their columns use package table directly.
package document
