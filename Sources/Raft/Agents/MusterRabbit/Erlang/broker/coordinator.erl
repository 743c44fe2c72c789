%%% Changes the members of the stream coordinator.
%%%
%%% In early releases, a broker without a member founds a coordinator whenever a client uses a stream.
%%% That succeeds if most of the running brokers have no member, and one of the two coordinators then
%%% loses its streams. So a broker joins the cluster only if it can become a member at once.

%% Whether an empty broker may join RabbitMQ's cluster now. Brokers are judged one at a time.
admits(Text) ->
  Judge = fun() -> admit(binary_to_atom(Text, utf8)) end,
  case is_new() of
    true -> ok;
    false -> global:trans({muster_admission, self()}, Judge, running(nodes_known(), none), 5)
  end.

admit(Node) ->
  case coordinator(nodes_known()) of
    {_, Members, Needed, Answers, _} ->
      Working = [Each || {Each, {Applied, Known}} <- Answers, lists:member(Each, Members),
        Applied > 0 orelse Known =:= Members],
      Without = lists:usort([Node | admitted() -- Working] ++ (running(nodes_known(), Node) -- Working)),
      Restores = 2 * length(Working) =:= length(Members) andalso lists:member(Node, Members),
      if
        length(Working) < Needed, not Restores -> coordinator_down;
        length(Without) > length(Working) -> coordinator_outnumbered;
        true -> note_admitted(Node)
      end;
    none -> ok
  end.

%% With peer discovery, a broker joins during its start, and nobody is asked again. So it counts
%% from its admission on, for as long as its agent waits for the start.
note_admitted(Node) ->
  global:re_register_name({muster_admitted, Node}, spawn(timer, sleep, [timer:minutes(2)])),
  ok.

admitted() -> [Node || {muster_admitted, Node} <- global:registered_names()].

%% The coordinator keeps a broker whose data was reset as a member that never runs again. Without
%% that member, RabbitMQ adds the broker anew.
join_coordinator(_) ->
  within(5000, timeout, fun() ->
    global:trans({muster_coordinator, self()}, fun restore_majority/0, running(nodes_known(), none))
  end),
  case coordinator(nodes_known()) of
    {_, Members, _, _, IsReset} ->
      Others = [{rabbit_stream_coordinator, Node} || Node <- running(Members, node())],
      within(5000, timeout, fun() ->
        IsReset andalso ra:remove_member(Others, {rabbit_stream_coordinator, node()}),
        resize_coordinator(Others)
      end),
      within(5000, timeout, fun() -> add_unlisted_member(Others) end),
      ok;
    none -> ok
  end.

%% A failed attempt to found a coordinator, or to add this broker, leaves an empty server here. The
%% leader adds only servers that it has just started, so it would never add this one.
add_unlisted_member(Others) ->
  Id = {rabbit_stream_coordinator, node()},
  {ok, Members, Leader} = ra:members(Others),
  lists:member(Id, Members) orelse begin
    timer:sleep(1000),
    {0, _} = answer(Id),
    ra:add_member(Leader, Id)
  end.

%% If exactly half of the members are left, they can remove nobody. So this broker takes its old
%% place with an empty log. That is safe for one member of an even number: any two majorities share
%% two members, and the other one has forgotten nothing.
restore_majority() ->
  {_, Members, _, Answers, true} = coordinator(nodes_known()),
  Intact = [Node || {Node, {Applied, Known}} <- Answers, Applied > 0, lists:member(Node, Members),
    lists:sort(Known) =:= lists:sort(Members)],
  Answering = [Node || {Node, _} <- Answers, lists:member(Node, Members)],
  Intact =:= Answering andalso 2 * length(Intact) =:= length(Members)
    andalso start_empty_member(hd(Intact), Members).

%% The settings differ between releases, so they are those of another member.
start_empty_member(Other, Members) ->
  OtherId = erpc:call(Other, ra_directory, uid_of, [coordination, rabbit_stream_coordinator]),
  Folder = erpc:call(Other, ra_env, server_data_dir, [coordination, OtherId]),
  {ok, #{log_init_args := Log} = Settings} = erpc:call(Other, ra_log, read_config, [Folder]),
  Id = ra:new_uid(<<"rabbit_stream_coordinator">>),
  ra:start_server(coordination, Settings#{id => {rabbit_stream_coordinator, node()}, uid => Id,
    log_init_args => Log#{uid => Id},
    initial_members => [{rabbit_stream_coordinator, Node} || Node <- Members]}).

%% Once a minute, the coordinator's leader adds a new broker and drops one that has left RabbitMQ's
%% cluster. This lets it look now. The query waits until an earlier change is committed.
resize_coordinator(Servers) ->
  {ok, _, Leader} = ra:members(Servers),
  ra:consistent_query(Leader, harmless_query(), 1500),
  ra:cast_aux_command(Leader, maybe_resize_coordinator_cluster).

%% A person calls this if the coordinator has no majority without the members that are lost. All
%% others have to answer, and they continue with the newest of their logs.
shrink_coordinator(Texts) ->
  Shrink = fun() ->
    {_, Members, Needed, Answers, _} = coordinator(nodes_known()),
    Left = Members -- [list_to_atom(Text) || Text <- Texts],
    Answering = [Node || {Node, {_, _}} <- Answers, lists:member(Node, Members)],
    case lists:sort(Left) =:= lists:sort(Answering) andalso length(Left) < Needed of
      true -> continue_with([{rabbit_stream_coordinator, Node} || Node <- Left]);
      false -> {error, "the members of the coordinator have changed; ask `muster status` again"}
    end
  end,
  case can_shrink_coordinator([]) of
    true -> global:trans({muster_coordinator, self()}, Shrink, running(nodes_known(), none), 5);
    false -> {error, "this repair is not tested with this release of RabbitMQ"}
  end.

%% The repair overwrites the state of Ra, so it runs only in the lines that are tested with it.
can_shrink_coordinator(_) -> is_of_line(["3.10", "4.3"]).

%% The restart deposes a leader. Only one member learns the new list before the election, so no other
%% can win it.
continue_with(Ids) ->
  [ok = ra:stop_server(coordination, Id) || Id <- Ids],
  [ra:restart_server(coordination, Id) || Id <- Ids],
  {_, Newest} = lists:max([{last_term_and_index(Id), Id} || Id <- Ids]),
  change_members(Newest, fun(Cluster) -> maps:with(Ids, Cluster) end),
  {ok, _, Newest} = ra:consistent_query(Newest, harmless_query(), 30000),
  %% The removal of a placeholder writes the whole list to the log.
  Placeholder = {muster_placeholder, node()},
  change_members(Newest, fun(#{Newest := Peer} = Cluster) -> Cluster#{Placeholder => Peer} end),
  {ok, _, _} = ra:remove_member(Newest, Placeholder),
  resize_coordinator(Ids).

last_term_and_index(Id) ->
  Read = fun({_, Data}) -> exit(ra_log:last_index_term(maps:get(log, element(3, Data)))) end,
  try sys:replace_state(Id, Read)
  catch error:{callback_failed, _, {exit, {Index, Term}}} -> {Term, Index}
  end.

change_members(Id, Change) ->
  sys:replace_state(Id, fun({Role, Data}) ->
    #{cluster := Cluster} = State = element(3, Data),
    {Role, setelement(3, Data, State#{cluster := Change(Cluster)})}
  end).
