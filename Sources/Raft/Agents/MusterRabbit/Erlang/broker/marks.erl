%%% What tells two disks of a broker apart, and two queues of one name. RabbitMQ does neither: all
%%% ids of a queue belong to one member.

globals() -> globals(node()).

globals(Node) ->
  [{proplists:get_value(name, P), proplists:get_value(value, P)}
    || P <- call_on(Node, rabbit_runtime_parameters, list_global, [])].

%% The records of disks: see DiskRecords.
records(Globals) ->
  Named = [{atom_to_binary(Key, utf8), Disk} || {Key, Disk} <- Globals, is_binary(Disk)],
  [{disk, Node, Disk}
    || {<<"internal-muster-disk ", Disk:32/binary, " ", Node/binary>>, _} <- Named] ++
  [{broker, Node, Disk} || {<<"muster-disk ", Node/binary>>, Disk} <- Named].

record(Edits) -> lists:foreach(fun record_one/1, Edits).

%% Records a new disk of a broker, unless a queue still has a member on the earlier one. Such a
%% member would change its disk in the reports, without a new version of the queue's members.
claim({Text, Edits}) ->
  Node = binary_to_atom(Text, utf8),
  Others = [Q || Q <- queues(), is_quorum(Q), not lists:member(Node, recorded(Q))],
  %% A queue may be declared while the others are asked.
  IsFree = needing(Node) =:= [] andalso
    lists:all(fun(Is) -> Is =:= false end, each(fun(Q) -> is_listed(Q, Node) end, Others)) andalso
    needing(Node) =:= [],
  case IsFree of true -> record(Edits); false -> has_members end.

%% Whether a running member may have the broker in its list. RabbitMQ changes a queue's record before
%% the removal of a member is committed, and the next leader may not have that removal.
is_listed(Q, Node) ->
  lists:any(fun(Other) ->
    case catch ra:members({local, {server(Q), Other}}, 2000) of
      {ok, Members, _} -> lists:keymember(Node, 2, Members);
      {timeout, _} -> true;
      _ -> false
    end
  end, running(recorded(Q), Node)).

record_one({Action, Form, Node, Disk}) ->
  Key = binary_to_atom(case Form of
    disk -> <<"internal-muster-disk ", Disk/binary, " ", Node/binary>>;
    broker -> <<"muster-disk ", Node/binary>>
  end, utf8),
  case Action of
    write -> ok = rabbit_runtime_parameters:set_global(Key, Disk, <<"muster">>);
    delete -> rabbit_runtime_parameters:clear_global(Key, <<"muster">>)
  end.

disk() ->
  case catch rabbit_feature_flags:is_enabled(khepri_db) of
    true ->
      case catch ra_directory:uid_of(coordination, rabbitmq_metadata) of
        Id when is_binary(Id) -> Id;
        _ -> undefined
      end;
    _ -> marked_disk()
  end.

%% A file with a random id, which RabbitMQ deletes with the data.
marked_disk() ->
  File = filename:join(rabbit_mnesia:dir(), "muster-disk"),
  case file:read_file(File) of
    {ok, <<Id:32/binary>>} -> Id;
    {ok, _} -> mark_disk(File);
    {error, enoent} -> mark_disk(File);
    _ -> undefined
  end.

mark_disk(File) ->
  Id = random_text(16),
  case file:write_file(File, Id) of ok -> Id; _ -> undefined end.

random_text(Bytes) ->
  iolist_to_binary([io_lib:format("~2.16.0b", [Byte])
    || <<Byte>> <= crypto:strong_rand_bytes(Bytes)]).

%% A random id in the queue's record. All brokers have it, it ends with the queue, and it is no
%% part of the definitions.
incarnation(Q) -> maps:get(muster_incarnation, amqqueue:get_options(Q), undefined).

%% Whether this queue still has its name. Then what was read since its record is about it.
is_current(Q) ->
  case rabbit_amqqueue:lookup(amqqueue:get_name(Q)) of
    {ok, Now} -> is_quorum(Now) andalso incarnation(Now) =:= incarnation(Q);
    _ -> false
  end.

%% Gives an id to the new queues that this broker leads. The metadata may take long to accept
%% that, so one process does it, and the observation waits only for a second.
mark_queues() ->
  New = [Q || Q <- queues(), is_quorum(Q), incarnation(Q) =:= undefined,
    lists:member(node(), recorded(Q)), leads(Q)],
  New =/= [] andalso begin
    {_, End} = spawn_monitor(fun() ->
      catch register(muster_marking, self()) andalso lists:foreach(fun mark_queue/1, New)
    end),
    receive {'DOWN', End, _, _, _} -> ok after 1000 -> ok end
  end.

%% Only the side of a partition on which the queue has its majority writes an id.
mark_queue(Q) ->
  confirm([{server(Q), node()}]) =:= [true] andalso
    change_options(Q, fun(Old) -> maps:merge(#{muster_incarnation => random_text(8)}, Old) end).

change_options(Q, Change) ->
  change_record(Q, fun(Now) -> amqqueue:set_options(Now, Change(amqqueue:get_options(Now))) end).

change_record(Q, Change) ->
  Update = fun() -> rabbit_amqqueue:update(amqqueue:get_name(Q), Change) end,
  Changed = case has(rabbit_misc, execute_mnesia_transaction, 1) of
    true -> rabbit_misc:execute_mnesia_transaction(Update);
    false -> Update()
  end,
  case Changed =:= not_found andalso not has_khepri() of
    true -> change_unlisted_record(Q, Change);
    false -> Changed
  end.

%% RabbitMQ changes only the queues in its list; see `unlisted_queues`.
change_unlisted_record(Q, Change) ->
  {atomic, Changed} = mnesia:sync_transaction(fun() ->
    case mnesia:wread({rabbit_durable_queue, amqqueue:get_name(Q)}) of
      [Now] -> New = Change(Now), mnesia:write(rabbit_durable_queue, New, write), New;
      [] -> not_found
    end
  end),
  Changed.
