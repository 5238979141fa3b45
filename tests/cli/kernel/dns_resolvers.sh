#!/bin/bash
# The resolvers of musl, Go, Java and c-ares (in Node.js) use the name server. dns.sh covers glibc's, and the scenario
# nginx-dead-upstream covers nginx's.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# The SRV answer exceeds the EDNS limit, so it needs TCP.
cat >resolver.yaml <<'END'
squall: 2
name: resolver
time: {warmup: 0s, limit: 5s}
system:
  groups:
    - {name: app, model: process, nodes: 1, options: {protocol: none, command: [sh]}}
    - {name: db, model: process, nodes: 40, options: {protocol: none, command: [sleep, "99"]}}
dns:
  domain: cluster.local
  names: [{name: _db._tcp.db, selector: {group: db}, port: 5432}]
checks: [always: process.runs]
accept: [refused-lookup: outside.example]
END

# resolves PATTERN COMMAND: the program prints an address, a reverse lookup and possibly SRV records. It also looks up an
# outside name.
resolves()
{
    expect 0 " 10\.0\.0\.3 db-2\.cluster\.local\.? $1\$" ' app-1 +refused [a-z ]*outside\.example$' \
        -- squall replay resolver.yaml --allow-processes --seed 1 --log node=app-1 \
        --set "system.groups.app.options.command=[$2]"
    words=$(sed -n 's/.* app-1 *\(refused .*\)outside\.example$/\1/p' "$log" | head -n 1)
    holds "$2: no other lookup is refused" test "$(sed -n "s/.* app-1 *$words//p" "$log" | sort -u)" = outside.example
}

cat >lookup.c <<'END'
#include <netdb.h>
#include <stdio.h>
#include <unistd.h>
int main(void)
{
    struct addrinfo *found;
    char address[64] = "", name[64] = "";
    if (getaddrinfo("DB-2", NULL, NULL, &found) == 0) {
        getnameinfo(found->ai_addr, found->ai_addrlen, address, sizeof(address), NULL, 0, NI_NUMERICHOST);
        getnameinfo(found->ai_addr, found->ai_addrlen, name, sizeof(name), NULL, 0, NI_NAMEREQD);
    }
    dprintf(1, "%s %s %d\n", address, name, getaddrinfo("outside.example", NULL, NULL, &found) == EAI_NONAME);
    pause();
}
END
if command -v musl-gcc >/dev/null; then
    holds 'musl builds a static program' musl-gcc -static -o lookup-musl lookup.c
    resolves 1 ./lookup-musl
else
    skip musl 'musl-gcc is not installed'
fi

cat >lookup.go <<'END'
package main

import ("fmt"; "net"; "time")

func main() {
	addresses, _ := net.LookupHost("DB-2")
	names, _ := net.LookupAddr(addresses[0])
	_, services, _ := net.LookupSRV("db", "tcp", "db")
	_, err := net.LookupHost("outside.example")
	fmt.Println(addresses[0], names[0], len(services), services[0].Port, err.(*net.DNSError).IsNotFound)
	time.Sleep(time.Hour)
}
END
if command -v go >/dev/null; then
    holds 'Go builds a static program' env CGO_ENABLED=0 go build -o lookup-go lookup.go
    resolves '40 5432 true' ./lookup-go
else
    skip Go 'go is not installed'
fi

cat >lookup.js <<'END'
const dns = require('dns').promises;
(async () => {
    const [address] = await dns.resolve4('DB-2', {ttl: true});
    const [name] = await dns.reverse(address.address);
    const services = await dns.resolveSrv('_db._tcp.db');
    const error = await dns.resolve4('outside.example').catch(error => error.code);
    console.log(address.address, name, services.length, services[0].port, address.ttl, error);
})();
setTimeout(() => {}, 1e6);
END
if command -v node >/dev/null; then
    resolves '40 5432 30 ENOTFOUND' 'node, ./lookup.js'
else
    skip c-ares 'node is not installed'
fi

cat >Lookup.java <<'END'
import java.net.*;
import java.util.*;
import javax.naming.directory.*;

class Lookup {
    public static void main(String[] arguments) throws Exception {
        InetAddress address = InetAddress.getByAddress(InetAddress.getByName("DB-2").getAddress());
        DirContext context = new InitialDirContext(
            new Hashtable<>(Map.of("java.naming.factory.initial", "com.sun.jndi.dns.DnsContextFactory")));
        int services = context.getAttributes("_db._tcp.db", new String[] {"SRV"}).get("SRV").size();
        try {
            InetAddress.getByName("outside.example");
        } catch (UnknownHostException error) {
            System.out.println(address.getHostAddress() + " " + address.getCanonicalHostName() + " " + services);
        }
        Thread.sleep(1000000);
    }
}
END
if command -v java >/dev/null; then
    holds 'Java compiles the program' java -m jdk.compiler/com.sun.tools.javac.Main -d classes Lookup.java
    resolves 40 'java, -cp, ./classes, Lookup'
else
    skip Java 'java is not installed'
fi

finish
