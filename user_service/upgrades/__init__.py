"""Upgrade the data that earlier releases of the core have stored. An optional app has its own `upgrades`.

| step                       | data of | when it runs                                               |
| -------------------------- | ------- | ---------------------------------------------------------- |
| `layout.move_legacy_users` | 1.0     | before the first command, periodically, in `migrate_store` |
| `layout.normalize_emails`  | 1.0     | after that step, once per Redis                            |

Old data can reappear, after a rollback or from a backup, so every step can be repeated. An earlier form of a record
needs no step: `models.parse_user_record` reads it, and gives missing fields their defaults.
"""
