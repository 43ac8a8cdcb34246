// Package event defines the common representation of everything observed: a finished flow, a protocol transaction, a
// file or a log line.
//
// An Event is a flat list of typed fields, named after the Elastic Common Schema (ECS). Names are stored as numbers
// (see dictionary.yaml), all text is in one buffer, and fields hold no pointers. Copying an event into a Batch
// therefore takes two memory copies, whatever the event holds. Names that are not in the dictionary are stored in the
// event's own text buffer, so a sender that invents names uses no shared memory.
//
// A Batch is serialized with AppendBinary and Decode. An Event is written as flat JSON, and can be read from any JSON
// object.
//
// The package does not select, store or encrypt events.
//
// Concurrency: an Event or a Batch has one owner at a time. A function that is passed an Event may read it until the
// call returns, and must copy any data that it keeps.
package event
