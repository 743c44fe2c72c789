%%% The brokers of RabbitMQ's cluster: what has to happen before a broker starts on a new disk, and
%%% after it has left.

%% Removes a broker whose disk is lost from the queues that this one leads, if a majority of the
%% other members answers. The result is the number of queues that still name it.
release(Text) ->
  Node = binary_to_atom(Text, utf8),
  each(fun(Q) -> take_lead(server(Q), Node) end, naming(Node)),
  each(fun(Q) -> release(Q, Node) end, [Q || Q <- naming(Node), leads(Q)]),
  length(needing(Node)).

%% RabbitMQ 4.3 refills the members of a reset broker by itself, and one may be elected. No other broker could remove it then.
take_lead(Server, Node) ->
  IsLedThere = lists:member(Node, nodes()) andalso ra_leaderboard:lookup_leader(Server) =:= {Server, Node},
  IsLedThere andalso is_pid(whereis(Server)) andalso (catch ra:transfer_leadership({Server, Node}, {Server, node()})).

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

%% The number of quorum queues that name a stopped broker, and have no majority without it.
stranded(Text) ->
  Node = binary_to_atom(Text, utf8),
  Working = fun(Q) ->
    answers_of(running(recorded(Q), Node), erlang, whereis, [server(Q)], fun erlang:is_pid/1)
  end,
  length([Q || Q <- needing(Node), length(Working(Q)) < majority(recorded(Q))]).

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

held_by(Node) -> durable_classics(Node) ++ streams_needing(Node).

durable_classics(Node) -> [Q || Q <- durable_queues(), is_classic_on(Q, Node)].

%% With Mnesia, the other list lacks the classic queues of a stopped broker.
durable_queues() ->
  require_booted(),
  case code:ensure_loaded(rabbit_db_queue) of
    {module, _} -> rabbit_db_queue:get_all_durable();
    _ -> mnesia:dirty_match_object(rabbit_durable_queue, amqqueue:pattern_match_all())
  end.

%% Removes a stopped broker from its streams, and from the cluster if no queue needs it. RabbitMQ
%% would delete its classic queues with it. If its disk is lost, it returns and keeps its streams.
forget({Text, IsLost}) ->
  Node = binary_to_atom(Text, utf8),
  Held = case IsLost of true -> durable_classics(Node); false -> held_by(Node) end,
  HasLeft = IsLost orelse leave_streams(Node, Held),
  case {lists:member(Node, nodes_known()), needing(Node), Held} of
    _ when not HasLeft -> has_replicas;
    {false, _, []} -> ok;
    {false, _, _} -> needed;
    {true, [], []} ->
      has_broker_tables() andalso note_absent(Node),
      leave_mqtt_tracker(Text),
      Result = keeping_streams(Node, fun() -> forget_known(Node) end),
      Result =:= ok andalso not IsLost andalso leave_coordinator(Node),
      Result;
    {true, [], _} -> needed;
    {true, _, _} -> has_members
  end.

%% Early releases have tables for each broker, which they create anew when it joins again. A broker
%% that has missed their deletion cannot merge its schema then, and never starts again.
has_broker_tables() ->
  not is_new() andalso lists:any(fun(Table) -> lists:prefix("tracked_", atom_to_list(Table)) end,
    mnesia:system_info(local_tables)).

%% The stopped brokers that could not start after the join of this one. Those that are not expected
%% back count only if they have classic queues.
locked_out({Text, Unexpected}) ->
  require_booted(),
  Node = binary_to_atom(Text, utf8),
  Missed = proplists:get_value(absence_key(Node), globals(), []),
  [Each || has_broker_tables(), Each <- absent(Node), Name <- [atom_to_binary(Each, utf8)],
    lists:member(Node, nodes_known()) orelse lists:member(Name, Missed),
    not lists:member(Name, Unexpected) orelse durable_classics(Each) =/= []].

note_absent(Node) ->
  case [atom_to_binary(Each, utf8) || Each <- absent(Node)] of
    [] -> rabbit_runtime_parameters:clear_global(absence_key(Node), <<"muster">>);
    Names -> ok = rabbit_runtime_parameters:set_global(absence_key(Node), Names, <<"muster">>)
  end.

