%%% The groups that RabbitMQ needs for itself: its metadata store, its stream coordinator, and in
%%% early releases the tracker of MQTT client ids. `OwnGroupSight` reads them.

%% A broker that is alone has nothing to agree on, unless its coordinator still counts others.
own_groups([Own]) ->
  [Group || has_coordinator_data(), {_, [_, _ | _], _, _, _} = Group <- [coordinator([Own])]];
own_groups(Brokers) ->
  Found = each(fun(Look) -> Look(Brokers) end, [fun metadata/1, fun coordinator/1, fun mqtt_tracker/1]),
  [Group || {_, _, _, _, _} = Group <- Found].

has_khepri() -> (catch rabbit_feature_flags:is_enabled(khepri_db)) =:= true.

metadata(Brokers) ->
  case has_khepri() of
    true ->
      {metadata, Brokers, majority(Brokers), answers(rabbitmq_metadata, Brokers), false};
    false -> mnesia_group(application:get_env(rabbit, cluster_partition_handling), Brokers)
  end.

%% Mnesia needs no majority. But with these settings, brokers pause when too few others run.
mnesia_group({ok, pause_minority}, Brokers) -> mnesia_needs(majority(Brokers), Brokers);
mnesia_group({ok, {pause_if_all_down, Listed, _}}, Brokers) ->
  mnesia_needs(1, [Node || Node <- Brokers, lists:member(Node, Listed)]);
%% Such a group forbids no stop. It shows the brokers that RabbitMQ counts and that do not run.
mnesia_group(_, Brokers) -> mnesia_needs(0, Brokers).

mnesia_needs(_, []) -> none;
mnesia_needs(Needed, Members) ->
  Running = mnesia:system_info(running_db_nodes),
  {metadata, Members, Needed, [{Node, {0, Members}} || Node <- Running], false}.

%% The coordinator exists since the first stream was declared.
coordinator(Brokers) ->
  Answers = answers(rabbit_stream_coordinator, Brokers),
  HasData = has_coordinator_data(),
  case newest_members(Answers) of
    [] when not HasData -> none;
    [] -> {coordinator, Brokers, majority(Brokers), Answers, false};
    Members ->
      IsReset = not HasData andalso not has_raft_ended() andalso lists:member(node(), Members),
      {coordinator, Members, majority(Members), Answers, IsReset}
  end.

%% It has a member on each broker with the plugin. Without its majority, no MQTT client can connect.
mqtt_tracker(Brokers) ->
  Answers = case has_mqtt_tracker() of true -> answers(mqtt_node, Brokers); false -> [] end,
  case newest_members(Answers) of
    [] -> none;
    Members -> {mqtt, Members, majority(Members), Answers, false}
  end.

has_mqtt_tracker() -> is_pid(whereis(mqtt_node)).

%% RabbitMQ keeps a forgotten broker in this group. If this fails, the observations show that member.
leave_mqtt_tracker(Text) ->
  has_mqtt_tracker() andalso within(5000, timeout, fun() -> rabbit_mqtt_collector:leave(Text) end).

%% The member that has applied the most entries has the newest list.
newest_members(Answers) ->
  element(2, lists:max([{-1, []} | [Answer || {_, {_, _} = Answer} <- Answers]])).

has_coordinator_data() ->
  is_binary((catch ra_directory:uid_of(coordination, rabbit_stream_coordinator))).

%% A write to a full disk can end RabbitMQ's Raft subsystem, while the broker goes on running. Its
%% data is still there, and only a restart reads it again.
has_raft_ended() ->
  try ra_directory:uid_of(coordination, rabbit_stream_coordinator) of _ -> false
  catch _:_ -> rabbit:is_booted()
  end.

majority(Members) -> length(Members) div 2 + 1.

%% What the server of a group says on each connected broker: {Applied, Members} or silent. Servers
%% that do not run are left out.
answers(Name, Brokers) ->
  Nodes = running(Brokers, none),
  Ask = fun(Node) -> within(1000, silent, fun() -> answer({Name, Node}) end) end,
  [Each || {_, Answer} = Each <- lists:zip(Nodes, each(Ask, Nodes)), Answer =/= stopped].

answer(Id) ->
  try
    {ok, Members, _} = ra:members({local, Id}, 5000),
    {ok, {{Applied, _}, _}, _} = ra:local_query(Id, fun erlang:is_list/1, 5000),
    {Applied, [Node || {_, Node} <- Members]}
  catch _:_ -> stopped
  end.
