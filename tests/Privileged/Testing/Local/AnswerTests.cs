using System.Collections.Concurrent;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Tests.Local;

/// <summary>The calls of a program in its own network to a simulated StatefulSet.</summary>
public sealed class AnswerTests
{
    private const string Proxy = "/api/v1/namespaces/default/services/db:80/proxy/";
    private const string Manifests = """
        {apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}, ports: [{port: 80, targetPort: 5432}]}}
        ---
        {apiVersion: v1, kind: Service, metadata: {name: peers}, spec: {selector: {app: db}, clusterIP: None}}
        ---
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: db}
        spec:
          serviceName: peers
          selector: {matchLabels: {app: db}}
          template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: op}
        spec:
          selector: {matchLabels: {app: op}}
          template: {metadata: {labels: {app: op}}, spec: {containers: [{name: op, image: op}]}}
        """;

    /// <summary>Answers each request with its number. It holds a lock, and so does an orphan of it.</summary>
    private const string Counter = """
        exec 9>lock; flock 9; (sleep 600 &)
        perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$ENV{PORT}", Listen => 5) or die; warn "up\n";
          while ($c = $s->accept) { print $c "HTTP/1.0 200 OK\r\n\r\n", ++$n, "\n" if sysread $c, $_, 9999; close $c }'
        """;

    /// <summary>It listens on the Service's port itself, which must not take the calls.</summary>
    private const string Caller = """
        perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(LocalPort => 80, Listen => 5) or die; exit if fork; sleep'
        for host; do curl -s "http://$host" || echo "failed $?"; done
        """;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task Every_name_and_address_leads_to_the_answer_and_other_calls_fail_with_a_warning()
    {
        using var patience = new CancellationTokenSource(Patience);
        await using var cluster = await TestCluster.StartAsync(new() { WaitTimeout = Patience });
        await cluster.ApplyAsync(Manifests);
        var podAddress = (await cluster.WaitForAsync("pod/db-0", "Ready")).Text("status", "podIP");
        string[] hosts =
        [
            "db", "db.default", "db.default.svc", "db.default.svc.cluster.local", "db-0.peers.default.svc:5432", "peers:5432",
            (await cluster.GetAsync("service/db")).Text("spec", "clusterIP"), $"{podAddress}:5432",
            "db:81", "db-0.peers:81", "cache",
        ];
        var program = new LocalProgram("sh", ["-c", Caller, "sh", .. hosts])
        {
            Workload = "op",
            WorkingDirectory = Path.GetDirectoryName(cluster.KubeconfigPath),
            Answers = [new("service/db:80", Counter)],
        };
        string[] failures = ["failed 7", "failed 7", "failed 6", "(exit code 0)"];

        // The second answer starts only if the first has ended with its children.
        for (var run = 0; run < 2; run++)
        {
            await using var pod = await cluster.OpenPodAsync(program, patience.Token);
            ConcurrentQueue<string> lines = new(), answerLines = new();
            pod.SendAnswerOutputTo(answerLines.Enqueue);

            await pod.RunAsync(lines.Enqueue, patience.Token);
            await pod.RunAsync(lines.Enqueue, patience.Token);

            Assert.Equal([.. Numbers(1), .. failures, .. Numbers(9), .. failures], lines);
            Assert.Equal(["[answer service/db:80] up"], answerLines);
            Assert.Equal(["service/db:81", "pod/db-*:81", "service/cache:PORT"], pod.UnansweredCalls.Select(text => text.Split('"')[1]));
            Assert.Equal(17, (int)await cluster.Api.SendAsync(HttpMethod.Get, Proxy, null, default));
        }

        var error = await Assert.ThrowsAsync<TestClusterException>(
            () => cluster.RunLocalAsync(program with { Answers = [new("db:80", "echo no licence; exit 3")] }));
        Assert.Equal("The program of the answer for db:80 ended before it listened on 127.0.0.1:$PORT. The end of its output:\n"
            + "  no licence\n  (exit code 3)", error.Message);

        static IEnumerable<string> Numbers(int first) => Enumerable.Range(first, 8).Select(number => $"{number}");
    }
}
