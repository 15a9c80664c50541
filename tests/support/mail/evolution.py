"""Give invitations to evolution-data-server, the calendar of GNOME. Debian's own Python runs this file.

Standard input has a list for each person: the calendar files of their emails, in order. The output has the entries that
each person has in the end.
"""

import json
import sys

import gi

gi.require_version("ECal", "2.0")
gi.require_version("EDataServer", "1.2")
gi.require_version("ICalGLib", "3.0")
from gi.repository import ECal, EDataServer, ICalGLib  # noqa: E402

CONNECTED_SECONDS = 1

source = EDataServer.SourceRegistry.new_sync(None).ref_builtin_calendar()
client = ECal.Client.connect_sync(source, ECal.ClientSourceType.EVENTS, CONNECTED_SECONDS, None)
found = []
for files in json.load(sys.stdin):
    for text in files:
        client.receive_objects_sync(ICalGLib.Component.new_from_string(text), ECal.OperationFlags.NONE, None)
    _, entries = client.get_object_list_sync("#t", None)
    found.append([entry.as_ical_string() for entry in entries])
    for entry in entries:
        client.remove_object_sync(entry.get_uid(), None, ECal.ObjModType.ALL, ECal.OperationFlags.NONE, None)
json.dump(found, sys.stdout)
