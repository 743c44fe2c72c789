import MusterCommandLine
import MusterLog
import MusterModel
import MusterViews
import MusterWire

/// An AsyncAPI document of the topics with their keys, messages and settings. It describes the
/// manager: the manager receives the messages of others and sends its own.
enum TopicsDocument {
    static var text: String {
        """
        # Every topic of Muster with its keys, messages and settings. `muster schemas FOLDER` writes this file.

        """ + YAMLRendering.page(document)
    }

    private static var document: ResultValue {
        let settings = TopicSettings.standard(partitions: 1)
        let parameters: ResultValue = [
            "prefix": [
                "default": "muster",
                "description":
                    "The installation's prefix; several installations may share a broker.",
            ]
        ]
        return [
            "asyncapi": "3.0.0", "info": info,
            "defaultContentType": .text(CloudEvent.dataContentType),
            "channels": members(settings) { ($0.topic.name, channel($0)) },
            "operations": .object(Topic.allCases.map { operation($0) } + [readBack, probe]),
            "components": [
                "parameters": parameters,
                "messageTraits": .object(keys.map { trait($0.name, $0.about) } + [headers]),
                "messages": members(MessageType.all) { ($0.shortName, message($0)) },
            ],
        ]
    }

    private static func members<Element>(
        _ elements: [Element], _ member: (Element) -> (String, ResultValue)
    ) -> ResultValue {
        .object(
            elements.map { element in
                let (name, value) = member(element)
                return ResultValue.Member(name: name, value: value)
            })
    }

    private static func reference(_ path: String) -> ResultValue { ["$ref": .text("#/" + path)] }

    private static let info: ResultValue = [
        "title": "Muster", "version": "1.0.0",
        "description": .text(
            """
            Muster keeps the membership of clustered, sharded, Raft-replicated services right, and \
            can always say why it did what it did. A record is a CloudEvents 1.0 message in \
            Kafka's binary mode: attributes are headers, the data is the value, JSON. Inputs are \
            read in structured mode too (content type application/cloudevents+json). All topics \
            have the same number of partitions; a cluster belongs in partition \
            murmur2(id) & 0x7fffffff mod n of each. Records of clients whose partitioner puts them \
            elsewhere are read as well; only heartbeats must lie in their cluster's partition.
            """),
        "license": ["name": "Apache-2.0"],
    ]

    private static func channel(_ settings: TopicSettings) -> ResultValue {
        let topic = settings.topic
        let messages = MessageType.all.filter { $0.topics.contains(topic) }
        let configuration: ResultValue =
            switch settings.cleanup {
            case .delete(let retention):
                [
                    "cleanup.policy": .texts(["delete"]),
                    "retention.ms": .number(retention?.milliseconds ?? -1),
                ]
            case .compact: ["cleanup.policy": .texts(["compact"])]
            }
        return [
            "address": "{prefix}.\(topic.name)", "title": .text(topic.name),
            "description": .text(about(topic)),
            "parameters": ["prefix": reference("components/parameters/prefix")],
            "messages": members(messages) {
                ($0.shortName, reference("components/messages/\($0.shortName)"))
            },
            "bindings": [
                "kafka": ["topicConfiguration": configuration, "bindingVersion": "0.5.0"]
            ],
        ]
    }

    private static func about(_ topic: Topic) -> String {
        switch topic {
        case .events:
            "What nodes, agents and services say happened. Written by nodes, agents and services."
        case .heartbeats:
            "Signs of life and observations that change nothing: soft evidence. Written by nodes and agents. Managers add probes."
        case .requests: "What operators ask for. Written by operators and programs on their behalf."
        case .journal:
            "The only truth: one record a decision, chained by hash; the first record of each partition is the header. Never deleted. Written by managers."
        case .commands: "What agents are to do. Written by managers."
        case .members: "The members view: one record a node. Written by managers."
        case .snapshots:
            "States and positions to start from; losing one costs time, never truth. Written by managers."
        case .quarantine:
            "Inputs that cannot be read, with their bytes and what is wrong. Written by managers."
        }
    }

