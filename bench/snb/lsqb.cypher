// The nine subgraph counts of LSQB (Mhedhbi, Lissandrini, Kuiper, Waudby and Szárnyas, 2021).

// LSQB 1, chain
MATCH (f:Forum)-[:Forum_hasMember_Person]->(:Person)-[:Person_isLocatedIn_City]->(:City)-[:City_isPartOf_Country]->(:Country),
      (f)-[:Forum_containerOf_Post]->(:Post)<-[:Comment_replyOf_Post]-(:Comment)-[:Comment_hasTag_Tag]->(:Tag)-[:Tag_hasType_TagClass]->(:TagClass)
RETURN count(*) AS n;

// LSQB 2, cycle
MATCH (a:Person)<-[:Comment_hasCreator_Person]-(:Comment)-[:Comment_replyOf_Post]->(:Post)-[:Post_hasCreator_Person]->(b:Person),
      (a)-[:Person_knows_Person]-(b)
RETURN count(*) AS n;

// LSQB 3, triangles
MATCH (a:Person)-[:Person_knows_Person]-(b:Person)-[:Person_knows_Person]-(c:Person)-[:Person_knows_Person]-(a)
MATCH (a)-[:Person_isLocatedIn_City]->(:City)-[:City_isPartOf_Country]->(country:Country)
MATCH (b)-[:Person_isLocatedIn_City]->(:City)-[:City_isPartOf_Country]->(country)
MATCH (c)-[:Person_isLocatedIn_City]->(:City)-[:City_isPartOf_Country]->(country)
RETURN count(*) AS n;

// LSQB 4, star
MATCH (m:Post|Comment)-[:Post_hasTag_Tag|Comment_hasTag_Tag]->(:Tag), (m)-[:Post_hasCreator_Person|Comment_hasCreator_Person]->(:Person),
      (m)<-[:Person_likes_Post|Person_likes_Comment]-(:Person), (m)<-[:Comment_replyOf_Post|Comment_replyOf_Comment]-(:Comment)
RETURN count(*) AS n;

// LSQB 5, other tags
MATCH (b:Tag)<-[:Comment_hasTag_Tag]-(:Comment)-[:Comment_replyOf_Post|Comment_replyOf_Comment]->(m:Post|Comment)-[:Post_hasTag_Tag|Comment_hasTag_Tag]->(a:Tag)
WHERE id(a) <> id(b)
RETURN count(*) AS n;

// LSQB 6, two hops
MATCH (a:Person)-[:Person_knows_Person]-(:Person)-[:Person_knows_Person]-(c:Person)-[:Person_hasInterest_Tag]->(:Tag)
WHERE id(a) <> id(c)
RETURN count(*) AS n;

// LSQB 7, optional star
MATCH (m:Post|Comment)-[:Post_hasTag_Tag|Comment_hasTag_Tag]->(:Tag), (m)-[:Post_hasCreator_Person|Comment_hasCreator_Person]->(:Person)
OPTIONAL MATCH (m)<-[:Person_likes_Post|Person_likes_Comment]-(:Person)
OPTIONAL MATCH (m)<-[:Comment_replyOf_Post|Comment_replyOf_Comment]-(:Comment)
RETURN count(*) AS n;

// LSQB 8, dropped tags
MATCH (b:Tag)<-[:Comment_hasTag_Tag]-(c:Comment)-[:Comment_replyOf_Post|Comment_replyOf_Comment]->(m:Post|Comment)-[:Post_hasTag_Tag|Comment_hasTag_Tag]->(a:Tag)
WHERE id(a) <> id(b) AND NOT EXISTS { MATCH (c)-[:Comment_hasTag_Tag]->(a) }
RETURN count(*) AS n;

// LSQB 9, strangers
MATCH (a:Person)-[:Person_knows_Person]-(:Person)-[:Person_knows_Person]-(c:Person)-[:Person_hasInterest_Tag]->(:Tag)
WHERE id(a) <> id(c) AND NOT EXISTS { MATCH (a)-[:Person_knows_Person]-(c) }
RETURN count(*) AS n;
