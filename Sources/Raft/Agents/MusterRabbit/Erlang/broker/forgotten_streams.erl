%%% A coordinator that was founded anew does not know the earlier streams. Their messages are still
%%% on the disks, but no client can use them.

%% Only the coordinator's leader tells.
%% During a deletion, the record of a stream outlasts the coordinator's entry for a moment.
has_forgotten_stream(All) ->
  Look = fun() ->
    Unknown = [Q || is_leader(rabbit_stream_coordinator), Q <- streams(All), is_unknown(Q)],
    Unknown =/= [] andalso timer:sleep(500),
    lists:any(fun(Q) -> rabbit_amqqueue:lookup(amqqueue:get_name(Q)) =:= {ok, Q} end, Unknown)
      andalso rival_coordinators() =:= []
  end,
  within(1500, false, Look) =:= true.

is_unknown(Q) ->
  #{name := Id} = amqqueue:get_type_state(Q),
  rabbit_stream_coordinator:members(Id) =:= {error, not_found}.

%% A person calls this. It returns the outcome for each stream.
%% Two coordinators must not both elect writers for one stream.
restore_streams() ->
  case rival_coordinators() of
    [] -> [{name(Q), restore_stream(Q)} || Q <- streams(queues()), is_unknown(Q)];
    _ -> {error, "the cluster has two stream coordinators; ask `muster status` again"}
  end.

%% A majority of the replicas has every confirmed message, unless one of them has lost its disk.
restore_stream(Q) ->
  Replicas = recorded(Q),
  Ends = [{stop_replica(Q, Node), Node} || Node <- Replicas],
  Silent = [Node || {unknown, Node} <- Ends, lists:member(Node, nodes_known())],
  Filled = [Node || {{Epoch, _}, Node} <- Ends, Epoch > 0],
  case lists:reverse(lists:sort(Ends)) of
    [{{_, _}, _} | _] = NewestFirst when Silent =:= []; 2 * length(Filled) > length(Replicas) ->
      declare_again(Q, safe_electorate(NewestFirst));
    _ -> {error, "start these brokers first", [Node || {unknown, Node} <- Ends]}
  end.

%% The result is {Epoch, Offset} of its last message, or unknown, which sorts before those.
stop_replica(Q, Node) ->
  #{name := Id} = Settings = amqqueue:get_type_state(Q),
  Stop = fun() ->
    ok = case has(osiris_member, stop, 2) of
      true -> osiris_member:stop(Node, Settings);
      false -> osiris_server_sup:stop_child(Node, Id)
    end,
    {_, Epochs} = erpc:call(Node, rabbit_stream_coordinator, log_overview, [Settings]),
    {stopped, lists:last([{0, 0} | Epochs])}
  end,
  case within(10000, timeout, Stop) of {stopped, End} -> End; _ -> unknown end.

%% The first majority that answers elects the writer, and all replicas then cut their logs to match
%% it. So those that are behind must not be a majority.
safe_electorate([{Newest, _} | _] = Ends) ->
  Current = [Node || {End, Node} <- Ends, End =:= Newest],
  [Node || {_, Node} <- lists:sublist(Ends, 2 * length(Current))].

%% The replicas that were left out count as lost, so `make_up` copies them anew. The coordinator may
%% never answer the declaration, because the first epochs fail.
declare_again(Q, [Writer | Followers] = Nodes) ->
  [note_loss(Q, Lost, Nodes) || Lost <- recorded(Q) -- Nodes],
  Settings = amqqueue:get_type_state(Q),
  Changed = Settings#{nodes => Nodes, leader_node => Writer, replica_nodes => Followers},
  change_record(Q, fun(Now) -> amqqueue:set_type_state(Now, Changed) end),
  spawn(rabbit_stream_coordinator, new_stream, [amqqueue:set_type_state(Q, Changed), Writer]),
  ok.
