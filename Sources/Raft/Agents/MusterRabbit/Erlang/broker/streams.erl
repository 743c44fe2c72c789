%%% Streams have replicas too, which RabbitMQ's stream coordinator keeps. Muster moves none. It only
%%% deletes those of a removed broker, as `rabbitmqctl forget_cluster_node` does since 3.13, and lets
%%% another broker take their place.

is_stream(Q) -> amqqueue:get_type(Q) =:= rabbit_stream_queue.

%% A stream without a process is being declared, and has no messages.
streams(All) -> [Q || Q <- All, is_stream(Q), is_pid(amqqueue:get_pid(Q))].

%% A declaration that a partition interrupts can leave a stream without a process for good. In
%% releases that cannot tell the broker of such a queue, no broker starts again until it is deleted.
has_start_blocker(_) -> blocks_starts(queues()).

blocks_starts(All) ->
  lists:any(fun is_half_declared/1, All) andalso (catch amqqueue:qnode(none)) =/= undefined.

%% The id of a stream ends with the time of its declaration, in nanoseconds.
is_half_declared(Q) ->
  case {is_stream(Q), amqqueue:get_pid(Q), amqqueue:get_type_state(Q)} of
    {true, none, #{name := Id}} ->
      Declared = list_to_integer(lists:last(string:split(Id, "_", trailing))),
      erlang:system_time(second) - Declared div 1000000000 > 10;
    _ -> false
  end.

stream_sights(All) ->
  {Here, Elsewhere} = lists:partition(fun(Q) -> is_on(Q, node()) end, streams(All)),
  [stream(Q, Ends) || {Q, Ends} <- with_ends(Here)] ++
    [stream(Q, {undefined, []}) || Q <- Elsewhere].

stream(Q, {Position, Reached}) ->
  {VHost, Name} = name(Q),
  {VHost, Name, lists:sort(recorded(Q)), loss(Q), Position, Reached}.

is_on(Q, Node) -> lists:member(Node, recorded(Q)).

%% Each stream with {Position, [{Node, Reached}]}: how many messages its writer has (undefined: none
%% answers), and how many each running replica has. The holders are asked, because a writer keeps
%% the old position of a replica whose disk was emptied. Replicas of a busy stream get a moment to
%% reach the position.
with_ends([]) -> [];
with_ends(Streams) ->
  First = counters(running(lists:usort(lists:flatmap(fun recorded/1, Streams)), none)),
  Ends = fun(Counters) -> [{Q, {position(Q, First), reached(Q, Counters)}} || Q <- Streams] end,
  IsBehind = fun({_, {Position, Reached}}) ->
    is_integer(Position) andalso lists:any(fun({_, Count}) -> Count < Position end, Reached)
  end,
  case lists:any(IsBehind, Ends(First)) of
    true -> timer:sleep(100), Ends(counters([Node || {Node, _} <- First]));
    false -> Ends(First)
  end.

counters(Nodes) -> answers_of(Nodes, osiris_counters, overview, [], fun erlang:is_map/1).

position(Q, Counters) -> proplists:get_value(writer(Q, Counters), reached(Q, Counters)).

reached(Q, Counters) ->
  Writer = writer(Q, Counters),
  Role = fun(Node) -> case Writer of Node -> osiris_writer; _ -> osiris_replica end end,
  [{Node, Offset + 1} || {Node, All} <- Counters, is_on(Q, Node),
    #{offset := Offset} <- [maps:get({Role(Node), amqqueue:get_name(Q)}, All, none)]].

%% The broker that runs the writer. The record only decides if none or several do, because it may
%% keep a former writer for good: 3.10 does not repeat an update that a partition has interrupted.
writer(Q, Counters) ->
  Writer = {osiris_writer, amqqueue:get_name(Q)},
  case [Node || {Node, All} <- Counters, is_map_key(Writer, All)] of
    [Node] -> Node;
    _ -> recorded_writer(Q)
  end.

recorded_writer(Q) -> node(amqqueue:get_pid(Q)).

%% The brokers whose replicas have reached the position of the writer.
current({undefined, _}) -> [];
current({Position, Reached}) -> [Node || {Node, Count} <- Reached, Count >= Position].

%% The streams on a broker that have no majority of current replicas without it.
streams_needing(Node) ->
  [Q || {Q, Ends} <- with_ends([Each || Each <- streams(queues()), is_on(Each, Node)]),
    length(current(Ends) -- [Node]) =< length(recorded(Q)) div 2].

%% The classic queues on this broker. An exclusive queue ends with its connection anyway, and so
%% does one that is neither durable nor kept without consumers: clients use both for replies.
classic_queues(All) ->
  [Q || Q <- All, is_classic_on(Q, node()),
    amqqueue:is_durable(Q) orelse not amqqueue:is_auto_delete(Q)].

is_classic_on(Q, Node) ->
  Pid = amqqueue:get_pid(Q),
  amqqueue:get_type(Q) =:= rabbit_classic_queue andalso is_pid(Pid) andalso node(Pid) =:= Node
    andalso amqqueue:get_exclusive_owner(Q) =:= none.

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
leave_streams(Node, Held) ->
  Kept = lists:map(fun name/1, Held),
  Streams = [Q || Q <- streams(queues()), is_on(Q, Node), not lists:member(name(Q), Kept)],
  lists:all(fun(Result) -> Result =:= true end,
    each(fun(Q) -> leave_stream(Q, Node) end, Streams)).

%% The function for operators refuses a stopped broker in 3.10. Without a majority, the
%% coordinator lets its caller wait for minutes.
leave_stream(Q, Node) ->
  note_loss(Q, Node, recorded(Q) -- [Node]),
  #{name := Id} = amqqueue:get_type_state(Q),
  {ok, ok, _} = erpc:call(node(), rabbit_stream_coordinator, delete_replica, [Id, Node], 5000),
  has_left(Q, Node, 100).

note_loss(Q, Node, Left) ->
  Loss = {Node, lists:sort(Left), erlang:system_time(second)},
  Wanted = case loss(Q) of {_, _, Earlier} -> Earlier; undefined -> length(recorded(Q)) end,
  change_options(Q, fun(Old) -> Old#{muster_loss => Loss, muster_replicas => Wanted} end).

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

%% {Broker, Age, Wanted} if the stream has lost its replica on a removed broker. The loss counts
%% until it is made up, or somebody deletes one of the remaining replicas.
loss(Q) ->
  Options = amqqueue:get_options(Q),
  case [Loss || #{muster_loss := {_, Left, _} = Loss} <- [Options], Left -- recorded(Q) =:= []] of
    [{Node, Left, At}] ->
      {Node, max(0, erlang:system_time(second) - At),
        maps:get(muster_replicas, Options, length(Left) + 1)};
    [] -> undefined
  end.

%% Adds replicas on these brokers to the streams with a loss. The coordinator may take long, so one
%% process does it in the background.
make_up(Texts) ->
  Brokers = [Node || Node <- running(nodes_known(), none), not is_in_maintenance(Node),
    lists:member(atom_to_binary(Node, utf8), Texts)],
  spawn(fun() -> catch register(muster_making_up, self()) andalso make_up_on(Brokers) end),
  ok.

%% At most ten streams are copied at the same time.
make_up_on(Brokers) ->
  Found = with_ends([Q || Q <- streams(queues()), loss(Q) =/= undefined]),
  Copying = [Q || {Q, Ends} <- Found, running(recorded(Q), none) -- current(Ends) =/= []],
  {Whole, Short} = lists:partition(fun(Q) -> length(recorded(Q)) >= element(3, loss(Q)) end,
    [Q || {Q, Ends} <- Found, recorded(Q) -- current(Ends) =:= []]),
  [change_options(Q, fun(Old) -> maps:without([muster_loss, muster_replicas], Old) end)
    || Q <- Whole],
  Next = [Q || Q <- Short, Brokers -- recorded(Q) =/= []],
  [within(10000, timeout, fun() -> add_replica(Q, Brokers -- recorded(Q)) end)
    || Q <- lists:sublist(Next, max(0, 10 - length(Copying)))].

%% The broker with the fewest replicas gets it. The coordinator knows a new replica before the
%% record of the stream has it.
add_replica(Q, Brokers) ->
  {VHost, Name} = name(Q),
  #{name := Id} = amqqueue:get_type_state(Q),
  {ok, Members} = rabbit_stream_coordinator:members(Id),
  Streams = streams(queues()),
  {_, Node} = lists:min([{length([S || S <- Streams, is_on(S, Each)]), Each} || Each <- Brokers]),
  maps:with(Brokers, Members) =:= #{} andalso rabbit_stream_queue:add_replica(VHost, Name, Node).

%% Early releases lack the first function. If both fail, the coordinator notices the removal later.
leave_coordinator(Node) ->
  within(2000, timeout, fun() ->
    catch rabbit_stream_coordinator:forget_node(Node),
    resize_coordinator([{rabbit_stream_coordinator, node()}])
  end).