absence_key(Node) -> list_to_atom("internal-muster-absent " ++ atom_to_list(Node)).

%% Mnesia notices a silent broker only after a minute, so each one has to answer.
absent(But) ->
  nodes_known() -- [But | answering(mnesia:system_info(running_db_nodes))].

%% A person calls this for a broker that does not return.
dismiss(Text) ->
  case running([list_to_atom(Text)], none) of
    [] -> forget({unicode:characters_to_binary(Text), false});
    _ -> {error, "the broker runs"}
  end.

%% Early releases delete each stream whose record names a writer on the broker that they forget.
keeping_streams(Node, Forget) ->
  Streams = [Q || Q <- streams(queues()), recorded_writer(Q) =:= Node],
  Ended = spawn(fun() -> ok end),
  [replace_pid(Q, amqqueue:get_pid(Q), Ended) || Q <- Streams],
  try Forget() after [replace_pid(Q, Ended, amqqueue:get_pid(Q)) || Q <- Streams] end.

replace_pid(Q, Old, New) ->
  change_record(Q, fun(Now) ->
    case amqqueue:get_pid(Now) of Old -> amqqueue:set_pid(Now, New); _ -> Now end
  end).

forget_known(Node) ->
  case is_new() of
    true -> result(erpc:call(node(), rabbit_db_cluster, forget_member, [Node, false], 20000));
    false -> result(erpc:call(node(), rabbit_mnesia, forget_cluster_node, [Node, false], 20000))
  end.

%% Lets this broker, which is alone and has no queues, join the cluster of another one.
join(Text) ->
  Other = binary_to_atom(Text, utf8),
  case {nodes_known(), queues()} of
    {[Own], []} when Own =:= node() ->
      %% A stop in the last moment of its start would end the whole broker.
      Boot = monitor(process, rabbit_boot),
      receive {'DOWN', Boot, _, _, _} -> ok end,
      join_without_clients(Other);
    {[_], _} -> has_queues;
    _ -> ok
  end.

%% The join deletes all data of this broker. So no client may add any after the last look.
join_without_clients(Other) ->
  case obstacle_after_closing() of
    none ->
      rabbit:stop(),
      Result = (catch global:trans({muster_join, self()}, fun() -> join_admitted(Other) end, [Other], 10)),
      rabbit:start(),
      case Result of {kept, Why} -> Why; _ -> result(Result) end;
    Obstacle ->
      resume_listeners(100),
      Obstacle
  end.

obstacle_after_closing() ->
  IsClosed = (catch shut_clients_out()) =:= ok,
  case {IsClosed, catch queues(), catch retaining_hosts()} of
    {false, _, _} -> open_to_clients;
    {true, [], []} -> none;
    {true, [], _} -> has_retained;
    {true, _, _} -> has_queues
  end.

shut_clients_out() ->
  ok = rabbit_maintenance:suspend_all_client_listeners(),
  {ok, _} = rabbit_maintenance:close_all_client_connections(),
  ok.

%% Erlang closes the port of a suspended listener a moment later. Until then, the port is in use.
resume_listeners(Left) ->
  case catch rabbit_maintenance:resume_all_client_listeners() of
    Result when Result =/= ok, Left > 0 -> timer:sleep(50), resume_listeners(Left - 1);
    Result -> Result
  end.

%% The coordinator may have lost members since the start of this broker.
join_admitted(Other) ->
  case erpc:call(Other, module(), admits, [atom_to_binary(node(), utf8)], 20000) of
    ok -> join_stopped(Other);
    Why -> {kept, Why}
  end.

%% The cluster may know an earlier disk of this broker. If that stayed, RabbitMQ could forget it
%% during the join, whatever queues it has.
join_stopped(Other) ->
  Earlier = {atom_to_binary(node(), utf8), true},
  case {erpc:call(Other, module(), forget, [Earlier], 60000), is_new()} of
    {ok, true} -> rabbit_db_cluster:join(Other, disc);
    {ok, false} -> rabbit_mnesia:join_cluster(Other, disc);
    {Why, _} -> {kept, Why}
  end.
