% Prints one node's own state as JSON. audit.py evaluates these expressions on the node.
%
% No tool shows one replica of a queue, so this asks the local member of its Raft group or stream.
Text = fun(Term) -> unicode:characters_to_binary(io_lib:format("~0P", [Term, 12])) end,
Hash = fun(Term) -> erlang:phash2(Term, 1 bsl 32) end,
Peek = fun(Member, Position) ->
  {ok, {Header, Message}} = ra:aux_command(Member, {peek, Position}),
  Body = try element(6, mc:protocol_state(Message)) catch _:_ -> unknown end,
  #{body => Text(Body), header => Text(Header), hash => Hash({Header, Message})}
end,
Quorum = fun(Q) ->
  Member = {element(1, amqqueue:get_pid(Q)), node()},
  {ok, {_, State}, _} = ra:local_query(Member, fun rabbit_fifo:overview/1, 5000),
  % Each peek walks the queue from its head.
  Positions = lists:seq(1, min(500, maps:get(num_ready_messages, State))),
  #{messages => maps:get(num_messages, State),
    bytes => maps:get(enqueue_message_bytes, State) + maps:get(checkout_message_bytes, State),
    limits => maps:with([max_length, max_bytes, delivery_limit, msg_ttl, expires],
                        maps:get(config, State)),
    % A restart returns the messages that a consumer holds.
    listed => #{value => [Peek(Member, Position) || Position <- Positions],
                transient => maps:get(num_checked_out, State) > 0}}
end,
Read = fun Next(Log, Hashes) ->
  case osiris_log:read_chunk_parsed(Log) of
    {end_of_stream, Last} -> osiris_log:close(Last), lists:reverse(Hashes);
    {Records, Rest} -> Next(Rest, lists:reverse([{At, Hash(R)} || {At, R} <- Records], Hashes))
  end
end,
Stream = fun(#{name := Id}) ->
  {ok, Member} = rabbit_stream_coordinator:local_pid(Id),
  {ok, Tail} = osiris:init_reader(Member, next, {audit, []}),
  End = osiris_log:next_offset(Tail),
  osiris_log:close(Tail),
  {ok, Log} = osiris:init_reader(Member, first, {audit, []}),
  Hashes = Read(Log, []),
  % Each replica applies the retention limits at its own time.
  #{next_offset => End,
    listed => #{value => #{count => length(Hashes), hash => Hash(Hashes)},
                transient => End > 0 andalso not lists:keymember(0, 1, Hashes)}}
end,
Classic = fun(Q) ->
  maps:from_list(rabbit_amqqueue:info(Q, [messages_persistent, message_bytes_persistent]))
end,
Queue = fun(Q) ->
  {resource, Host, _, Name} = amqqueue:get_name(Q),
  State = amqqueue:get_type_state(Q),
  Content = try case amqqueue:get_type(Q) of
    rabbit_quorum_queue -> [Quorum(Q) || lists:member(node(), maps:get(nodes, State))];
    rabbit_stream_queue -> [Stream(State) || lists:member(node(), maps:get(nodes, State))];
    rabbit_classic_queue -> [Classic(Q) || amqqueue:qnode(Q) =:= node()];
    _ -> []
  end catch _:Why ->
    io:format("!its replica of the queue ~ts does not answer: ~0P", [Name, Why, 6]),
    exit(normal)
  end,
  #{vhost => Host, name => Name, content => Content}
end,
Lasting = [Q || Q <- rabbit_amqqueue:list(), amqqueue:is_durable(Q),
                amqqueue:get_exclusive_owner(Q) =:= none],
io:put_chars(base64:encode(iolist_to_binary(rabbit_json:encode(
  #{definitions => rabbit_definitions:all_definitions(), queues => lists:map(Queue, Lasting)})))).
