%%% `change`: changes queues that this broker leads. Each change has its own condition, which is
%%% checked immediately before it, and its own result.

change(Orders) ->
  each(fun(Order) ->
    try change_one(Order) catch _:Why -> {element(1, Order), none, result(Why)} end
  end, Orders).

change_one({Number, VHost, Queue, Incarnation, Kind, Target, Condition}) ->
  require_booted(),
  Node = try binary_to_existing_atom(Target, utf8) catch _:_ -> unknown end,
  %% Another queue may have got the name, also one of another kind.
  Found = rabbit_amqqueue:lookup({resource, VHost, queue, Queue}),
  {View, Result} = case [{Q, incarnation(Q)} || {ok, Q} <- [Found], is_quorum(Q)] of
    [{_, Other}] when Incarnation =/= undefined, Other =/= Incarnation -> {none, declared_again};
    [{Q, _}] ->
      catch rabbit_quorum_queue:repair_amqqueue_nodes(Q),
      Id = {server(Q), node()},
      case confirm([Id]) of
        [true] -> attempt(Q, Id, Kind, Node, Condition, 10);
        [false] -> {view_now(Id, false), unmet}
      end;
    [] -> {none, not_found}
  end,
  {Number, View, Result}.

%% Members that are slow to answer get half a second.
attempt(Q, Id, Kind, Node, Condition, Left) ->
  timer:sleep(50),
  View = view_now(Id, true),
  IsMet = is_met(Kind, Node, Condition, View) andalso
    (Kind =/= transfer orelse can_lead(Id, Node, View)) andalso is_current(Q),
  case IsMet of
    true ->
      case catch make_room(Kind, Q, Node, View) of
        name_taken -> {View, name_taken};
        _ -> {View, result(catch act(Kind, Q, Id, Node))}
      end;
    false when Left > 0, is_tuple(View) -> attempt(Q, Id, Kind, Node, Condition, Left - 1);
    false -> {View, unmet}
  end.

%% A leader that dies while it adds a member leaves a server behind that is no member. RabbitMQ
%% could not start that server again. The server of another queue stays.
make_room(Kind, Q, Node, {_, _, _, _, _, _, Members}) ->
  lists:member(Kind, [voter, learner]) andalso not lists:keymember(Node, 1, Members) andalso
    is_pid(rpc:call(Node, erlang, whereis, [server(Q)], 1000)) andalso
    case is_taken(Q, owners(Node, [Each || Each <- queues(), is_quorum(Each), Each =/= Q])) of
      true -> name_taken;
      false -> ra:force_delete_server(quorum_queues, {server(Q), Node})
    end.

is_met(Kind, Node, {Term, Index, IndexTerm, Least},
    {Term, _, Index, IndexTerm, true, true, Members}) ->
  length([M || M <- Members, votes_after(Kind, Node, M)]) >= Least andalso
    (Kind =/= promote orelse [M || {M, _, _, true} <- Members, M =:= Node] =/= []);
is_met(_, _, _, _) -> false.

%% A queue stops for 30 s if its new leader does not run, or does not have all messages. The old
%% leader does not notice that the disk of a member was emptied.
can_lead({Name, _}, Node, {_, Commit, _, _, _, _, _}) ->
  not is_in_maintenance(Node) andalso last_of({Name, Node}) >= Commit.

last_of(Id) ->
  case has_overview() of
    true -> case look([Id]) of [#{last := Last}] -> Last; [none] -> -1 end;
    false ->
      case catch ra:local_query(Id, fun erlang:is_list/1, 1000) of
        {ok, {{Index, _}, _}, _} -> Index;
        _ -> -1
      end
  end.

votes_after(_, _, {_, _, _, false}) -> false;
votes_after(promote, Node, {Node, _, _, _}) -> true;
votes_after(Kind, Node, {Node, _, _, _}) when Kind =:= remove; Kind =:= demote -> false;
votes_after(_, _, {_, Role, _, _}) -> Role =:= voter.

act(voter, Q, _, Node) ->
  {VHost, Queue} = name(Q),
  case has(rabbit_quorum_queue, add_member, 5) of
    true -> rabbit_quorum_queue:add_member(VHost, Queue, Node, voter, 5000);
    false -> rabbit_quorum_queue:add_member(VHost, Queue, Node, 5000)
  end;
act(learner, Q, _, Node) ->
  {VHost, Queue} = name(Q),
  rabbit_quorum_queue:add_member(VHost, Queue, Node, non_voter, 5000);
act(remove, Q, _, Node) ->
  {VHost, Queue} = name(Q),
  rabbit_quorum_queue:delete_member(VHost, Queue, Node);
act(transfer, Q, _, Node) -> rabbit_quorum_queue:transfer_leadership(Q, Node);
act(promote, _, Id, Node) -> set_role(Id, Node, voter);
act(demote, _, Id, Node) -> set_role(Id, Node, non_voter).

set_role({Name, _} = Id, Node, Role) ->
  case look([{Name, Node}]) of
    [#{uid := Uid}] ->
      ra:add_member(Id, #{id => {Name, Node}, uid => Uid, membership => Role}, 5000);
    [none] -> {error, not_answering}
  end.

result(ok) -> ok;
result({ok, _}) -> ok;
result({ok, _, _}) -> ok;
result({migrated, _}) -> ok;
result({error, Why}) when is_atom(Why) -> Why;
result({not_migrated, Why}) when is_atom(Why) -> Why;
result({timeout, _}) -> timeout;
result(Other) -> unicode:characters_to_binary(io_lib:format("~0tP", [Other, 20])).
