%%% Quorum queues with a majority of empty members. A confirmed message is on a majority, so they have
%%% none. `EmptyQueue` reads them.
%%%
%%% A declaration writes the record, starts the members and calls the first election. A deletion ends
%%% the members and then deletes the record. If either is interrupted, the queue stays without a leader:
%%% a member with an empty log never calls an election, not even after a restart.

%% Looks at the queues that have never had a leader, and at those with these names.
empty_queues(Names) ->
  Queues = [Q || Q <- queues(), is_quorum(Q), is_on(Q, node()),
    incarnation(Q) =:= undefined orelse lists:member(name(Q), Names)],
  [Found || {_, _, _, Needed, Empty} = Found <- each(fun empty_queue/1, Queues),
    length(Empty) >= Needed].

empty_queue(Q) ->
  {VHost, Name} = name(Q),
  Needed = majority(recorded(Q)),
  Empty = empty_members(log_ends(Q)),
  case incarnation(Q) of
    undefined when length(Empty) >= Needed -> {half_declared, VHost, Name, Needed, Empty};
    undefined -> {unshared, VHost, Name, Needed, Empty ++ unaware(Q)};
    _ -> {half_deleted, VHost, Name, Needed, Empty ++ unaware(Q)}
  end.

%% The brokers of a queue that have neither its record nor a member. After a partition, the tables
%% of Mnesia can differ.
unaware(Q) ->
  IsUnaware = fun(Node) ->
    erpc:call(Node, rabbit, is_booted, []) andalso not has_member(Q, Node) andalso
      erpc:call(Node, rabbit_amqqueue, lookup, [amqqueue:get_name(Q)]) =:= {error, not_found}
  end,
  [Node || Node <- running(recorded(Q), node()),
    within(1000, false, fun() -> IsUnaware(Node) end) =:= true].

has_member(Q, Node) ->
  erpc:call(Node, ra_directory, uid_of, [quorum_queues, server(Q)]) =/= undefined.

half_declared_among(All) ->
  NeverLed = [Q || Q <- All, is_quorum(Q), is_on(Q, node()), incarnation(Q) =:= undefined],
  [{Q, Logs} || {Q, Logs} <- lists:zip(NeverLed, each(fun log_ends/1, NeverLed)),
    length(empty_members(Logs)) >= majority(recorded(Q))].

empty_members(Logs) -> lists:sort([Node || {0, Node} <- Logs]).

%% {Last, Node} for the members whose brokers answer. One that was never started has 0.
log_ends(Q) ->
  Nodes = running(recorded(Q), none),
  Ends = each(fun(Node) -> within(1000, silent, fun() -> log_end(Q, Node) end) end, Nodes),
  [Each || {Last, _} = Each <- lists:zip(Ends, Nodes), is_integer(Last)].

log_end(Q, Node) ->
  true = erpc:call(Node, rabbit, is_booted, []),
  {ok, Q} = erpc:call(Node, rabbit_amqqueue, lookup, [amqqueue:get_name(Q)]),
  case has_member(Q, Node) of
    false -> 0;
    true -> [#{last := Last}] = look([{server(Q), Node}]), Last
  end.

%% A person calls this. It does the remaining steps of each declaration, and deletes nothing.
finish_declarations() ->
  Earlier = queues(),
  case within(60000, late, fun await_declarations/0) of
    ok -> [{name(Q), finish_declaration(Q, Logs)} || {Q, Logs} <- half_declared_among(Earlier)];
    _ -> {error, "a broker does not answer or is still declaring a queue; try again later"}
  end.

finish_declaration(Q, Logs) ->
  [erpc:call(Node, rabbit_quorum_queue, recover, [amqqueue:get_vhost(Q), [Q]], 10000)
    || Node <- empty_members(Logs)],
  {_, Longest} = lists:max(Logs),
  catch ra:trigger_election({server(Q), Longest}),
  result(ra:members({server(Q), Longest}, 10000)).

%% A declaration that is only slow can still fail. RabbitMQ then deletes the queue, whatever it has
%% confirmed meanwhile.
await_declarations() ->
  [await_declarations(Node, erpc:call(Node, erlang, processes, []))
    || Node <- running(nodes_known(), none)],
  ok.

await_declarations(_, []) -> ok;
await_declarations(Node, Pids) ->
  timer:sleep(100),
  Items = [current_stacktrace || _ <- Pids],
  Stacks = erpc:call(Node, lists, zipwith, [fun erlang:process_info/2, Pids, Items]),
  await_declarations(Node, [Pid || {Pid, {_, Stack}} <- lists:zip(Pids, Stacks),
    lists:keymember(start_cluster, 2, Stack) orelse lists:keymember(declare_queue_error, 2, Stack)]).
