"""Converts every.Every with Python's Protobuf. The first line of the input is its file descriptor in hexadecimal.

Each further line is "parse JSON", "print HEX" or "print-original HEX", and gets one line of output.
"""
import json
import sys

from google.protobuf import any_pb2, duration_pb2, empty_pb2, field_mask_pb2, struct_pb2, timestamp_pb2, wrappers_pb2
from google.protobuf import descriptor_pool, json_format, message_factory

pool = descriptor_pool.Default()
pool.AddSerializedFile(bytes.fromhex(sys.stdin.buffer.readline().decode()))
descriptor = pool.FindMessageTypeByName("every.Every")
if hasattr(message_factory, "GetMessageClass"):
    Every = message_factory.GetMessageClass(descriptor)
else:
    Every = message_factory.MessageFactory(pool).GetPrototype(descriptor)

for line in sys.stdin.buffer:
    command, argument = line.decode().rstrip("\n").split(" ", 1)
    try:
        if command == "parse":
            print(json_format.Parse(argument, Every()).SerializeToString().hex())
        else:
            message = Every.FromString(bytes.fromhex(argument))
            is_original = command == "print-original"
            print(json.dumps(json_format.MessageToDict(message, preserving_proto_field_name=is_original)))
    except Exception as error:
        print("error", ascii(error))
