// Package feed reads and writes threat intelligence in all supported formats. It detects the format of a file from its
// content, and converts it to and from the model in analyze/intel/threat.
//
// Writers do not report their own losses. Their output is read back and compared with their input, and the difference
// is the report.
package feed
