%%% The queues whose confirmed messages may be only on the disk of one broker, and what becomes of them
%%% when a person gives that disk up. `EndangeredQueues` reads them.

last_copies({Text, Returns}) ->
  [{Kind, VHost, Name, [atom_to_binary(Each, utf8) || Each <- recorded(Q)]}
    || {Kind, Q} <- last_copies(binary_to_atom(Text, utf8), Returns), {VHost, Name} <- [name(Q)]].

%% A broker that does not return has already left its quorum queues, and has to leave its streams.
last_copies(Node, false) ->
  [{durable, Q} || Q <- durable_classics(Node)] ++ [{stream, Q} || Q <- streams_needing(Node)];
last_copies(Node, true) ->
  Streams = with_ends([Q || Q <- streams(queues()), is_on(Q, Node)]),
  [{durable, Q} || Q <- durable_classics(Node)] ++
  [{stream, Q} || {Q, Ends} <- Streams, not is_elsewhere(Q, Ends, Node)] ++
  [{quorum, Q} || Q <- needing(Node),
    length(running(recorded(Q), Node)) =< length(recorded(Q)) div 2].

%% Whether each majority of a stream contains another replica with all confirmed messages. Without a
%% writer the replicas do not run, and RabbitMQ elects the longest one among a majority.
is_elsewhere(Q, Ends, Node) ->
  Others = case Ends of
    {undefined, _} -> running(recorded(Q), Node);
    _ -> current(Ends) -- [Node]
  end,
  length(Others) >= (length(recorded(Q)) + 1) div 2.

%% Lets these queues continue without the disk of a broker. Their records are changed in place, so
%% arguments and bindings exist all the time. If the broker returns, its streams continue there.
give_up({Text, Returns, Names}) ->
  Node = binary_to_atom(Text, utf8),
  [begin ok = give_up(Kind, Q, Node), recover_bindings(Q) end
    || {Kind, Q} <- last_copies(Node, Returns), lists:member(name(Q), Names),
    Kind =/= stream orelse not Returns],
  ok.

%% With Mnesia, the bindings of a queue that was missing from RabbitMQ's list route no messages.
recover_bindings(Q) ->
  has(rabbit_binding, recover, 2) andalso rabbit_binding:recover([], [amqqueue:get_name(Q)]).

give_up(stream, Q, Node) ->
  case recorded(Q) of
    [Node] -> recover_stream(Q);
    _ -> true = leave_stream(Q, Node), ok
  end;
give_up(durable, Q, _) -> recover_classic(Q);
give_up(quorum, Q, Node) ->
  Others = running(recorded(Q), Node) -- empty_members(log_ends(Q)),
  case [{last_of({server(Q), Other}), Other} || Other <- Others] of
    [] -> recover_quorum(Q);
    Logs -> shrink(Q, element(2, lists:max(Logs)))
  end.

%% Starts a queue on this broker as RabbitMQ does after a crash. It finds no messages.
recover_classic(Q) ->
  Arguments = [node(), Q | [recovery || has(rabbit_amqqueue_sup_sup, start_queue_process, 3)]],
  Pid = apply(rabbit_amqqueue_sup_sup, start_queue_process, Arguments),
  {new, New} = gen_server2:call(Pid, {init, {self(), non_clean_shutdown}}, 20000),
  rabbit_amqqueue:start([New]),
  ok.

%% The record gets a new stream of the coordinator, whose only replica is on this broker.
recover_stream(Q) ->
  #{name := Old} = State = amqqueue:get_type_state(Q),
  Moved = State#{name => "muster_" ++ binary_to_list(random_text(16)), nodes => [node()],
    leader_node => node(), replica_nodes => []},
  New = change_record(Q, fun(Now) -> amqqueue:set_type_state(Now, Moved) end),
  {ok, {ok, Writer}, _} = rabbit_stream_coordinator:new_stream(New, node()),
  replace_pid(Q, amqqueue:get_pid(Q), Writer),
  ra:pipeline_command({rabbit_stream_coordinator, node()}, {delete_stream, Old, #{}}).

%% The queue gets a new incarnation, whose only member is on this broker.
recover_quorum(Q) ->
  false = is_taken(Q, owners(node(), [Each || Each <- queues(), is_quorum(Each)])),
  Id = {server(Q), node()},
  [catch ra:force_delete_server(quorum_queues, {server(Q), Node})
    || Node <- running([node() | recorded(Q)], none)],
  New = change_record(Q, fun(Old) ->
    Moved = amqqueue:set_type_state(Old, (amqqueue:get_type_state(Old))#{nodes => [node()]}),
    Options = maps:remove(muster_incarnation, amqqueue:get_options(Old)),
    amqqueue:set_options(amqqueue:set_pid(Moved, Id), Options)
  end),
  {[_], []} = rabbit_quorum_queue:recover(amqqueue:get_vhost(New), [New]),
  ra:trigger_election(Id).

%% The member with the longest log continues alone.
shrink(Q, Node) ->
  Function = force_shrink_member_to_current_member,
  has(rabbit_quorum_queue, Function, 2) orelse error({lacks, rabbit_quorum_queue, Function, 2}),
  erpc:call(Node, rabbit_quorum_queue, Function, tuple_to_list(name(Q)), 20000).
