Lacks = fun(Node, Module, Function, Arity) ->
  Release = case erpc:call(Node, application, get_key, [rabbit, vsn], 5000) of
    {ok, Version} -> "RabbitMQ " ++ Version;
    _ -> "this server"
  end,
  Form = "this agent does not know the functions of ~ts, which lacks ~w:~w/~w",
  {failed, unicode:characters_to_binary(io_lib:format(Form, [Release, Module, Function, Arity]))}
end,
Call = fun(Node, Module, Function, Input, Limit) ->
  try {value, erpc:call(Node, Module, Function, [Input], Limit)}
  catch
    error:{exception, undef, [{Module, Function, _, _} | _]} -> unknown;
    error:{exception, undef, [{M, F, As, _} | _]} when is_list(As) ->
      Lacks(Node, M, F, length(As));
    error:{exception, {lacks, M, F, Arity}, _} -> Lacks(Node, M, F, Arity);
    error:{erpc, timeout} -> {silent, <<"it does not answer in time">>};
    error:{erpc, noconnection} -> {silent, <<"the connection was lost">>};
    Class:Reason ->
      Said = io_lib:format("~0tP", [{Class, Reason}, 40]),
      {failed, unicode:characters_to_binary(Said)}
  end
end,
Parse = fun
  Next([], _, Forms) -> lists:reverse(Forms);
  Next([{dot, _} = Dot | Rest], Words, Forms) ->
    {ok, Form} = erl_parse:parse_form(lists:reverse([Dot | Words])),
    Next(Rest, [], [Form | Forms]);
  Next([Word | Rest], Words, Forms) -> Next(Rest, [Word | Words], Forms)
