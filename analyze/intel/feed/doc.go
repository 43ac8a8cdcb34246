// Package feed reads and writes threat intelligence in all supported formats. It detects the format of a file from its
// content, and converts it to and from the model in analyze/intel/threat.
//
// Not every format can express all of the model. To report the data that an export loses, Write generally reads its own
// output back and compares the result with its input.
package feed
