%%% `split`: which brokers keep another copy of Mnesia's metadata than this one, and what a restart
%%% would cost then. `MetadataSplit` explains and reads the answer.

%% Each broker has Limit milliseconds to answer. Khepri has only one copy that can change.
split(Limit) ->
  case nodes_known() =:= [node()] orelse has_khepri() of
    true -> none;
    false -> split_of_mnesia(Limit)
  end.

split_of_mnesia(Limit) ->
  Connected = running(nodes_known(), node()),
  Ask = fun(Node) -> within(Limit, silent, fun() -> standing(Node) end) end,
  Answers = lists:zip(Connected, each(Ask, Connected)),
  {Linked, _} = Own = standing(node()),
  [{_, {Side, _}} | _] = Working =
    without_diverged([{node(), Own} | [Each || {_, {[_ | _], _}} = Each <- Answers]]),
  Apart = [{Node, Others} || {Node, {Others, _}} <- Working, not lists:member(Node, Side)],
  Stopped = [Node || {Node, stopped} <- Answers],
  Silent = [Node || not pauses_without_others(),
    Node <- nodes_known() -- (Stopped ++ proplists:get_keys(Working))],
  %% A broker that still shares its metadata with both sides declares its queues on both.
  Open = [Node || {Node, {Others, true}} <- Working, Others -- Side =:= []],
  case Apart ++ Silent of
    [] -> none;
    _ ->
      Queues = [Q || Q <- durable_queues(), is_classic_on(Q, node()) orelse has_replica_here(Q)],
      Reached = Side -- Silent,
      {Reached, Apart, Silent, Open, unshared(Queues, proplists:get_keys(Apart)),
        named([Q || Q <- Queues, works_within(Q, Reached)]), Linked =/= Side}
  end.

without_diverged(Standings) ->
  Diverged = diverged([Node || {Node, _} <- Standings]),
  [{Node, {Others -- proplists:get_all_values(Node, Diverged), IsOpen}}
    || {Node, {Others, IsOpen}} <- Standings].

%% The brokers to which Mnesia has linked a broker, and whether clients can use it. A broker
%% that is starting must not be asked for more, as `require_booted` explains.
standing(Node) ->
  case condition(Node) of
    working -> {erpc:call(Node, mnesia, system_info, [running_db_nodes]), is_open(listeners(Node))};
    _ -> stopped
  end.

listeners(Node) -> maps:values(erpc:call(Node, ranch, info, [])).

%% `close_all_connections` leaves those of HTTP, such as that of a scraper.
is_open(Listeners) ->
  lists:any(fun(#{status := Status, all_connections := Count, protocol := Protocol}) ->
    Status =:= running orelse Count > 0 andalso not lists:member(Protocol, [cowboy_clear, cowboy_tls])
  end, Listeners).

%% With this setting, only one side of a partition goes on working.
pauses_without_others() ->
  application:get_env(rabbit, cluster_partition_handling) =:= {ok, pause_minority}.

heals_by_restarts() ->
  case application:get_env(rabbit, cluster_partition_handling) of
    {ok, autoheal} -> not has_khepri();
    _ -> false
  end.

%% Each of these brokers with the queues that it lacks. It fails if a broker does not answer.
unshared(Queues, Nodes) ->
  Sides = each(fun durable_queues_on/1, Nodes),
  true = lists:all(fun erlang:is_map/1, Sides),
  IsOn = fun(Q, Side) -> is_same_queue(Q, maps:get(name(Q), Side, none)) end,
  [{Node, named([Q || Q <- Queues, not IsOn(Q, Side)])} || {Node, Side} <- lists:zip(Nodes, Sides)].

durable_queues_on(Node) ->
  within(5000, silent, fun() ->
    Pattern = [rabbit_durable_queue, amqqueue:pattern_match_all()],
    maps:from_list([{name(Q), Q} || Q <- erpc:call(Node, mnesia, dirty_match_object, Pattern)])
  end).

%% Clients declare their queues when they connect, so both sides may have a queue with one name.
is_same_queue(_, none) -> false;
is_same_queue(Q, Other) ->
  case {kind_of(Q), kind_of(Other)} of
    {durable, durable} -> is_classic_on(Other, node());
    {stream, stream} -> stream_name(Q) =:= stream_name(Other);
    %% If all members were moved meanwhile, this broker's member has ended or has no leader.
    {quorum, quorum} -> recorded(Q) -- recorded(Other) =/= recorded(Q) orelse not leads(Q);
    _ -> false
  end.

stream_name(Q) -> maps:get(name, amqqueue:get_type_state(Q)).

%% Whether these brokers alone could have declared the queue, and confirmed messages for it.
works_within(Q, Nodes) ->
  kind_of(Q) =:= durable orelse
    length([Node || Node <- recorded(Q), lists:member(Node, Nodes)]) >= majority(recorded(Q)).

named(Queues) -> [{kind_of(Q), VHost, Name} || Q <- Queues, {VHost, Name} <- [name(Q)]].

has_replica_here(Q) -> kind_of(Q) =/= durable andalso lists:member(node(), recorded(Q)).

kind_of(Q) ->
  maps:get(amqqueue:get_type(Q), #{rabbit_quorum_queue => quorum, rabbit_stream_queue => stream},
    durable).
