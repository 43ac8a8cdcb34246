// Package mongodb parses the MongoDB wire protocol (MongoDB manual, "MongoDB Wire Protocol"): OP_MSG with its sections,
// OP_QUERY and OP_REPLY, the legacy write operations, and OP_COMPRESSED with zlib. For other compressors, only the name
// is recorded.
//
// A transaction is one command with its reply. It holds the database, the collection, the command rendered as JSON, the
// outcome, the error code, and the number of documents returned or changed. The user name comes from SASL (SCRAM or
// PLAIN, including speculative authentication) or from authenticate, and applies to later commands once the server
// accepts it. Passwords, SASL payloads and keys are rendered as "***".
//
// Limits: 64 KiB of a message are parsed, and at most 64 KiB are decompressed. Documents may nest 16 levels deep, a
// rendered command has 4 KiB, and 256 commands may be pending. After a gap, the parser waits for a segment that begins
// with a message header. Concurrency: a parser belongs to the worker of its flow.
package mongodb
