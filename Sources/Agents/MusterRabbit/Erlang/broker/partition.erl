%%% `unshared`: the queues that only this side of a partition knows. `UnsharedQueues` reads the
%%% answer.

%% {Kind, VHost, Name} for each durable queue with data on this broker that a broker on the other
%% side lacks. `unknown` if none of them answers.
unshared(_) ->
  case partitions() of
    [] -> [];
    Others -> unshared_with([Names || Names <- each(fun queue_names_on/1, Others), is_map(Names)])
  end.

unshared_with([]) -> unknown;
unshared_with(Sides) ->
  IsUnshared = fun(Q) ->
    lists:any(fun(Names) -> not is_map_key(amqqueue:get_name(Q), Names) end, Sides)
  end,
  [{kind_of(Q), VHost, Name} || Q <- queues(), amqqueue:is_durable(Q),
    is_classic_on(Q, node()) orelse has_replica_here(Q), IsUnshared(Q), {VHost, Name} <- [name(Q)]].

%% A broker that is starting must not be asked for its queues, as `require_booted` explains.
queue_names_on(Node) ->
  within(5000, silent, fun() ->
    true = erpc:call(Node, rabbit, is_booted, []),
    maps:from_keys(erpc:call(Node, rabbit_amqqueue, list_names, []), true)
  end).

has_replica_here(Q) -> kind_of(Q) =/= durable andalso lists:member(node(), recorded(Q)).

kind_of(Q) ->
  maps:get(amqqueue:get_type(Q), #{rabbit_quorum_queue => quorum, rabbit_stream_queue => stream},
    durable).
