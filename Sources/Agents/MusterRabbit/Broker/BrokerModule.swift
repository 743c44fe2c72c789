/// The functions that a broker runs for its agent, as a module of Erlang.
///
/// They use the functions that RabbitMQ's own tools call. Releases have different ones, so the module
/// asks for each function that some lack. Without `ra:member_overview`, the same state is read within
/// the process of each queue, because a copy of it would contain all messages.
///
/// The broker compiles the module and keeps it in its memory. Expressions that it had to interpret
/// would take twenty times the processor time.
package enum BrokerModule {
    /// Its name is set when it is loaded.
    package static let text =
        observation + marks + changes + brokers + lastCopies + streams + ownGroups + check + sizes
        + common

    /// `observe`: the broker, and all quorum queues with a member on it. Other brokers are not asked
    /// about their queues, because a frozen one would delay every answer.
    private static let observation = #"""
        -export([observe/1, started/1, names/1, record/1, claim/1, change/1, release/1, held/1,
          forget/1, join/1, join_coordinator/1, check/1, sizes/1, witnesses/1, last_copies/1, give_up/1,
          make_up/1]).

        %% The agent waits for Limit milliseconds. If this went on, the observations of a busy broker would
        %% pile up, and none would end in time.
        observe(Limit) ->
          {ok, End} = timer:kill_after(Limit + 1000),
          Sight = case rabbit:is_booted() of true -> sight(); false -> stopped end,
          timer:cancel(End),
          Sight.

        %% The records of disks say on which disks the members are only if they were valid all the time.
        sight() ->
          mark_queues(),
          Globals = globals(),
          Sight = sight(Globals),
          case lists:sort(records(globals())) =:= lists:sort(records(Globals)) of
            true -> Sight;
            false -> sight()
          end.

        sight(Globals) ->
          All = queues(),
          Queues = [Q || Q <- All, is_quorum(Q)],
          Queues =/= [] andalso check_release(),
          Owners = owners(node(), Queues),
          Here = lists:append([here(Q, server(Q)) || Q <- Queues, not is_taken(Q, Owners)]),
          Led = [{Name, node()} || {_, {Name, leader, _}} <- Here],
          Sure = confirm(Led),
          Led =/= [] andalso timer:sleep(50),
          Views = maps:from_list([{Name, view(Id, State, Confirmed)}
            || {{Name, _} = Id, Confirmed, State} <- lists:zip3(Led, Sure, look(Led))]),
          Seen = [{Q, queue(Q, Entry, maps:get(Name, Views, none))}
            || {Q, {Name, _, _} = Entry} <- Here],
          {application:get_env(rabbit, quorum_membership_reconciliation_enabled) =:= {ok, true},
            has_learners(), disk(), proplists:get_value(internal_cluster_id, Globals), nodes_known(),
            nodes(), partitions(), records(Globals), alarms(),
            [Queue || {Q, Queue} <- Seen, is_current(Q) orelse incarnation(Q) =:= undefined],
            is_in_maintenance(node()), stream_sights(All), [classic(Q) || Q <- classic_queues(All)],
            own_groups(nodes_known())}.

        %% Without these functions, a queue would only seem to have no majority, or to refuse each change.
        check_release() ->
          Needed = [{ra, consistent_query, [3]}, {ra, members, [2]}, {rabbit_amqqueue, update, [2]},
            {rabbit_quorum_queue, add_member, [5, 4]}, {rabbit_quorum_queue, delete_member, [3]},
            {rabbit_quorum_queue, transfer_leadership, [2]}],
          [error({lacks, Module, Function, hd(Arities)}) || {Module, Function, Arities} <- Needed,
            not lists:any(fun(Arity) -> has(Module, Function, Arity) end, Arities)].

        %% Between `rabbitmq-upgrade drain` and `revive`.
        is_in_maintenance(Node) ->
          (catch rabbit_maintenance:is_being_drained_local_read(Node)) =:= true.

        %% Differs after each start, also after `stop_app` and `start_app`.
        started(_) ->
          erlang:phash2({os:getpid(), erlang:system_info(creation), whereis(rabbit_sup)}, 1 bsl 32).

        names(_) -> true = rabbit:is_booted(), [name(Q) || Q <- queues(), is_quorum(Q)].

        %% The brokers that answer, and the quorum queues that any of them knows.
        witnesses(_) ->
          Brokers = running(nodes_known(), none) -- partitions(),
          {Nodes, Names} = lists:unzip(answers_of(Brokers, module(), names, [[]], fun erlang:is_list/1)),
          {Nodes, lists:usort(lists:append(Names))}.

        is_quorum(Q) -> amqqueue:get_type(Q) =:= rabbit_quorum_queue.

        name(Q) -> {resource, VHost, queue, Queue} = amqqueue:get_name(Q), {VHost, Queue}.

        server(Q) -> element(1, amqqueue:get_pid(Q)).

        %% The name of a server joins virtual host and queue with "_", so two queues may have the same. On
        %% one broker, it belongs to the queue that has a member there.
        owners(Node, Queues) ->
          maps:from_list([{server(Q), name(Q)} || Q <- Queues, lists:member(Node, recorded(Q))]).

        is_taken(Q, Owners) -> maps:get(server(Q), Owners, name(Q)) =/= name(Q).

        queues() ->
          case code:ensure_loaded(rabbit_db_queue) of
            {module, _} -> rabbit_db_queue:get_all();
            _ -> rabbit_amqqueue:list()
          end.

        nodes_known() ->
          case is_new() of
            true -> rabbit_db_cluster:members();
            false -> rabbit_mnesia:cluster_nodes(all)
          end.

        %% RabbitMQ 3.13 and later.
        is_new() -> code:ensure_loaded(rabbit_db_cluster) =:= {module, rabbit_db_cluster}.

        has_learners() ->
          has(rabbit_quorum_queue, add_member, 5) andalso
            (catch rabbit_feature_flags:is_enabled(quorum_queue_non_voters)) =:= true.

        %% The brokers that have another copy of the metadata since a partition of the network.
        partitions() -> case catch rabbit_node_monitor:partitions() of {'EXIT', _} -> []; L -> L end.

        alarms() ->
          [What || {{resource_limit, What, _}, _} <- rabbit_alarm:get_local_alarms(2000)].

        here(Q, Name) ->
          case ets:lookup(ra_state, Name) of
            [{_, State}] -> [{Q, {Name, State, voter}}];
            [Entry] -> [{Q, Entry}];
            [] -> [{Q, {Name, noproc, voter}} || lists:member(node(), recorded(Q))]
          end.

        recorded(Q) ->
          case maps:get(nodes, amqqueue:get_type_state(Q), []) of
            Nodes when is_map(Nodes) -> maps:keys(Nodes);
            Nodes -> Nodes
          end.

        queue(Q, {Name, State, Role}, View) ->
          {VHost, Queue} = name(Q),
          {Term, Applied} = case has(ra, key_metrics, 2) of
            true ->
              Seen = ra:key_metrics({Name, node()}, 1000),
              {maps:get(term, Seen, 0), maps:get(last_applied, Seen, 0)};
            false ->
              case ets:lookup(ra_metrics, amqqueue:get_name(Q)) of
                [Seen] -> {element(2, Seen), element(4, Seen)};
                [] -> {0, 0}
              end
          end,
          Wanted = case View of none -> {0, false}; _ -> wanted(Q) end,
          %% A broker that missed the deletion of a queue still runs its server, under the same name.
          IsMember = lists:member(node(), recorded(Q)) orelse is_tuple(View) andalso element(6, View),
          case IsMember of
            true -> {VHost, Queue, State, Role, Term, Applied, View, Wanted, incarnation(Q)};
            false -> {VHost, Queue, State, Role, 0, Applied, none, {0, false}, undefined}
          end.

        %% The number of members that the queue's policies or its declaration ask for (0: none), and
        %% whether it is an upper limit. Policies that a version does not know are undefined.
        wanted(Q) ->
          Policy = fun(Name) -> number((catch rabbit_policy:get(Name, Q))) end,
          Own = fun(Name) ->
            lists:max([0 | [number(N) || {Each, _, N} <- amqqueue:get_arguments(Q), Each =:= Name]])
          end,
          Target = max(Policy(<<"target-group-size">>), Own(<<"x-quorum-target-group-size">>)),
          Initial = [Own(<<"x-quorum-initial-group-size">>), Policy(<<"initial-group-size">>)],
          hd([{Target, false} || Target > 0] ++ [{N, true} || N <- Initial, N > 0] ++ [{0, false}]).

        number(N) when is_integer(N), N > 0 -> min(N, 1000);
        number(_) -> 0.

        """#

    /// `change`: changes queues that this broker leads. Each change has its own condition, which is
    /// checked immediately before it, and its own result.
    private static let changes = #"""
        change(Orders) ->
          each(fun(Order) ->
            try change_one(Order) catch _:Why -> {element(1, Order), none, result(Why)} end
          end, Orders).

        change_one({Number, VHost, Queue, Incarnation, Kind, Target, Condition}) ->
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

        """#

    private static let common = #"""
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
        catch_up(Id) ->
          Skip = fun({leader, Data}) ->
            #{query_index := Own, cluster := Cluster} = State = element(3, Data),
            Newest = lists:max([maps:get(query_index, Peer, 0) || Peer <- maps:values(Cluster)]),
            true = Newest > Own,
            {leader, setelement(3, Data, State#{query_index := Newest})}
          end,
          catch sys:replace_state(Id, Skip, 500).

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
        """#
}
