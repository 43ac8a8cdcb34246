// Package reputation queries internet services about an address, a domain or a file, and normalizes their answers to
// the topics of LD/T 04-2022 §5.3. An adapter is a table of API calls, with the location of each topic in their
// responses.
//
// An unreachable service is reported as "offline", which is distinct from one that has no data. Answers are not stored,
// and do not enter the intelligence store.
//
// No adapter has been tested against its live service. The calls were compared with these references:
//
//   - ThreatBook, domains, addresses and response codes: the schemas of FortiSOAR's connector, and other clients.
//     Unchecked: the content of an address's certificates.
//   - ThreatBook, file/report: the same; some clients send resource, like Fengsui, and some sha256.
//     Unchecked: the items of network.
//   - VirusTotal, a domain, address or file: its reference for domains, threat labels and signers; sample responses of
//     other clients. Unchecked: expiry, the fields of certificates.
//   - VirusTotal, relationships: its reference for resolutions; for domains, their names in the virustotal3 package.
//     Unchecked: the other responses.
package reputation
