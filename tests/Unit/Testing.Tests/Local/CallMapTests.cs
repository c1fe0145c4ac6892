using System.Net;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Testing.Host.Local;
using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Local;

/// <summary>The Service <c>db</c> leads from port 80 to port 5432 of two pods, and <c>peers</c> is their headless Service.</summary>
public sealed class CallMapTests
{
    private const int AnswerPort = 20000;

    private static readonly Dictionary<string, string> Labels = new() { ["app"] = "db" };
    private static readonly CallMap Map = new(
        [ServiceOf("db", "10.96.0.5"), ServiceOf("peers", "None")], [PodOf("db-0", "10.244.0.2"), PodOf("db-1", "10.244.0.3")], ["shop"]);

    [Theory]
    [InlineData("db:1", " db *")]
    [InlineData("svc/db.shop:1", "service db shop")]
    [InlineData("db.shop.svc:1", "service db shop")]
    [InlineData("db-*.peers.shop.svc.cluster.local:1", "pod db-* shop")]
    [InlineData("pod/a.b.shop:1", "pod a.b shop")]
    [InlineData("db", null)]
    [InlineData("db:0", null)]
    [InlineData("db:65536", null)]
    [InlineData("db:http", null)]
    [InlineData("job/db:1", null)]
    [InlineData("10.96.0.5:1", null)]
    [InlineData("pod/db.shop.svc:1", null)]
    public void A_target_is_parsed(string text, string? expected) =>
        Assert.Equal(expected, AnswerTarget.Parse(text) is { } target ? $"{target.Kind} {target.Name} {target.Namespace}" : null);

    [Theory]
    [InlineData("db.shop.svc", "10.96.0.5")]
    [InlineData("peers.shop.svc", "10.244.0.2 10.244.0.3")]
    [InlineData("db-1.peers.shop.svc", "10.244.0.3")]
    [InlineData("10-244-0-2.shop.pod", "10.244.0.2")]
    [InlineData("db-2.peers.shop.svc", "")]
    [InlineData("example.com.svc", "")]
    [InlineData("cache.shop.svc", "service/cache.shop")]
    public void A_name_has_the_addresses_of_the_cluster(string name, string expected)
    {
        var result = Map.Resolve($"{name}.cluster.local", new([]));

        Assert.Equal(expected, result.Called ?? string.Join(' ', result.Addresses ?? []));
    }

    [Theory]
    [InlineData("db:80", "10.96.0.5:80", null)]
    [InlineData("db:80", "10.244.0.3:5432", null)]
    [InlineData("pod/db-*:5432", "10.96.0.5:80", null)]
    [InlineData("peers:7000", "10.244.0.2:7000", null)]
    [InlineData("db:80", "10.96.0.5:81", "service/db.shop")]
    [InlineData("db.other:80", "10.96.0.5:80", "service/db.shop")]
    [InlineData("pod/db-0:5432", "10.244.0.3:5432", "pod/db-*.shop")]
    public void A_connection_gets_its_answer_or_names_what_was_called(string target, string called, string? unanswered)
    {
        var address = IPEndPoint.Parse(called);

        var result = Map.Route(address.Address, address.Port, AnswersFor(target), [], apiServerPort: 1);

        Assert.Equal((unanswered is null ? AnswerPort : null, unanswered), (result.Port, result.Port is null ? result.Called : null));
    }

    [Fact]
    public void A_missing_Service_gets_an_address_if_it_has_an_answer()
    {
        var answers = AnswersFor("cache:6379");

        var address = Assert.Single(Map.Resolve("cache.shop.svc.cluster.local", answers).Addresses!);

        Assert.Equal(AnswerPort, Map.Route(IPAddress.Parse(address), 6379, answers, [], apiServerPort: 1).Port);
    }

    private static Answers AnswersFor(string text) => new([AnswerTarget.Parse(text)! with { LocalPort = AnswerPort }]);

    private static Service ServiceOf(string name, string address) => new()
    {
        Metadata = new() { Name = name, Namespace = "shop" },
        Spec = new()
        {
            ClusterIP = address,
            ClusterIPs = [address],
            Selector = Labels,
            Ports = [new() { Port = 80, TargetPort = 5432 }],
        },
    };

    private static Pod PodOf(string name, string address) => new()
    {
        Metadata = new() { Name = name, GenerateName = "db-", Namespace = "shop", Labels = Labels },
        Spec = new() { Hostname = name, Subdomain = "peers" },
        Status = new() { PodIP = address },
    };
}
