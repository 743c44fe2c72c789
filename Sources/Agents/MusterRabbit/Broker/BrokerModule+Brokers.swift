extension BrokerModule {
    /// The brokers of RabbitMQ's cluster: what has to happen before a broker starts on a new disk, and
    /// after it has left.
    static let brokers = #"""
        %% Removes a broker whose disk is lost from the queues that this one leads, if a majority of the
        %% other members answers. The result is the number of queues that still name it.
        release(Text) ->
          Node = binary_to_atom(Text, utf8),
          each(fun(Q) -> release(Q, Node) end, [Q || Q <- naming(Node), leads(Q)]),
          length(needing(Node)).

        release(Q, Node) ->
          Id = {element(1, amqqueue:get_pid(Q)), node()},
          case view_now(Id, hd(confirm([Id]))) of
            {Term, _, Index, IndexTerm, _, true, Members} ->
              Others = [Other || {Other, voter, _, _} <- Members, Other =/= Node],
              Least = length(Others) div 2 + 1,
              attempt(Q, Id, remove, Node, {Term, Index, IndexTerm, Least}, 10);
            _ -> unconfirmed
          end.

        naming(Node) -> [Q || Q <- queues(), is_quorum(Q), lists:member(Node, recorded(Q))].

        %% Without the queues that are being deleted. RabbitMQ waits several seconds for their dead members.
        needing(Node) ->
          Queues = naming(Node),
          Ending = each(fun(Q) -> is_ending(Q, Node) end, Queues),
          [Q || {Q, IsEnding} <- lists:zip(Queues, Ending), IsEnding =/= true].

        is_ending(Q, Node) ->
          Running = running(recorded(Q), Node),
          States = erpc:multicall(Running, ets, lookup, [ra_state, element(1, amqqueue:get_pid(Q))], 2000),
          lists:any(fun
            ({ok, [Entry]}) -> lists:member(element(2, Entry), [terminating_leader, terminating_follower]);
            (_) -> false
          end, States).

        running(Nodes, But) ->
          [Each || Each <- Nodes, Each =/= But, lists:member(Each, [node() | nodes()])].

        leads(Q) -> is_leader(element(1, amqqueue:get_pid(Q))).

        %% The number of classic queues and streams that need the data of a broker.
        held(Text) -> length(held_by(binary_to_atom(Text, utf8))).

        held_by(Node) -> [Q || Q <- durable_queues(), needs(Q, Node)].

        %% With Mnesia, the other list lacks the classic queues of a stopped broker.
        durable_queues() ->
          case code:ensure_loaded(rabbit_db_queue) of
            {module, _} -> rabbit_db_queue:get_all_durable();
            _ -> mnesia:dirty_match_object(rabbit_durable_queue, amqqueue:pattern_match_all())
          end.

        %% Removes a stopped broker from its streams, and from the cluster if no queue needs it. If its disk
        %% is lost, it returns and gets its streams again. Then only quorum queues count, whose members have
        %% to leave first.
        forget({Text, IsLost}) ->
          Node = binary_to_atom(Text, utf8),
          Held = [Q || not IsLost, Q <- held_by(Node)],
          HasLeft = IsLost orelse leave_streams(Node),
          case {lists:member(Node, nodes_known()), needing(Node), Held} of
            _ when not HasLeft -> has_replicas;
            {false, _, []} -> ok;
            {false, _, _} -> needed;
            {true, [], []} ->
              Result = forget_known(node(), Node),
              Result =:= ok andalso not IsLost andalso leave_coordinator(Node),
              Result;
            {true, [], _} -> needed;
            {true, _, _} -> has_members
          end.

        %% Whether a classic queue is on the broker, or a stream has no majority without it.
        needs(Q, Node) ->
          Pid = amqqueue:get_pid(Q),
          case recorded(Q) of
            [] -> is_pid(Pid) andalso node(Pid) =:= Node;
            Nodes ->
              lists:member(Node, Nodes) andalso not is_quorum(Q) andalso
                length(running(Nodes, Node)) =< length(Nodes) div 2
          end.

        forget_known(By, Node) ->
          case is_new() of
            true -> result(erpc:call(By, rabbit_db_cluster, forget_member, [Node, false], 20000));
            false -> result(erpc:call(By, rabbit_mnesia, forget_cluster_node, [Node, false], 20000))
          end.

        %% Lets this broker, which is alone and has no queues, join the cluster of another one.
        join(Text) ->
          Other = binary_to_atom(Text, utf8),
          case {nodes_known(), queues()} of
            {[Own], []} when Own =:= node() ->
              rabbit:stop(),
              Result = (catch join_stopped(Other)),
              rabbit:start(),
              result(Result);
            {[_], _} -> has_queues;
            _ -> ok
          end.

        join_stopped(Other) ->
          %% The cluster may know an earlier disk of this broker.
          catch forget_known(Other, node()),
          case is_new() of
            true -> rabbit_db_cluster:join(Other, disc);
            false -> rabbit_mnesia:join_cluster(Other, disc)
          end.

        """#
}
