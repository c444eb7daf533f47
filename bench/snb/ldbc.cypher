// Interactive reads, paths, aggregates and top k on the LDBC SNB schema. They are not the official
// queries. Kùzu lets a pattern repeat an edge and openCypher does not, so each is written to mean the
// same under both rules. workload.py has the values of the parameters.

// profile
MATCH (p:Person {id: $personId})-[:Person_isLocatedIn]->(c:Place)
RETURN p.firstName AS first, p.lastName AS last, p.birthday AS born, c.name AS city;

// recent comments and their threads
MATCH (:Person {id: $personId})<-[:Comment_hasCreator]-(c:Comment)
WITH c ORDER BY c.creationDate DESC, c.id LIMIT 10
MATCH (c)-[:replyOf_Comment*0..10]->(:Comment)-[:replyOf_Post]->(p:Post)-[:Post_hasCreator]->(a:Person)
RETURN c.id AS reply, p.id AS post, a.firstName AS author ORDER BY reply;

// friends
MATCH (:Person {id: $personId})-[k:knows]-(f:Person)
RETURN f.id AS id, f.firstName AS name, k.creationDate AS since ORDER BY since DESC, id;

// replies from friends and strangers
MATCH (a:Person {id: $personId})<-[:Post_hasCreator]-(:Post)<-[:replyOf_Post]-(c:Comment)-[:Comment_hasCreator]->(b:Person)
OPTIONAL MATCH (a)-[k:knows]-(b)
RETURN c.id AS id, c.content AS content, k.creationDate IS NOT NULL AS friend ORDER BY id;

// namesakes within three hops
MATCH path = (p:Person {id: $personId})-[:knows*1..3]-(f:Person {firstName: $firstName})
WITH f, min(length(path)) AS distance
MATCH (f)-[:Person_isLocatedIn]->(c:Place)
RETURN f.id AS id, f.lastName AS name, distance, c.name AS city ORDER BY distance, name, id LIMIT 20;

// recent messages of friends
MATCH (:Person {id: $personId})-[:knows]-(f:Person)<-[:Post_hasCreator|Comment_hasCreator]-(m:Post|Comment)
WHERE m.creationDate <= 20120601000000000
RETURN f.id AS friend, m.id AS id, coalesce(m.content, m.imageFile) AS text, m.creationDate AS created
ORDER BY created DESC, id LIMIT 20;

// new topics
MATCH (:Person {id: $personId})-[:knows]-(:Person)<-[:Post_hasCreator]-(p:Post)-[:Post_hasTag]->(t:Tag)
WITH t, sum(CASE WHEN p.creationDate >= 20120101000000000 THEN 1 ELSE 0 END) AS recent, count(*) AS total
WHERE recent = total
RETURN t.name AS tag, total ORDER BY total DESC, tag LIMIT 10;

// new groups
MATCH (p:Person {id: $personId})-[:knows*1..2]-(f:Person) WHERE f.id <> p.id
WITH DISTINCT f
MATCH (f)<-[m:hasMember]-(forum:Forum) WHERE m.joinDate > 20120801000000000
OPTIONAL MATCH (f)<-[:Post_hasCreator]-(post:Post)<-[:containerOf]-(forum)
RETURN forum.id AS id, forum.title AS title, count(post.id) AS posts ORDER BY posts DESC, id LIMIT 20;

// tags that occur together
MATCH (t:Tag {name: $tagName})<-[:Post_hasTag]-(p:Post)-[:Post_hasTag]->(o:Tag) WHERE o.id <> t.id
RETURN o.name AS tag, count(*) AS posts ORDER BY posts DESC, tag LIMIT 10;

// recent likes
MATCH (p:Person {firstName: $firstName})<-[:Post_hasCreator]-(:Post)<-[l:likes_Post]-(f:Person)
WHERE NOT EXISTS { MATCH (f)-[:knows]-(p) }
RETURN f.id AS id, max(l.creationDate) AS latest ORDER BY latest DESC, id LIMIT 20;

// recent posts within two hops
MATCH (p:Person {id: $personId})-[:knows*1..2]-(f:Person) WHERE f.id <> p.id
WITH DISTINCT f
MATCH (f)<-[:Post_hasCreator]-(m:Post) WHERE m.creationDate < 20120101000000000
RETURN f.firstName AS name, m.id AS id, m.creationDate AS created ORDER BY created DESC, id LIMIT 20;

// job referrals
MATCH (p:Person {id: $personId})-[:knows*1..2]-(f:Person)-[w:workAt]->(o:Organisation)-[:Organisation_isLocatedIn]->(:Place {name: $countryName})
WHERE f.id <> p.id AND w.workFrom < 2010
RETURN DISTINCT f.id AS id, o.name AS company, w.workFrom AS since ORDER BY since, id, company DESC LIMIT 10;

