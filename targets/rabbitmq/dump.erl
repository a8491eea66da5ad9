% Prints one node's own state as JSON. audit.py evaluates these expressions on the node.
%
% No tool shows one replica of a quorum queue, so this asks the local member of its Raft group.
Quorum = fun(Q) ->
  Member = {element(1, amqqueue:get_pid(Q)), node()},
  {ok, {_, State}, _} = ra:local_query(Member, fun rabbit_fifo:overview/1, 5000),
  #{messages => maps:get(num_messages, State),
    bytes => maps:get(enqueue_message_bytes, State) + maps:get(checkout_message_bytes, State),
    limits => maps:with([max_length, max_bytes, delivery_limit, msg_ttl, expires],
                        maps:get(config, State))}
end,
Classic = fun(Q) ->
  maps:from_list(rabbit_amqqueue:info(Q, [messages_persistent, message_bytes_persistent]))
end,
Queue = fun(Q) ->
  {resource, Host, _, Name} = amqqueue:get_name(Q),
  Content = case amqqueue:get_type(Q) of
    rabbit_quorum_queue ->
      [Quorum(Q) || lists:member(node(), maps:get(nodes, amqqueue:get_type_state(Q)))];
    rabbit_classic_queue -> [Classic(Q) || amqqueue:qnode(Q) =:= node()];
    _ -> []
  end,
  #{vhost => Host, name => Name, content => Content}
end,
Lasting = [Q || Q <- rabbit_amqqueue:list(), amqqueue:is_durable(Q),
                amqqueue:get_exclusive_owner(Q) =:= none],
io:put_chars(base64:encode(iolist_to_binary(rabbit_json:encode(
  #{definitions => rabbit_definitions:all_definitions(), queues => lists:map(Queue, Lasting)})))).