    private static func operation(_ topic: Topic) -> ResultValue.Member {
        let (action, verb) = topic.isInput ? ("receive", "reads") : ("send", "writes")
        return operation(topic, action, "The manager \(verb) \(topic.name).")
    }

    private static let readBack = operation(
        .journal, "receive",
        "The manager reads back what it and others wrote; only what was read has happened.")

    private static let probe = operation(
        .heartbeats, "send",
        "The manager writes probes, to prove that the log works, and forwards inputs to other managers."
    )

    private static func operation(
        _ topic: Topic, _ action: String, _ summary: String
    ) -> ResultValue.Member {
        .init(
            name: action + topic.name.prefix(1).uppercased() + topic.name.dropFirst(),
            value: [
                "action": .text(action), "channel": reference("channels/\(topic.name)"),
                "summary": .text(summary),
            ])
    }

    private static func message(_ type: MessageType) -> ResultValue {
        let key = keys.first { $0.topics.contains(type.topics[0]) }?.name ?? ""
        return [
            "name": .text(type.name), "title": .text(type.shortName),
            "summary": .text(type.summary),
            "traits": .array([
                reference("components/messageTraits/cloudEvent"),
                reference("components/messageTraits/\(key)"),
            ]),
            "payload": [
                "schemaFormat": "application/schema+json;version=draft-2020-12",
                "schema": ["$ref": "./\(type.name).json"],
            ],
        ]
    }
}

extension TopicsDocument {
    /// The keys of records, by topic.
    private static let keys: [(name: String, about: String, topics: [Topic])] = [
        (
            "clusterKey",
            "The cluster's id, or m/probe for a probe. Nothing in keys is trusted: the data names the cluster.",
            [.events, .heartbeats, .requests, .journal, .commands]
        ),
        ("nodeKey", "CLUSTER/NODE; names hold no slash.", [.members]),
        ("snapshotKey", "c/CLUSTER for a snapshot, p/N for a checkpoint.", [.snapshots]),
        ("inputKey", "The input's own key.", [.quarantine]),
    ]

    private static func trait(_ name: String, _ about: String) -> ResultValue.Member {
        let key: ResultValue = ["type": "string", "description": .text(about)]
        let kafka: ResultValue = ["key": key, "bindingVersion": "0.5.0"]
        return .init(name: name, value: ["bindings": ["kafka": kafka]])
    }

    private static func header(_ about: String, format: String? = nil) -> ResultValue {
        [
            "type": "string", "format": format.map { .text($0) }, "minLength": .number(1),
            "description": .text(about),
        ]
    }

    private static let headers = ResultValue.Member(
        name: "cloudEvent",
        value: [
            "contentType": .text(CloudEvent.dataContentType),
            "headers": [
                "type": "object",
                "required": .texts([
                    "ce_specversion", "ce_id", "ce_source", "ce_type", "content-type",
                ]),
                "properties": [
                    "ce_specversion": ["const": .text(CloudEvent.specVersion)],
                    "ce_id": header("Unique among the events of the source."),
                    "ce_source": header("Who says it.", format: "uri-reference"),
                    "ce_type": header("The message's name."),
                    "ce_time": header(
                        "When it happened by the publisher's clock. Nothing is decided by it.",
                        format: "date-time"),
                    "ce_subject": header("CLUSTER or CLUSTER/NODE, for people."),
                    "ce_correlationid": header(
                        "What belongs together; of whatever follows from an input, its correlation or its id."
                    ),
                    "ce_causationid": header("The id of the event that this one follows from."),
                    "ce_traceparent": header("W3C trace context, passed through."),
                    "ce_tracestate": header("W3C trace context, passed through."),
                    "ce_authenticated": header(
                        "Whose credential the server of the log has checked."),
                    "content-type": ["const": .text(CloudEvent.dataContentType)],
                ],
            ],
        ])
}
