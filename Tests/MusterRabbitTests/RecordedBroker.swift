import MusterRabbit
import Testing

/// What r1 has answered on RabbitMQ 3.10.5 after the broker r2 was killed. Only one quorum queue is kept.
enum RecordedBroker {
    static let cluster = "rabbitmq-cluster-id-Ww1_WCautUTTcCLsNetKyA"
    static let disk = "111b90dc274991378a14518c36c85a57"
    static let stores = [
        "r1@localhost": "4a96a11e2c5c760623ee640b8965da36",
        "r2@localhost": "87b46dc070cd3eca90f82f1d2259fae0",
        "r3@localhost": "23590a3b822040a5e7a07862a45b8631",
        "r4@localhost": "b8686fe341b63af2aa897ec792d210b1",
    ]

    /// RabbitMQ still counts r2.
    static let beforeDismissal = """
        {false,false,<<"111b90dc274991378a14518c36c85a57">>,
         <<"rabbitmq-cluster-id-Ww1_WCautUTTcCLsNetKyA">>,
         [r4@localhost,r3@localhost,r2@localhost,r1@localhost],
         [r3@localhost,r4@localhost],
         [],
         [{disk,<<"r3@localhost">>,<<"23590a3b822040a5e7a07862a45b8631">>},
          {disk,<<"r1@localhost">>,<<"4a96a11e2c5c760623ee640b8965da36">>},
          {disk,<<"r2@localhost">>,<<"87b46dc070cd3eca90f82f1d2259fae0">>},
          {disk,<<"r4@localhost">>,<<"b8686fe341b63af2aa897ec792d210b1">>}],
         [],
         [{<<"/">>,<<"a:b">>,leader,voter,2,5,
           {3,6,5,2,true,true,
            [{r1@localhost,voter,6,true},{r2@localhost,voter,0,false},{r4@localhost,voter,6,true}]},
           {3,true},<<"1fdb8ccfb7a35426">>}],
         false,
         [{<<"/">>,<<"stream">>,[r1@localhost,r2@localhost,r3@localhost],undefined,0,
           [{r1@localhost,0},{r3@localhost,0}]}],
         [{durable,<<"/">>,<<"classic">>,[r1@localhost]}],
         [{metadata,[r4@localhost,r3@localhost,r2@localhost,r1@localhost],0,
           [{r4@localhost,{0,[r4@localhost,r3@localhost,r2@localhost,r1@localhost]}},
            {r3@localhost,{0,[r4@localhost,r3@localhost,r2@localhost,r1@localhost]}},
            {r1@localhost,{0,[r4@localhost,r3@localhost,r2@localhost,r1@localhost]}}],
           false},
          {coordinator,[r1@localhost,r2@localhost,r3@localhost,r4@localhost],3,
           [{r4@localhost,{12,[r1@localhost,r2@localhost,r3@localhost,r4@localhost]}},
            {r3@localhost,{12,[r1@localhost,r2@localhost,r3@localhost,r4@localhost]}},
            {r1@localhost,{12,[r1@localhost,r2@localhost,r3@localhost,r4@localhost]}}],
           false}],
         [],
         {<<"3.10.5">>,[rabbitmq_management,rabbitmq_web_dispatch,rabbitmq_management_agent],[]}}
        """

    /// r2 has left RabbitMQ's cluster, and the stream lacks a replica.
    static let afterDismissal = """
        {false,false,<<"111b90dc274991378a14518c36c85a57">>,
         <<"rabbitmq-cluster-id-Ww1_WCautUTTcCLsNetKyA">>,
         [r4@localhost,r3@localhost,r1@localhost],
         [r3@localhost,r4@localhost],
         [],
         [{disk,<<"r3@localhost">>,<<"23590a3b822040a5e7a07862a45b8631">>},
          {disk,<<"r1@localhost">>,<<"4a96a11e2c5c760623ee640b8965da36">>},
          {disk,<<"r4@localhost">>,<<"b8686fe341b63af2aa897ec792d210b1">>}],
         [],
         [{<<"/">>,<<"a:b">>,leader,voter,3,6,
           {3,8,8,3,true,true,
            [{r1@localhost,voter,8,true},{r3@localhost,voter,8,true},{r4@localhost,voter,8,true}]},
           {3,true},<<"1fdb8ccfb7a35426">>}],
         false,
         [{<<"/">>,<<"stream">>,[r1@localhost,r3@localhost],{r2@localhost,1,3},0,
           [{r1@localhost,0},{r3@localhost,0}]}],
         [{durable,<<"/">>,<<"classic">>,[r1@localhost]}],
         [{metadata,[r4@localhost,r3@localhost,r1@localhost],0,
           [{r4@localhost,{0,[r4@localhost,r3@localhost,r1@localhost]}},
            {r3@localhost,{0,[r4@localhost,r3@localhost,r1@localhost]}},
            {r1@localhost,{0,[r4@localhost,r3@localhost,r1@localhost]}}],
           false},
          {coordinator,[r1@localhost,r3@localhost,r4@localhost],2,
           [{r4@localhost,{22,[r1@localhost,r3@localhost,r4@localhost]}},
            {r3@localhost,{22,[r1@localhost,r3@localhost,r4@localhost]}},
            {r1@localhost,{22,[r1@localhost,r3@localhost,r4@localhost]}}],
           false}],
         [],
         {<<"3.10.5">>,[rabbitmq_management,rabbitmq_web_dispatch,rabbitmq_management_agent],[]}}
        """

    /// Reads an answer as Erlang prints it.
    static func sight(_ printed: String) throws -> BrokerSight {
        var enclosing: [[ErlangTerm]] = []
        var elements: [ErlangTerm] = []
        for token in printed.matches(of: /<<"[^"]*">>|[\w@]+|[\[\]{}]/).map({ String($0.output) }) {
            switch token {
            case "[", "{":
                enclosing.append(elements)
                elements = []
            case "]", "}":
                let closed: ErlangTerm = token == "]" ? .list(elements) : .tuple(elements)
                elements = enclosing.removeLast() + [closed]
            case _ where token.hasPrefix("<<"):
                elements.append(.text(String(token.dropFirst(3).dropLast(3))))
            default: elements.append(Int64(token).map(ErlangTerm.integer) ?? .atom(token))
            }
        }
        return try BrokerSight(#require(elements.first))
    }
}
