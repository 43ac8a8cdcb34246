// Package push receives logs over HTTP, in the words of those who send them: JSON lines, the bulk requests of Elasticsearch, Loki, OTLP, and Splunk's
// event collector. So Filebeat, Fluent Bit, Vector, rsyslog and the OpenTelemetry collector connect unchanged.
//
//	POST /                        JSON lines, an array, or objects one after another; text/plain: a log a line
//	POST /_bulk, /INDEX/_bulk     Elasticsearch, with what its clients ask before
//	POST /INDEX/_doc, /INDEX/TYPE Elasticsearch, one document; also PUT, with an id, and _create
//	POST /loki/api/v1/push        Loki, JSON or protobuf
//	POST /v1/logs                 OTLP, JSON or protobuf
//	POST /v1/metrics              OTLP, likewise: telemetry
//	POST /services/collector/…    Splunk HEC: event, raw
//
// A request is read to its end before any of it is stored, so one that is refused leaves nothing behind. It is answered with success when all it brought is
// on disk; while the store is behind, with 429 and Retry-After. An item that is too long or malformed is counted and costs only itself.
package push
