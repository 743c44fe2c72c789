extension BrokerModule {
    /// Streams have replicas too, which RabbitMQ's stream coordinator keeps. Muster moves none. It only
    /// deletes those of a removed broker, as `rabbitmqctl forget_cluster_node` does since 3.13.
    static let streams = #"""
        is_stream(Q) -> amqqueue:get_type(Q) =:= rabbit_stream_queue.

        %% A loss counts until somebody changes the replicas that it has left.
        stream(Q) ->
          {VHost, Name} = name(Q),
          Nodes = lists:sort(recorded(Q)),
          Loss = case amqqueue:get_options(Q) of
            #{muster_loss := {Node, Nodes, At}} -> {Node, erlang:system_time(second) - At};
            _ -> undefined
          end,
          {VHost, Name, Nodes, Loss, lagging(amqqueue:get_pid(Q), Nodes)}.

        %% Only the writer knows which replicas lack more than the messages of ten seconds.
        lagging(Writer, Nodes) when is_pid(Writer), node(Writer) =:= node() ->
          Own = node(),
          case catch erpc:call(Own, osiris_writer, query_replication_state, [Writer], 500) of
            #{Own := {_, Newest}} = Ends ->
              [Node || Node <- Nodes, Newest - element(2, maps:get(Node, Ends, {-1, 0})) > 10000];
            _ -> Nodes -- [Own]
          end;
        lagging(_, _) -> [].

        %% The classic queues on this broker. An exclusive queue ends with its connection anyway, and so
        %% does one that is neither durable nor kept without consumers: clients use both for replies.
        classic_queues(All) ->
          [Q || Q <- All, amqqueue:get_type(Q) =:= rabbit_classic_queue, needs(Q, node()),
            amqqueue:get_exclusive_owner(Q) =:= none,
            amqqueue:is_durable(Q) orelse not amqqueue:is_auto_delete(Q)].

        classic(Q) ->
          {VHost, Name} = name(Q),
          case amqqueue:is_durable(Q) of
            true -> {durable, VHost, Name, [node()]};
            false -> {transient, VHost, Name, [node() | mirrors(Q)]}
          end.

        %% Only releases before 4.0 have mirrors.
        mirrors(Q) -> try [node(Pid) || Pid <- amqqueue:get_sync_slave_pids(Q)] catch _:_ -> [] end.

        %% Deletes the replicas of a broker in the streams that have a majority without it. That majority
        %% has every confirmed message. The result is whether all of these replicas are gone.
        leave_streams(Node) ->
          Streams = [Q || Q <- queues(), is_stream(Q), lists:member(Node, recorded(Q)),
            not needs(Q, Node)],
          lists:all(fun(Result) -> Result =:= true end,
            each(fun(Q) -> leave_stream(Q, Node) end, Streams)).

        %% The function for operators refuses a stopped broker in 3.10. Without a majority, the
        %% coordinator lets its caller wait for minutes.
        leave_stream(Q, Node) ->
          Loss = {Node, lists:sort(recorded(Q) -- [Node]), erlang:system_time(second)},
          change_options(Q, fun(Old) -> Old#{muster_loss => Loss} end),
          #{name := Id} = amqqueue:get_type_state(Q),
          {ok, ok, _} = erpc:call(node(), rabbit_stream_coordinator, delete_replica, [Id, Node], 5000),
          has_left(Q, Node, 100).

        %% The record of a stream changes when the other replicas have elected a writer.
        has_left(Q, Node, Left) ->
          IsThere = case rabbit_amqqueue:lookup(amqqueue:get_name(Q)) of
            {ok, Now} -> lists:member(Node, recorded(Now));
            _ -> false
          end,
          case IsThere of
            true when Left > 0 -> timer:sleep(50), has_left(Q, Node, Left - 1);
            _ -> not IsThere
          end.

        %% Early releases lack the first function. If both fail, the coordinator notices the removal later.
        leave_coordinator(Node) ->
          within(2000, timeout, fun() ->
            catch rabbit_stream_coordinator:forget_node(Node),
            resize_coordinator([{rabbit_stream_coordinator, node()}])
          end).

        """#
}
