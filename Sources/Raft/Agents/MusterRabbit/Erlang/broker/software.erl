%%% The release and the plugins of this broker. `BrokerSoftware` reads them.

%% {Release, Plugins, Needed}, or undefined if the broker does not tell in time.
software() ->
  Read = fun() ->
    Plugins = [App || {App, _, _} <- application:which_applications(), is_plugin(App)],
    {list_to_binary(version()), Plugins, needed_plugins(Plugins)}
  end,
  case within(2000, late, Read) of {_, _, _} = Software -> Software; _ -> undefined end.

version() -> case application:get_key(rabbit, vsn) of {ok, Version} -> Version; _ -> "" end.

%% Whether the release belongs to one of these lines, such as "3.10".
is_of_line(Lines) -> lists:any(fun(Line) -> lists:prefix(Line ++ ".", version()) end, Lines).

%% RabbitMQ's own list reads the files of all plugins, which is too slow for each observation.
is_plugin(rabbitmq_prelaunch) -> false;
is_plugin(App) ->
  {ok, Dependencies} = application:get_key(App, applications),
  lists:member(rabbit, Dependencies) orelse lists:prefix("rabbitmq_", atom_to_list(App)).

%% The plugins without which another broker would refuse clients or not pass their messages on.
needed_plugins(Plugins) ->
  Needed = protocol_plugins() ++ login_plugins() ++ link_plugins(Plugins) ++ exchange_plugins(),
  [Plugin || Plugin <- Plugins, lists:member(Plugin, Needed)].

%% RabbitMQ 4 speaks AMQP 1.0 without a plugin.
protocol_plugins() ->
  [rabbitmq_mqtt, rabbitmq_web_mqtt, rabbitmq_stomp, rabbitmq_web_stomp, rabbitmq_stream] ++
    [rabbitmq_amqp1_0 || is_of_line(["3"])].

%% A backend may be a pair, with one module for logins and others for permissions.
login_plugins() ->
  Backends = [case Each of {Login, Permissions} -> [Login, Permissions]; _ -> Each end
    || Each <- application:get_env(rabbit, auth_backends, [])],
  Mechanisms = [Module || {Name, Module} <- rabbit_registry:lookup_all(auth_mechanism),
    lists:member(Name, application:get_env(rabbit, auth_mechanisms, []))],
  lists:flatmap(fun plugin_of/1, lists:flatten(Backends) ++ Mechanisms).

link_plugins(Plugins) ->
  Components = [{rabbitmq_shovel, <<"shovel">>}, {rabbitmq_federation, <<"federation-upstream">>}],
  [Plugin || {Plugin, Component} <- Components, lists:member(Plugin, Plugins),
    rabbit_runtime_parameters:list_component(Component) =/= []].

%% Only durable exchanges count, because the others come and go with their clients.
exchange_plugins() ->
  Offered = [{Type, Plugin} || {Type, Module} <- rabbit_registry:lookup_all(exchange),
    Plugin <- plugin_of(Module)],
  Used = [Type || Offered =/= [], Exchange <- rabbit_exchange:list(),
    [{type, Type}, {durable, true}] <- [rabbit_exchange:info(Exchange, [type, durable])]],
  [Plugin || {Type, Plugin} <- Offered, lists:member(Type, Used)].

%% The list is empty for a module of RabbitMQ itself.
plugin_of(Module) -> [App || {ok, App} <- [application:get_application(Module)], App =/= rabbit].
