// Package kafka reads topics of a Kafka cluster as a member of a consumer group. The group's position moves on when the
// records are on this node's disk.
package kafka
