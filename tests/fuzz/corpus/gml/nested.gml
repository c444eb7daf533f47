# Two tanks
Creator "a test"
graph
[
  edge [ source 1 target 2 weight 1.5E+2 ]
  node [ id 1 label "Süd &amp; &quot;A&M&quot; &eacute;&#26446; #1" tag "a" tag "b" ]
  node [
    id 2
    tag "_networkx_list_start" tag "c"
    graphics [ w 2.5 point [ x 1 ] point [ x -2 ] ]
  ]
  directed 1
  name "Pipes"
]
