using System.Net;
using System.Text.Json.Nodes;
using MiniKube.Addons.Dns.Records;
using MiniKube.Twins.Tests.Scheduler.Inputs;

namespace MiniKube.Twins.Tests.Dns;

/// <param name="Type">A key of <see cref="DnsText.Types"/>.</param>
/// <param name="Size">The largest response over UDP that the query announces; 0 for a query without that, and -1 for TCP.</param>
internal sealed record Question(string Name, string Type, int Size = 0)
{
    public const int OverTcp = -1;

    public override string ToString() => $"{Name} {Type}{Size switch { 0 => "", OverTcp => " over TCP", _ => $" in {Size} bytes" }}";
}

/// <param name="Lines">What a user has added to the Corefile. <c>UPSTREAM</c> stands for the address of the stand-in.</param>
internal sealed record Corefile(string Lines, IReadOnlyList<Question> Questions);

/// <summary>The objects of a cluster, and the cross product of its names and the types of records.</summary>
internal static class DnsInputs
{
    public const string Zone = "default.svc.cluster.local";

    private static readonly int[] Sizes = [6, 12, 40, 100];

    private static readonly Dictionary<string, string> Aliases = new(StringComparer.Ordinal)
    {
        ["out"] = "www.example",
        ["out-dot"] = "www.example.",
        ["out-alias"] = "alias.example",
        ["out-nx"] = "nx.example",
        ["out-fail"] = "servfail.example",
        ["in"] = $"web.{Zone}",
        ["in-headless"] = $"db.{Zone}",
        ["in-nx"] = $"none.{Zone}",
        ["chain"] = $"out.{Zone}",
        ["ring"] = $"ring.{Zone}",
    };

    public static IEnumerable<JsonObject> Objects =>
    [
        .. Service("web", "10.96.5.1", Endpoint("10.244.1.2", "web-0"), Endpoint("10.244.1.3")),
        .. Service("empty", "10.96.5.2"),
        .. Service("db", "None", Endpoint("10.244.2.2", "db-0"), Endpoint("10.244.2.3"), Endpoint("10.244.2.4", "db-2", isReady: false)),
        .. Service("down", "None", Endpoint("10.244.2.5", isReady: false)),
        .. Sizes.SelectMany(n =>
            Service($"many{n}", "None", [.. Enumerable.Range(1, n).Select(i => Endpoint($"10.244.{n}.{i}", $"m-{i}"))])),
        .. Aliases.Select(alias => Draw.Object("Service", alias.Key, "default",
            new { spec = new { type = "ExternalName", externalName = alias.Value, ports = new[] { new { name = "p", port = 80 } } } })),
    ];

    public static IReadOnlyList<Corefile> Corefiles { get; } =
    [
        new("", [.. Cross(Names()), .. LongAnswers(), .. Failures()]),
        With($"rewrite name app.example web.{Zone}", "app.example", "other.example"),
        With("rewrite stop {\nname regex (.*)\\.old\\.example {1}.example\nanswer auto\n}", "www.old.example", "nx.old.example"),
        With($"rewrite name suffix .home.example .{Zone} answer auto", "web.home.example", "none.home.example"),
        With("rewrite stop type AAAA A", "www.example", $"web.{Zone}"),
        With("hosts {\n192.0.2.20 nas.example nas\nfallthrough\n}", "nas.example", "nas", "20.2.0.192.in-addr.arpa", "www.example"),
        With("template ANY AAAA {\nrcode NOERROR\n}", "www.example", $"web.{Zone}", $"none.{Zone}"),
        With("template IN A lab.example {\nanswer \"{{ .Name }} 60 IN A 192.0.2.30\"\n}", "x.lab.example", "www.example"),
        With($"template IN A lab.example {{\nanswer \"{{{{ .Name }}}} 60 IN CNAME web.{Zone}\"\nupstream\n}}", "x.lab.example"),
        With("log . {\nclass error\n}", "www.example", "servfail.example"),
        With("loadbalance round_robin", $"db.{Zone}"),
        With("cache 300 {\nprefetch 10\nserve_stale\n}", "www.example", "nx.example"),
        With("forward corp.example UPSTREAM {\nforce_tcp\n}", "transport.corp.example", "transport.example"),
        With("forward corp.example UPSTREAM {\nhealth_check 5s\npolicy random\nmax_fails 3\nexpire 30s\n}", "www.corp.example"),
    ];

    private static Corefile With(string lines, params string[] names) => new(lines, [.. Cross(names)]);

    /// <summary>CoreDNS knows its own NS record only when it runs as a pod.</summary>
    private static IEnumerable<Question> Cross(IEnumerable<string> names) =>
        names.SelectMany(_ => DnsText.Types.Keys, (name, type) => new Question(name, type)).Except([new("cluster.local", "NS")]);

    private static IEnumerable<string> Names()
    {
        string[] inNamespace =
        [
            "web", "WeB", "empty", "db", "down", "none", "web-0.web", "10-244-1-3.web", "db-0.db", "db-2.db", "10-244-2-2.db",
            "10-244-2-3.db", "_p._tcp.web", "_p._udp.web", "_x._tcp.web", "_p._tcp.db", "_p._tcp.down", "x.out", "www.example",
            .. Aliases.Keys,
        ];
        string[] addresses = ["10.96.5.1", "10.244.1.2", "10.244.1.3", "10.244.2.2", "10.244.2.3", "10.244.2.4", "192.0.2.5"];
        string[] inDomain =
        [
            "", "svc.", "default.svc.", "none.svc.", "kube-public.svc.", "web.", "dns-version.", "10-244-1-2.default.pod.",
            "10-244-1-2.none.pod.", "web.default.pod.",
        ];
        string[] outside = ["www", "WwW", "alias", "nx", "servfail", "refused"];
        return
        [
            .. inNamespace.Select(name => $"{name}.{Zone}"), .. inDomain.Select(name => name + "cluster.local"),
            .. addresses.Select(address => ReverseName.Of(IPAddress.Parse(address))), .. outside.Select(name => name + ".example"),
        ];
    }

    private static IEnumerable<Question> LongAnswers() => ((int[])[0, 1232, 4096, Question.OverTcp]).SelectMany(size => Sizes
        .SelectMany(n => (Question[])[new($"many{n}.{Zone}", "A", size), new($"_p._tcp.many{n}.{Zone}", "SRV", size)])
        .Append(new($"big.in{size + 1}.example", "A", size)));

    private static IEnumerable<Question> Failures() =>
        ((string[])["lossy", "slow", "silent"]).Select(word => new Question($"{word}.example", "A"));

    private static object Endpoint(string address, string? hostname = null, bool isReady = true) =>
        new { addresses = new[] { address }, hostname, conditions = new { ready = isReady } };

    private static JsonObject[] Service(string name, string clusterIP, params object[] endpoints) =>
    [
        Draw.Object("Service", name, "default", new { spec = new { clusterIP, ports = new[] { new { name = "p", port = 80 } } } }),
        Draw.Object("EndpointSlice", name, "default",
            new { addressType = "IPv4", ports = new[] { new { name = "p", port = 8080, protocol = "TCP" } }, endpoints },
            new { labels = Draw.Map(("kubernetes.io/service-name", name)) }),
    ];
}
