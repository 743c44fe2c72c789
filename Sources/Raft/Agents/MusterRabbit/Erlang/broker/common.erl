has(Module, Function, Arity) ->
  (erlang:module_loaded(Module) orelse code:ensure_loaded(Module) =:= {module, Module}) andalso
    erlang:function_exported(Module, Function, Arity).

has_overview() -> has(ra, member_overview, 2).

%% The results in order. An item that fails has an error as its result.
each(Do, List) ->
  Me = self(),
  Tags = [begin
    Tag = make_ref(),
    spawn(fun() -> Me ! {Tag, catch Do(Item)} end),
    Tag
  end || Item <- List],
  [receive {Tag, Result} -> Result end || Tag <- Tags].

%% The result of a function, or Late if it takes too long. Even sending to a frozen broker can block.
within(Limit, Late, Do) ->
  {Pid, Ref} = spawn_monitor(fun() -> exit({done, catch Do()}) end),
  receive {'DOWN', Ref, _, _, {done, Result}} -> Result
  after Limit -> demonitor(Ref, [flush]), exit(Pid, kill), Late
  end.

%% {Node, Answer} for the brokers that give a valid answer within a second.
answers_of(Nodes, Module, Function, Arguments, IsValid) ->
  Ask = fun(Node) -> within(1000, silent, fun() -> erpc:call(Node, Module, Function, Arguments) end) end,
  [Each || {_, Answer} = Each <- lists:zip(Nodes, each(Ask, Nodes)), IsValid(Answer)].

%% Other brokers have this module if an agent of the same version has called them.
module() -> element(2, erlang:fun_info(fun module/0, module)).

module(_) -> module().

%% RabbitMQ 4.3 refuses a function, and the earliest releases know nothing else.
harmless_query() -> case is_new() of true -> {erlang, is_list, []}; false -> fun(_) -> ok end end.

%% Whether these members are the leaders that a majority follows.
confirm(Ids) ->
  Query = harmless_query(),
  each(fun(Id) ->
    case catch ra:consistent_query(Id, Query, 1500) of
      {ok, _, Id} -> true;
      {timeout, Id} -> catch_up(Id), false;
      _ -> false
    end
  end, Ids).

%% A leader numbers its queries, and asks only members that have not answered a later one. If it was
%% elected right after its restart, they have the numbers of an earlier term, and it answers no query
%% until it has counted as far. Skipping numbers confirms nothing: each query still needs a majority.
%% This overwrites the state of Ra, so it runs only in the lines that are tested with it. The Ra of
%% RabbitMQ 4.1 does not have the fault.
catch_up(Id) ->
  Skip = fun({leader, Data}) ->
    #{query_index := Own, cluster := Cluster} = State = element(3, Data),
    Newest = lists:max([maps:get(query_index, Peer, 0) || Peer <- maps:values(Cluster)]),
    true = Newest > Own,
    {leader, setelement(3, Data, State#{query_index := Newest})}
  end,
  is_of_line(["3.10", "3.12", "3.13", "4.0"]) andalso (catch sys:replace_state(Id, Skip, 500)).

view_now(Id, Confirmed) -> [State] = look([Id]), view(Id, State, Confirmed).

%% The state of members, on any node; none if there is no answer.
look(Ids) ->
  Read = case has_overview() of true -> fun overview/1; false -> fun inner_state/1 end,
  each(Read, Ids).

overview(Id) ->
  case catch ra:member_overview(Id, 2000) of
    {ok, #{log := #{last_index := Last}} = State, _} ->
      (maps:with([uid | parts()], State))#{last => Last};
    _ -> none
  end.

parts() ->
  [current_term, commit_index, cluster, leader_id, query_index, cluster_index_term,
    cluster_change_permitted].

%% A function that fails leaves the state of the process as it is.
inner_state(Id) ->
  Tell = fun({_, Data}) ->
    State = element(3, Data),
    {Last, _} = ra_log:last_index_term(maps:get(log, State)),
    exit((maps:with(parts(), State))#{last => Last})
  end,
  try sys:replace_state(Id, Tell, 2000) of _ -> none
  catch
    error:{callback_failed, _, {exit, #{last := _} = State}} -> State;
    _:_ -> none
  end.

%% What a leader knows; none if this member does not lead. One that has just lost the leadership
%% may still name itself, in the term of its successor.
view(Id, State, Confirmed) ->
  case is_leader(element(1, Id)) of
    true -> view_of_leader(Id, State, Confirmed);
    false -> none
  end.

is_leader(Name) ->
  case ets:lookup(ra_state, Name) of
    [Entry] -> element(2, Entry) =:= leader;
    [] -> false
  end.

%% A member without a status votes.
view_of_leader({_, Own} = Id, #{leader_id := Id, cluster := Cluster, last := Last} = State,
    Confirmed) ->
  Newest = maps:get(query_index, State, 0),
  {Index, Term} = maps:get(cluster_index_term, State),
  Members = [case Node of
    Own -> {Node, voter, Last, true};
    _ ->
      Role = maps:get(membership, maps:get(voter_status, Peer, #{}), voter),
      {Node, Role, maps:get(match_index, Peer, 0), maps:get(query_index, Peer, 0) >= Newest}
  end || {{_, Node}, Peer} <- maps:to_list(Cluster)],
  {maps:get(current_term, State), maps:get(commit_index, State), Index, Term,
    maps:get(cluster_change_permitted, State), Confirmed, Members};
view_of_leader(_, _, _) -> none.

%% `erpc` would wrap an error of this broker, and the agent could not name a function that it lacks.
call_on(Node, Module, Function, Arguments) when Node =:= node() -> apply(Module, Function, Arguments);
call_on(Node, Module, Function, Arguments) -> erpc:call(Node, Module, Function, Arguments).