end,
%% The broker interprets this. It is a text, because a function would need the same version of Erlang.
%% The lock is in the broker, because a compilation outlasts its call, its connection and its agent.
{ok, CompilationWords, _} = erl_scan:string("
  case catch register(Module, self()) of
    true ->
      erlang:module_loaded(Module) orelse begin
        {ok, Module, Code} = compile:forms(Forms, [return_errors]),
        {module, Module} = code:load_binary(Module, atom_to_list(muster), Code)
      end,
      loaded;
    _ -> busy
  end."),
{ok, [Compilation]} = erl_parse:parse_exprs(CompilationWords),
Compile = fun(Node, Module, Text, Left) ->
  {ok, Words, _} = erl_scan:string(unicode:characters_to_list(Text)),
  Forms = [{attribute, 1, module, Module} | Parse(Words, [], [])],
  Bindings = [{'Forms', Forms}, {'Module', Module}],
  erpc:call(Node, erl_eval, expr, [Compilation, Bindings, none, none, value], Left())
end,
%% A busy machine may compile for longer than a call can wait. So all calls share one compilation, and
%% it goes on when their time is over. Left returns the milliseconds that this call still has.
Load = fun Again(Node, Module, Text, Left) ->
  Ask = fun(Function) -> erpc:call(Node, erlang, Function, [Module], Left()) end,
  try
    case {Left(), Ask(whereis), Ask(module_loaded)} of
      {0, _, _} -> unfinished;
      {_, _, true} -> loaded;
      {_, undefined, false} -> Compile(Node, Module, Text, Left);
      _ -> busy
    end
  of
    busy -> timer:sleep(100), Again(Node, Module, Text, Left);
    Outcome -> Outcome
  catch error:{erpc, timeout} -> unfinished
  end
end,
Knock = fun(Address, Port) ->
  case gen_tcp:connect(Address, Port, [], 2000) of
    {ok, Socket} -> gen_tcp:close(Socket), open;
    {error, timeout} -> {silent, <<"it does not accept connections">>};
    {error, Why} -> {absent, atom_to_binary(Why)}
  end
end,
Probe = fun(Node, Family) ->
  [Name, Host] = string:split(atom_to_list(Node), "@"),
  case inet:getaddr(Host, Family, 2000) of
    {ok, {0, 0, 0, 0, 0, 16#ffff, _, _}} -> {absent, <<"its host has no address of IPv6">>};
    {ok, Address} ->
      case erl_epmd:port_please(Name, Address, 2000) of
        {port, Port, _} -> Knock(Address, Port);
        _ ->
          case Knock(Address, list_to_integer(os:getenv("ERL_EPMD_PORT", "4369"))) of
            open -> unlisted;
            _ -> {absent, <<"epmd does not know it">>}
          end
      end;
    _ -> {absent, <<"its host has no address">>}
  end
end,
{Own, Other} = case init:get_argument(proto_dist) of
  {ok, [["inet6" ++ _]]} -> {inet6, inet};
  _ -> {inet, inet6}
end,
Frozen = {silent, <<"it accepts connections and does not answer">>},
%% One epmd serves both versions of IP. A broker may begin to listen between two probes.
Unreached = fun(Node, Waited) ->
  case Probe(Node, Own) of
    open when Waited >= 3000 -> Frozen;
    open -> {refused, <<"it refuses the connection">>};
    unlisted -> {absent, <<"epmd does not know it">>};
    Failure ->
      case Probe(Node, Other) =:= open andalso Probe(Node, Own) =/= open of
        true -> {value, muster_other_family};
        false -> Failure
      end
  end
end,
%% A busy broker may need the whole limit of a call, but it answers a trivial one meanwhile. A frozen
%% broker does not, and its connection stays open for a minute.
Watch = fun Again(Node, Caller, Patience, Reply) ->
  timer:sleep(1000),
  case is_process_alive(Caller) andalso (catch erpc:call(Node, erlang, node, [], Patience)) of
    Node -> Again(Node, Caller, Patience, Reply);
    {'EXIT', {{erpc, timeout}, _}} -> exit(Caller, kill), Reply(Frozen);
    _ -> ok
  end
end,
Handle = fun({_, Node, Cookie, Text, Function, Input, Limit, Patience}, Reply) ->
  erlang:set_cookie(Node, Cookie),
  Begin = erlang:monotonic_time(millisecond),
  case net_kernel:connect_node(Node) of
    true ->
      Caller = self(),
      is_integer(Patience) andalso spawn(fun() -> Watch(Node, Caller, Patience, Reply) end),
      Module = list_to_atom("muster_" ++ integer_to_list(erlang:phash2(Text), 16)),
      case Call(Node, Module, Function, Input, Limit) of
        unknown ->
          Left = fun() -> max(0, Begin + Limit - erlang:monotonic_time(millisecond)) end,
          case Load(Node, Module, Text, Left) of
            loaded -> Call(Node, Module, Function, Input, Left());
            unfinished -> {failed, <<"it is still compiling the agent's functions">>}
          end;
        Answer -> Answer
      end;
    _ -> Unreached(Node, erlang:monotonic_time(millisecond) - Begin)
  end
end,
%% Before Erlang 26, a client trusts every server unless its options say `verify`.
Named = [Options || ets:info(ssl_dist_opts) =/= undefined,
  {_, Options} <- ets:lookup(ssl_dist_opts, client), not lists:keymember(verify, 1, Options),
  lists:keymember(cacertfile, 1, Options) orelse lists:keymember(cacerts, 1, Options)],
%% Only the owner of the table may change it.
[sys:replace_state(ets:info(ssl_dist_opts, owner), fun(State) ->
  ets:insert(ssl_dist_opts, {client, [{verify, verify_peer} | Options]}),
  State
end) || Options <- Named],
Serve = fun() ->
  Pipe = open_port({fd, 3, 4}, [binary, {packet, 4}, eof]),
  Me = self(),
  Loop = fun Again() ->
    receive
      {Pipe, eof} -> halt(0, [{flush, false}]);
      {Pipe, {data, Bytes}} ->
        Message = binary_to_term(Bytes),
        Reply = fun(Answer) -> Me ! {answer, element(1, Message), Answer} end,
        spawn(fun() ->
          Reply(try Handle(Message, Reply) catch _:Why ->
            {failed, unicode:characters_to_binary(io_lib:format("~0tP", [Why, 40]))}
          end)
        end),
        Again();
      {answer, Number, Answer} ->
        port_command(Pipe, term_to_binary({Number, Answer})),
        Again()
    end
  end,
  Loop()
end,
spawn(Serve).