// experts
MATCH (:Person {id: $personId})-[:knows]-(f:Person)<-[:Comment_hasCreator]-(c:Comment)-[:replyOf_Post]->(:Post)
      -[:Post_hasTag]->(t:Tag)-[:hasType]->(:TagClass)-[:isSubclassOf*0..6]->(:TagClass {name: $tagClassName})
RETURN f.id AS id, count(DISTINCT c.id) AS replies, count(DISTINCT t.name) AS tags ORDER BY replies DESC, id LIMIT 20;

// lengths by browser
UNWIND ['Chrome', 'Firefox', 'Opera'] AS browser
MATCH (c:Comment) WHERE c.browserUsed = browser AND c.content STARTS WITH 'About'
RETURN browser, count(*) AS comments, avg(c.length) AS mean, min(c.length) AS least ORDER BY browser;

// posts with no reply
MATCH (p:Post) WHERE NOT EXISTS { MATCH (p)<-[:replyOf_Post]-(:Comment) }
RETURN count(*) AS n;

// posts of each person
MATCH (p:Person) OPTIONAL MATCH (p)<-[:Post_hasCreator]-(m:Post)
RETURN p.id AS id, count(m) AS posts ORDER BY posts DESC, id LIMIT 20;

// persons within three hops
MATCH (p:Person {id: $personId})-[:knows*1..3]-(f:Person) WHERE f.id <> p.id
RETURN count(DISTINCT f.id) AS n;

// newest comments
MATCH (c:Comment) WHERE c.creationDate IS NOT NULL
RETURN c.id AS id, c.content AS content, c.creationDate AS created ORDER BY created DESC, id LIMIT 20;

// filtered sum
MATCH (c:Comment) WHERE c.creationDate >= 20120101000000000 AND c.length > 5
RETURN count(*) AS n, sum(c.length) AS total;

// comments by browser
MATCH (c:Comment)
RETURN c.browserUsed AS browser, count(*) AS n, avg(c.length) AS mean ORDER BY browser;

// popular tags
MATCH (:Comment)-[:Comment_hasTag]->(t:Tag)
RETURN t.name AS tag, count(*) AS n ORDER BY n DESC, tag LIMIT 10;

// posts from home
MATCH (p:Person), (m:Post) WHERE m.locationIP = p.locationIP
RETURN p.gender AS gender, count(*) AS n ORDER BY gender;

// distance between two persons
MATCH path = shortestPath((a:Person {id: $person1Id})-[:knows*1..10]-(b:Person {id: $person2Id}))
RETURN length(path) AS distance;

// number of shortest paths
MATCH path = allShortestPaths((a:Person {id: $person1Id})-[:knows*1..10]-(b:Person {id: $person2Id}))
RETURN count(*) AS n;

// ends of two to four hops
MATCH (p:Person {id: $personId})-[:knows*2..4]->(f:Person)
RETURN count(DISTINCT f.id) AS n;

// depths of threads
MATCH path = (c:Comment)-[:replyOf_Comment*1..10]->(:Comment) WHERE c.length > 180
RETURN length(path) AS depth, count(*) AS n ORDER BY depth;

// either of two persons
MATCH (p:Person)<-[:Comment_hasCreator]-(c:Comment) WHERE p.id = $person1Id OR p.id = $person2Id
RETURN p.id AS id, count(*) AS n ORDER BY id;

// interests as lists
MATCH (p:Person)-[:hasInterest]->(t:Tag)
WITH p, collect(t.name) AS tags WHERE $tagName IN tags
RETURN p.id AS id, size(tags) AS n, tags ORDER BY id;

// likes within a list
MATCH (:Person {id: $personId})-[:knows]-(f:Person)
WITH collect(f.id) AS friends
MATCH (p:Person)-[:likes_Post]->(:Post) WHERE p.id IN friends
RETURN count(*) AS n;

// substring search
MATCH (c:Comment) WHERE toLower(c.content) CONTAINS 'music'
RETURN count(*) AS n;

// groups of prefixes
MATCH (c:Comment) WHERE c.content IS NOT NULL
RETURN toUpper(left(c.content, 3)) + c.browserUsed AS prefix, count(*) AS n ORDER BY n DESC, prefix LIMIT 10;

// parts of addresses
MATCH (p:Post) WHERE p.locationIP IS NOT NULL
UNWIND split(p.locationIP, '.') AS part
RETURN part, count(*) AS n ORDER BY n DESC, part LIMIT 10;

// large result of values
MATCH (c:Comment {browserUsed: 'Chrome'})-[:Comment_hasCreator]->(p:Person)
RETURN c.id AS id, c.content AS content, p.firstName AS author ORDER BY id;

// large result of nodes
MATCH (f:Forum)
RETURN f ORDER BY f.id;
