# A member that uses your plug-in as its DCS. The name of the section, "store", selects the plug-in.
scope: batman
name: node1
store:
  hosts: [store1.example.com:7000, store2.example.com:7000]
restapi:
  listen: 127.0.0.1:8008
postgresql:
  listen: 127.0.0.1:5433
  data_dir: /var/lib/postgresql/batman
  bin_dir: /usr/lib/postgresql/15/bin
