replicas: 1
state: open
migration: fine
