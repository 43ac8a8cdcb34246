// Package reputation asks services on the internet what they know of an address, a name or a file, and gives their answers one form: the topics of
// LD/T 04-2022 §5.3. An adapter is a table of calls, and of where each topic stands in their answers.
//
// A service that cannot be reached is "offline", which is never the same as one that knows nothing. Nothing is kept, and nothing enters the library.
//
// No adapter was tried against its service. The calls were compared with these references:
//
//   - ThreatBook, domains, addresses and response codes: the schemas of FortiSOAR's connector, and other clients. Unchecked: the content of an address's
//     certificates.
//   - ThreatBook, file/report: the same; some clients send resource, like Fengsui, and some sha256. Unchecked: the items of network.
//   - VirusTotal, a domain, address or file: its reference for domains, threat labels and signers; sample responses of other clients. Unchecked: expiry, the
//     fields of certificates.
//   - VirusTotal, relationships: its reference for resolutions; for domains, their names in the library virustotal3. Unchecked: the other responses.
package reputation
