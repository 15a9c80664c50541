"""Upgrade the data that earlier releases of the core have stored. An optional app has its own `upgrades`.

| step                          | data of | when it runs                                                |
| ----------------------------- | ------- | ----------------------------------------------------------- |
| `layout.move_legacy_users`    | 1.0     | before the first command, periodically, in `migrate_store`  |
| `layout.normalize_emails`     | 1.0     | after that step, once per Redis                             |
| `records.parse_legacy_record` | 1.0     | whenever such a record is read. The next change stores JSON |

Old data can reappear, after a rollback or from a backup, so every step can be repeated. A field that an earlier release
did not store needs no step: it gets its default where the record is decoded.
"""
