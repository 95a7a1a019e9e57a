# Node @node@ of a three-node group on this machine. The three files differ in @differing-keys@ and `data-directory`.
group: @application@
node: @node@
data-directory: data/@node@
application: @application@
variants: [@variants@]
members:
  - {node: n1, raft-address: '127.0.0.1:7101', client-address: '127.0.0.1:8101', http-address: '127.0.0.1:9101'}
  - {node: n2, raft-address: '127.0.0.1:7102', client-address: '127.0.0.1:8102', http-address: '127.0.0.1:9102'}
  - {node: n3, raft-address: '127.0.0.1:7103', client-address: '127.0.0.1:8103', http-address: '127.0.0.1:9103'}
@api@