// Package threat is the common model of threat intelligence to and from which every format is converted.
//
// An Object has the types and properties of STIX 2.1, the most expressive of the formats. Data that only another format
// has is kept in properties that begin with x_. Objects refer to each other by id and never contain each other, so a
// cycle is harmless. An Observable is a single value that a sensor can look for.
package threat
